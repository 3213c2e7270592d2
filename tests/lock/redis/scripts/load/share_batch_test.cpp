// Batches of requests for shares of one lock must act like the simulator's model, which executes them one by
// one (rule S10).
#include <stdexcept>
#include <string>
#include <vector>

#include "lock/net/redis/pipeline.h"
#include "lock/redis/hand_over_message.h"
#include "tests/lock/redis/scripts/load/shares_fixture.h"

namespace redlock::redis {
namespace {

using namespace std::chrono_literals;

class ServerShareBatch : public SharesFixture {
 protected:
  ServerShareBatch() { pipeline_.sent(1us); }  // before the first write, votes are sent alone

  // Sends the requests in one write, and returns the number of commands.
  std::size_t ask(const std::vector<core::Request>& requests) {
    move_clock(core::Micros{below(200)});
    replies_.assign(requests.size(), {});
    for (std::uint32_t i = 0; i < requests.size(); ++i) pipeline_.push({.slot = i}, requests[i], "k", 10s);
    pipeline_.sent(1us);
    wire_.exchange(std::exchange(pipeline_.out(), {}), 0);
    std::size_t commands = 0;
    while (pipeline_.awaits_answers()) {
      pipeline_.slot() = wire_.read();
      if (!read_time(pipeline_.slot())) ++commands;
      if (!pipeline_.accept(2us)) throw std::runtime_error(pipeline_.problem());
    }
    for (std::size_t i = 0; i < requests.size(); ++i) {
      const core::Reply expected = model_.execute(now_, requests[i], "k");
      EXPECT_EQ(std::pair(replies_[i].kind, replies_[i].share), std::pair(expected.kind, expected.share))
          << i;
      if (std::holds_alternative<core::JoinRequest>(requests[i]) && expected.kind == core::ReplyKind::granted)
        holders_.push_back({core::token_of(requests[i]), {}, expected.share});
    }
    const auto& keys = model_.keys(now_);
    EXPECT_TRUE(by_share(read_shared_lock(wire_.command({"GET", "k"}).text)) ==
                by_share(keys.empty() ? record::Holders{} : keys.begin()->second.holders));
    return commands;
  }
  std::size_t join(std::int64_t count, core::Sharing sharing) {
    std::vector<core::Request> requests;
    while (std::ssize(requests) < count)
      requests.emplace_back(core::JoinRequest{new_token(), 20s, sharing, core::kNoFencing, 30s});
    return ask(requests);
  }
  std::size_t leave(std::int64_t count) {
    std::vector<core::Request> requests;
    while (std::ssize(requests) < count && !holders_.empty()) {
      const auto holder = any_holder();
      requests.emplace_back(
          core::RemoveRequest{holder->token, core::HandOver::ours, core::kNobody, 1, 30s, true});
      holders_.erase(holder);
    }
    return ask(requests);
  }
  void wait_for(core::Sharing sharing, core::Waiter waiter, bool polls) {
    holders_.push_back({new_token(), {}, core::Share{1}});
    ask({core::EnterRequest{.token = holders_.back().token,
                            .ttl = 20s,
                            .waiter = waiter,
                            .stay = 20s,
                            .max_ttl = 30s,
                            .polls = polls,
                            .sharing = sharing}});
  }

  std::vector<core::Reply> replies_;
  Encoder encoder_;
  net::Pipeline pipeline_{encoder_, 10s,
                          [this](const client::RequestTag& tag, const core::Reply& reply, std::string_view) {
                            replies_.at(tag.slot) = reply;
                          }};
};

TEST_F(ServerShareBatch, HoldersComeAndGoAmongReservationsAndWaiters) {
  for (const core::Sharing sharing : {core::permits(200), core::Sharing::readers}) {
    for (int step = 0; step < 100 && !HasFailure(); ++step) {
      EXPECT_EQ(join(2 + below(62), sharing), 1U);
      if (sharing != core::Sharing::readers && step % 3 == 0) {
        const record::Holder reserving{new_token(), {}, any_holder()->share};
        ask({core::ExtendRequest{
            .token = reserving.token, .ttl = 20s, .heal = true, .share = reserving.share}});
        holders_.push_back(reserving);
      }
      if (step % 7 == 0) wait_for(sharing, core::Waiter{2}, true);
      EXPECT_EQ(leave(2 + below(50)), 1U);
    }
    leave(std::ssize(holders_));
    EXPECT_EQ(wire_.command({"EXISTS", "k"}).integer, 0);
  }
}

TEST_F(ServerShareBatch, ReadsALongListOfPermitsOnce) {
  if (test::server_is_before(7, 0)) GTEST_SKIP() << "it needs Redis 7";
  join(64, core::permits(999));
  holders_.clear();  // the first holders have no offsets
  join(128, core::permits(999));
  leave(2);  // loads the script
  Wire monitor(server_.port());
  monitor.command({"MONITOR"});
  join(64, core::permits(999));
  leave(64);
  wire_.command({"ECHO", "over"});
  int reads = 0;
  for (std::string line; !line.ends_with(R"("over")"); line = monitor.read().text) {
    const bool is_whole =
        line.ends_with(R"(lua] "GET" "k")") ||
        (line.find(R"("GETRANGE" "k" "8" )") != std::string::npos && !line.ends_with(R"("60")"));
    reads += is_whole ? 1 : 0;
  }
  EXPECT_EQ(reads, 2);
}

TEST_F(ServerShareBatch, AMessageForTheSenderComesWithTheReply) {
  std::vector<std::string> messages;
  pipeline_.set_subscriber(core::Waiter{2}, [&](std::string_view text) { messages.emplace_back(text); });
  join(3, core::permits(3));
  wait_for(core::permits(3), core::Waiter{2}, false);
  const Token waiter = holders_.back().token;
  for (std::uint32_t i = 0; i < 2; ++i)
    pipeline_.push({.slot = i},
                   core::RemoveRequest{holders_[i].token, core::HandOver::ours, core::kNobody, 1, 30s, true},
                   "k", 10s);
  replies_.assign(2, {});
  pipeline_.sent(1us);
  wire_.exchange(std::exchange(pipeline_.out(), {}), 0);
  pipeline_.slot() = wire_.read();
  ASSERT_TRUE(pipeline_.accept(2us)) << pipeline_.problem();
  for (const core::Reply& reply : replies_) EXPECT_EQ(reply.kind, core::ReplyKind::granted);
  ASSERT_EQ(messages.size(), 1U);
  EXPECT_EQ(read_hand_over(messages.front()).value().hand_over.token, waiter);
}

TEST_F(ServerShareBatch, HasOneLockAndAResultForEachRequest) {
  const core::JoinRequest join{new_token(), 20s};
  Batch batch;
  batch.add(join, "k", {});
  EXPECT_TRUE(batch.takes(join, "k"));
  EXPECT_FALSE(batch.takes(join, "other"));
  EXPECT_FALSE(batch.takes(core::JoinRequest{join.token, 20s, core::permits(2)}, "k"));
  EXPECT_FALSE(BatchReply::read(wire_.command({"EVAL", "return {2, {1, 0, 65535}}", "0"}), join, 2));
}

}  // namespace
}  // namespace redlock::redis
