// What databases need beyond the simulator: a limited queue, and records without expired data. The other
// rules are tested by queue_model_test and parts_test in tests/model/sim, and by the comparison with a real
// Redis server.
#include <gtest/gtest.h>

#include <numeric>

#include "lock/core/vote/fencing.h"
#include "tests/databases/record/lock_driver.h"

namespace redlock::record {
namespace {

using namespace std::chrono_literals;
using core::Reply;
using core::ReplyKind;
using Clients = std::vector<std::uint64_t>;

class Execute : public testing::Test {
 protected:
  // Lets client 1000 hold the lock, and clients 1 to 64 wait for it. They arrived in this order. As in a
  // database, there is no room for more.
  void fill() {
    lock_.scripts.later = 0;
    lock_.does(core::AcquireRequest{.token = token_of(1000), .ttl = 4000ms});
    for (std::uint64_t client = 1; client <= kQueueEntries; ++client) {
      auto enter = enter_by(client);
      enter.arrival = 1000 + static_cast<core::Arrival>(client);
      if (client > 2) enter.stay = 200ms;
      ASSERT_EQ(lock_.does(enter).rank, client - 1);
    }
  }
  Reply enter_late(std::uint64_t client, core::Arrival arrival) {
    auto enter = enter_by(client);
    enter.arrival = arrival;
    return lock_.does(enter);
  }

  LockDriver lock_;
};

TEST_F(Execute, AFullQueueKeepsTheEarliestArrivals) {
  fill();
  Clients expected(kQueueEntries);
  std::iota(expected.begin(), expected.end(), 1);
  const Reply late = enter_late(100, 2000);
  EXPECT_EQ(late.kind, ReplyKind::held);
  EXPECT_EQ(late.rank, kQueueEntries);
  EXPECT_EQ(lock_.waiting(), expected);
  EXPECT_EQ(enter_late(101, 500).rank, 0);
  expected.pop_back();
  expected.insert(expected.begin(), 101);
  EXPECT_EQ(lock_.waiting(), expected);
}

TEST_F(Execute, ExpiredEntriesMakeRoomInAFullQueue) {
  fill();
  lock_.now += 200ms;
  EXPECT_EQ(enter_late(100, 2000).rank, 2);
  EXPECT_EQ(lock_.waiting(), (Clients{1, 2, 100}));
}

TEST_F(Execute, AHandOverMakesRoomBeforeTheQueueIsCut) {
  fill();
  lock_.record.key.reset();
  EXPECT_EQ(enter_late(100, 2000).rank, kQueueEntries - 1);
  EXPECT_EQ(lock_.record.key->owner, token_of(1));
  EXPECT_EQ(lock_.waiting().back(), 100U);
}

// The queue has room for two clients, and three more may wait.
TEST_F(Execute, LaterEntriesMoveUpInOrder) {
  lock_.scripts = {.entries = 2, .later = 3};
  lock_.does(core::AcquireRequest{.token = token_of(1000), .ttl = 4000ms});
  for (std::uint64_t client = 1; client <= 5; ++client)
    EXPECT_EQ(enter_late(client, 1000 + static_cast<core::Arrival>(client)).rank, client - 1);
  const WaitQueue& queue = *lock_.record.queue;
  EXPECT_EQ(lock_.waiting(), (Clients{1, 2}));
  EXPECT_EQ(queue.later.size(), 3U);
  EXPECT_EQ(enter_late(6, 2000).rank, 5) << "it got no place";
  EXPECT_EQ(enter_late(7, 500).rank, 0);
  EXPECT_EQ(lock_.waiting(), (Clients{7, 1}));
  EXPECT_FALSE(queue.later.contains(core::Waiter{5})) << "the last one gives way";
  EXPECT_EQ(lock_.does(core::LookRequest{token_of(1000)}).rank, 5);
  lock_.does(release_by(1000));
  EXPECT_EQ(lock_.record.key->owner, token_of(7));
  EXPECT_EQ(lock_.waiting(), (Clients{1, 2}));
  lock_.does(release_by(3));
  EXPECT_EQ(queue.later.size(), 1U) << "client 3 has given up";
}

// It may still be subscribing. A client that is not subscribed for long has probably ended. If it lives, it
// enters again.
TEST_F(Execute, AWaiterThatIsNotSubscribedKeepsItsEntryForTwoSeconds) {
  lock_.gone = {1};
  lock_.does(core::AcquireRequest{.token = token_of(1000), .ttl = 4000ms});
  auto enter = enter_by(1);
  enter.stay = 4000ms;
  lock_.does(enter);
  lock_.now += 2000ms;
  lock_.does(release_by(1000));
  EXPECT_FALSE(lock_.record.key);
  EXPECT_EQ(lock_.waiting(), Clients{1});
  lock_.now += 1ms;
  lock_.does(release_by(1000));
  EXPECT_EQ(lock_.waiting(), Clients{});
}

TEST_F(Execute, RemovesWhatHasExpired) {
  lock_.does(core::AcquireRequest{
      .token = token_of(1), .ttl = 100ms, .proposal = lock_.now.count(), .max_ttl = kMaxTtl});
  lock_.does(enter_by(2));
  const LockRecord before = lock_.record;
  remove_expired(lock_.record, lock_.now + 100ms);
  EXPECT_EQ(lock_.record, before);
  remove_expired(lock_.record, lock_.now + 101ms);
  EXPECT_FALSE(lock_.record.key);
  EXPECT_TRUE(lock_.record.queue);
  remove_expired(lock_.record, lock_.now + 10001ms);
  EXPECT_FALSE(lock_.record.queue);
  EXPECT_EQ(lock_.record.counter, before.counter);
  remove_expired(lock_.record, lock_.now + 24h + 1ms);
  EXPECT_EQ(lock_.record, LockRecord{});
}

TEST_F(Execute, ACounterAtItsEndGivesNoFencingToken) {
  lock_.record.counter = {core::kMaxFencing, std::chrono::floor<core::Millis>(lock_.now) + 1h};
  const Reply reply = lock_.does(core::AcquireRequest{
      .token = token_of(1), .ttl = 100ms, .proposal = lock_.now.count(), .max_ttl = kMaxTtl});
  EXPECT_EQ(reply, Reply{ReplyKind::granted});
  EXPECT_EQ(lock_.record.counter.value, core::kMaxFencing);
}

TEST_F(Execute, AHandOverSkipsCounterValuesForACohort) {
  const core::Fencing start = lock_.now.count();
  const Reply first = lock_.does(
      core::AcquireRequest{.token = token_of(1), .ttl = 100ms, .proposal = start, .max_ttl = kMaxTtl});
  EXPECT_EQ(first.skipped, core::kMaxSkipped);
  auto waiter = enter_by(2);
  waiter.proposal = start;
  lock_.does(waiter);
  lock_.does(release_by(1));
  ASSERT_EQ(lock_.messages.size(), 1U);
  EXPECT_EQ(lock_.messages[0].hand_over.fencing, start + 64);
  EXPECT_EQ(lock_.messages[0].hand_over.skipped, 63);
}

TEST_F(Execute, ARequestThatOnlyReadsLeavesTheRecordAlone) {
  fill();
  const LockRecord before = lock_.record;
  EXPECT_EQ(lock_.does(core::LookRequest{token_of(1000)}).rank, kQueueEntries);
  EXPECT_EQ(lock_.does(core::AcquireRequest{.token = token_of(5), .ttl = 100ms}).kind, ReplyKind::held);
  EXPECT_EQ(lock_.record, before);
}

}  // namespace
}  // namespace redlock::record
