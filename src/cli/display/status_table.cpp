// Formats the table of `redlock status`. Each node has a row. Its error text is printed below the table,
// where there is room for it.
#include "cli/display/status_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "admin/nodes/full_status.h"
#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/system/advice.h"
#include "lock/config/node_mode.h"
#include "lock/config/text/visible_text.h"

namespace redlock::cli {

namespace {

using admin::GuardState;
using admin::NodeStatus;
using std::chrono::microseconds;

Paint paint(GuardState state) {
  switch (state) {
    case GuardState::ready:
      return Paint::green;
    case GuardState::settling:
    case GuardState::unmarked:
    case GuardState::changed:
    case GuardState::off:
      return Paint::yellow;
    default:
      return Paint::red;
  }
}

// Returns a time with about three digits: 84us, 1.20ms, 340ms, 12.1s.
std::string short_time(microseconds time) {
  const auto us = time.count();
  if (us < 1000) return fmt::format("{}us", us);
  if (us < 10000) return fmt::format("{:.2f}ms", static_cast<double>(us) / 1e3);
  if (us < 100000) return fmt::format("{:.1f}ms", static_cast<double>(us) / 1e3);
  return time_text(std::chrono::duration_cast<std::chrono::milliseconds>(time));
}

std::string clock_text(const NodeStatus& node) {
  if (!node.clock_offset) return "-";
  const microseconds offset = *node.clock_offset;
  // If the offset is smaller than its uncertainty, nobody knows which clock is ahead. Then show only how far
  // the clocks may be apart.
  if (std::chrono::abs(offset) <= node.clock_uncertainty)
    return fmt::format("±{}", short_time(std::chrono::abs(offset) + node.clock_uncertainty));
  return fmt::format("{}{} ±{}", offset.count() < 0 ? '-' : '+', short_time(std::chrono::abs(offset)),
                     short_time(node.clock_uncertainty));
}

bool joins(const NodeStatus& node, const admin::Status& status) {
  return node.state == GuardState::not_listed && node.node == status.joining;
}

Paint paint(const NodeStatus& node, const admin::Status& status) {
  return joins(node, status) ? Paint::yellow : paint(node.state);
}

std::string guard_text(const NodeStatus& node, const admin::Status& status) {
  if (joins(node, status)) return "joining";
  std::string text(to_string(node.state));
  if (node.settling_left) text += " " + time_text(*node.settling_left);
  return text;
}

std::string locks_text(const NodeStatus& node) {
  if (!node.locks) return "-";
  return fmt::format("{}{}", node.more_locks ? "≥" : "", *node.locks);
}

// Returns the server's own error text if there is one, because it says more than the name of the cause.
std::string error_text(const NodeStatus& node) {
  if (!node.text.empty() || node.cause == Cause::none) return node.text;
  std::string cause(to_string(node.cause));
  std::replace(cause.begin(), cause.end(), '_', ' ');
  return cause;
}

std::string or_dash(const std::string& text) {
  return text.empty() ? "-" : text;
}

std::string summary(const admin::Status& status, bool colored, bool is_development = false) {
  const std::string leaving =
      status.leaving.empty() ? ""
                             : fmt::format("; {} is being replaced by {}", status.leaving, status.joining);
  const auto counts = fmt::format("{} of {} nodes vote, {} needed{}", status.voting, status.nodes.size(),
                                  status.quorum, leaving);
  if (status.ready) return fmt::format("{}: {}", painted("ready", Paint::green, colored), counts);
  const std::string not_ready = painted("not ready", Paint::red, colored);
  if (status.ready_in)
    return fmt::format("{}: {}; ready in {}", not_ready, counts, time_text(*status.ready_in));
  // While some nodes vote, clients are not refused: there are just too few votes.
  const bool refused = status.voting == 0 && !is_development;
  if (const auto command = command_to_heal(status); command && refused)
    return fmt::format("{}: {}; no locks are granted while nodes have different settings; run: {}", not_ready,
                       counts, *command);
  const auto any = [&](GuardState state) {
    return std::ranges::any_of(
        status.nodes, [&](const NodeStatus& node) { return node.state == state && !joins(node, status); });
  };
  const bool loading =
      std::ranges::any_of(status.nodes, [](const NodeStatus& node) { return node.cause == Cause::loading; });
  const std::string hint =
      any(GuardState::same_server) ? "; list each server only once"
      : refused && any(GuardState::mismatched)
          ? "; settings mismatch: configure this client to match the settings stored on the "
            "nodes, or change those with " +
                advised_redlock({"init", "--reconfigure"}, OptionsAt::end)
      : any(GuardState::not_listed) ? "; update your node list to match the current members of the deployment"
      : loading                     ? "; wait for the nodes to finish loading their data"
      : any(GuardState::unmarked) ? "; quarantine starts on first use, or with " + mentioned_redlock({"init"})
      : any(GuardState::changed)  ? "; quarantine starts on next use"
                                  : "";
  return fmt::format("{}: {}{}", not_ready, counts, hint);
}

std::string long_lock_warnings(const admin::LongLocks& locks, std::size_t width, bool colored) {
  std::string text;
  if (locks.count > 0)
    text +=
        indented(painted("warning", Paint::yellow, colored) + ": " + admin::long_locks_warning(locks), width);
  if (!locks.error.empty()) text += indented("could not check for long locks on " + locks.error, width);
  return text;
}

}  // namespace

std::string long_time(std::chrono::seconds time) {
  const auto seconds = time.count();
  return seconds < 60 ? fmt::format("{}s", seconds) : time_text(time);
}

std::string short_status(const admin::Status& status, std::size_t width, bool colored, NodeLines nodes) {
  constexpr std::size_t kGap = 2;
  const auto cell = [&](const NodeStatus& node, bool in_color) {
    const std::string state = painted(guard_text(node, status), paint(node, status), in_color);
    return fmt::format("{} {}{}", node.node, state,
                       node.round_trip ? " " + short_time(*node.round_trip) : std::string());
  };
  std::size_t widest = 0;
  for (const NodeStatus& node : status.nodes) widest = std::max(widest, columns_of(cell(node, false)));
  const std::size_t in_a_line = std::max<std::size_t>(width / (widest + kGap), 1);
  std::string text = indented(summary(status, colored), width);
  if (nodes == NodeLines::hidden) return text;
  for (std::size_t i = 0; i < status.nodes.size(); ++i) {
    const bool last = (i + 1) % in_a_line == 0 || i + 1 == status.nodes.size();
    const std::string fill(widest - columns_of(cell(status.nodes[i], false)), ' ');
    text += std::string(kGap, ' ') + cell(status.nodes[i], colored) + (last ? "\n" : fill);
  }
  return text;
}

std::string status_table(const admin::StatusWithMasters& found, std::size_t width, bool colored,
                         VerdictAt verdict, bool is_development) {
  const admin::Status& status = found.status;
  std::vector<Column> columns = {{"NODE"},          {"GUARD"},           {"ROLE", 3},
                                 {"VERSION", 5},    {"RUN", 6},          {"CLOCK", 1},
                                 {"TRIP", 2, true}, {"UPTIME", 4, true}, {"LOCKS", 1, true}};
  std::vector<std::vector<Cell>> rows;
  for (const NodeStatus& node : status.nodes)
    rows.push_back({{node.node},
                    {is_development && node.state == GuardState::off ? "dev" : guard_text(node, status),
                     paint(node, status)},
                    {or_dash(node.role), node.role == "replica" ? Paint::red : Paint::none},
                    {or_dash(node.version)},
                    {or_dash(node.run_id.substr(0, 8)), Paint::dim},
                    {clock_text(node)},
                    {node.round_trip ? short_time(*node.round_trip) : "-"},
                    {node.uptime ? long_time(*node.uptime) : "-"},
                    {locks_text(node)}});
  if (std::ranges::any_of(found.masters, [](const std::string& master) { return !master.empty(); })) {
    constexpr std::size_t kMinAddressWidth = 28;  // two addresses and GUARD fit 80 columns
    constexpr std::size_t kRole = 2;              // replaced, since a slot is always on a master
    columns.front().min_width = kMinAddressWidth;
    columns[kRole] = {.title = "MASTER", .min_width = kMinAddressWidth, .loses_end = true};
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i][kRole] = {or_dash(found.masters[i])};
  }
  std::string verdict_text = indented(summary(status, colored, is_development), width);
  if (is_development) verdict_text += indented(std::string(options::kDevelopmentWarning), width);
  verdict_text += long_lock_warnings(status.long_locks, width, colored);
  std::string text = format_table(columns, std::move(rows), width, colored);
  std::vector<std::pair<std::string, std::string>> said;
  for (const NodeStatus& node : status.nodes) said.emplace_back(node.node, error_text(node));
  text += grouped(said, width);
  return verdict == VerdictAt::start ? verdict_text + "\n" + text : text + verdict_text;
}

std::optional<std::string> command_to_heal(const admin::Status& status) {
  CommandWords heal{"init"};
  int ours = 0;
  for (const admin::NodeStatus& node : status.nodes) {
    // Our list of nodes is wrong, so healing would not help.
    if (node.state == GuardState::mismatched && node.cause == Cause::not_listed) return std::nullopt;
    if (node.state == GuardState::mismatched) heal.insert(heal.end(), {"--heal", node.node});
    if (node.state == GuardState::ready || node.state == GuardState::settling ||
        node.state == GuardState::changed)
      ++ours;
  }
  if (heal.size() == 1 || ours < status.quorum) return std::nullopt;
  return advised_redlock(heal);
}

}  // namespace redlock::cli
