// Another token's key is in the way of a replay, and does not expire in time (rule A8).
#include <gtest/gtest.h>

#include <string>

#include "tests/agent/keeper/locks/failing_over.h"

namespace redlock::keeper {
namespace {

class BlockedReplays : public Replays {
 protected:
  // A watchdog extends this value through the second agent. Returns the value after the quarantine.
  Reply value_after_extensions_of(const std::string& owner, Millis period = 10s) {
    Millis left = kQuarantine + 1ms;
    for (; left > period; left -= period) {
      pass(period);
      EXPECT_TRUE(ask(second, if_owner(owner, {"EXPIRE", "n", "29"})).is_error(WireError::no_quorum));
    }
    pass(left);
    settling = {};
    show_masters({&first, &second});
    return value();
  }
};

TEST_F(BlockedReplays, AReleasedLockMakesRoomDespiteItsWatchdog) {
  acquire(second, "former", "29");
  promote();
  unlock(second);
  acquire(first, "last");
  fail_over();
  EXPECT_EQ(value_after_extensions_of("former"), Reply::bulk("last"));
}

TEST_F(BlockedReplays, AReleasedLockMakesRoomAlthoughItsLastWriterRecordsAnExtension) {
  acquire(second, "former", "29");
  promote();
  unlock(first);
  acquire(first, "last");
  fail_over();
  pass(10s);
  // The nodes refuse the first write, and accept its repetition once the key has been lengthened.
  EXPECT_TRUE(ask(second, if_owner("former", {"EXPIRE", "n", "29"})).is_error(WireError::no_quorum));
  settle();
  EXPECT_EQ(value(), Reply::bulk("last"));
}

TEST_F(BlockedReplays, AnExpiredLongLockMakesRoomDespiteItsWatchdog) {
  acquire(second, "former", "100");
  pass(99s);
  promote();
  for (auto& node : nodes) node.data.keys.erase(kKey);  // it expires while both masters are running
  acquire(first, "last");
  fail_over();
  EXPECT_EQ(value_after_extensions_of("former", 1s), Reply::bulk("last"));
}

TEST_F(BlockedReplays, AShortenedLockMakesRoomAlthoughItsReplayKeepsTheKey) {
  acquire(first, "former");
  promote();
  ASSERT_EQ(ask(first, {"EXPIRE", "n", "31"}), Reply::integer(1));
  pass(2s);
  unlock(second);  // the lock is an ordinary one by now, so this is not replayed
  acquire(second, "last");
  pass(5s);
  fail_over();
  settle();
  EXPECT_EQ(value(), Reply::bulk("last"));
}

TEST_F(BlockedReplays, ALaterHolderStaysIfTheBlockedLockHasEnded) {
  promote();
  acquire(first, "former");
  ASSERT_EQ(ask(first, {"PEXPIRE", "n", "10"}), Reply::integer(1));
  pass(200ms);
  acquire(first, "last", "30");
  fail_over();
  EXPECT_EQ(value_after_extensions_of("last"), Reply::bulk("last"));
}

TEST_F(BlockedReplays, ALaterHolderKeepsItsTimeIfAnotherAgentHasShortenedTheBlockedLock) {
  promote();
  acquire(first, "former");
  ASSERT_EQ(ask(second, {"PEXPIRE", "n", "10"}), Reply::integer(1));
  pass(200ms);
  first.host.wall_time += 200ms;
  const Token last = take(first, "last", 35s).token;
  is_promoted = true;
  switch_over();
  show_masters({&first});
  pass(2s);
  show_masters({&first, &second});
  pass(32s);
  EXPECT_EQ(keys_of(last), 3);
}

TEST_F(BlockedReplays, AHolderThatReusesItsValueKeepsItsExtensions) {
  for (const char* seconds : {"30", "35"}) {
    acquire(second, "me", "25");
    promote();
    unlock(second);
    acquire(second, "me", seconds);
    fail_over();
    EXPECT_EQ(value_after_extensions_of("me", 20s), Reply::bulk("me")) << seconds;
    ask(second, {"DEL", "n"});
    pass(1min);
  }
}

TEST_F(BlockedReplays, AReusedValueGetsItsLongerTtl) {
  acquire(second, "me", "25");
  promote();
  unlock(second);
  acquire(first, "me");
  fail_over();
  EXPECT_EQ(value_after_extensions_of("me", 22s), Reply::bulk("me"));
  EXPECT_GT(ask(second, {"TTL", "n"}).number, 3500);
}

}  // namespace
}  // namespace redlock::keeper
