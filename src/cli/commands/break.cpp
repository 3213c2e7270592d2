// `redlock break`: shows the holder and asks whether to break the lock. Then it shows how long the break
// still takes. cli/break has the form for several locks.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <string>

#include "cli/acquire/refusal.h"
#include "cli/break/bulk.h"
#include "cli/break/dialog.h"
#include "cli/display/lock_table.h"
#include "cli/display/table.h"
#include "cli/list/given_names.h"
#include "cli/output/json.h"
#include "cli/parse/command.h"
#include "cli/system/text.h"
#include "redlock/admin.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

struct OneBreak {
  GivenName lock;
  bool yes = false;
  bool now = false;
};

std::string break_json(std::string_view name, const admin::Break& broken) {
  Json nodes = Json::array();
  for (const admin::BrokenKey& key : broken.nodes) {
    Json node = node_key(key.found);
    node["broken"] = key.broken;
    nodes.push_back(std::move(node));
  }
  return line({{"name", std::string(name)},
               {"result", identifier(to_string(broken.result))},
               {"waited_ms", broken.waited.count()},
               {"expires_in_ms", broken.expires_in.count()},
               {"nodes", nodes}});
}

std::string question(const admin::Inspection& seen, bool now, const ClientOptions& client) {
  milliseconds left{0};
  for (const admin::NodeKey& key : seen.nodes) left = std::max(left, key.time_left.value_or(milliseconds{0}));
  if (now)
    return "Delete it immediately? A running holder would continue as if it still held the lock. [y/N] ";
  if (left > client.max_ttl)
    return "Break it? This lock's TTL exceeds max_ttl, so a holder that acquired it through an agent will "
           "not be notified and may keep working. [y/N] ";
  return fmt::format("Break it? {} [y/N] ", expected_wait(client, left));
}

struct BreakAttempt {
  std::optional<expected<admin::Break, Error>> result;
  int signal = 0;
};

BreakAttempt break_and_wait(const ClientOptions& client, const OneBreak& arguments,
                            admin::BreakOptions options, Signals& signals, const Output& output) {
  BreakAttempt attempt;
  attempt.signal = work_until_signal(
      [&](const std::stop_token& stop, const ShowProgress& show) {
        options.stop = stop;
        options.progress = [&](milliseconds left) {
          show(fmt::format("'{}' is revoked; the lease expires in {} (^C to stop waiting)",
                           arguments.lock.label, time_text(left)));
        };
        attempt.result = admin::break_lock(client, arguments.lock.name, options);
      },
      signals, output);
  return attempt;
}

int report_not_held(const OneBreak& arguments, const admin::Break& broken, Output& output) {
  const std::string& name = arguments.lock.label;
  if (output.json && !output.print(break_json(name, broken))) return number(Exit::internal);
  output.note(fmt::format("'{}' is not held: its key was not found on any node that responded{}", name,
                          pattern_advice(name)));
  return number(Exit::already_gone);
}

// The wait covers at most max_ttl of a long lock.
std::string what_the_holder_knows(const admin::Break& broken, bool now) {
  if (now) return "did not wait for the holder to notice that it lost the lock";
  const bool outlasts_wait = std::ranges::any_of(broken.nodes, [&](const admin::BrokenKey& key) {
    return key.broken && key.found.time_left > broken.waited;
  });
  if (outlasts_wait) return "did not wait for the full TTL, so the holder may still be using the lock";
  return fmt::format("waited {} for the holder's lease to expire", time_text(broken.waited));
}

int report(const OneBreak& arguments, const admin::Break& broken, Output& output) {
  const std::string& name = arguments.lock.label;
  std::string text;
  if (output.json) {
    text = break_json(name, broken);
  } else if (!output.quiet) {
    const auto number_broken =
        std::ranges::count_if(broken.nodes, [](const admin::BrokenKey& key) { return key.broken; });
    const std::size_t width = terminal_width(STDOUT_FILENO);
    text = break_table(name, broken, width, output.colored(STDOUT_FILENO));
    text += indented(fmt::format("broken on {} of {} nodes; {}", number_broken, broken.nodes.size(),
                                 what_the_holder_knows(broken, arguments.now)),
                     width);
  }
  if (!output.print(text)) return number(Exit::internal);
  const bool missed =
      std::ranges::any_of(broken.nodes, [](const admin::BrokenKey& key) { return !key.broken; });
  if (missed)
    output.note(
        fmt::format("'{}' was broken on only some of the nodes; let the remaining keys expire, or repeat "
                    "this command when all nodes are available",
                    name));
  if (broken.expires_in > milliseconds{0})
    output.note(fmt::format("'{}': cleanup failed on some nodes; the remaining keys expire within {}", name,
                            time_text(broken.expires_in)));
  return number(Exit::ok);
}

