// The containers that an overloaded client relies on, compared with std::map.
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

#include "lock/client/calls/local_queues.h"
#include "lock/client/loop/timer_queue.h"

namespace redlock::client::test {
namespace {

TEST(ManyCalls, QueuesAreFoundByTheirNames) {
  std::mt19937 random(1);  // NOLINT(cert-msc51-cpp): the test must be repeatable
  LocalQueues queues;
  std::map<std::string, LocalQueue*> expected;
  for (int step = 0; step < 20'000; ++step) {
    const std::string name = std::to_string(random() % 400);
    LocalQueue*& queue = expected[name];
    ASSERT_EQ(queues.find(name), queue) << step;
    if (queue == nullptr) {
      queue = &queues.of(name);
    } else {
      ASSERT_EQ(&queues.of(name), queue);
      queues.erase(*std::exchange(queue, nullptr));
    }
  }
}

TEST(ManyCalls, EachDeadlineFiresWhenEitherClockReachesIt) {
  std::mt19937 random(1);  // NOLINT(cert-msc51-cpp): the test must be repeatable
  const auto below = [&](unsigned limit) { return static_cast<std::uint32_t>(random() % limit); };
  TimerQueue timers;
  std::map<std::uint32_t, core::Instant> expected;
  for (core::Instant now; now.boot.count() < 3000; now = now + core::Micros{1}) {
    const std::uint32_t slot = below(3000);
    expected[slot] = {now.boot + core::Micros{600 + below(3)}, now.raw + core::Micros{600 + below(3)}};
    timers.set({Machine::call, slot}, expected[slot]);
    timers.clear({Machine::call, slot + 1});
    expected.erase(slot + 1);

    while (const auto due = timers.due(now)) {
      ASSERT_TRUE(core::passed(expected.at(due->slot), now));
      timers.clear(*due);
      expected.erase(due->slot);
    }
    core::Instant first = expected.at(slot);
    for (const auto& [other, at] : expected) first = core::within_both(first, at);
    ASSERT_EQ(timers.first_at(), first);
    ASSERT_FALSE(core::passed(first, now));
  }
}

}  // namespace
}  // namespace redlock::client::test
