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

TEST(DefaultTtl, YieldsToAnExplicitTenSeconds) {
  const ClientOptions client{.nodes = {kSentinel}};
  AcquireOptions assigned;
  assigned.ttl = 10s;
  EXPECT_EQ(ttl_of(client, assigned), 10s);
  EXPECT_EQ(ttl_of(client, {.ttl = 10s}), 10s);
  EXPECT_EQ(ttl_of(client, AcquireOptionsView{.ttl = 10s}.copy()), 10s);
  EXPECT_EQ(ttl_of({.nodes = {"redis://a"}, .default_ttl = 2s}, {.ttl = 10s}), 10s);
  EXPECT_EQ(ttl_of({.nodes = {"redis://a"}, .max_ttl = 5s}, {.ttl = 10s}), 5s);
}

TEST(DefaultTtl, AppliesToCopiesOfAnUnsetTtl) {
  const AcquireOptions unset;
  const AcquireOptionsView view = unset;
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, {.ttl = unset.ttl}), 30s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, view.copy()), 30s);
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, AcquireOptionsView{}.copy()), 30s);
}

TEST(DefaultTtl, TheFieldWorksAsMilliseconds) {
  AcquireOptions call;
  EXPECT_EQ(call.ttl.count(), 10000);
  EXPECT_EQ(call.ttl / 2 + 1s, 6s);
  EXPECT_EQ(std::chrono::duration_cast<std::chrono::seconds>(call.ttl).count(), 10);
  EXPECT_EQ(std::min(call.ttl, 5ms), 5ms);
  EXPECT_EQ(std::max(5ms, call.ttl), 10s);
  EXPECT_EQ(std::clamp(call.ttl, 5ms, 7ms), 7ms);
  EXPECT_EQ(std::clamp(1ms, 5ms, call.ttl), 5ms);
  std::chrono::milliseconds& reference = call.ttl;
  reference = 3s;
  auto other = 4000ms;
  std::swap(call.ttl, other);
  EXPECT_EQ(other, 3s);
  call.ttl += 1s;
  EXPECT_EQ(ttl_of({.nodes = {kSentinel}}, call), 5s);
}

TEST(DefaultTtl, TheFieldMixesWithMillisecondsWhereTypesMustMatch) {
  const AcquireOptions call{.ttl = 4s};
  EXPECT_EQ(call.watchdog ? call.ttl : 5ms, 4s);
  EXPECT_EQ(std::min({call.ttl, 5ms, 7ms}), 5ms);
  EXPECT_EQ(std::max({5ms, call.ttl, 7ms}), 4s);
  EXPECT_EQ(std::chrono::duration_cast<decltype(call.ttl)>(2500us), 2ms);
  static_assert(std::is_same_v<decltype(std::min({1s, 2s})), std::chrono::seconds>);
}

}  // namespace
}  // namespace redlock::options