// Shows the owners of the lock and asks whether to break it, unless --yes is given. Returns these owners. If
// the lock is not to be broken, the error is the exit code of the CLI.
expected<std::vector<std::string>, int> look_and_ask(const ClientOptions& client, const OneBreak& arguments,
                                                     Signals& signals, Output& output) {
  auto all = admin::inspect(client, {arguments.lock.name});
  if (!all) return unexpected<int>(output.fail(failure(client, all.error(), arguments.lock.label)));
  admin::Inspection& seen = all->front();
  seen.name = arguments.lock.label;
  std::vector<std::string> owners;
  for (const admin::NodeKey& key : seen.nodes)
    if (key.state == admin::KeyState::held) owners.push_back(key.owner);
  const auto foreign =
      foreign_key(client, seen, "nothing was deleted; if the key is unused, delete it with redis-cli");
  if (foreign) return unexpected<int>(output.fail(*foreign));
  // Without an owner there is nothing to ask: admin::break_lock() reports that nobody holds the lock.
  if (owners.empty() || arguments.yes) return owners;
  Output::show(inspection_table({seen}, terminal_width(STDERR_FILENO), output.colored(STDERR_FILENO)));
  const Confirmation answer = ask_to_confirm(question(seen, arguments.now, client), signals);
  if (answer.signal != 0)
    return unexpected<int>(output.fail(
        cancelled(kSignalBase + answer.signal,
                  fmt::format("interrupted by {}; the lock was not broken", signal_name(answer.signal)))));
  if (!answer.yes)
    return unexpected<int>(output.fail(cancelled(
        number(Exit::held), fmt::format("'{}' was not broken; answer y to confirm", arguments.lock.label))));
  return owners;
}

int break_lock(const ClientOptions& client, const OneBreak& arguments, Signals& signals, Output& output) {
  admin::BreakOptions options;
  options.now = arguments.now;
  auto owners = look_and_ask(client, arguments, signals, output);
  if (!owners) return owners.error();
  if (!arguments.yes) options.owners = std::move(*owners);
  const BreakAttempt attempt = break_and_wait(client, arguments, std::move(options), signals, output);
  const auto& result = *attempt.result;
  const std::string& name = arguments.lock.label;
  if (!result && attempt.signal != 0)
    return output.fail(
        cancelled(kSignalBase + attempt.signal,
                  fmt::format("interrupted by {}; '{}' was not broken", signal_name(attempt.signal), name)));
  if (!result) return output.fail(failure(client, result.error(), name));
  if (result->result == admin::BreakResult::nothing) return report_not_held(arguments, *result, output);
  if (result->result == admin::BreakResult::interrupted)
    return output.fail(cancelled(
        kSignalBase + attempt.signal,
        fmt::format(
            "interrupted by {}: '{}' was revoked and stays blocked for another {}, until its keys expire",
            signal_name(attempt.signal), name, time_text(result->expires_in))));
  return report(arguments, *result, output);
}

int break_named(const ClientOptions& client, const BreakArguments& arguments, Signals& signals,
                Output& output) {
  const auto given = resolve_names(client, arguments.names, output);
  if (!given) return output.fail(given.error());
  if (given->size() != 1 || arguments.pattern || arguments.dry_run)
    return break_in_bulk(client, arguments, *given, signals, output);
  return break_lock(client, {given->front(), arguments.yes, arguments.now}, signals, output);
}

Action prepare_break(const Input& input) {
  BreakArguments arguments{read_names(input), input.line.text("match"), input.line.has("yes"),
                           input.line.has("now"), input.line.has("dry-run")};
  if (arguments.names.empty() && !arguments.pattern)
    reject("break: NAME is missing; name the locks, or select them with --match PATTERN");
  if (arguments.pattern && arguments.pattern->empty())
    reject("--match: the pattern is empty; '*' matches all locks");
  if (first_unprintable(arguments.pattern.value_or("")))
    reject("--match: the pattern is not printable UTF-8; use ? to match unprintable bytes");
  if (!arguments.dry_run) input.require_terminal_or_yes();
  return action(break_named, std::move(arguments));
}

}  // namespace

extern const Command kBreakCommand{
    .name = "break",
    .task = Task::inspection,
    .arguments = "[NAME...]",
    .summary = "forcibly release locks",
    .description =
        "Forcibly releases locks on every node. After showing the holders and asking for confirmation, "
        "redlock revokes the leases, waits until they would have expired, and frees the locks. A "
        "holder is notified when it next tries to extend its lock. Exits with 1 if no lock was held."
        "\n\n  redlock break --match 'task_*' --dry-run",
    .footer =
        "NAME can be any name as 'redlock list' shows it. Put -- before a name that begins with a dash.",
    .prepare = prepare_break,
    .counts_arguments = true,
    // A script may answer the question through a terminal, and then needs the exit code.
    .exits_on_interrupt = true,
    .takes_listed_names = true};

}  // namespace redlock::cli
