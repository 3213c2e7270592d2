// Which TTL a failed program sees, and when the backlog shortens a lock (rule A6).
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/agent/keeper/deferred/backlog_driver.h"

namespace redlock::keeper {
namespace {

TEST_F(BacklogPasses, AProgramSeesTheTtlThatRedisWouldHaveShown) {
  std::int64_t ttl = 0;
  const FailedProgram read = failed({{"n"}, 0, [&](Transaction& keys) {
                                       ttl = keys.execute({"PTTL", "n"}).number;
                                       return Reply::ok();
                                     }});
  for (const Millis left : {kEndless, 2000ms}) {
    shown = {};
    add(read);
    next_pass(voting("me", left));
    EXPECT_EQ(ttl, left == kEndless ? -1 : 2250);
  }
  fail({"EXPIRE", "n", "10"});
  add(read);
  EXPECT_EQ(ttl, 10'000);
}

TEST_F(BacklogPasses, ALockIsShortenedOnlyIfTheCommandWouldHaveDoneSo) {
  const auto shortens = [this](Millis left, const std::vector<std::string>& ttls) {
    shown = in_doubt("me", left);
    shown.is_complete = false;
    for (const std::string& ttl : ttls) fail({"PEXPIRE", "n", ttl});
    return !next_pass(voting("me", 25s)).empty();
  };
  EXPECT_FALSE(shortens(5100ms, {"5000"}));
  EXPECT_TRUE(shortens(5101ms, {"5000"}));
  EXPECT_FALSE(shortens(2s, {"5100", "5000"}));
  EXPECT_TRUE(shortens(2s, {"5101", "5000"}));
  EXPECT_TRUE(shortens(2s, {"5101", "5000", "5000"}));
  shown = {};
  add(sent(Change::Kind::extend, "me", "me"));
  EXPECT_EQ(next_pass(voting("me", 25s)), "write 10000 v1; ");
}

TEST_F(BacklogPasses, AShorterTtlIsRepeatedIfOnlyAMinorityHasStoredIt) {
  for (const Millis before : {10'100ms, 10'101ms}) {
    FailedProgram program = sent(Change::Kind::extend, "me", "me");
    program.sent.changes.front().ttl_before = before;
    shown = in_doubt("me", 10s, 2);
    add(program);
    EXPECT_EQ(next_pass(voting("me", 25s)), before > 10'100ms ? "write 10000 v1; " : "");
  }
}

}  // namespace
}  // namespace redlock::keeper
