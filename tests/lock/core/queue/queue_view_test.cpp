// What a waiting client learns from the nodes' answers: who has the lock, when it is free, and who waits
// before it. This serves rule L5 of docs/internals/protocol.md.
#include "lock/core/queue/queue_view.h"

#include <gtest/gtest.h>

#include "tests/lock/core/queue/queue_wait_driver.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::at;
using test::free_key;
using test::nodes;
using test::queued;

constexpr Round kFirst{1};
constexpr Round kSecond{2};
const NodeSet kAll = NodeSet::first(3);

QueueView view_of(const std::vector<Reply>& replies, Round heartbeat = kFirst) {
  QueueView view;
  for (std::size_t i = 0; i < replies.size(); ++i)
    view.record(node_at(static_cast<int>(i)), heartbeat, replies[i], at(0us));
  return view;
}

TEST(QueueView, SomebodyHasTheLockIfOneOwnerHasAMajority) {
  const QueueView one_owner =
      view_of({queued(1s, 5, 0, false, 8), queued(2s, 5, 0, false, 8), queued(1s, 5, 0, false, 9)});
  EXPECT_TRUE(one_owner.somebody_has(2, kAll, kFirst, at(0us)));
  EXPECT_FALSE(one_owner.somebody_has(2, nodes({1, 2}), kFirst, at(0us))) << "node 0 has voted for us since";
  EXPECT_FALSE(one_owner.somebody_has(2, kAll, kSecond, at(0us))) << "too old";
  EXPECT_TRUE(one_owner.somebody_has(2, kAll, kFirst, at(1001ms - 1us)));
  EXPECT_FALSE(one_owner.somebody_has(2, kAll, kFirst, at(1001ms))) << "one of the keys has expired";

  const QueueView split =
      view_of({queued(1s, 5, 0, false, 7), queued(1s, 5, 0, false, 8), queued(1s, 5, 0, false, 9)});
  EXPECT_FALSE(split.somebody_has(2, kAll, kFirst, at(0us)));
  EXPECT_FALSE(view_of({free_key(5), free_key(5), free_key(5)}).somebody_has(2, kAll, kFirst, at(0us)));
}

TEST(QueueView, AnOldAnswerDoesNotReplaceALaterOne) {
  QueueView view = view_of({free_key(5)}, kSecond);
  view.record(node_at(0), kFirst, queued(1s, 5), at(1ms));
  EXPECT_TRUE(view.has_free_key(kAll, kSecond));
  EXPECT_EQ(view.answered(kAll, kSecond), nodes({0}));
  EXPECT_EQ(view.answered(kAll, kFirst), NodeSet{});
}

TEST(QueueView, KnowsWhenEnoughKeysHaveExpired) {
  const QueueView view = view_of({queued(300ms, 5), queued(100ms, 5), queued(kNoTimeLeft, 5)});
  EXPECT_EQ(view.free_at(1, kAll, kFirst, at(0us)), at(101ms));
  EXPECT_EQ(view.free_at(2, kAll, kFirst, at(0us)), at(301ms));
  EXPECT_EQ(view.free_at(3, kAll, kFirst, at(0us)), std::nullopt) << "the third key has no known end";
  EXPECT_EQ(view.free_at(1, nodes({0}), kFirst, at(0us)), at(301ms));
  EXPECT_EQ(view.free_at(0, kAll, kFirst, at(0us)), std::nullopt);
}

// The answer of a node that settles does not count. Its time left is then that of the settling, not that of a
// key. The node may also have lost queue entries, so it cannot say who waits first. The client uses neither.
TEST(QueueView, AnAnswerThatDoesNotCountNamesNeitherAnEndNorAnEarlierWaiter) {
  Reply settling = queued(5ms, 5, 0, true);
  EXPECT_TRUE(view_of({settling}).has_earlier_waiter(kAll, kFirst));
  settling.reject(settling.cause);
  EXPECT_FALSE(view_of({settling}).has_earlier_waiter(kAll, kFirst));
  EXPECT_EQ(view_of({settling}).free_at(1, kAll, kFirst, at(0us)), std::nullopt);
}

TEST(QueueView, ANodeThatVotesForUsNamesNoEarlierWaiterAnyMore) {
  QueueView view = view_of({queued(1s, 5, 0, true)});
  view.forget_earlier_waiter(node_at(0));
  EXPECT_FALSE(view.has_earlier_waiter(kAll, kFirst));
}

TEST(QueueView, TheRankIsThatOfTheNodeThatNamesTheFewest) {
  const QueueView view = view_of({queued(1s, 5, 4), queued(1s, 5, 2), queued(1s, 5, 3)});
  EXPECT_EQ(view.rank(kAll, kFirst), 2);
  EXPECT_EQ(view.rank(nodes({0, 2}), kFirst), 3);
}

TEST(QueueView, TheArrivalIsTheMedianOfAMajority) {
  EXPECT_EQ(view_of({queued(1s, 900)}).arrival(2), kNoArrival);
  EXPECT_EQ(view_of({queued(1s, 900), queued(1s, 50)}).arrival(2), 50);
  EXPECT_EQ(view_of({queued(1s, 900), queued(1s, 50), queued(1s, 60)}).arrival(2), 60);
}

TEST(QueueView, ASecondAnswerToAHeartbeatReplacesTheFirst) {
  QueueView view = view_of({queued(1s, 5)});
  view.record(node_at(0), kFirst, free_key(5), at(1ms));
  EXPECT_TRUE(view.has_free_key(kAll, kFirst));
}

TEST(QueueView, AnAnswerWithoutAnArrivalKeepsTheKnownOne) {
  QueueView view = view_of({queued(1s, 5)});
  view.record(node_at(0), kSecond, queued(1s, kNoArrival), at(1ms));
  EXPECT_EQ(view.arrival(1), 5);
}

TEST(QueueView, AFreeKeyHasNoOwner) {
  Reply reply = free_key(5);
  reply.holder = 8;
  EXPECT_FALSE(view_of({reply, reply}).somebody_has(2, kAll, kFirst, at(0us)));
}

TEST(QueueView, OneFreeKeyIsFoundAmongHeldOnes) {
  EXPECT_TRUE(view_of({queued(1s, 5), free_key(5), queued(1s, 5)}).has_free_key(kAll, kFirst));
}

TEST(QueueView, AKeyWithoutExpiryStaysHeld) {
  EXPECT_TRUE(view_of({queued(kNoTimeLeft, 5)}).somebody_has(1, kAll, kFirst, at(1h)));
}

TEST(QueueView, AKeyInItsLastMillisecondIsFreeAfterIt) {
  EXPECT_EQ(view_of({queued(0ms, 5), queued(1s, 5)}).free_at(1, kAll, kFirst, at(0us)), at(1ms));
}

}  // namespace
}  // namespace redlock::core
