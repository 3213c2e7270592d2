// Runs clients of a lock table against a simulated database (docs/internals/simulation.md).
#include <algorithm>
#include <chrono>
#include <deque>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include "databases/sql/access/facts.h"
#include "tests/model/tables/worker.h"
#include "tests/support/programs/command_line.h"
#include "tests/support/verify/fencing_order.h"
#include "tests/support/verify/mutual_exclusion.h"

namespace redlock::sim {
namespace {

using namespace std::chrono_literals;
using core::Micros;

constexpr const char* kTablesUsage = R"(usage: sim_tables [OPTION]...
  --from N, --count N   the seeds to run; default: 1000 from 1
  --trace               print every statement
  --contention          inject no faults, and check the order and cost of hand-overs
  --expect RULE         succeed only if a seed violates this rule
  --break NAME          activate a mutant (only in sim_tables_mutants)
  --early-clock         let the server read its clock before the row
  --blind-cleanup       let the server delete rows that were used since they were listed
)";

struct TableOptions {
  std::uint64_t from = 1;
  std::uint64_t count = 1000;
  std::string expected;
  bool trace = false, contention = false, early_clock = false, blind_cleanup = false;
};

class TableSimulation {
 public:
  TableSimulation(const TableOptions& options, std::uint64_t seed) {
    dice_ = Dice(seed);
    database_.traces = options.trace;
    database_.reads_clock_early = options.early_clock;
    database_.sends_messages = seed % 2 == 0;
    Tables& tables = database_.tables;
    tables.has_simple_case = database_.sends_messages || dice_.coin();
    tables.deletes_blindly = options.blind_cleanup;
    const auto facts = sql::read_facts(tables.facts(kEpoch), {}, {});
    tables.mark = sql::mark_text(
        {facts->server, facts->reading.history, 0, {1, kTableMaxTtl, core::Deployment("default")}});
    options.contention ? run_contention(seed / 2) : run_faults();
    for (const auto& overlap : verify::overlaps(workload_.history)) database_.fail("S1", describe(overlap));
    for (const auto& disorder : verify::disorders(workload_.history))
      database_.fail("S5", describe(disorder));
  }

  [[nodiscard]] const std::string& violation() const { return database_.violation; }
  [[nodiscard]] std::size_t grants() const { return workload_.arrivals.size(); }

 private:
  void add_worker() {
    const auto driver = has_older_clients_ && dice_.coin() ? kOlderDriver : kCurrentDriver;
    workers_.emplace_back(database_, workload_, driver, "worker " + std::to_string(workers_.size()));
  }

