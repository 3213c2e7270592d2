// A connection to servers that misbehave. Whatever they do, every request gets exactly one final reply, the
// loop goes on, and the next connection works like the first.
#include <gtest/gtest.h>
#include <malloc.h>

#include <atomic>
#include <thread>

#include "lock/redis/scripts.h"
#include "tests/support/fake_server.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"
#include "tests/support/transport.h"

namespace redlock::test {
namespace {

using core::ReplyKind;

// Grants every acquire and every release.
Act friendly(const Arguments& arguments) {
  return {.bytes = arguments[0] == "SET" ? "+OK\r\n" : ":1\r\n"};
}

Act only_handshake(int connection, const Arguments& arguments) {
  return {.bytes = arguments[0] == "TIME" ? "" : handshake_answer(connection, arguments)};
}

TEST(ConnectionFaults, ReadsRepliesThatArriveByteByByte) {
  FakeServer server([](int connection, const Arguments& arguments) {
    auto answer = handshake_answer(connection, arguments);
    Act act = answer.empty() ? friendly(arguments) : Act{.bytes = answer};
    act.byte_by_byte = true;
    return act;
  });
  Transport transport(tcp_url(server.port()));
  for (int i = 0; i < 5; ++i) transport.acquire("k");
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(5));
  for (const auto& got : transport.replies) EXPECT_EQ(got.reply.kind, ReplyKind::granted);
}

// The server closes the connection after k bytes of its second reply. The test tries every k.
TEST(ConnectionFaults, SurvivesACloseAtEveryByteOfAReply) {
  const std::string answer = "-OOM command not allowed\r\n";
  for (std::size_t k = 0; k < answer.size(); ++k) {
    FakeServer server(after_handshake([&](int connection, const Arguments& arguments) -> Act {
      if (connection == 0 && arguments[1] == "second") return {.bytes = answer.substr(0, k), .close = true};
      return friendly(arguments);
    }));
    Transport transport(tcp_url(server.port()));
    transport.connection->start();
    ASSERT_TRUE(transport.run_until_up());
    const auto first = transport.acquire("first");
    transport.connection->flush();  // a vote counts only once its whole write is answered
    const auto second = transport.acquire("second");
    const auto third = transport.acquire("third");
    ASSERT_TRUE(transport.run_for_replies(3)) << k;
    EXPECT_EQ(transport.reply_to(first).reply.kind, ReplyKind::granted);
    for (const auto slot : {second, third}) {
      EXPECT_EQ(transport.reply_to(slot).reply.kind, ReplyKind::unknown) << k;
      EXPECT_EQ(transport.reply_to(slot).reply.cause, Cause::disconnected) << k;
    }
    ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; })) << k;
    EXPECT_EQ(transport.replies_at_last_up, 3U);
    const auto again = transport.acquire("again");
    ASSERT_TRUE(transport.run_for_replies(4));
    EXPECT_EQ(transport.reply_to(again).reply.kind, ReplyKind::granted);
  }
}

TEST(ConnectionFaults, SurvivesACloseAtEveryByteOfTheHandshake) {
  const std::string hello = ":100\r\n+OK\r\n$21\r\n# Server\r\nrun_id:fake\r\n";
  for (std::size_t k = 0; k < hello.size(); ++k) {
    FakeServer server([&](int connection, const Arguments& arguments) -> Act {
      if (connection > 1)
        return after_handshake([](int, const Arguments& w) { return friendly(w); })(connection, arguments);
      // The first attempt includes a second connection, without the CLIENT commands.
      return {.bytes = hello.substr(connection == 0 ? 0 : hello.find('$'), k), .close = true};
    });
    Transport transport(tcp_url(server.port()));
    const auto kept = transport.acquire("k");
    transport.connection->start();
    ASSERT_TRUE(transport.run_until([&] { return transport.ups == 1; })) << k;
    EXPECT_EQ(transport.reply_to(kept).reply.kind, ReplyKind::unknown) << k;
    EXPECT_EQ(transport.reply_to(kept).reply.cause, Cause::not_connected) << k;
  }
}

