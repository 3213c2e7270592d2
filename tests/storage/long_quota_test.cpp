// How the room for long locks is shared.
#include "storage/core/long_quota.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

// Each entry stands for a thousand locks.
LongLockQuota quota_with(const std::vector<std::pair<std::string, std::size_t>>& thousands,
                         Millis ttl = 24h) {
  IndexPage page;
  for (const auto& [name, count] : thousands)
    page.entries.insert(page.entries.end(), count, IndexEntry{.key = "lock:" + name, .expected_ttl = ttl});
  LongLockQuota quota;
  quota.sample(page, "lock:", 1000, 1);
  return quota;
}

TEST(LongLockQuota, GroupsNamesByDatabaseAndFirstWord) {
  const std::pair<const char*, const char*> rows[] = {{"request:17", "request"},
                                                      {"nightly-report", "nightly"},
                                                      {"Bearer eyJ", "Bearer"},
                                                      {"db1:done:1", "db1:done"},
                                                      {"db15:1234", "db15:"},
                                                      {":1:events:3", "events"},
                                                      {"{shop}:1", "shop"},
                                                      {"app2_x", "app2"},
                                                      {"550e8400-e29b", ""},
                                                      {"order123", ""},
                                                      {"abcdefghijklmnopqrstu", ""},
                                                      {"::", ""},
                                                      {"db", "db"},
                                                      {"ab1:x", "ab1"},
                                                      {"db:x", "db"},
                                                      {"db123:x", ""},
                                                      {"db1-x", "db1"},
                                                      {"1:x", "1"},
                                                      {"abcdefghijklmnopqrst", "abcdefghijklmnopqrst"},
                                                      {"", ""}};
  for (const auto& [name, group] : rows) EXPECT_EQ(LongLockQuota::group_of(name), group) << name;
}

TEST(LongLockQuota, AGroupGrowsUntilItIsAsLargeAsTheFreeRoom) {
  EXPECT_TRUE(quota_with({{"done:1", 99}}).admits("done:2", 24h));
  EXPECT_FALSE(quota_with({{"done:1", 100}}).admits("done:2", 24h));
  EXPECT_TRUE(quota_with({{"done:1", 100}, {"sent:1", 49}}).admits("sent:2", 24h));
  const LongLockQuota both = quota_with({{"done:1", 100}, {"sent:1", 50}});
  EXPECT_FALSE(both.admits("sent:2", 24h));
  EXPECT_TRUE(both.admits("report", Millis::max()));
  EXPECT_EQ(both.largest_group(), "done");
}

TEST(LongLockQuota, MarkersLeaveRoomForBriefLocksOfTheirOwnGroup) {
  EXPECT_TRUE(quota_with({{"shop:1", 100}}).admits("shop:report", 1h));
  EXPECT_FALSE(quota_with({{"shop:1", 100}}).admits("shop:report", 1h + 1ms));
  EXPECT_FALSE(quota_with({{"shop:1", 100}}, 1h).admits("shop:report", 1min));
}

TEST(LongLockQuota, MarkersWithoutACommonWordLeaveATenth) {
  std::vector<std::pair<std::string, std::size_t>> groups;
  for (char word = 'a'; word < 'a' + 18; ++word) groups.emplace_back(std::string(1, word), 10);
  EXPECT_FALSE(quota_with(groups).admits("z", 24h));
  EXPECT_TRUE(quota_with(groups).admits("z", 1h));
  EXPECT_DOUBLE_EQ(quota_with(groups).usage(), 1);
}

TEST(LongLockQuota, UsageFollowsTheSamplesOfItsPrefix) {
  LongLockQuota quota = quota_with({{"done:1", 60}});
  EXPECT_DOUBLE_EQ(quota.usage(), 0.6);
  quota.sample({.entries = {{.key = "other:done:1"}}}, "lock:", 1000, 2);
  EXPECT_DOUBLE_EQ(quota.usage(), 0.3);
  EXPECT_DOUBLE_EQ(quota_with({{std::string(1000, ' '), 30}}).usage(), 0.6);
}

TEST(LongLockQuota, AKeyCountsTwiceAbove1200Bytes) {
  EXPECT_DOUBLE_EQ(quota_with({{std::string(1195, 'k'), 30}}).usage(), 0.3);
  EXPECT_DOUBLE_EQ(quota_with({{std::string(1196, 'k'), 30}}).usage(), 0.6);
}

TEST(LongLockQuota, AGroupOfLessThanOneLockIsForgotten) {
  LongLockQuota quota;
  quota.sample({.entries = {{.key = "done:1"}}}, "", 2, 1);
  for (const char* largest : {"done", ""}) {
    quota.sample({}, "", 2, 2);
    EXPECT_EQ(quota.largest_group(), largest);
  }
}

}  // namespace
}  // namespace redlock::core
