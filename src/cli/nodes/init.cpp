// `redlock init`: explains the risk of --force, --heal and --reconfigure, asks, and shows the result for each node.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/output/commands.h"
#include "cli/output/guard_json.h"
#include "cli/settings/secrets.h"
#include "redlock/duration.h"
#include "redlock/guard_admin.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

using admin::InitOutcome;

// Returns the question to ask before --reconfigure. All holders lose their locks, and clients get locks again
// once the nodes have settled.
std::string interruption(const ClientOptions& client) {
  return fmt::format(
      "Reconfiguring can revoke every lock on these nodes. Clients with different settings\nwill be "
      "rejected, and no new locks will be granted for at least {}.\nReconfigure the nodes? [y/N] ",
      format_duration(client.max_ttl));
}

std::string assertion(const ClientOptions& client, const admin::InitOptions& options) {
  std::string where = "any of the nodes";
  if (!options.force) {
    where.clear();
    for (const std::string& node : options.force_nodes)
      (where += where.empty() ? "" : ", ") += printable(mask_passwords(node));
  }
  return fmt::format(
      "Confirm that in the last {} (max_ttl) no client acquired or extended a lock\non {}. Holders can "
      "extend locks even on quarantined nodes.\nIf a lock is still in use, skipping the quarantine could "
      "grant it twice.\nSkip the quarantine? [y/N] ",
      format_duration(client.max_ttl), where);
}

std::string healing(const std::vector<std::string>& nodes) {
  std::string where;
  for (const std::string& node : nodes)
    (where += where.empty() ? "" : ", ") += printable(mask_passwords(node));
  return fmt::format(
      "Clients using the current settings of {} will be rejected and lose their locks.\nContinue? [y/N] ",
      where);
}

bool confirmed(std::string_view question) {
  Output::prompt(question);
  std::string line;
  std::getline(std::cin, line);
  return line == "y" || line == "Y" || line == "yes";
}

// Whether the node was refused only because it is ready already. The table does not show that as an error.
bool was_ready(const admin::NodeInit& node) {
  return node.outcome == InitOutcome::refused && node.found == admin::GuardState::ready;
}

std::string table(const admin::Init& init, bool colored) {
  std::vector<std::vector<Cell>> rows;
  std::vector<std::pair<std::string, std::string>> said;
  for (const admin::NodeInit& node : init.nodes) {
    said.emplace_back(node.node, node.text);
    const bool bad =
        (node.outcome == InitOutcome::refused || node.outcome == InitOutcome::failed) && !was_ready(node);
    const std::string became = was_ready(node)                       ? "ready"
                               : node.outcome != InitOutcome::marked ? std::string(to_string(node.outcome))
                               : node.settling.count() > 0
                                   ? fmt::format("settling for {}", time_text(node.settling))
                                   : "ready";
    rows.push_back({{node.node},
                    {std::string(to_string(node.found))},
                    {became, bad                                      ? Paint::red
                             : node.outcome == InitOutcome::untouched ? Paint::none
                                                                      : Paint::green}});
  }
  return format_table({{"NODE"}, {"WAS"}, {"NOW"}}, std::move(rows), 0, colored) +
         grouped(said, terminal_width(STDOUT_FILENO));
}

bool is_permission(Cause cause) {
  return cause == Cause::authentication || cause == Cause::permission;
}

Failure failure_of(const admin::Init& init) {
  const auto any = [&](auto&& fits) { return std::any_of(init.nodes.begin(), init.nodes.end(), fits); };
  if (any([](const admin::NodeInit& node) { return is_permission(node.cause); }))
    return {number(Exit::denied), std::string(to_string(ErrorCode::denied)), "", {}};
  if (any([](const admin::NodeInit& node) { return node.cause != Cause::none; }))
    return {number(Exit::no_quorum), std::string(to_string(ErrorCode::no_quorum)), "", {}};
  return {number(Exit::fault), "refused", "", {}};
}

expected<admin::Init, Error> mark_nodes(const ClientOptions& client, const InitArguments& arguments,
                                        const Output& output) {
  if (arguments.options.reconfigure) return admin::reconfigure(client, {arguments.old_is_off});
  if (arguments.heal.empty()) return admin::init(client, arguments.options);
  const auto announce = [&output](std::chrono::milliseconds wait) {
    output.note(
        fmt::format("waiting {} for leases granted under the old settings to expire", time_text(wait)));
  };
  return admin::heal(client, arguments.heal, {announce});
}

int print_sql(const ClientOptions& client, Output& output) {
  const auto tables = admin::table_statements(client);
  if (!tables) return output.fail(failure(client, tables.error()));
  std::string text;
  for (const auto& [node, sql] : *tables) text += fmt::format("-- {}\n{}", node, sql);
  return number(output.print(text) ? Exit::ok : Exit::internal);
}

}  // namespace

int init(const ClientOptions& client, const InitArguments& arguments, Output& output) {
  if (arguments.print_sql) return print_sql(client, output);
  const bool reconfigures = arguments.options.reconfigure;
  const bool forced = arguments.options.force || !arguments.options.force_nodes.empty();
  const bool heals = !arguments.heal.empty();
  if ((forced || reconfigures || heals) && !arguments.yes &&
      !confirmed(heals          ? healing(arguments.heal)
                 : reconfigures ? interruption(client)
                                : assertion(client, arguments.options)))
    return output.fail({number(Exit::fault),
                        std::string(to_string(ErrorCode::cancelled)),
                        "nothing was written; answer y to confirm",
                        {}});
  const auto init = mark_nodes(client, arguments, output);
  if (!init) return output.fail(failure(client, init.error()));
  if (output.json) {
    if (!output.print(init_json(*init))) return number(Exit::internal);
  } else if (!output.quiet || !init->done) {
    if (!output.print(table(*init, output.colored(STDOUT_FILENO)))) return number(Exit::internal);
  }
  for (const std::string& note : init->notes) output.note(note);
  if (init->done) return number(Exit::ok);
  Failure failure = failure_of(*init);
  failure.message =
      init->written ? "init: only some of the nodes were initialized; the table shows how to fix the rest"
      : std::any_of(init->nodes.begin(), init->nodes.end(),
                    [](const auto& node) { return node.outcome == InitOutcome::failed; })
          ? "init: no nodes were initialized; see the table for details"
      : std::all_of(init->nodes.begin(), init->nodes.end(), was_ready)
          ? "init: nothing was written; all nodes are already initialized"
          : "init: nothing was written; see the table for the nodes that could not be initialized";
  if (output.json) output.leave_stdout();  // standard output has the result; no error may follow it
  return output.fail(failure);
}

}  // namespace redlock::cli
