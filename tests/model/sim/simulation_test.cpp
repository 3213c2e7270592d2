// Runs many seeds, each with its own mixture of faults. If a rule is broken, the test prints the command that
// replays the seed. The seeds are always the same; scripts/sweep tries new ones.
#include "tests/model/sim/simulation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <string>

#include "tests/model/sim/shrink.h"

namespace redlock::sim {
namespace {

std::uint64_t from_environment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text != nullptr ? std::strtoull(text, nullptr, 10) : otherwise;
}

std::string replay(std::uint64_t seed) {
  return "sim_run --shrink --seed " + std::to_string(seed);
}

// The environment variables REDLOCK_SIM_FROM and REDLOCK_SIM_SEEDS choose the first seed and the number of
// seeds.
TEST(Simulation, NoSeedBreaksARule) {
  const auto from = from_environment("REDLOCK_SIM_FROM", 1);
  const auto count = from_environment("REDLOCK_SIM_SEEDS", 5000);
  std::uint64_t calls = 0;
  std::uint64_t grants = 0;
  for (auto seed = from; seed < from + count; ++seed) {
    const auto outcome = run(seed, Swarm::draw(seed), false);
    calls += outcome.calls;
    grants += outcome.grants;
    ASSERT_TRUE(outcome.violations.empty()) << report(seed, Swarm::draw(seed), 40, replay(seed));
  }
  // If there were no calls and grants, the checks would prove nothing.
  EXPECT_GT(calls, count * 20);
  EXPECT_GT(grants, count * 10);
  RecordProperty("calls", std::to_string(calls));
}

TEST(Simulation, CallsForSeveralLocksBreakNoRule) {  // S9
  const auto count = from_environment("REDLOCK_SIM_SEEDS", 5000) / 10;
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    Swarm swarm = Swarm::draw(seed);
    swarm.use_several_names(seed);
    const auto outcome = run(seed, swarm, false);
    ASSERT_TRUE(outcome.violations.empty()) << "sim_run --several --seed " << seed << '\n'
                                            << outcome.violations.front();
  }
}

TEST(Simulation, CohortsBreakNoRule) {  // S14, L8
  const auto count = from_environment("REDLOCK_SIM_SEEDS", 5000) * 3 / 10;
  std::uint64_t passes = 0;
  std::uint64_t fenced_passes = 0;
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    Swarm swarm = Swarm::draw(seed);
    swarm.use_cohorts(seed);
    const auto outcome = run(seed, swarm, false);
    ASSERT_TRUE(outcome.violations.empty()) << "sim_run --cohorts --seed " << seed << '\n'
                                            << outcome.violations.front();
    passes += outcome.passes;
    fenced_passes += outcome.fenced_passes;
  }
  EXPECT_GT(passes, count * 5);
  EXPECT_GT(fenced_passes, count);
}

// Each of ten callers wants two neighbouring locks out of five, while nodes are killed.
TEST(Simulation, InARingEveryCallerIsServedAndOvertakenByFewOthers) {  // L6
  std::size_t most = 0;
  const auto count = from_environment("REDLOCK_SIM_SEEDS", 5000) * 3 / 50;
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    const auto outcome = run(seed, Swarm::draw_ring(seed), false);
    ASSERT_TRUE(outcome.violations.empty()) << "sim_run --ring --seed " << seed << '\n'
                                            << outcome.violations.front();
    most = std::max(most, outcome.max_overtaken);
  }
  RecordProperty("most_overtaken", std::to_string(most));
}

// A process may be paused while the run ends. When it continues, it first makes the calls that were planned,
// and may even adopt a lease. The run must wait until this work has ended, too.
TEST(Simulation, ComesToRestIfProcessesArePausedAtTheEnd) {
  Swarm swarm;
  swarm.nodes = 2;
  swarm.processes = 1;
  swarm.backlog = 1000;
  swarm.calls_per_actor = 1000;
  swarm.delay_min = core::Micros{1000};
  swarm.delay_max = core::Micros{10000};
  swarm.ttl_low = swarm.ttl_high = core::Millis{1000};
  swarm.watchdog_per_million = swarm.try_per_million = 1000000;
  swarm.detach_per_million = 500000;
  swarm.preempt_per_million = 100000;
  swarm.preempt_max = core::Micros{300000};
  swarm.think_max = core::Micros{1000};
  swarm.hold_max = core::Micros{12000};
  swarm.faults_stop = core::Micros{1000000};
  for (std::uint64_t seed = 1; seed <= 1500; ++seed) {
    const auto outcome = run(seed, swarm, false);
    ASSERT_TRUE(outcome.violations.empty()) << "seed " << seed << ": " << outcome.violations.front();
  }
}

// A process whose clocks stood still may get a lock, detach it and notice the stop, all in one loop
// iteration.
TEST(Simulation, DetachedLeasesStayValidIfClocksStop) {  // S1
  for (std::uint64_t seed = 1; seed <= from_environment("REDLOCK_SIM_SEEDS", 5000) / 5; ++seed) {
    Swarm swarm = Swarm::draw(190223245869928);  // one node, with the guard, and callers that do not wait
    swarm.detach_per_million = 500000;
    swarm.freeze_every = core::Micros{30000};
    swarm.outage_max = core::Micros{100000};
    swarm.faults_stop = core::Micros{200000};
    if (seed % 4 == 0) swarm.use_several_names(seed);
    const auto outcome = run(seed, swarm, false);
    ASSERT_TRUE(outcome.violations.empty()) << "seed " << seed << ": " << outcome.violations.front();
  }
}

// In these seeds, a process stalls just before it detaches a lease.
TEST(Simulation, NoLeaseIsDeliveredBeforeItWasDetached) {
  for (const std::uint64_t seed : {200941513200967U, 200941513204554U})
    EXPECT_TRUE(run(seed, Swarm::draw(seed), false).violations.empty()) << replay(seed);
}

TEST(Simulation, ASeedAlwaysGivesTheSameHistory) {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    const auto once = run(seed, Swarm::draw(seed), false);
    const auto again = run(seed, Swarm::draw(seed), true);  // keeping the trace must change nothing
    ASSERT_EQ(once.trace_hash, again.trace_hash) << "seed " << seed;
    ASSERT_EQ(once.events, again.events) << "seed " << seed;
    EXPECT_NE(once.trace_hash, run(seed + 1000, Swarm::draw(seed + 1000), false).trace_hash);
  }
}

TEST(Simulation, AReportBeginsWithHowToReplayIt) {
  const auto text = report(7, Swarm::draw(7), 5, replay(7));
  EXPECT_EQ(text.rfind("seed 7\nreplay: sim_run --shrink --seed 7\nswarm: nodes=", 0), 0U) << text;
}

}  // namespace
}  // namespace redlock::sim