struct BadReply {
  const char* name;
  std::string bytes;
};

class ConnectionBadReply : public testing::TestWithParam<BadReply> {};

TEST_P(ConnectionBadReply, EndsTheConnectionAndTheClientReconnects) {
  FakeServer server(after_handshake([](int connection, const Arguments& arguments) -> Act {
    if (connection == 0 && arguments[1] == "second") return {.bytes = GetParam().bytes};
    return friendly(arguments);
  }));
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  const auto first = transport.acquire("first");
  transport.connection->flush();  // a vote counts only once its whole write is answered
  const auto second = transport.acquire("second");
  const auto third = transport.acquire("third");
  ASSERT_TRUE(transport.run_for_replies(3));
  EXPECT_EQ(transport.reply_to(first).reply.kind, ReplyKind::granted);
  EXPECT_EQ(transport.reply_to(second).reply.kind, ReplyKind::unknown);
  EXPECT_EQ(transport.reply_to(second).reply.cause, Cause::protocol);
  EXPECT_FALSE(transport.reply_to(second).text.empty());
  EXPECT_EQ(transport.reply_to(third).reply.cause, Cause::disconnected);
  EXPECT_TRUE(transport.logged("protocol error: "));
  EXPECT_FALSE(transport.logged("retrying now"));
  const auto down = transport.acquire("down");
  ASSERT_TRUE(transport.run_for_replies(4));
  EXPECT_EQ(transport.reply_to(down).reply.cause, Cause::protocol);
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
}

INSTANTIATE_TEST_SUITE_P(
    Kinds, ConnectionBadReply,
    testing::Values(BadReply{"http", "HTTP/1.1 400 Bad Request\r\n\r\n"},
                    BadReply{"wrong_status", "+MAYBE\r\n"}, BadReply{"wrong_type", ":17\r\n"},
                    BadReply{"binary", std::string("\0\xff\x80\r\n", 5)},
                    BadReply{"huge_bulk", "$536870912\r\n"}, BadReply{"huge_array", "*1000000000\r\n"},
                    BadReply{"deep", "*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n+OK\r\n"},
                    BadReply{"bad_number", ":1x\r\n"}),
    [](const auto& test) { return std::string(test.param.name); });

TEST(ConnectionFaults, AnUnsolicitedReplyEndsTheConnection) {
  FakeServer server(after_handshake([](int, const Arguments& arguments) { return friendly(arguments); }));
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  server.say("+OK\r\n");
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
  EXPECT_TRUE(transport.logged("unsolicited"));
  // Two replies to one request: the second one must not count as a grant.
  FakeServer twice(after_handshake([](int, const Arguments&) { return Act{.bytes = "+OK\r\n+OK\r\n"}; }));
  Transport other(tcp_url(twice.port()));
  other.connection->start();
  ASSERT_TRUE(other.run_until_up());
  other.acquire("k");
  ASSERT_TRUE(other.run_until([&] { return !other.connection->is_up(); }));
  ASSERT_EQ(other.replies.size(), 1U);
  EXPECT_EQ(other.replies[0].reply.kind, ReplyKind::granted);
}

TEST(ConnectionFaults, AProtocolErrorInTheHandshakeFailsWaitingRequests) {
  for (const char* bytes : {"SSH-2.0-OpenSSH_9.2\r\n", "*3\r\n:1\r\n:2\r\n:3\r\n", "$-1\r\n"}) {
    FakeServer server([&](int, const Arguments&) { return Act{.bytes = bytes}; });
    Transport transport(tcp_url(server.port()));
    transport.acquire("k");
    transport.connection->start();
    ASSERT_TRUE(transport.run_for_replies(1));
    EXPECT_EQ(transport.replies[0].reply.kind, ReplyKind::unknown);
    EXPECT_EQ(transport.replies[0].reply.cause, Cause::protocol);
  }
}

