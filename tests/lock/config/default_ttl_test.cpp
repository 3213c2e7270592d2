// Which TTL a call gets if it sets none.
#include "lock/config/default_ttl.h"

#include <gtest/gtest.h>

#include "lock/core/api/lock_request.h"

namespace redlock::options {
namespace {

using namespace std::chrono_literals;

constexpr auto kSentinel = "redis+sentinel://s1,s2/main";

std::chrono::milliseconds ttl_of(const ClientOptions& client, AcquireOptions call = {}) {
  return core::make_request("job", std::move(call), {}, with_default_ttl(client)).value().options.ttl;
}

TEST(DefaultTtl, IsLongerOnlyIfOneSentinelFailoverTakesAwayTheMajority) {
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}), 30s);
  EXPECT_EQ(ttl_of({.nodes = {"redis://a", kSentinel}}), 30s);
  EXPECT_EQ(ttl_of({.nodes = {"redis://a", "redis://b", kSentinel}}), 10s);
  EXPECT_EQ(ttl_of({.nodes = {"redis://a"}}), 10s);
}

TEST(DefaultTtl, FollowsTheGraceUpToMaxTtl) {
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}, .guard = {.grace = 22s}, .max_ttl = 60s}), 40s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}, .max_ttl = 20s}), 20s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}, .guard = {.enabled = false}}), 10s);
}

TEST(DefaultTtl, YieldsToWhatTheUserHasSet) {
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, {.ttl = 9s}), 9s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, {.watchdog = false}), 10s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}, .default_ttl = 10s}), 10s);
}

}  // namespace
}  // namespace redlock::options
