// `redlock bench`: shows how many locks the network and the nodes can serve, for an operator who sizes them.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "cli/display/json_values.h"
#include "cli/display/table.h"
#include "cli/locks/list_locks.h"
#include "cli/nodes/load.h"
#include "cli/output/commands.h"
#include "cli/output/progress.h"
#include "cli/take/waiting.h"
#include "redlock/admin.h"
#include "redlock/duration.h"

namespace redlock::cli {
namespace {

using std::chrono::microseconds;

std::string text_of(microseconds time) {
  return fmt::format("{:.{}f} ms", in_milliseconds(time), time < microseconds{10000} ? 2 : 0);
}

Json json_of(const Spread& spread) {
  return {{"median_ms", in_milliseconds(spread.median)},
          {"p99_ms", in_milliseconds(spread.p99)},
          {"most_ms", in_milliseconds(spread.most)}};
}

struct Answering {
  std::size_t nodes = 0;
  std::size_t all = 0;
};

// Counts the nodes that answer. The report shows that number, since missing nodes change the figures, and may even
// improve them.
Answering answering(const ClientOptions& client) {
  const auto seen = admin::inspect(client, {*LockName::make("redlock-bench")});
  if (!seen) return {client.nodes.size(), client.nodes.size()};
  const auto& nodes = seen->front().nodes;
  const auto missing = std::count_if(nodes.begin(), nodes.end(), [](const admin::NodeKey& node) {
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
    text += fmt::format("  Only {} of {} nodes responded; see redlock status.\n", answers.nodes, answers.all);
  return text;
}

// Returns a failure if locks are or may be in use, because the benchmark would slow down their clients.
std::optional<Failure> refusal(const ClientOptions& client, const std::stop_token& stop) {
  const auto found = admin::find_locks(client, {.stop = stop});
  if (!found) return failure(client, found.error());
  if (found->names.empty()) {
    auto failed = incomplete_search(client, *found);
    if (failed)
      failed->message += ". Other clients may be using the nodes; add --in-use to run the benchmark anyway";
    return failed;
  }
  return Failure{
      number(Exit::held),
      std::string(to_string(ErrorCode::contended)),
      fmt::format(
          "{} on these nodes, so the benchmark would slow down other clients; add --in-use to run it anyway",
          found->names.size() == 1 ? "a lock is held"
                                   : fmt::format("{} locks are held", found->names.size())),
      {}};
}

struct Measured {
  std::optional<Failure> failed;
  std::vector<Load> loads;
  Answering answers;
};

Measured measure(const ClientOptions& client, const BenchArguments& arguments, const std::stop_token& stop,
                 Output& output) {
  if (!arguments.in_use)
    if (auto failure = refusal(client, stop)) return {std::move(failure), {}, {}};
  Progress progress(output);
  auto loads = measure_load(client, {1, 8, 64}, arguments.time, stop, [&](int callers) {
    progress.show(fmt::format("measuring with {} caller{}", callers, callers == 1 ? "" : "s"));
  });
  if (!loads) return {failure(client, loads.error()), {}, {}};
  return {{}, std::move(*loads), answering(client)};
}

}  // namespace

int bench(const ClientOptions& client, const BenchArguments& arguments, Signals& signals, Output& output) {
  Measured measured;
  const int signal = run_until_signal(
      signals, [&](const std::stop_token& stop) { measured = measure(client, arguments, stop, output); });
  if (signal != 0)
    return output.fail(
        {kSignalBase + signal,
         std::string(to_string(ErrorCode::cancelled)),
         fmt::format("interrupted by {}; no locks are held by the benchmark", signal_name(signal)),
         {}});
  if (measured.failed) return output.fail(*measured.failed);
  const std::string text = output.json
                               ? json_of(measured.loads, measured.answers)
                               : table_of(measured.loads, measured.answers, output.colored(STDOUT_FILENO));
  return number(output.print(text) ? Exit::ok : Exit::internal);
}

}  // namespace redlock::cli