// An endless line, endless replies, an endless bulk string: the client closes each connection, and its memory
// does not grow.
TEST(ConnectionFaults, FloodsFromAServerCostNoMemory) {
  const std::string megabyte(1U << 20, 'a');
  for (const std::string& flood : {megabyte, std::string("+OK\r\n+OK\r\n"), "$500000\r\n" + megabyte}) {
    FakeServer::Options options;
    options.greeting.flood = flood;
    FakeServer greeting(options, [](int, const Arguments&) { return Act{}; });
    FakeServer answering(after_handshake([&](int, const Arguments&) { return Act{.flood = flood}; }));
    for (const auto port : {greeting.port(), answering.port()}) {
      Transport transport(tcp_url(port));
      transport.acquire("k");
      const auto before = mallinfo2();
      transport.connection->start();
      ASSERT_TRUE(transport.run_for_replies(1));
      ASSERT_TRUE(transport.run_until([&] { return !transport.connection->is_up(); }));
      const auto after = mallinfo2();
      EXPECT_LT(after.uordblks + after.hblkhd, before.uordblks + before.hblkhd + (32U << 20));
    }
  }
}

TEST(ConnectionFaults, ATimeoutIsReportedOnceAndTheLateReplyStillArrives) {
  RedisServer server({.durable = false, .password = {}, .settings = {}});
  Transport transport(tcp_url(server.port()),
                      {.connect_timeout = kWaitTimeout, .min_node_timeout = core::Millis{50}});
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  server.hang();
  const auto slot = transport.acquire("k");
  const auto following = transport.release("k");
  ASSERT_TRUE(transport.run_for_replies(2));
  for (const auto each : {slot, following}) {
    EXPECT_EQ(transport.reply_to(each).reply.kind, ReplyKind::unknown);
    EXPECT_EQ(transport.reply_to(each).reply.cause, Cause::timed_out);
    EXPECT_FALSE(transport.reply_to(each).reply.final());
  }
  transport.replies.clear();
  server.resume();
  ASSERT_TRUE(transport.run_for_replies(2));
  EXPECT_EQ(transport.reply_to(slot).reply.kind, ReplyKind::granted);
  EXPECT_EQ(transport.reply_to(following).reply.kind, ReplyKind::granted);
  EXPECT_EQ(transport.ups, 1) << "a timeout must not cost the connection";
}

TEST(ConnectionFaults, ARequestsLimitShortensItsTimeoutWhateverItsOrder) {
  FakeServer server(only_handshake);
  Transport transport(tcp_url(server.port()));  // the connection's own timeout is longer than the whole test
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  const auto slow = transport.send(acquire_request(), "slow", std::chrono::milliseconds(300));
  const auto fast = transport.send(acquire_request(), "fast", std::chrono::milliseconds(10));
  ASSERT_TRUE(transport.run_for_replies(2));
  EXPECT_EQ(transport.replies[0].slot, fast);
  EXPECT_EQ(transport.replies[1].slot, slow);
  server.hang_up();
  ASSERT_TRUE(transport.run_for_replies(4));
  EXPECT_EQ(transport.replies[2].slot, slow);
  EXPECT_EQ(transport.replies[2].reply.cause, Cause::disconnected);
}

// A process that was stopped finds replies and expired timeouts at the same time when it continues. It must
// read the replies first, because they arrived in time.
TEST(ConnectionFaults, ReadsRepliesBeforeItReportsTimeouts) {
  FakeServer server(after_handshake([](int, const Arguments& arguments) { return friendly(arguments); }));
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  transport.send(acquire_request(), "k", std::chrono::milliseconds(20));
  transport.spin(1);  // sent
  while (server.count("SET") == 0) std::this_thread::yield();
  // The deadline passes, as if the process had been stopped.
  std::this_thread::sleep_for(std::chrono::milliseconds(200));
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.replies[0].reply.kind, ReplyKind::granted);
}

