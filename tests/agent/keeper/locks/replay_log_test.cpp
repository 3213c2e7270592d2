// Agents send their recent writes of long locks again after a failover (rule A8).
#include <gtest/gtest.h>

#include <cstddef>
#include <string>

#include "tests/agent/keeper/locks/failing_over.h"

namespace redlock::keeper {
namespace {

TEST_F(Replays, ALostLockComesBackWithItsRemainingTtl) {
  promote();
  acquire(first, "me");
  pass(5s);
  fail_over();
  EXPECT_EQ(copies(), 0);
  settle();
  EXPECT_EQ(value(), Reply::bulk("me"));
  EXPECT_NEAR(static_cast<double>(ask(second, {"TTL", "n"}).number), 3600 - 49, 1);
}

TEST_F(Replays, ALostExtensionAndALostReleaseTakeEffect) {
  acquire(first, "me", "10");
  promote();
  ASSERT_EQ(ask(second, {"EXPIRE", "n", "3600"}), Reply::integer(1));
  fail_over();
  settle();
  EXPECT_EQ(value(), Reply::bulk("me"));
  promote();
  unlock(first);
  fail_over();
  settle();
  EXPECT_EQ(value(), Reply::nil());
}

TEST_F(Replays, TheLastHolderWinsWhicheverAgentReplaysFirst) {
  is_promoted = true;
  for (Agent* early : {&first, &second}) {
    promote();
    acquire(first, "former");
    unlock(second);
    acquire(second, "last");
    switch_over();
    show_masters({early});
    pass(2s);
    show_masters({&first, &second});
    settle();
    EXPECT_EQ(value(), Reply::bulk("last"));
    unlock(first);
  }
}

TEST_F(Replays, AWriteOutlastsAShortLockWhoseReleaseWasLost) {
  acquire(second, "short", "29");
  for (auto& node : nodes) node.data.keys.at(kKey).expires += 1s;  // as the library's TTL of 30 s
  promote();
  unlock(second);
  acquire(first, "long");
  fail_over();
  settle();
  EXPECT_EQ(value(), Reply::bulk("long"));
}

TEST_F(Replays, ALostShorteningMakesRoomForTheNextHolder) {
  acquire(first, "former");
  promote();
  ASSERT_EQ(ask(first, {"PEXPIRE", "n", "100"}), Reply::integer(1));
  pass(1s);
  acquire(second, "last");
  pass(15s);
  fail_over();
  settle();
  EXPECT_EQ(value(), Reply::bulk("last"));
}

TEST_F(Replays, AnAgentDoesNotRestoreAShortenedLockThatItHasReleased) {
  acquire(first, "me");
  promote();
  ASSERT_EQ(ask(first, {"EXPIRE", "n", "20"}), Reply::integer(1));
  ASSERT_EQ(ask(second, {"EXPIRE", "n", "25"}), Reply::integer(1));
  unlock(first);
  EXPECT_EQ(second.keeper->replay_log.size(), 0U) << "ordinary locks must not crowd out long ones";
  fail_over();
  pass(1s);
  EXPECT_EQ(copies(), 0) << "a failed extension could keep this key alive";
  EXPECT_TRUE(nodes[0].data.index.empty());
}

// The other agent has no entry, so it does not replay its release.
TEST_F(Replays, AnOrdinaryExtensionDoesNotProlongTheReplayOfAShortenedLock) {
  promote();
  acquire(first, "former");
  ASSERT_EQ(ask(first, {"PEXPIRE", "n", "100"}), Reply::integer(1));
  for (Agent* agent : {&second, &first}) ASSERT_EQ(ask(*agent, {"EXPIRE", "n", "25"}), Reply::integer(1));
  unlock(second);
  fail_over();
  pass(1s);
  EXPECT_EQ(copies(), 0) << "this key would block the next holder's replay";
}

TEST_F(Replays, AWriteThatStaysBlockedEndsBeforeTheQuarantine) {
  acquire(second, "former");
  promote();
  unlock(second);
  acquire(first, "last");
  second.unreachable = kAll;
  fail_over();
  pass(29s);
  EXPECT_EQ(first.keeper->replay_log.size(), 3U);
  pass(5s);
  EXPECT_EQ(first.keeper->replay_log.size(), 0U);
}

TEST_F(Replays, APromiseOfTheSuccessorRefusesNoReplayAndStays) {
  promote();
  const Token token = take(first, "me", 1h).token;
  fail_over();
  const core::Epoch epoch{7, 7, 7};
  for (auto& node : nodes)
    node.execute_value(
        now(),
        {.token = token, .step = core::ValueRequest::Step::promise, .version = {epoch, 0}, .max_ttl = 30s},
        kKey);
  pass(1s);
  EXPECT_EQ(keys_of(token), 3);
  EXPECT_EQ(nodes[0].data.values.at(token).record.promised, epoch);
}

TEST_F(Replays, NoLockComesBackOnceItsTombstoneMayHaveExpired) {
  acquire(first, "me");
  unlock(second);
  pass(20s);
  promote();
  fail_over();
  clock_ahead.fill(15s);  // or the agent's clock has stood still
  second.unreachable = kAll;
  pass(5s);
  EXPECT_EQ(copies(), 0);
}

TEST_F(Replays, DoubtsAboutOurClockStopNoneButAnotherDeploymentsMarkDoes) {
  promote();
  acquire(first, "me");
  verdict = Cause::mismatch;
  fail_over();
  pass(2s);
  EXPECT_EQ(copies(), 0);
  verdict = Cause::own_clock;
  show_masters({&first});
  pass(1s);
  EXPECT_EQ(copies(), 3);
}

TEST_F(Replays, ASuccessorThatVotesAcceptsNone) {
  promote();
  acquire(first, "me");
  fail_over();
  for (auto& node : nodes) node.data.settles_until.reset();
  pass(2s);
  EXPECT_EQ(copies(), 0);
}

TEST_F(Replays, AReplicaThatHasReceivedNothingSinceItsRestartGetsThem) {
  promote();
  acquire(first, "me");
  master.from_snapshot = true;
  fail_over();
  settle();
  EXPECT_EQ(value(), Reply::bulk("me"));
}

// Redis clears the second replication id of such a successor when its first replica connects.
TEST_F(Replays, ASuccessorThatShowsNoTraceOfItsPromotionGetsThem) {
  promote();
  acquire(first, "me");
  switch_over();
  show_masters({&first, &second});
  settle();
  EXPECT_EQ(value(), Reply::bulk("me"));
}

TEST_F(Replays, OnlyRecentLongLocksAreRemembered) {
  acquire(first, "me", "10");
  unlock(first);
  EXPECT_EQ(first.keeper->replay_log.size(), 0U);
  acquire(first, "me");
  unlock(first);
  EXPECT_EQ(first.keeper->replay_log.size(), 3U);
  pass(31s);
  EXPECT_EQ(first.keeper->replay_log.size(), 0U);
}

TEST_F(Replays, TheirMemoryIsLimited) {
  const std::string large(Value::kMaxBytes, 'x');
  const std::size_t limit = ReplayLog::kMaxBytes / large.size();
  for (std::size_t i = 0; i < limit / 2; ++i)
    ASSERT_TRUE(make(first, {Change::Kind::take, "n" + std::to_string(i), large, 1h}));
  EXPECT_LE(first.keeper->replay_log.size(), limit);
  EXPECT_GE(first.keeper->replay_log.size(), limit / 4);  // the holder's note has the value too
}

// The agents have started while no replica was connected.
class UnseenReplicas : public FailingOver {
 protected:
  Reply value_after_a_lost_write() {
    show_masters({&first, &second});
    promote();
    acquire(first, "me");
    fail_over();
    settle();
    return value();
  }
};

TEST_F(UnseenReplicas, OfAClusterMemberGetReplays) {
  master.ownership.emplace();
  EXPECT_EQ(value_after_a_lost_write(), Reply::bulk("me"));
}

TEST_F(UnseenReplicas, OfAMasterWithTheReplicaSettingsGetReplays) {
  master.replication.has_minimum = true;
  EXPECT_EQ(value_after_a_lost_write(), Reply::bulk("me"));
}

TEST_F(UnseenReplicas, OfAMasterThatSentinelsNameGetReplays) {
  address = "a:6379";
  EXPECT_EQ(value_after_a_lost_write(), Reply::bulk("me"));
}

TEST_F(FailingOver, NothingIsRememberedForNodesWithoutReplicas) {
  show_masters({&first, &second});
  take(first, "me", 1h);
  EXPECT_EQ(first.keeper->replay_log.size(), 0U);
}

}  // namespace
}  // namespace redlock::keeper
