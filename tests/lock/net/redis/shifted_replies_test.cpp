// A server omits or repeats one reply. No request may be granted by the reply to another (S16).
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "lock/net/redis/pipeline.h"
#include "tests/support/fake_server.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

constexpr auto kTimeDenied = "-NOPERM User locker has no permissions to run the 'time' command\r\n";

// A pipeline, and the replies that a correct server owes it.
struct Exchange {
  explicit Exchange(bool guarded, std::string time_reply = kTimeReply)
      : time(std::move(time_reply)),
        pipeline(
            encoder, 1s,
            [this](const client::RequestTag& tag, const core::Reply& reply, std::string_view) {
              if (reply.kind == core::ReplyKind::granted) granted += static_cast<char>(tag.slot);
              if (reply.cause == Cause::timed_out) ++timeouts;
            },
            guarded ? [](const core::Reading&) {} : net::Pipeline::OnCheck()) {}

  // One write. Each letter requests a lock that is free (f) or held (h), or sends an AUTH that the server
  // accepts (a), refuses (r), or refuses silently (s).
  void write(std::string_view letters) {
    for (const char letter : letters) {
      const std::string key(1, letter);
      if (letter == 'f' || letter == 'h') {
        pipeline.push({.slot = static_cast<std::uint32_t>(letter)}, acquire_request(), key, 1s);
        continue;
      }
      std::string auth;
      redis::append_command(auth, {"AUTH", key});
      pipeline.push_auth(auth, 1s, [this](const net::RawAnswer& answer) {
        logins += answer.values.empty() ? 's' : answer.values.back().text == "OK" ? 'a' : 'r';
      });
    }
    pipeline.sent(1us);
    redis::Decoder commands;
    commands.feed(std::exchange(pipeline.out(), {}));
    for (redis::Value command; commands.next(command) == redis::Decoder::Status::value;)
      replies.push_back(reply_to(command.items));
  }
  [[nodiscard]] std::string reply_to(const std::vector<redis::Value>& command) const {
    if (command[0].text == "TIME") return time;
    if (command[0].text == "MGET") return "*3\r\n$-1\r\n$-1\r\n$-1\r\n";
    if (command[0].text == "INFO") return "$0\r\n\r\n";
    const std::string& key = command[1].text;
    return key == "h" ? "$-1\r\n" : key == "r" ? "-WRONGPASS\r\n" : key == "s" ? "" : "+OK\r\n";
  }
  // Returns false after a protocol error.
  bool read() {
    redis::Decoder decoder;
    for (const std::string& reply : std::exchange(replies, {})) decoder.feed(reply);
    while (decoder.next(pipeline.slot()) == redis::Decoder::Status::value)
      if (!pipeline.accept(2us)) return false;
    return true;
  }

  std::string time;
  std::vector<std::string> replies;
  std::string granted;
  std::string logins;
  int timeouts = 0;
  redis::Encoder encoder;
  net::Pipeline pipeline;
};

void expect_every_shift_found(bool guarded, const char* time, const char* first, const char* second) {
  for (std::size_t fault = 0;; ++fault) {
    Exchange exchange(guarded, time);
    exchange.write(first);
    exchange.write(second);
    if (fault / 2 == exchange.replies.size()) return;
    exchange.write("f");
    SCOPED_TRACE(testing::Message() << guarded << time << first << ' ' << second << ' ' << fault);
    std::string& reply = exchange.replies[fault / 2];
    reply = fault % 2 == 0 ? "" : reply + reply;
    // An omitted reply to AUTH counts as a refusal, which leaves nothing to detect.
    if (exchange.read() && exchange.logins != "s") ADD_FAILURE() << "the shift went unnoticed";
    EXPECT_EQ(exchange.granted.find('h'), std::string::npos);
  }
}

TEST(ShiftedReplies, AreDetectedBeforeTheyGrantAHeldLock) {
  for (const char* first : {"f", "h", "fh", "hf", "hfh", "a", "ah", "haf"})
    for (const char* second : {"f", "h", "fh", "hf"}) {
      expect_every_shift_found(true, kTimeReply, first, second);
      expect_every_shift_found(false, kTimeReply, first, second);
      expect_every_shift_found(false, kTimeDenied, first, second);
    }
}

TEST(ShiftedReplies, DoNotResultFromAnyOutcomeOfAuth) {
  for (const bool guarded : {false, true})
    for (const char* time :
         {kTimeReply, kTimeDenied, "-NOAUTH\r\n", "-BUSY\r\n", "-ERR unknown command 'TIME'\r\n"}) {
      Exchange exchange(guarded, time);
      exchange.write("fshfrhfahfss");
      EXPECT_TRUE(exchange.read()) << time;
      EXPECT_EQ(exchange.granted, "ffff");
      EXPECT_EQ(exchange.logins, "srass");
      EXPECT_EQ(exchange.pipeline.size(), 0U);
    }
}

TEST(ShiftedReplies, AreNotHiddenByAnErrorInThePlaceOfABarrier) {
  Exchange exchange(false);
  exchange.write("hh");
  ASSERT_TRUE(exchange.read());
  exchange.write("fhf");
  exchange.replies = {"+OK\r\n", "+OK\r\n", "$-1\r\n", "-OOM\r\n"};
  EXPECT_FALSE(exchange.read());
  EXPECT_EQ(exchange.granted, "");
}

TEST(ShiftedReplies, ALoneVoteNeitherSendsNorAwaitsABarrier) {
  Exchange exchange(false);
  exchange.write("f");
  EXPECT_EQ(exchange.replies.size(), 1U);
  exchange.write("f");
  exchange.replies.resize(1);
  EXPECT_TRUE(exchange.read());
  EXPECT_EQ(exchange.granted, "f");
}

TEST(ShiftedReplies, VotesTimeOutWithTheirBarrier) {
  Exchange exchange(false);
  exchange.write("ff");
  exchange.replies.pop_back();
  EXPECT_TRUE(exchange.read());
  exchange.pipeline.expire(2s);
  EXPECT_EQ(exchange.timeouts, 2);
  EXPECT_EQ(exchange.granted, "");
}

TEST(ShiftedReplies, EndTheConnection) {
  FakeServer server(after_handshake(
      [](int, const Arguments& arguments) { return Act{.bytes = arguments[1] == "held" ? "" : "+OK\r\n"}; }));
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  const auto held = transport.acquire("held");
  transport.acquire("free");
  ASSERT_TRUE(transport.run_for_replies(1));
  ASSERT_EQ(transport.reply_to(held).reply.kind, core::ReplyKind::unknown);
  EXPECT_TRUE(transport.run_until([&] { return server.accepted() == 2 && transport.connection->is_up(); }));
}

}  // namespace
}  // namespace redlock::test
