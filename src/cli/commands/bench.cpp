// `redlock bench`: shows how many locks the network and the nodes can serve, for an operator who sizes them.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "cli/display/table.h"
#include "cli/list/list_locks.h"
#include "cli/output/json.h"
#include "cli/output/progress.h"
#include "cli/parse/command.h"
#include "cli/system/advice.h"
#include "redlock/admin.h"
#include "redlock/duration.h"
#include "redlock/lock_manager.h"

namespace redlock::cli {

namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;

struct BenchArguments {
  std::chrono::milliseconds time{0};  // for each number of callers
  bool in_use = false;                // measure although locks are held
};

struct Spread {
  std::chrono::microseconds median{0};
  std::chrono::microseconds p99{0};  // 99 of 100 took no longer
  std::chrono::microseconds max{0};
};

// The result of one measurement, in which `callers` threads each acquired and released a lock of their own in
// a loop.
struct Load {
  int callers = 0;
  double per_second = 0;
  Spread acquire;
  Spread release;
  std::size_t failed = 0;  // calls that got no lock, because nodes answered too late or not at all
};

// If the CLI is killed, its keys are gone after this time.
constexpr milliseconds kBenchTtl{5000};

microseconds since(Clock::time_point began) {
  return std::chrono::duration_cast<microseconds>(Clock::now() - began);
}

struct Times {
  std::vector<microseconds> acquire{};
  std::vector<microseconds> release{};
  std::size_t failed = 0;
};

Spread spread_of(std::vector<microseconds>& times) {
  if (times.empty()) return {};
  std::sort(times.begin(), times.end());
  return {times[times.size() / 2], times[times.size() * 99 / 100], times.back()};
}

// The process id and the time make the name unique, so no other client competes for the lock.
std::string bench_lock_name(int caller) {
  return "redlock-bench:" + std::to_string(::getpid()) + ":" +
         std::to_string(std::chrono::system_clock::now().time_since_epoch().count()) + ":" +
         std::to_string(caller);
}

Times acquire_repeatedly(LockManager& manager, const AcquireOptions& options, const std::string& name,
                         Clock::time_point end, const std::stop_token& stop) {
  Times times;
  while (Clock::now() < end && !stop.stop_requested()) {
    const auto began = Clock::now();
    auto lease = manager.try_acquire(name, options);
    const auto took = since(began);
    if (!lease) {
      ++times.failed;
      std::this_thread::sleep_for(milliseconds{10});
      continue;
    }
    times.acquire.push_back(took);
    const auto releasing = Clock::now();
    if (lease->release() == Released::released) times.release.push_back(since(releasing));
  }
  return times;
}

Load measure(LockManager& manager, const AcquireOptions& options, int callers, milliseconds time,
             const std::stop_token& stop) {
  std::vector<Times> found(static_cast<std::size_t>(callers));
  const auto began = Clock::now();
  {
    std::vector<std::jthread> threads;
    for (int i = 0; i < callers; ++i)
      threads.emplace_back([&, i] {
        found[static_cast<std::size_t>(i)] =
            acquire_repeatedly(manager, options, bench_lock_name(i), began + time, stop);
      });
  }
  const double seconds = std::chrono::duration<double>(Clock::now() - began).count();
  Times all;
  for (const Times& one : found) {
    all.acquire.insert(all.acquire.end(), one.acquire.begin(), one.acquire.end());
    all.release.insert(all.release.end(), one.release.begin(), one.release.end());
    all.failed += one.failed;
  }
  return {callers, static_cast<double>(all.acquire.size()) / seconds, spread_of(all.acquire),
          spread_of(all.release), all.failed};
}

// Runs one measurement of length `time` for each number of callers. It first acquires one trial lock, and
// returns the error if that fails. If `stop` is requested, it releases its locks and returns `cancelled`.
expected<std::vector<Load>, Error> measure_load(const ClientOptions& client, milliseconds time,
                                                const std::stop_token& stop, const Output& output) {
  auto manager = LockManager::create(client);
  if (!manager) return unexpected<Error>(std::move(manager.error()));
  AcquireOptions options;
  options.ttl = std::min(kBenchTtl, client.max_ttl);
  options.watchdog = false;
  auto first = manager->try_acquire(bench_lock_name(0), options);
  if (!first) return unexpected<Error>(std::move(first.error()));
  (void)first->release();
  std::vector<Load> loads;
  Progress progress(output);
  for (const int callers : {1, 8, 64}) {
    progress.show(fmt::format("measuring with {} caller{}", callers, callers == 1 ? "" : "s"));
    loads.push_back(measure(*manager, options, callers, time, stop));
    if (stop.stop_requested()) return unexpected<Error>(Error{ErrorCode::cancelled, "", {}, {}});
  }
  return loads;
}

// Returns the shortest TTL that makes sense for the measured latencies.
// A holder extends its lock every third of the TTL. Before the lock ends, several extensions must be able to
// fail, also while the nodes are as busy as they were here.
milliseconds shortest_ttl(const std::vector<Load>& loads) {
  microseconds slowest{0};
  for (const Load& load : loads) slowest = std::max(slowest, load.acquire.p99);
  const auto needed = std::chrono::ceil<milliseconds>(30 * slowest);
  for (milliseconds ttl{100};; ttl *= 10)
    for (const int step : {1, 2, 5})
      if (ttl * step >= needed) return ttl * step;
}

std::string text_of(microseconds time) {
  return fmt::format("{:.{}f} ms", in_milliseconds(time), time < microseconds{10000} ? 2 : 0);
}

Json json_of(const Spread& spread) {
  return {{"median_ms", in_milliseconds(spread.median)},
          {"p99_ms", in_milliseconds(spread.p99)},
          {"most_ms", in_milliseconds(spread.max)}};
}

struct Answering {
  std::size_t nodes = 0;
  std::size_t all = 0;
};

// Counts the nodes that answer. The report shows that number, since missing nodes change the figures, and may
// even improve them.
Answering answering(const ClientOptions& client) {
  const auto seen = admin::inspect(client, {*LockName::make("redlock-bench")});
  if (!seen) return {client.nodes.size(), client.nodes.size()};
  const auto& nodes = seen->front().nodes;
  const auto missing = std::ranges::count_if(nodes, [](const admin::NodeKey& node) {
    return node.state == admin::KeyState::unreachable || node.state == admin::KeyState::refused;
  });
  return {nodes.size() - static_cast<std::size_t>(missing), nodes.size()};
}

std::string json_of(const std::vector<Load>& loads, const Answering& answers) {
  Json rows = Json::array();
  for (const Load& load : loads)
    rows.push_back({{"callers", load.callers},
                    {"locks_per_second", std::llround(load.per_second)},
                    {"acquire", json_of(load.acquire)},
                    {"release", json_of(load.release)},
                    {"failed", load.failed}});
  return line({{"loads", rows},
               {"shortest_ttl_ms", shortest_ttl(loads).count()},
               {"nodes", answers.all},
               {"answering", answers.nodes}});
}

std::string table_of(const std::vector<Load>& loads, const Answering& answers, bool colored) {
  std::vector<std::vector<Cell>> rows;
  std::size_t failed = 0;
  for (const Load& load : loads) {
    failed += load.failed;
    rows.push_back({{std::to_string(load.callers)},
                    {fmt::format("{:.0f}", load.per_second)},
                    {text_of(load.acquire.median)},
                    {text_of(load.acquire.p99)},
                    {text_of(load.release.median)},
                    {text_of(load.release.p99)}});
  }
  std::string text = format_table({{"CALLERS", 0, true},
                                   {"LOCKS/S", 0, true},
                                   {"ACQUIRE", 0, true},
                                   {"99 %", 0, true},
                                   {"RELEASE", 2, true},
                                   {"99 %", 1, true}},
                                  rows, terminal_width(STDOUT_FILENO), colored);
  text += "\n  Each caller repeatedly acquires and releases its own lock.\n";
  if (failed > 0) text += fmt::format("  Failed acquisitions: {} (nodes did not respond in time).\n", failed);
  text += fmt::format("  Recommended minimum TTL: {} (30 times the highest p99 latency).\n",
                      format_duration(shortest_ttl(loads)));
  if (answers.nodes < answers.all)
    text += fmt::format("  Only {} of {} nodes responded; see {}.\n", answers.nodes, answers.all,
                        mentioned_redlock({"status"}));
  return text;
}

// Returns a failure if locks are or may be in use, because the benchmark would slow down their clients.
std::optional<Failure> refusal(const ClientOptions& client, const std::stop_token& stop) {
  const auto found = admin::find_locks(client, {.stop = stop});
  if (!found) return failure(client, found.error());
  if (found->names.empty()) {
    auto failed = incomplete_search(client, *found);
    if (failed && std::ranges::count(found->nodes, Cause::permission, &NodeReport::cause) > 0)
      failed->message += ". Other clients may be using the nodes; add --in-use to run the benchmark anyway";
    return failed;
  }
  return failure(
      ErrorCode::contended,
      fmt::format(
          "{} on these nodes, so the benchmark would slow down other clients; add --in-use to run it anyway",
          found->names.size() == 1 ? "a lock is held"
                                   : fmt::format("{} locks are held", found->names.size())));
}

int bench(const ClientOptions& client, const BenchArguments& arguments, Signals& signals, Output& output) {
  std::optional<Failure> failed;
  expected<std::vector<Load>, Error> loads;
  Answering answers;
  const int signal = run_until_signal(signals, [&](const std::stop_token& stop) {
    if (!arguments.in_use) failed = refusal(client, stop);
    if (failed) return;
    loads = measure_load(client, arguments.time, stop, output);
    if (loads) answers = answering(client);
  });
  if (signal != 0)
    return output.fail(
        cancelled(kSignalBase + signal,
                  fmt::format("interrupted by {}; no locks are held by the benchmark", signal_name(signal))));
  if (failed) return output.fail(*failed);
  if (!loads) return output.fail(failure(client, loads.error()));
  return output.finish(output.json ? json_of(*loads, answers)
                                   : table_of(*loads, answers, output.colored(STDOUT_FILENO)));
}

Action prepare_bench(const Input& input) {
  const auto time = input.settings.duration("for").value_or(milliseconds{2000});
  if (time < milliseconds{100} || time > std::chrono::minutes{10})
    reject(fmt::format("--for {}: the duration must be between 100ms and 10m", format_duration(time)));
  return action(bench, {time, input.line.has("in-use")});
}

}  // namespace

extern const Command kBenchCommand{
    .name = "bench",
    .task = Task::monitoring,
    .summary = "benchmark lock throughput and latency",
    .description =
        "Measures lock throughput and latency with 1, 8 and 64 concurrent callers, and suggests a minimum "
        "TTL. The benchmark uses its own lock names, but it puts load on the nodes, so by default it "
        "refuses to run while other clients hold locks."
        "\n\nRun it on a client machine, since network latency dominates the results.",
    .prepare = prepare_bench};

}  // namespace redlock::cli
