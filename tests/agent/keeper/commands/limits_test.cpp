// Tests the names and changes that an agent refuses without asking the nodes.
#include "agent/keeper/commands/limits.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "agent/keeper/commands/command_table.h"
#include "lock/core/guard/guard_facts.h"
#include "tests/support/mentions.h"

namespace redlock::keeper {
namespace {

using namespace std::chrono_literals;

TEST(CommandLimits, WithoutAPrefixNoLockMayHaveTheNameOfTheGuardsKeys) {
  client::ClientConfig config;
  const std::string own = std::string(core::kOwnKeys) + "n";
  EXPECT_TRUE(refusal_of(config, own));
  EXPECT_FALSE(refusal_of(config, "n"));
  config.prefix = "lock:";
  EXPECT_FALSE(refusal_of(config, own));
}

TEST(CommandLimits, AProgramChangesAtMost1000Locks) {
  const Change take{Change::Kind::take, "n"};
  EXPECT_FALSE(refusal_of({}, std::vector(1000, take), false));
  EXPECT_TRUE(refusal_of({}, std::vector(1001, take), false));
}

TEST(CommandLimits, StrictTtlRefusesOnlyANewTtlThatMakesALockLong) {
  const auto refusal = [](const Change& change) { return refusal_of({}, {change}, true); };
  EXPECT_FALSE(refusal({.name = "n", .ttl = 29'648ms}));
  EXPECT_TRUE(test::mentions(refusal({.name = "n", .ttl = 29'649ms}).value(), {"'n'", "max_ttl"}));
  EXPECT_TRUE(test::mentions(refusal({.name = "n", .ttl = kEndless}).value(), {"PX"}));
  EXPECT_FALSE(refusal({.name = "n", .ttl = 1h, .keeps_ttl = true}));
  EXPECT_FALSE(refusal({.name = "n", .ttl = 1h, .is_counter = true}));
}

TEST(CommandLimits, AKeyHasOneTo32768Bytes) {
  EXPECT_TRUE(refusal_of({}, ""));
  EXPECT_FALSE(refusal_of({}, std::string(32768, 'k')));
  EXPECT_TRUE(refusal_of({}, std::string(32769, 'k')));
}

TEST(CommandLimits, ErrorsShowOnlyTheStartOfAVeryLongKey) {
  const std::string longest(LockName::kMaxBytes, 'k');
  EXPECT_EQ(quoted_key(longest), "'" + printable(longest) + "'");
  EXPECT_EQ(quoted_key(longest + 'k'), "'" + std::string(32, 'k') + "...'");
}

TEST(CommandLimits, OnlyAKnownCommandHasAWrongNumberOfArguments) {
  EXPECT_TRUE(has_wrong_number({"get"}));
  EXPECT_FALSE(has_wrong_number({"get", "n"}));
  EXPECT_FALSE(has_wrong_number({"other"}));
}

}  // namespace
}  // namespace redlock::keeper
