// Shared locks: who gets a share alongside whom, and who gets one when another client leaves.
#include <gtest/gtest.h>

#include "lock/core/guard/guard_facts.h"
#include "tests/databases/record/lock_driver.h"

namespace redlock::record {
namespace {

using namespace std::chrono_literals;
using core::ReplyKind;
using core::Share;
using core::Sharing;
using Clients = std::vector<std::uint64_t>;

Clients holders_of(const LockRecord& record) {
  Clients clients;
  if (record.key)
    for (const Holder& holder : record.key->holders) clients.push_back(holder.token.low);
  return clients;
}

TEST(Shares, ReadersHoldTheLockTogetherUntilAWriterWaits) {
  LockDriver lock;
  EXPECT_EQ(lock.does(join_by(1, Sharing::readers)).share, Share::reader);
  EXPECT_EQ(lock.does(join_by(2, Sharing::readers)).kind, ReplyKind::granted);
  EXPECT_EQ(lock.does(enter_by(3)).kind, ReplyKind::held);
  EXPECT_EQ(lock.does(join_by(4, Sharing::readers)).kind, ReplyKind::held) << "client 3 would starve";
  EXPECT_EQ(lock.does(release_by(1)).kind, ReplyKind::granted);
  EXPECT_EQ(holders_of(lock.record), Clients{2});
  EXPECT_EQ(lock.does(release_by(2)).kind, ReplyKind::granted);
  EXPECT_EQ(lock.record.key->owner, token_of(3));
  ASSERT_EQ(lock.messages.size(), 1U);
  EXPECT_EQ(lock.messages[0].client, 3U);
}

// As on a promoted replica whose clock is behind that of its former master.
TEST(Shares, ALivePermitDoesNotHideADeadOneFromBeforeTheClockWasSetBack) {  // L5
  LockDriver lock;
  const Sharing two{2};
  lock.does(join_by(1, two));
  lock.now -= 15min + kMaxTtl;
  ASSERT_EQ(lock.does(join_by(2, two)).kind, ReplyKind::granted);
  const core::Millis longest = core::max_key_lifetime(kMaxTtl);
  EXPECT_GT(lock.does(join_by(3, two)).time_left, longest) << "so the client cuts the key";
  EXPECT_GT(lock.does(enter_by(3, two)).time_left, longest);
  trim(lock.record, lock.now, longest);
  EXPECT_EQ(lock.does(enter_by(3, two)).time_left, 100ms);
}

TEST(Shares, AReleaseGivesSharesToAllFirstReadersThatAreSubscribed) {
  LockDriver lock;
  lock.does(core::AcquireRequest{.token = token_of(9), .ttl = 100ms});
  for (const std::uint64_t reader : {1, 2, 3}) {
    lock.now += 1ms;
    lock.does(enter_by(reader, Sharing::readers));
  }
  lock.now += 1ms;
  lock.does(enter_by(4));
  lock.now += 1ms;
  lock.does(enter_by(5, Sharing::readers));
  lock.gone = {2};
  lock.does(release_by(9));
  EXPECT_EQ(holders_of(lock.record), (Clients{1, 3}));
  EXPECT_EQ(lock.waiting(), (Clients{2, 4, 5})) << "nobody overtakes client 4, which wants the whole lock";
  ASSERT_EQ(lock.messages.size(), 2U);
  EXPECT_EQ(lock.messages[1].hand_over.share, Share::reader);
}

TEST(Shares, TwoClientsNeverHaveTheSamePermit) {  // rule S10 in docs/internals/protocol.md
  LockDriver lock;
  const auto first = lock.does(join_by(2, core::permits(2)));
  const auto second = lock.does(join_by(4, core::permits(2)));  // prefers the same permit as client 2
  EXPECT_EQ(first.share, Share{1});
  EXPECT_EQ(second.share, Share{2});
  const auto third = lock.does(join_by(6, core::permits(2)));
  EXPECT_EQ(third.kind, ReplyKind::held);
  EXPECT_EQ(third.time_left, 100ms);
  lock.now += 101ms;
  EXPECT_EQ(lock.does(join_by(6, core::permits(2))).share, Share{1}) << "the other shares have expired";
  EXPECT_EQ(holders_of(lock.record), Clients{6});
}

core::ExtendRequest extend_by(std::uint64_t client, Share permit) {
  return {.token = token_of(client), .ttl = 100ms, .heal = true, .share = permit};
}

TEST(Shares, AReservedPermitIsNoVoteAndGoesToNobodyElse) {  // S10, L11
  for (const bool reserves : {true, false}) {
    LockDriver lock;
    ASSERT_EQ(lock.does(join_by(2, core::permits(2))).share, Share{1});
    EXPECT_EQ(lock.does(extend_by(3, Share{1})).kind, ReplyKind::held);
    lock.scripts.reserves = reserves;  // requests that make no reservations respect them, too
    lock.does(release_by(2));
    EXPECT_EQ(lock.does(join_by(4, core::permits(2))).share, Share{2}) << "it prefers permit 1";
    EXPECT_EQ(lock.does(extend_by(5, Share{1})).kind, ReplyKind::held);
    lock.scripts.reserves = true;
    EXPECT_EQ(lock.does(extend_by(3, Share{1})).kind, ReplyKind::granted);
  }
}

}  // namespace
}  // namespace redlock::record
