// How often a client looks for the successor of a server that refuses writes.
#include "lock/client/links/role_watch.h"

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

TEST(RoleWatch, TheAddressOfARefusingMasterIsCheckedAtOnceAndThenAtLeastEveryTwoSeconds) {
  RoleWatch watch;
  watch.connected(1s);
  std::vector<core::Micros> checked;
  for (core::Micros now = 1h; now < 1h + 100s; now += 100ms)
    if (watch.must_query(now)) checked.push_back(now - 1h);
  EXPECT_EQ(checked.at(0), 0s);
  EXPECT_EQ(checked.at(1), 1s);
  EXPECT_EQ(checked.back() - checked.at(checked.size() - 2), 2s);
}

}  // namespace
}  // namespace redlock::client