TEST(ConnectionFaults, AHungHandshakeEndsWithTheConnectTimeout) {
  FakeServer silent([](int, const Arguments&) { return Act{}; });
  Transport transport(tcp_url(silent.port()),
                      {.connect_timeout = core::Millis{100}, .min_node_timeout = core::Millis{50}});
  const auto kept = transport.acquire("k");
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.reply_to(kept).reply.kind, ReplyKind::unknown);
  EXPECT_EQ(transport.reply_to(kept).reply.cause, Cause::connecting);
  EXPECT_TRUE(transport.reply_to(kept).reply.never_sent());
  const auto later = transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(2));
  EXPECT_EQ(transport.reply_to(later).reply.cause, Cause::connecting);
  EXPECT_EQ(silent.count("SET"), 0);
  ASSERT_TRUE(transport.run_until([&] { return silent.accepted() >= 3; })) << "it goes on trying";
}

TEST(ConnectionFaults, TheBacklogIsBoundedAndLeavesRoomForRemovals) {
  FakeServer server(only_handshake);
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  const auto limit = net::Pipeline::kBacklog;
  for (std::size_t i = 0; i < limit; ++i) transport.acquire("k");
  transport.spin(3);
  EXPECT_TRUE(transport.replies.empty());
  const auto refused = transport.acquire("k");
  transport.raw({"PING"});
  for (std::size_t i = 1; i < limit; ++i) transport.release("k");  // the barrier takes one place
  const auto refused_too = transport.release("k");
  ASSERT_TRUE(
      transport.run_until([&] { return transport.replies.size() == 2 && transport.answers.size() == 1; }));
  EXPECT_EQ(transport.reply_to(refused).reply.cause, Cause::backlog);
  EXPECT_EQ(transport.reply_to(refused_too).reply.cause, Cause::backlog);
  EXPECT_EQ(transport.answers[0].cause, Cause::backlog);
  EXPECT_EQ(transport.connection->unanswered(), 2 * limit);
  server.hang_up();
  ASSERT_TRUE(transport.run_for_replies(2 * limit + 1));
  EXPECT_EQ(transport.connection->unanswered(), 0U);
}

// The server does not read for a while. The client must lose or repeat no request, and keep their order.
TEST(ConnectionFaults, WaitsForAServerThatReadsSlowly) {
  RedisServer server({.durable = false, .password = {}, .settings = {}});
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  server.hang();
  const std::string long_name(1024, 'n');
  const std::size_t count = net::Pipeline::kBacklog;
  for (std::size_t i = 0; i < count; ++i) {
    transport.acquire(long_name, i + 1);
    transport.release(long_name, i + 1);
    if (i % 64 == 0 && i + 512 >= count) transport.spin(2);  // late, since TCP gives up after 10 s
  }
  // Some acquires fail at once, because the client limits the number of unanswered requests.
  EXPECT_TRUE(transport.replies.size() <= count);
  server.resume();
  ASSERT_TRUE(transport.run_for_replies(2 * count));
  std::size_t granted = 0;
  for (const auto& got : transport.replies) granted += got.reply.kind == ReplyKind::granted ? 1 : 0;
  EXPECT_GE(granted, count);
  EXPECT_EQ(transport.ups, 1);
  EXPECT_EQ(server.key_count(), 0);
}

// After a reconnect, the client tells the server to close the former connection, which it names by a number.
// A restarted server may have given this number to the connection of another client, which must stay open.
TEST(ConnectionFaults, KillsTheFormerConnectionOnlyOnTheSameServer) {
  for (const bool same_server : {true, false}) {
    FakeServer server([&](int connection, const Arguments& arguments) -> Act {
      if (connection > 0 && arguments[0] == "INFO" && !same_server) return {.bytes = "$8\r\nrun_id:b\r\n"};
      if (auto answer = handshake_answer(connection, arguments); !answer.empty()) return {.bytes = answer};
      return {.close = arguments[1] == "doomed"};
    });
    Transport transport(tcp_url(server.port()));
    transport.connection->start();
    ASSERT_TRUE(transport.run_until_up());
    transport.acquire("doomed");
    ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
    transport.acquire("after");
    ASSERT_TRUE(transport.spin_until([&] { return server.count("SET") == 2; }));
    auto said = server.commands();
    std::erase(said, Arguments{"TIME"});
    const Arguments& before_it = said.at(said.size() - 2);
    EXPECT_EQ(before_it == (Arguments{"CLIENT", "KILL", "ID", "100"}), same_server) << before_it.front();
  }
}

