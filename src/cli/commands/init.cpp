// `redlock init`: shows the progress of the quarantine, and the result for each node. Before --force, --heal
// and --reconfigure, it explains the risk and asks.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/output/json.h"
#include "cli/output/progress.h"
#include "cli/parse/command.h"
#include "cli/settings/settings.h"
#include "lock/config/node_mode.h"
#include "redlock/duration.h"
#include "redlock/guard_admin.h"
#include "redlock/name.h"

namespace redlock::cli {

namespace {

using admin::InitOutcome;

struct InitArguments {
  admin::InitOptions options;
  bool reconfigure = false;
  bool yes = false;
  bool print_sql = false;
  std::vector<std::string> heal{};  // the nodes that --heal names
  bool old_is_off = false;

  [[nodiscard]] bool forces() const { return options.force || !options.force_nodes.empty(); }
  // --force can let two clients hold one lock, and the others revoke locks. So they ask a person first.
  [[nodiscard]] bool is_risky() const { return forces() || reconfigure || !heal.empty(); }
};

std::string masked_nodes(const std::vector<std::string>& nodes) {
  std::string text;
  for (const std::string& node : nodes) (text += text.empty() ? "" : ", ") += printable(mask_passwords(node));
  return text;
}

// Returns the question to ask before --reconfigure. All holders lose their locks, and clients get locks again
// once the nodes have settled.
std::string reconfigure_question(const ClientOptions& client, bool old_is_off) {
  return fmt::format(
      "Reconfiguring can revoke every lock on these nodes. Clients with different\nsettings will be "
      "rejected, and no locks will be granted for at least {}.\n{}Reconfigure the nodes? [y/N] ",
      format_duration(client.max_ttl),
      old_is_off ? "If a removed node or a missing replica runs again, a lock can be granted twice.\n" : "");
}

std::string force_question(const ClientOptions& client, const admin::InitOptions& options) {
  return fmt::format(
      "Confirm that in the last {} (max_ttl) no client acquired or extended a lock\non {}. Holders can "
      "extend locks even on quarantined nodes.\nIf a lock is still in use, skipping the quarantine could "
      "grant it twice.\nSkip the quarantine? [y/N] ",
      format_duration(client.max_ttl),
      options.force ? "any of the nodes" : masked_nodes(options.force_nodes));
}

std::string heal_question(const std::vector<std::string>& nodes) {
  return fmt::format(
      "Clients using the current settings of {} will be rejected and lose their locks.\nContinue? [y/N] ",
      masked_nodes(nodes));
}

bool confirmed(std::string_view question) {
  Output::prompt(question);
  std::string line;
  std::getline(std::cin, line);
  return line == "y" || line == "Y" || line == "yes";
}

// Shows the wait as a bar. Where that is not possible, announces it once.
class QuarantineBar {
 public:
  explicit QuarantineBar(const Output& output) : output_(output), progress_(output) {}

  void show(std::chrono::milliseconds left) {
    constexpr std::int64_t kWidth = 20;
    const bool is_new = left > total_;
    if (is_new) total_ = left;
    const std::string time = time_text(left);
    if (progress_.seen()) {
      const auto filled = static_cast<std::size_t>(kWidth * (total_ - left) / total_);
      const std::string bar = fmt::format("[{:-<{}}] {} left", std::string(filled, '#'), kWidth, time);
      progress_.show_best({"waiting for the quarantine to end " + bar, "quarantine " + bar, time + " left"});
    } else if (is_new && !output_.json) {
      output_.note(fmt::format(
          "waiting {} for the quarantine to end, since an empty or restarted node may have lost locks",
          time));
    }
  }

