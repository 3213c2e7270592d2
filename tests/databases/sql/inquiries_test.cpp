// Tests when a database is asked again whether it has handed a lock to this client. Time is virtual.
#include "databases/sql/table/inquiries.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

namespace redlock::test {
namespace {

using core::Micros;
using namespace std::chrono_literals;

constexpr Micros kRoundTrip = 1ms;

// A client that waits. It sends a heartbeat each second, as the core does.
struct Waiter {
  sql::Inquiries inquiries{};
  core::EnterRequest heartbeat{};
  core::Reply refusal{core::ReplyKind::held, Cause::held};
  std::vector<Micros> asked{};  // when it asked between heartbeats

  Waiter(int rank, std::uint64_t holder) {
    heartbeat.token = Token{1, 1};
    heartbeat.stay = 4s;
    refusal.rank = static_cast<std::uint16_t>(rank);
    refusal.holder = holder;
  }
  void wait(Micros from, Micros until, const std::string& key = "lock") {
    for (Micros second = from; second < until; second += 1s) {
      heartbeat.heartbeat = core::next(heartbeat.heartbeat);
      inquiries.on_request(key, heartbeat, second);
      EXPECT_FALSE(inquiries.deadline()) << "the heartbeat is not answered yet";
      inquiries.on_refusal(key, heartbeat, refusal, second + kRoundTrip);
      const Micros end = std::min(second + 1s, until);
      for (auto next = inquiries.deadline(); next && *next < end; next = inquiries.deadline()) {
        const Micros now = *next;
        for (const auto& [name, again] : inquiries.take_due(now)) {
          EXPECT_EQ(again, heartbeat);
          asked.push_back(now);
          inquiries.on_refusal(name, again, refusal, now + kRoundTrip);
        }
      }
    }
  }
};

TEST(Inquiries, TheLongerALockIsHeldTheFewerInquiries) {
  Waiter first(0, 7);
  first.wait(0s, 60s);
  const auto in = [&](Micros from, Micros until) {
    return std::count_if(first.asked.begin(), first.asked.end(),
                         [&](Micros at) { return at >= from && at < until; });
  };
  EXPECT_GT(in(0ms, 100ms), 5) << "a short time is noticed soon";
  EXPECT_LE(in(0s, 1s), 50);
  EXPECT_LE(in(59s, 60s), 10);
  EXPECT_GE(in(59s, 60s), 8);
}

TEST(Inquiries, AWaiterIsBackInTimeIfAllBeforeItAreQuickAfterALongHolder) {
  std::size_t requests = 0;
  for (int rank = 0; rank < 50; ++rank) {
    Waiter waiter(rank, 7);
    waiter.wait(0s, 20s);
    const Micros turn = 5ms * rank;
    for (std::size_t i = 1; i < waiter.asked.size(); ++i) {
      const Micros heartbeat = std::chrono::floor<std::chrono::seconds>(waiter.asked[i]);
      EXPECT_LE(waiter.asked[i] - std::max(waiter.asked[i - 1], heartbeat), turn + 100ms + kRoundTrip);
    }
    EXPECT_GE(waiter.asked.size(), 40U);
    requests += waiter.asked.size();
  }
  EXPECT_LT(requests / 20, 270U) << "per second";
}

TEST(Inquiries, AMoveOfTheQueueMakesThemFrequentAgain) {
  Waiter second(1, 7);
  second.wait(0s, 10s);
  const auto before = second.asked.size();
  second.refusal.rank = 0;
  second.wait(10s, 10100ms);
  EXPECT_GT(second.asked.size(), before + 5);
}

// Far back in the queue, heartbeats are seconds apart.
TEST(Inquiries, FollowTheQueueBetweenRareHeartbeats) {
  constexpr Micros kPace = 60ms;
  Waiter last(50, 7);
  last.inquiries.on_request("lock", last.heartbeat, 0s);
  Micros now{0};
  int polls = 0;
  for (; now < kPace * 50; ++polls) {
    last.refusal.rank = static_cast<std::uint16_t>(50 - now / kPace);
    last.inquiries.on_refusal("lock", last.heartbeat, last.refusal, now + kRoundTrip);
    ASSERT_TRUE(last.inquiries.deadline());
    now = *last.inquiries.deadline();
    last.inquiries.take_due(now);
  }
  EXPECT_LT(now, kPace * 51) << "it is back before its turn";
  EXPECT_LE(polls, 15);
}

TEST(Inquiries, OnlyWhileTheClientWaits) {
  const Waiter like(0, 7);
  sql::Inquiries inquiries;
  const auto refuse = [&](const core::EnterRequest& heartbeat, Micros now) {
    inquiries.on_refusal("lock", heartbeat, like.refusal, now);
  };
  inquiries.on_request("lock", like.heartbeat, 0s);
  refuse(like.heartbeat, 1ms);
  EXPECT_TRUE(inquiries.deadline());
  inquiries.on_request("lock", core::RemoveRequest{.token = Token{2, 2}}, 2ms);
  EXPECT_TRUE(inquiries.deadline()) << "the end of another lease";
  inquiries.on_request("lock", core::RemoveRequest{.token = like.heartbeat.token}, 2ms);
  EXPECT_FALSE(inquiries.deadline());
  refuse(like.heartbeat, 3ms);
  EXPECT_FALSE(inquiries.deadline()) << "the answer came after the client had given up";

  inquiries.on_request("lock", like.heartbeat, 10s);
  refuse(like.heartbeat, 10s + 1ms);
  EXPECT_TRUE(inquiries.deadline());
  refuse(like.heartbeat, 13600ms);
  EXPECT_FALSE(inquiries.deadline()) << "there were no more heartbeats";
}

}  // namespace
}  // namespace redlock::test
