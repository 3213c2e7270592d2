// The model of one Redis must accept what such a server can answer, and nothing else.
#include "tests/support/verify/one_redis.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace redlock::verify {
namespace {

using Act = Command::Kind;
using Told = Command::Answer;

// Takes one microsecond, unless `answered` is given. A lock lasts 100.
Command sent(int at, Act kind, const std::string& value, Told answer, int answered = 0) {
  return {kind,  "client",      "lock",       value,
          value, TrueTime{100}, TrueTime{at}, TrueTime{answered == 0 ? at + 1 : answered},
          answer};
}

// Returns the rule that is broken after A has taken the lock at time 0, or an empty text.
std::string broken_by(std::vector<Command> commands) {
  commands.push_back(sent(0, Act::take, "A", Told::yes));
  const auto found = breaches(commands);
  return found.empty() ? "" : found.front().substr(0, 2);
}

TEST(OneRedis, LockExpiresLateButNeverEarly) {
  EXPECT_EQ(broken_by({sent(90, Act::take, "B", Told::yes)}), "A1");
  EXPECT_EQ(broken_by({sent(90, Act::hold, "", Told::yes)}), "A1");
  EXPECT_EQ(broken_by({sent(90, Act::get, "", Told::no)}), "A2");
  EXPECT_EQ(broken_by({sent(500, Act::get, "A", Told::yes), sent(600, Act::take, "B", Told::yes)}), "");
  EXPECT_EQ(broken_by({sent(500, Act::get, "", Told::no), sent(600, Act::extend, "A", Told::yes)}), "A2");
  EXPECT_EQ(broken_by({sent(50, Act::extend, "A", Told::yes), sent(120, Act::take, "B", Told::yes)}), "A1");
}

TEST(OneRedis, CommandsThatOverlapMayRunInAnyOrder) {
  EXPECT_EQ(broken_by({sent(10, Act::take, "B", Told::yes, 30), sent(20, Act::release, "A", Told::yes)}), "");
  EXPECT_EQ(broken_by({sent(10, Act::take, "B", Told::yes), sent(20, Act::release, "A", Told::yes)}), "A1");
  EXPECT_EQ(broken_by({sent(10, Act::release, "A", Told::yes, 30), sent(20, Act::release, "A", Told::yes)}),
            "A2");
}

TEST(OneRedis, ReleaseWithoutAnAnswerMayEndItsOwnLockOnly) {
  const Command lost = sent(10, Act::release, "A", Told::unknown);
  EXPECT_EQ(broken_by({lost, sent(20, Act::get, "A", Told::yes)}), "");
  EXPECT_EQ(broken_by({lost, sent(20, Act::take, "A", Told::yes)}), "");
  EXPECT_EQ(broken_by({lost, sent(20, Act::take, "A", Told::yes), sent(30, Act::take, "B", Told::yes)}),
            "A1");
}

TEST(OneRedis, FreeLockIsRefusedOnlyIfKeysAreInTheWay) {
  Command refused = sent(20, Act::take, "B", Told::no);
  EXPECT_EQ(broken_by({sent(10, Act::release, "A", Told::yes), refused}), "A2");
  refused.meets_keys = true;
  EXPECT_EQ(broken_by({sent(10, Act::release, "A", Told::yes), refused}), "");
}

}  // namespace
}  // namespace redlock::verify
