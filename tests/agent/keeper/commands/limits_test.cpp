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
  EXPECT_FALSE(refusal_of({}, std::vector(1000, take)));
  EXPECT_TRUE(refusal_of({}, std::vector(1001, take)));
}

TEST(CommandLimits, OnlyANewTtlOfALockIsLimitedToMaxTtl) {  // A1
  using enum Change::Kind;
  const auto refusal = [](const Change& change) { return refusal_of({}, std::vector{change}); };
  for (const auto kind : {take, extend}) {
    EXPECT_FALSE(refusal({.kind = kind, .name = "n", .ttl = 30'000ms}));
    EXPECT_TRUE(refusal({.kind = kind, .name = "n", .ttl = 30'001ms}));
    EXPECT_TRUE(refusal({.kind = kind, .name = "n", .ttl = kEndless}));
  }
  EXPECT_FALSE(refusal({.kind = extend, .name = "n", .ttl = kEndless, .keeps_ttl = true}));
  EXPECT_TRUE(refusal({.kind = take, .name = "n", .ttl = 1h, .keeps_ttl = true}));
  EXPECT_FALSE(refusal({.kind = extend, .name = "n", .ttl = 1h, .is_counter = true}));
}

TEST(CommandLimits, TheRefusalOfATtlHasItsOwnCodeAndNamesBothCures) {
  client::ClientConfig config;
  config.max_ttl = 45s;
  EXPECT_FALSE(refusal_of_ttl(config, "n", 45s));
  for (const Millis ttl : {Millis{50s}, kEndless}) {
    const std::string refusal = refusal_of_ttl(config, "n", ttl).value();
    EXPECT_EQ(code_of(refusal), WireError::max_ttl);
    EXPECT_TRUE(
        test::mentions(refusal, {"'n'", "45s", "TTL", "max_ttl", "agents", "--reconfigure", "quarantine"}));
    EXPECT_EQ(test::mentions_fact(refusal, "50s"), ttl != kEndless);
  }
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
