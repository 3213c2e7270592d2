// Tests the wait queue in the model of a node: who gets the lock, who gets a hand-over message, and which
// queue entries remain.
#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "tests/model/sim/nodes/redis_model.h"

namespace redlock::sim {
namespace {

using namespace std::chrono_literals;
using core::HandOver;
using core::Micros;
using core::Millis;
using core::Reply;
using core::ReplyKind;
using core::Waiter;

class QueueModel : public testing::Test {
 protected:
  // Client n has token n and the id n in the wait queue, unless a test says otherwise.
  static core::AcquireRequest acquire_by(std::uint64_t who) { return {.token = Token{1, who}, .ttl = 100ms}; }
  static core::EnterRequest enter_by(std::uint64_t who) {
    return {.token = Token{1, who},
            .ttl = 100ms,
            .waiter = Waiter{who},
            .heartbeat = core::Round{7},
            .stay = 1000ms,
            .max_ttl = 4s};
  }
  static core::RemoveRequest remove_by(std::uint64_t who, HandOver hand_over) {
    return {.token = Token{1, who}, .hand_over = hand_over, .waiter = Waiter{who}, .max_ttl = 4s};
  }
  static core::RemoveRequest release_by(std::uint64_t who) { return remove_by(who, HandOver::ours_or_free); }
  static core::RemoveRequest give_up_by(std::uint64_t who) { return remove_by(who, HandOver::ours); }
  Reply does(Micros at, const core::Request& r) {
    return node_.execute(at, r, "k", [this](Waiter who, const RedisModel::Message& message) {
      if (unsubscribed_.contains(who)) return false;
      messages_.emplace_back(who, message);
      return true;
    });
  }
  Token owner(Micros at) {
    const auto& keys = node_.keys(at);
    return keys.contains("k") ? keys.at("k").owner : Token{};
  }

