// Compares the timer queue with a plain map. A timer is due as soon as CLOCK_BOOTTIME or CLOCK_MONOTONIC_RAW
// has passed its deadline (lock/core/base/time.h). Timers that were set, moved and cleared before must not
// matter.
//
// Comments such as S2 after a test name the rule of docs/internals/protocol.md that it checks.
#include "lock/client/loop/timer_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>

namespace redlock::client {
namespace {

core::Instant at(std::int64_t boot, std::int64_t raw) {
  return {core::Micros{boot}, core::Micros{raw}};
}
core::Instant at(std::int64_t both) {
  return at(both, both);
}

TEST(TimerQueue, ClearingATimerThatIsNotSetIsHarmless) {
  TimerQueue timers;
  EXPECT_TRUE(timers.empty());
  timers.clear({Machine::release, 7});
  EXPECT_TRUE(timers.empty());
  EXPECT_FALSE(timers.due(at(1000)));
}

TEST(TimerQueue, SettingATimerAgainMovesIt) {
  TimerQueue timers;
  timers.set({Machine::session, 1}, at(10));
  timers.set({Machine::session, 1}, at(5));
  timers.set({Machine::session, 1}, at(20));
  EXPECT_EQ(timers.first_at(), at(20));
  timers.clear({Machine::session, 1});
  EXPECT_TRUE(timers.empty());
}

TEST(TimerQueue, MachinesWithTheSameSlotHaveTimersOfTheirOwn) {
  TimerQueue timers;
  timers.set({Machine::session, 1}, at(10));
  timers.set({Machine::release, 1}, at(5));
  timers.set({Machine::extension, 1}, at(7));
  timers.clear({Machine::release, 1});
  EXPECT_FALSE(timers.due(at(6)));
  ASSERT_TRUE(timers.due(at(7)));
  EXPECT_EQ(timers.due(at(7))->machine, Machine::extension);
}

TEST(TimerQueue, ATimerIsDueWhenEitherClockHasPassedIt) {  // S2, L4
  TimerQueue timers;
  timers.set({Machine::session, 1}, at(100, 50));
  timers.set({Machine::session, 2}, at(90, 80));
  EXPECT_EQ(timers.first_at(), at(90, 50));
  EXPECT_FALSE(timers.due(at(89, 49)));
  ASSERT_TRUE(timers.due(at(89, 50)));
  EXPECT_EQ(timers.due(at(89, 50))->slot, 1U);
  ASSERT_TRUE(timers.due(at(90, 49)));
  EXPECT_EQ(timers.due(at(90, 49))->slot, 2U);
}

TEST(TimerQueue, AgreesWithAPlainMapOverManyChanges) {
  std::mt19937 random(7);
  TimerQueue timers;
  std::map<std::pair<int, std::uint32_t>, core::Instant> model;
  for (int i = 0; i < 5000; ++i) {
    const int machine = static_cast<int>(random() % 3);
    const auto slot = static_cast<std::uint32_t>(random() % 40);
    if (random() % 3 == 0) {
      timers.clear({static_cast<Machine>(machine), slot});
      model.erase({machine, slot});
    } else {
      const auto when = at(random() % 1000, random() % 1000);
      timers.set({static_cast<Machine>(machine), slot}, when);
      model[{machine, slot}] = when;
    }
    ASSERT_EQ(timers.empty(), model.empty());
    if (model.empty()) continue;
    core::Instant first = at(1000);
    for (const auto& [key, when] : model)
      first = {std::min(first.boot, when.boot), std::min(first.raw, when.raw)};
    ASSERT_EQ(timers.first_at(), first);
    const auto now = at(random() % 100, random() % 100);
    const bool expected = std::any_of(model.begin(), model.end(),
                                      [&](const auto& entry) { return core::passed(entry.second, now); });
    const auto due = timers.due(now);
    ASSERT_EQ(due.has_value(), expected);
    if (due) {
      const std::pair<int, std::uint32_t> key{static_cast<int>(due->machine), due->slot};
      ASSERT_TRUE(core::passed(model.at(key), now));
    }
  }
}

}  // namespace
}  // namespace redlock::client