TEST(ConnectionFaults, KillsNoConnectionThatHadNothingUnanswered) {
  FakeServer server(after_handshake([](int, const Arguments& arguments) { return friendly(arguments); }));
  Transport transport(tcp_url(server.port()));
  transport.connection->start();
  ASSERT_TRUE(transport.run_until_up());
  transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(1));
  server.hang_up();
  ASSERT_TRUE(transport.run_until([&] { return transport.ups == 2; }));
  transport.acquire("k");
  ASSERT_TRUE(transport.run_for_replies(2));
  for (const auto& sent : server.commands()) EXPECT_FALSE(sent.size() > 1 && sent[1] == "KILL");
}

// If a server replies NOSCRIPT, the client sends the request again with the whole script. It must not do so
// if it has released the lock meanwhile. An extension would set the key again, and a queue entry would put
// the client back into the queue.
TEST(ConnectionFaults, NeitherExtensionNorEntryIsResentAfterItsRelease) {
  const Token token{0, 9};
  const core::Request extension = core::ExtendRequest{.token = token, .ttl = core::Millis{30000}};
  const core::Request entry = core::EnterRequest{.token = token, .ttl = core::Millis{30000}};
  for (const core::Request& request : {extension, entry}) {
    const bool enters = request == entry;
    const redis::Script& script = enters ? redis::kEnterScript : redis::kExtendScript;
    std::atomic<int> asked{0};
    FakeServer server(after_handshake([&](int, const Arguments& arguments) -> Act {
      if (arguments[1] != script.sha1() && arguments[1] != script.text()) return {.bytes = ":1\r\n"};
      ++asked;
      if (arguments[0] == "EVALSHA") return {.bytes = "-NOSCRIPT No matching script.\r\n"};
      return {.bytes = enters ? "*3\r\n:1\r\n:0\r\n:0\r\n" : ":1\r\n"};
    }));
    Transport transport(tcp_url(server.port()));
    transport.connection->start();
    transport.send(request, "k");  // sends the whole script
    ASSERT_TRUE(transport.run_for_replies(1));
    transport.send(request, "k");  // gets NOSCRIPT, and sends the whole script again
    ASSERT_TRUE(transport.run_for_replies(2));
    EXPECT_EQ(asked, 3);
    for (const auto hand_over : {core::HandOver::ours_or_free, core::HandOver::ours}) {
      transport.send(request, "k");  // the client believes again that the server has the script
      ASSERT_TRUE(transport.run_for_replies(transport.replies.size() + 1));
      const int before = asked;
      const auto replies = transport.replies.size();
      const auto late = transport.send(request, "k");
      transport.send(core::RemoveRequest{.token = token, .hand_over = hand_over}, "k");
      ASSERT_TRUE(transport.run_for_replies(replies + 2));
      EXPECT_EQ(asked, before + 1);
      EXPECT_EQ(transport.reply_to(late).reply.kind, ReplyKind::failed);
    }
  }
}

TEST(ConnectionFaults, AnErrorReplyThatRepeatsThePasswordIsMasked) {
  FakeServer server([](int, const Arguments& arguments) {
    return Act{.bytes = "-ERR unknown command '" + arguments[0] + "' for '" + arguments.back() +
                        "', with args beginning with: '" + arguments.back() + "'\r\n"};
  });
  NodeUrl url = tcp_url(server.port());
  url.password = "s3cret";
  url.has_password = true;
  Transport transport(url);
  transport.acquire("k");
  transport.connection->start();
  ASSERT_TRUE(transport.run_for_replies(1));
  EXPECT_EQ(transport.replies[0].reply.cause, Cause::authentication);
  EXPECT_THAT(transport.replies[0].text, AllOf(HasSubstr("unknown command"), Not(HasSubstr("s3cret"))));
  EXPECT_FALSE(transport.logged("s3cret"));
}

}  // namespace
}  // namespace redlock::test