  RedisModel node_{SkewedClock{}};
  std::set<Waiter> unsubscribed_;
  std::vector<std::pair<Waiter, RedisModel::Message>> messages_;
};

TEST_F(QueueModel, EnteringAFreeLockTakesItAndLeavesNoEntry) {
  EXPECT_EQ(does(1ms, enter_by(2)), Reply{ReplyKind::granted});
  EXPECT_EQ(owner(2ms), (Token{1, 2}));
  EXPECT_TRUE(messages_.empty());
  EXPECT_TRUE(node_.live_entries(2ms).empty());
  // If the owner enters the queue again, it keeps the lock, and its key lives longer.
  EXPECT_EQ(does(50ms, enter_by(2)).kind, ReplyKind::granted);
  EXPECT_EQ(node_.keys(50ms).at("k").expires, 150ms);
}

TEST_F(QueueModel, AReleaseHandsTheLockToTheFirstEntryWithAMessage) {
  does(1ms, acquire_by(1));
  const auto second = does(2ms, enter_by(2));
  EXPECT_EQ(second.kind, ReplyKind::held);
  EXPECT_EQ(second.time_left, 99ms);
  EXPECT_EQ(second.arrival, 2000);
  EXPECT_EQ(second.rank, 0);
  EXPECT_FALSE(second.after);
  EXPECT_EQ(does(3ms, enter_by(3)).rank, 1);
  EXPECT_EQ(does(10ms, release_by(1)).kind, ReplyKind::granted);
  EXPECT_EQ(owner(10ms), (Token{1, 2}));
  EXPECT_EQ(node_.keys(10ms).at("k").expires, 110ms);
  ASSERT_EQ(messages_.size(), 1U);
  EXPECT_EQ(messages_[0].first, Waiter{2});
  EXPECT_EQ(messages_[0].second.hand_over,
            (core::HandOverMessage{Token{1, 2}, core::Round{7}, core::kNoFencing}));
  EXPECT_FALSE(messages_[0].second.reading);
  ASSERT_EQ(node_.live_entries(10ms).size(), 1U);
  EXPECT_EQ(node_.live_entries(10ms)[0].second, (Token{1, 3}));
  // `after` says that the lock went to a client that arrived earlier.
  const auto third = does(11ms, enter_by(3));
  EXPECT_TRUE(third.after);
  EXPECT_EQ(third.arrival, 3000);
}

TEST_F(QueueModel, ARemovalOutsideTheQueueHandsNothingOver) {
  does(1ms, acquire_by(1));
  does(2ms, enter_by(2));
  EXPECT_EQ(does(3ms, remove_by(1, HandOver::not_queued)).kind, ReplyKind::granted);
  EXPECT_EQ(owner(3ms), Token{});
  EXPECT_TRUE(messages_.empty());
  // The next client that enters the queue finds the lock free. Its request hands the lock to the first
  // waiter, which is client 2.
  EXPECT_EQ(does(4ms, enter_by(3)).kind, ReplyKind::held);
  EXPECT_EQ(owner(4ms), (Token{1, 2}));
  EXPECT_EQ(messages_.size(), 1U);
}

TEST_F(QueueModel, AHandedOverKeyExpiresWithTheQueueEntryAtTheLatest) {
  does(1ms, acquire_by(1));
  auto enter = enter_by(2);
  enter.stay = 60ms;
  does(2ms, enter);
  does(32ms, release_by(1));
  EXPECT_EQ(node_.keys(32ms).at("k").expires, 62ms);
}

TEST_F(QueueModel, QueueEntriesExpire) {
  does(1ms, acquire_by(1));
  auto enter = enter_by(2);
  enter.stay = 60ms;
  does(2ms, enter);
  does(3ms, enter_by(3));
  EXPECT_EQ(node_.live_entries(61ms).size(), 2U);
  EXPECT_EQ(node_.live_entries(62ms).size(), 1U);
  does(62ms, release_by(1));
  EXPECT_EQ(owner(62ms), (Token{1, 3}));
}

TEST_F(QueueModel, AnUnsubscribedWaiterIsPassedOverAndKeepsItsEntry) {
  unsubscribed_ = {Waiter{2}};
  does(1ms, acquire_by(1));
  does(2ms, enter_by(2));
  does(3ms, enter_by(3));
  does(10ms, release_by(1));
  EXPECT_EQ(owner(10ms), (Token{1, 3}));
  EXPECT_EQ(node_.live_entries(10ms).size(), 1U);
  EXPECT_FALSE(does(11ms, enter_by(2)).after);
  unsubscribed_ = {Waiter{2}, Waiter{3}};
  does(12ms, release_by(3));
  EXPECT_EQ(owner(12ms), Token{});
}

TEST_F(QueueModel, OrderIsByArrivalAndThenByWaiter) {
  does(1ms, acquire_by(1));
  auto enter = enter_by(9);
  enter.arrival = 5000;
  does(2ms, enter);
  enter = enter_by(4);
  enter.arrival = 5000;
  EXPECT_EQ(does(3ms, enter).rank, 0);
  enter = enter_by(2);
  enter.arrival = 5001;
  EXPECT_EQ(does(4ms, enter).rank, 2);
  // A client may send another arrival time later. The order follows the latest one.
  enter.arrival = 4999;
  EXPECT_EQ(does(5ms, enter).rank, 0);
  enter.arrival = core::kNoArrival;
  EXPECT_EQ(does(6ms, enter).arrival, 4999);
}

TEST_F(QueueModel, ARemovalDeletesOnlyTheEntryWithItsToken) {
  does(1ms, acquire_by(1));
  does(2ms, enter_by(2));
  auto other = give_up_by(2);
  other.token = Token{1, 20};
  EXPECT_EQ(does(3ms, other).kind, ReplyKind::held);
  EXPECT_EQ(node_.live_entries(3ms).size(), 1U);
  EXPECT_EQ(does(4ms, give_up_by(2)).kind, ReplyKind::held);
  EXPECT_TRUE(node_.live_entries(4ms).empty());
  EXPECT_EQ(does(5ms, give_up_by(2)).kind, ReplyKind::held);
  does(6ms, enter_by(3));
  EXPECT_EQ(does(200ms, give_up_by(2)).kind, ReplyKind::missing);
  EXPECT_EQ(owner(200ms), Token{}) << "the holder may set a missing key again";
  EXPECT_EQ(does(201ms, release_by(2)).kind, ReplyKind::missing);
  EXPECT_EQ(owner(201ms), (Token{1, 3})) << "a release knows that no holder will set the key again";
}

TEST_F(QueueModel, AWaiterThatPollsNeedsNoSubscription) {
  does(1ms, acquire_by(1));
  auto polling = enter_by(2);
  polling.polls = true;
  does(2ms, polling);
  does(3ms, enter_by(3));
  does(4ms, release_by(1));
  EXPECT_EQ(owner(4ms), (Token{1, 2}));
}

// A client has the lock, and enters the queue again with a new token. Then it removes its key. The node must
// not hand the lock back to the same client, so that others can get it first.
TEST_F(QueueModel, AClientThatRemovesItsKeyDoesNotGetItBackAtOnce) {
  does(1ms, enter_by(2));
  auto again = enter_by(2);
  again.token = Token{1, 20};
  EXPECT_EQ(does(2ms, again).kind, ReplyKind::held);
  EXPECT_EQ(does(3ms, give_up_by(2)).kind, ReplyKind::granted);
  EXPECT_EQ(owner(3ms), Token{});
  EXPECT_EQ(node_.live_entries(3ms).size(), 1U);
}

// The owner first has an earlier arrival time than the other client. Then the owner corrects it to a later
// time. From then on, `after` must not tell the other client that the owner arrived earlier.
TEST_F(QueueModel, TheOwnersLatestArrivalTimeCounts) {
  auto owner = enter_by(2);
  owner.arrival = 50;
  does(1ms, owner);
  auto other = enter_by(3);
  other.arrival = 60;
  EXPECT_TRUE(does(2ms, other).after);
  owner.arrival = 70;
  EXPECT_EQ(does(3ms, owner).kind, ReplyKind::granted);
  EXPECT_FALSE(does(4ms, other).after);
}

TEST_F(QueueModel, EachHandOverRaisesTheFencingCounterAndReportsIt) {
  auto first = enter_by(1);
  first.proposal = 1000000;
  EXPECT_EQ(does(1s, first).fencing, 1000000);
  // The owner repeats its request. The node has already given it a fencing token, and answers with the same
  // one.
  EXPECT_EQ(does(1s, first).fencing, 1000000);
  auto second = enter_by(2);
  second.proposal = 1;
  second.with_check = true;
  node_.data.mark.emplace();
  does(1s, second);
  auto release = release_by(1);
  release.proposal = 9000000;  // too far ahead; the limit is the node's clock plus a quarter of max_ttl
  does(1010ms, release);
  ASSERT_EQ(messages_.size(), 1U);
  EXPECT_EQ(messages_[0].second.hand_over.fencing, 2010000);
  ASSERT_TRUE(messages_[0].second.reading);
  EXPECT_EQ(messages_[0].second.reading->node_time, 1010ms);
  EXPECT_TRUE(messages_[0].second.reading->master);
}

TEST_F(QueueModel, AQueueExpiresTenSecondsAfterTheLastClientEntered) {
  does(1ms, acquire_by(1));
  auto enter = enter_by(2);
  enter.stay = 4000ms;
  does(2ms, enter);
  does(11s, give_up_by(1));
  EXPECT_TRUE(node_.data.queues.empty());
}

}  // namespace
}  // namespace redlock::sim
