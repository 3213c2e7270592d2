// Which TTL a call gets if it sets none.
#include "lock/config/default_ttl.h"

#include <gtest/gtest.h>

#include "lock/core/api/lock_request.h"

namespace redlock::options {
namespace {

using namespace std::chrono_literals;

constexpr auto kSentinel = "redis+sentinel://s1,s2/main";

std::chrono::milliseconds ttl_of(const ClientOptions& client, AcquireOptions call = {}) {
  return core::make_request("job", std::move(call), {}, with_default_ttl(client)).value().options.ttl.value();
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

TEST(DefaultTtl, YieldsToAnExplicitTenSeconds) {
  const ClientOptions client{.nodes = {kSentinel}};
  AcquireOptions assigned;
  assigned.ttl = 10s;
  EXPECT_EQ(ttl_of(client, assigned), 10s);
  EXPECT_EQ(ttl_of(client, {.ttl = 10s}), 10s);
  EXPECT_EQ(ttl_of(client, AcquireOptionsView{.ttl = 10s}.copy()), 10s);
  EXPECT_EQ(ttl_of({.nodes = {"redis://a"}, .default_ttl = 2s}, {.ttl = 10s}), 10s);
}

TEST(DefaultTtl, MaxTtlShortensOnlyATtlThatNobodyChoseAndTheWatchdogExtends) {
  const ClientOptions client{.nodes = {"redis://a"}, .max_ttl = 5s};
  EXPECT_EQ(ttl_of(client), 5s);
  EXPECT_EQ(core::make_request("job", {.ttl = 10s}, {}, client).error().code, ErrorCode::invalid);
  EXPECT_EQ(core::make_request("job", {.watchdog = false}, {}, client).error().code, ErrorCode::invalid);
}

TEST(DefaultTtl, AppliesToCopiesOfAnUnsetTtl) {
  const AcquireOptions unset;
  const AcquireOptionsView view = unset;
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, {.ttl = unset.ttl}), 30s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, view.copy()), 30s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, AcquireOptionsView{}.copy()), 30s);
}

}  // namespace
}  // namespace redlock::options
