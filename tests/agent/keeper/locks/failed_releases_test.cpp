// After a failover, failed releases wait until other agents have replayed their writes (rule A8).
#include <gtest/gtest.h>

#include <cstddef>
#include <string>

#include "tests/agent/keeper/locks/failing_over.h"

namespace redlock::keeper {
namespace {

TEST_F(Replays, AFailedReleaseThroughAnotherAgentAwaitsTheReplay) {
  promote();
  acquire(first, "me");
  pass(200ms);  // so that its timestamp is provably older than the release (A6)
  is_promoted = true;
  switch_over();
  show_masters({&second});
  EXPECT_EQ(value_after_a_failed_release("me"), Reply::nil());
}

// The two nodes that vote disagree, so it is the successor that makes the lock look missing.
TEST_F(Replays, AFailedReleaseAwaitsTheReplayThatRestoresABareMajority) {
  promote();
  const sim::RedisModel without_lock = nodes[2];
  acquire(first, "me");
  pass(200ms);
  const sim::RedisModel with_lock = nodes[1];
  is_promoted = true;
  switch_over();
  nodes[1] = with_lock;
  nodes[2] = without_lock;
  settling = NodeSet::first(1);
  show_masters({&second});
  EXPECT_EQ(value_after_a_failed_release("me"), Reply::nil());
}

// Some libraries send a release after each failed attempt.
TEST_F(Replays, ReleasesOfMissingLocksLeaveRoomForThoseOfHeldOnes) {
  constexpr std::size_t kReleases = 64;
  const auto fail_to_release = [this](const std::string& name) {
    Program release{{name}, 0, [name](Transaction& keys) { return keys.execute({"DEL", name}); }};
    release.bytes = Backlog::kMaxBytes / kReleases;
    EXPECT_TRUE(ask(second, release).is_error(WireError::no_quorum));
  };
  acquire(first, "me");
  pass(200ms);
  promote();
  fail_over();
  std::size_t dropped = 0;
  operations_of(second).backlog().gave_up = [&dropped](const std::string& /*name*/) { ++dropped; };
  for (std::size_t i = 0; i < kReleases; ++i) fail_to_release("missing" + std::to_string(i));
  EXPECT_EQ(dropped, kReleases / 2 + 1);  // each also needs some memory for its lock
  fail_to_release("n");
  settle();
  EXPECT_EQ(value(), Reply::nil());
}

TEST_F(Replays, AFailedReleaseIsNotSpentOnThePreviousHolder) {
  acquire(first, "1");
  promote();
  unlock(first);
  acquire(first, "1");
  pass(200ms);
  is_promoted = true;
  switch_over();
  show_masters({&second});
  EXPECT_TRUE(ask(second, {"DEL", "n"}).is_error(WireError::no_quorum));
  pass(2s);
  show_masters({&first});
  settle();
  EXPECT_EQ(value(), Reply::nil());
}

// The successor shows one level of a reentrant lock that has two.
class OutdatedState : public Replays {
 protected:
  void lose_second_level() {
    acquire(first, "1");
    pass(1s);
    promote();
    ASSERT_EQ(ask(first, if_owner("1", {"SET", "n", "2", "XX", "EX", "3600"})), Reply::ok());
    switch_over();
  }
};

TEST_F(OutdatedState, IsNotReleasedOnAPromotedReplica) {
  lose_second_level();
  is_promoted = true;
  show_masters({&second});
  EXPECT_EQ(value_after_a_failed_release("1"), Reply::bulk("2"));
}

// The successor's history changes again when its first replica connects.
TEST_F(OutdatedState, IsNotReleasedAtAnotherAddressWithoutATraceOfAPromotion) {
  lose_second_level();
  address = "b:6379";
  show_masters({&second});
  ++history;
  show_masters({&second});
  EXPECT_EQ(value_after_a_failed_release("1"), Reply::bulk("2"));
}

TEST_F(OutdatedState, IsNotReleasedBehindAnAddressThatMayLeadToAnotherServer) {
  address.clear();
  show_masters({&first, &second});
  lose_second_level();
  show_masters({&second});
  EXPECT_EQ(value_after_a_failed_release("1"), Reply::bulk("2"));
}

// The connection survives the promotion, so a peek and its check come before the next verification.
TEST_F(OutdatedState, IsNotReleasedOnAReplicaThatIsPromotedWhileTheAgentIsConnected) {
  lose_second_level();
  is_promoted = true;
  kAll.each([&](Node node) {
    states_of(second).on_verdict(node, {Cause::settling, kQuarantine}, check_of(second, node));
  });
  EXPECT_EQ(value_after_a_failed_release("1"), Reply::bulk("2"));
}

TEST_F(Replays, ARestartAtTheNamedAddressHoldsBackNoFailedRelease) {  // A6
  acquire(first, "me");
  pass(200ms);
  promote();
  switch_over();
  show_masters({&first, &second});
  EXPECT_TRUE(ask(second, if_owner("me", {"DEL", "n"})).is_error(WireError::no_quorum));
  pass(2s);
  EXPECT_EQ(copies(), 0);
}

}  // namespace
}  // namespace redlock::keeper