 private:
  const Output& output_;
  Progress progress_;
  std::chrono::milliseconds total_{0};
};

std::string init_table(const admin::Init& init, bool colored) {
  std::vector<std::vector<Cell>> rows;
  std::vector<std::pair<std::string, std::string>> said;
  for (const admin::NodeInit& node : init.nodes) {
    said.emplace_back(node.node, node.text);
    const bool bad = node.outcome == InitOutcome::refused || node.outcome == InitOutcome::failed;
    const bool was_ready = node.outcome == InitOutcome::untouched && node.found == admin::GuardState::ready;
    const std::string became = was_ready                             ? "ready"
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

std::string init_json(const admin::Init& init) {
  Json nodes = Json::array();
  for (const admin::NodeInit& node : init.nodes)
    nodes.push_back({{"node", node.node},
                     {"found", identifier(to_string(node.found))},
                     {"outcome", identifier(to_string(node.outcome))},
                     {"settling_ms", node.settling.count()},
                     {"error", text_or_null(node.text)}});
  return line({{"done", init.done}, {"written", init.written}, {"nodes", nodes}, {"notes", init.notes}});
}

// Says why not all nodes were initialized.
Failure failure_of(const admin::Init& init, const InitArguments& arguments) {
  const auto any = [&](auto&& fits) { return std::ranges::any_of(init.nodes, fits); };
  const bool heals = !arguments.heal.empty();
  const char* const done = heals ? "healed" : arguments.reconfigure ? "reconfigured" : "initialized";
  const std::string message =
      init.written ? fmt::format("init: not all nodes were {}; the table shows what to do", done)
      : any([](const auto& node) { return node.outcome == InitOutcome::failed; })
          ? fmt::format("init: no nodes were {}; the table shows why", done)
      : heals ? "init: nothing was written, because --heal was refused; see the table"
              : "init: nothing was written; the table shows why";

  if (any([](const auto& node) { return is_denied(node.cause); })) return failure(ErrorCode::denied, message);
  if (any([](const auto& node) { return node.cause != Cause::none; }))
    return failure(ErrorCode::no_quorum, message);
  return {number(Exit::data_error), "refused", message, {}};
}

expected<admin::Init, Error> mark_nodes(const ClientOptions& client, const InitArguments& arguments,
                                        const Output& output) {
  if (arguments.reconfigure) return admin::reconfigure(client, {arguments.old_is_off});
  if (arguments.heal.empty()) {
    QuarantineBar bar(output);
    admin::InitOptions options = arguments.options;
    options.progress = [&bar](std::chrono::milliseconds left) { bar.show(left); };
    return admin::init(client, options);
  }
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
  return number(output.print_verbatim(text) ? Exit::ok : Exit::internal);
}

int init_nodes(const ClientOptions& client, const InitArguments& arguments, Output& output) {
  if (arguments.print_sql) return print_sql(client, output);
  if (arguments.is_risky() && !arguments.yes &&
      !confirmed(!arguments.heal.empty() ? heal_question(arguments.heal)
                 : arguments.reconfigure ? reconfigure_question(client, arguments.old_is_off)
                                         : force_question(client, arguments.options)))
    return output.fail(cancelled(number(Exit::data_error), "nothing was written; answer y to confirm"));
  const auto init = mark_nodes(client, arguments, output);
  if (!init) return output.fail(failure(client, init.error()));
  if (output.json) {
    if (!output.print(init_json(*init))) return number(Exit::internal);
  } else if (!init->nodes.empty() && (!output.quiet || !init->done)) {
    if (!output.print(init_table(*init, output.colored(STDOUT_FILENO)))) return number(Exit::internal);
  }
  for (const std::string& note : init->notes) output.note(note);
  if (init->done) return number(Exit::ok);
  if (output.json) output.leave_stdout();  // standard output has the result; no error may follow it
  return output.fail(failure_of(*init, arguments));
}

Action prepare_init(const Input& input) {
  const ParsedOptions& options = input.line;
  InitArguments init{{options.has("force"), options.texts("force-node")},
                     options.has("reconfigure"),
                     options.has("yes"),
                     options.has("print-sql"),
                     options.texts("heal"),
                     options.has("old-is-off")};
  for (const std::string& node : init.heal)
    if (node.starts_with('-'))
      reject(fmt::format("--heal: expected a node, but found '{}'", printable(node)));
  if (init.old_is_off && !init.reconfigure) reject("--old-is-off requires --reconfigure");
  if (!init.heal.empty() && (init.forces() || init.reconfigure))
    reject("--heal cannot be used with --force, --force-node or --reconfigure");
  if (init.print_sql && (init.is_risky() || options.has("json")))
    reject("--print-sql cannot be used with --json, --force, --force-node, --reconfigure or --heal");
  if (!input.client.guard.enabled && options::mode_of(input.client) == options::Mode::standard)
    reject(
        fmt::format("init requires data-loss detection (the guard), but {} disables it; remove that setting",
                    input.settings.find("no-guard")->where));
  if (init.forces() && init.reconfigure)
    reject("--reconfigure cannot be used together with --force or --force-node");
  if (init.is_risky()) input.require_terminal_or_yes();
  return action(init_nodes, std::move(init));
}

}  // namespace

extern const Command kInitCommand{
    .name = "init",
    .task = Task::setup,
    .summary = "initialize the nodes, and wait until they vote",
    .description =
        "Initializes new nodes, and waits until all nodes vote. New nodes look like nodes that have lost "
        "their data, so they are quarantined for the duration of --max-ttl first. If all nodes are ready, "
        "init returns at once, so it is safe in scripts. Every node must be a reachable master with a safe "
        "eviction policy, such as noeviction; otherwise nothing is changed. Without init, the quarantine "
        "starts when the first client connects."
        "\n\nIn a SQL database, init or the first client creates the lock tables. If clients are not allowed "
        "to create tables, have an administrator run the output of --print-sql.",
    .footer =
        "With --force, --force-node, --heal or --reconfigure, redlock asks for confirmation first. It "
        "refuses to proceed while the nodes store long locks, which 'redlock status' lists, unless "
        "--reconfigure keeps the same nodes.",
    .prepare = prepare_init};

}  // namespace redlock::cli
