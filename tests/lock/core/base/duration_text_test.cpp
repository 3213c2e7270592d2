// Durations in messages for people: rounded, and in units that are easy to read.
#include "lock/core/base/duration_text.h"

#include <gtest/gtest.h>

#include <utility>

using namespace std::chrono_literals;
using redlock::core::duration_text;

TEST(DurationText, RoundsToUnitsThatPeopleUse) {
  const std::pair<std::chrono::milliseconds, const char*> cases[] = {
      {0ms, "0ms"},      {340ms, "340ms"}, {999ms, "999ms"}, {1000ms, "1s"},      {6934ms, "7s"},
      {23968ms, "24s"},  {30302ms, "30s"}, {59700ms, "1m"},  {125s, "2m 5s"},     {3599600ms, "1h"},
      {90min, "1h 30m"}, {47h, "47h"},     {48h, "2d"},      {10000h, "416d 16h"}};
  for (const auto& [time, text] : cases) EXPECT_EQ(duration_text(time), text);
}
