#include "cli/acquire/refusal.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/locks/inspect_promptly.h"
#include "cli/display/holder.h"
#include "cli/display/status_table.h"
#include "cli/password/password_command.h"
#include "lock/config/text/prefix.h"
#include "lock/core/api/lock_request.h"

namespace redlock::cli {

namespace {

using Inspections = std::vector<admin::Inspection>;

Inspections inspect_after(const ClientOptions& client, const AcquireArguments& arguments,
                          const Error& error) {
  if (!may_be_foreign(error)) return {};
  if (blames_password_command(error)) return {};  // it would wait for the command once more
  return admin::inspect_promptly(client, arguments.names).value_or(Inspections());
}

bool is_no_lock(const admin::NodeKey& key) {
  return key.state == admin::KeyState::wrong_type || key.state == admin::KeyState::no_expiry;
}

// Returns a failure only if so many nodes have other applications' data that no majority is left for a lock.
std::optional<Failure> first_blocked(const ClientOptions& client, const Inspections& locks) {
  for (const admin::Inspection& lock : locks) {
    const auto size = std::ssize(lock.nodes);
    if (size - std::ranges::count_if(lock.nodes, is_no_lock) > size / 2) continue;
    if (auto failure = foreign_key(client, lock, "use a different name or --prefix")) return failure;
  }
  return std::nullopt;
}

// If another client holds one of several locks, `error.detail` names that lock.
Failure held_by_another(const ClientOptions& client, Error error, const AcquireArguments& arguments,
                        const Inspections& locks, bool verbose) {
  const std::string which =
      arguments.names.size() == 1 ? "'" + arguments.title() + "'" : std::exchange(error.detail, {});
  const std::vector<NodeReport> nodes = error.nodes;
  const bool alike = std::ranges::all_of(
      nodes, [](const NodeReport& node) { return node.vote == Vote::pending || node.cause == Cause::held; });
  if (alike && !verbose) error.nodes.clear();
  const auto lock = std::ranges::find_if(locks, [&](const admin::Inspection& one) {
    return arguments.names.size() == 1 || which == core::detail_for_lock(one.name);
  });
  const auto who = lock == locks.end() || !error.detail.empty() ? std::nullopt : who_holds(*lock);
  if (who) {
    error.detail = *who;
    error.time_left.reset();  // the time left would mislead, since the holder extends the lock
  }
  Failure failed = failure(client, error);
  failed.message = fmt::format("{}: {}{}", which, failed.message, who ? "; wait for it (--wait)" : "");
  failed.nodes = nodes;
  return failed;
}

// Explains an error from mismatched deployment settings. If most nodes have our settings, the other nodes are
// wrong, and the message says how to heal them. Otherwise our own settings are probably wrong.
Failure with_other_settings(const ClientOptions& client, const std::string& title, const Error& error) {
  Failure failed = failure(client, error, title);
  const auto status = admin::status(client, {.count_locks = false});
  const auto command = status ? command_to_heal(*status) : std::nullopt;
  if (!command) return failed;
  failed.message = fmt::format("'{}': no locks are granted while nodes have different settings", title);
  for (const admin::NodeStatus& node : status->nodes)
    if (node.state == admin::GuardState::mismatched)
      failed.message += fmt::format("; {}: {}", node.node, node.text);
  failed.message +=
      ". A majority of the nodes have the same settings as this client; to repair the others, run: " +
      *command;
  return failed;
}

}  // namespace

bool may_be_foreign(const Error& error) {
  return error.code == ErrorCode::contended || std::ranges::any_of(error.nodes, [](const NodeReport& node) {
           return node.cause == Cause::wrong_type;
         });
}

std::optional<Failure> blocked(const ClientOptions& client, const AcquireArguments& arguments,
                               const Error& error) {
  return first_blocked(client, inspect_after(client, arguments, error));
}

Refusal explain_refusal(const ClientOptions& client, const AcquireArguments& arguments, const Error& error,
                        bool verbose) {
  const Inspections locks = inspect_after(client, arguments, error);
  if (auto failure = first_blocked(client, locks)) return {std::move(*failure)};
  if (error.code == ErrorCode::contended)
    return {held_by_another(client, error, arguments, locks, verbose), true};
  const bool mismatch =
      std::ranges::any_of(error.nodes, [](const NodeReport& node) { return node.cause == Cause::mismatch; });
  return {mismatch ? with_other_settings(client, arguments.title(), error)
                   : failure(client, error, arguments.title())};
}

std::optional<Failure> foreign_key(const ClientOptions& client, const admin::Inspection& seen,
                                   std::string_view remedy) {
  std::map<std::string, std::string> nodes;  // for each kind of data, the nodes that store it
  for (const admin::NodeKey& key : seen.nodes) {
    if (!is_no_lock(key)) continue;
    const std::string what =
        key.state == admin::KeyState::no_expiry ? "a string that never expires" : "a " + printable(key.type);
    (nodes[what] += nodes[what].empty() ? "" : ", ") += key.node;
  }
  if (nodes.empty()) return std::nullopt;
  // Nobody must be advised to delete the guard's keys.
  if (const auto error = options::reserved_key_error(client.prefix, seen.name))
    return usage(fmt::format("'{}': {}", seen.name, *error));
  std::string found;
  for (const auto& [what, where] : nodes)
    found += fmt::format("{}{} on {}", found.empty() ? "" : ", ", what, where);
  return Failure{number(Exit::data_error),
                 std::string(to_string(ErrorCode::invalid)),
                 fmt::format("'{}': the key '{}' holds another application's data, not a lock (found {}); {}",
                             seen.name, printable(client.prefix + seen.name), found, remedy),
                 {}};
}

}  // namespace redlock::cli