  void run_faults() {
    constexpr Micros kDuration = 5s;
    const auto sometimes = [&](std::uint64_t max) {
      return dice_.coin() ? 0 : static_cast<std::uint32_t>(dice_.below(max));
    };
    database_.round_trip = dice_.pick<Micros>({1ms, 5ms, 20ms, 20ms, 150ms});
    database_.faults = {sometimes(150'000), sometimes(50'000),  sometimes(30'000),
                        sometimes(1000),    sometimes(300'000), dice_.pick<Micros>({50ms, 1s, 5s})};
    has_older_clients_ = dice_.chance(300'000);
    // Rows become old at once if nobody needs their fencing counters. Otherwise only the initial ones are
    // old.
    const bool with_fencing = dice_.coin();
    if (!with_fencing) database_.tables.retention = 1ms;
    if (dice_.coin()) database_.tables.rows = {{"0", {}}, {"1", {}}, {"2", {}}};
    backup_ = database_.tables;
    workload_.next_job = [this, with_fencing, names = dice_.pick({1U, 1U, 3U}),
                          shares = sometimes(1'000'000)] {
      Job job = random_job(std::to_string(dice_.below(names)));
      job.options.fencing = with_fencing;
      if (dice_.chance(shares)) job.sharing = dice_.coin() ? core::Sharing::readers : core::permits(2);
      return job;
    };
    for (auto count = dice_.between(2, 6); count > 0; --count) add_worker();
    for (auto count = dice_.below(6); count > 0; --count)
      events_.at(dice_.between(0s, kDuration), [this] { inject_fault(); });
    events_.run_until(kDuration);
    database_.faults = {};
    finish();
  }

  Job random_job(std::string name) {
    Job job{.name = std::move(name),
            .hold = dice_.skewed(dice_.chance(200'000) ? 2s : 100ms),
            .pause = 5ms + dice_.skewed(400ms)};
    job.options.ttl = std::max(dice_.pick<core::Millis>({300ms, 1500ms, kTableMaxTtl}),
                               std::chrono::ceil<core::Millis>(database_.round_trip * 20));
    job.options.watchdog = dice_.chance(800'000);
    if (dice_.chance(300'000)) job.options.wait = dice_.pick<core::Millis>({0ms, 100ms, 1s});
    if (dice_.chance(50'000)) job.options.min_hold = 200ms;
    return job;
  }

  void inject_fault() {
    Worker& worker = workers_.at(dice_.below(workers_.size()));
    const auto kind = dice_.below(16);
    if (kind < 5) return worker.pause(dice_.skewed(6s));
    if (kind < 8) return database_.crash(dice_.skewed(1s));
    if (kind < 9) return database_.restore(backup_, dice_.skewed(2s));
    if (kind < 12) {
      backup_ = database_.tables;
      return;
    }
    worker.kill();
    add_worker();
  }

  // Once the faults have stopped, every waiting call must be served.
  void finish() {
    workload_.is_over = true;
    const auto is_done = [&] { return std::ranges::all_of(workers_, &Worker::is_done); };
    for (const Micros limit = events_.now() + 90s; !is_done() && violation().empty();) {
      events_.run_until(events_.now() + 200ms);
      if (events_.now() > limit) database_.fail("progress", "calls are still waiting");
    }
  }

  // Eight consecutive seeds cover all combinations.
  void run_contention(std::uint64_t variant) {
    constexpr Micros kHold = 10ms;
    const int waiters = variant % 2 == 0 ? 50 : 10;
    const Micros trip = database_.round_trip = variant / 2 % 2 == 0 ? 20ms : 150ms;
    workload_.next_job = [&] { return Job{.name = "hot", .hold = kHold}; };
    for (int i = 0; i < waiters; ++i) add_worker();
    events_.run_until(trip * 250);
    const std::size_t first = grants();
    database_.statements = 0;
    constexpr int kTrips = 500;
    events_.run_until(events_.now() + trip * kTrips);
    const auto locks = static_cast<double>(std::max<std::size_t>(grants() - first, 1));
    const double trips = kTrips / locks - kHold / (trip * 1.0);
    Micros idle{0};
    const auto& holds = workload_.history.holds();
    for (std::size_t i = 1; i < holds.size(); ++i)
      idle = std::max(idle, holds[i].granted - holds[i - 1].end());
    std::cout << waiters << (database_.sends_messages ? " listening" : " polling") << " waiters, "
              << trip / 1ms << " ms: " << trips << " round trips and "
              << static_cast<double>(database_.statements) / locks
              << " statements per hand-over, idle for at most " << idle / 1ms << " ms\n";
    // A session lock needs two round trips. Without pipelining, heartbeats and the guard fill much of a slow
    // connection.
    const int max_trips = database_.sends_messages || trip == 20ms ? 3 : 5;
    if (trips > max_trips || idle > trip * 15) database_.fail("L5", "hand-overs are slow");
    // At the start, all clients join the queue at once, and their writes conflict.
    const auto& arrivals = workload_.arrivals;
    const auto formed = arrivals.begin() + static_cast<std::ptrdiff_t>(std::min(
                                               first + static_cast<std::size_t>(waiters), arrivals.size()));
    Micros latest{0};
    for (auto arrival = formed; arrival != arrivals.end(); ++arrival) {
      if (*arrival < latest)
        database_.fail("L5", "the call of " + verify::seconds(*arrival) + " was overtaken by that of " +
                                 verify::seconds(latest));
      latest = std::max(latest, *arrival);
    }
    finish();
  }

  Database database_;
  Dice& dice_ = database_.dice;
  EventQueue& events_ = database_.events;
  Tables backup_;
  Workload workload_;
  std::deque<Worker> workers_;
  bool has_older_clients_ = false;
};

// Returns the first error.
std::optional<std::string> read_table_options(const std::vector<std::string>& arguments,
                                              TableOptions& options) {
  test::CommandLine line;
  line.number("--from", options.from);
  line.number("--count", options.count);
  line.text("--expect", options.expected);
  line.flag("--trace", options.trace);
  line.flag("--contention", options.contention);
  line.flag("--early-clock", options.early_clock);
  line.flag("--blind-cleanup", options.blind_cleanup);
#ifdef REDLOCK_SIM_BREAKS
  line.option("--break", "the name of a mutant", activate_mutant);
#endif
  return line.parse(arguments);
}

int run_seeds(const TableOptions& options) {
  std::size_t grants = 0;
  for (std::uint64_t seed = options.from; seed < options.from + options.count; ++seed) {
    const TableSimulation simulation(options, seed);
    grants += simulation.grants();
    if (simulation.violation().empty() || !simulation.violation().starts_with(options.expected)) continue;
    std::cout << simulation.violation() << "\nreplay with --from " << seed << " --count 1 --trace\n";
    return options.expected.empty() ? 1 : 0;
  }
  std::cout << options.count << " seeds, " << grants << " grants, no violation\n";
  return options.expected.empty() && grants > 0 ? 0 : 1;
}

}  // namespace
}  // namespace redlock::sim

int main(int argc, char** argv) {
  redlock::sim::TableOptions options;
  const auto error = read_table_options({argv + 1, argv + argc}, options);
  if (!error) return run_seeds(options);
  std::cerr << "sim_tables: " << *error << '\n' << redlock::sim::kTablesUsage;
  return 64;
}
