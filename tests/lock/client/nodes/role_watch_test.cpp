// How often a client reconnects to a server that has become a replica.
#include "lock/client/nodes/role_watch.h"

#include <gtest/gtest.h>

#include <vector>

namespace redlock::client {
namespace {

using namespace std::chrono_literals;

// Returns the intervals between the connections to a replica that answers ten times a second.
std::vector<core::Micros> intervals(RoleWatch& watch, core::Micros from, core::Micros until) {
  std::vector<core::Micros> found;
  watch.connected(from);
  for (core::Micros now = from, connected = from; now < until; now += 100ms) {
    if (!watch.must_reconnect(now)) continue;
    found.push_back(now - connected);
    watch.connected(connected = now);
  }
  return found;
}

TEST(RoleWatch, ReconnectsEverySecondAtFirstAndEveryFiveInTheEnd) {
  RoleWatch watch;
  for (const core::Micros from : {0s, 200s}) {
    const auto found = intervals(watch, from, from + 100s);
    EXPECT_EQ(found.front(), 1s);
    EXPECT_EQ(found.at(7), 1s);
    EXPECT_EQ(found.back(), 5s);
    EXPECT_TRUE(watch.is_repeated());
  }
}

TEST(RoleWatch, AnOldConnectionIsReplacedAtOnce) {
  RoleWatch watch;
  watch.connected(1s);
  EXPECT_TRUE(watch.must_reconnect(1h));
  EXPECT_FALSE(watch.is_repeated());
}

TEST(RoleWatch, AMasterIsLeftOnlyIfItRefusesWritesForFiveSeconds) {
  RoleWatch watch;
  watch.connected(1s);
  EXPECT_FALSE(watch.must_reconnect(1h, Cause::misconfigured));
  watch.on_write();
  EXPECT_FALSE(watch.must_reconnect(2h, Cause::misconfigured));
  EXPECT_FALSE(watch.must_reconnect(2h + 4s, Cause::misconfigured));
  EXPECT_TRUE(watch.must_reconnect(2h + 5s, Cause::misconfigured));
  watch.connected(2h + 5s);
  EXPECT_FALSE(watch.must_reconnect(2h + 7s, Cause::misconfigured));
  EXPECT_TRUE(watch.must_reconnect(2h + 8s, Cause::read_only));
}

}  // namespace
}  // namespace redlock::client
