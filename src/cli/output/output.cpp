// Prints results and errors. Uses write(2) without a buffer, so that an error shows at once. `acquire` needs
// that: without the printed token nobody can release the lock.
#include "cli/output/output.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "cli/display/fold.h"
#include "cli/display/table.h"
#include "cli/output/json.h"
#include "cli/password/password_command.h"
#include "cli/settings/settings.h"
#include "cli/system/advice.h"
#include "cli/system/descriptor.h"
#include "cli/system/standard_error.h"
#include "cli/system/terminal_text.h"
#include "lock/config/check.h"
#include "lock/config/node_mode.h"
#include "lock/config/node_url_list.h"
#include "lock/os/thread.h"

namespace redlock::cli {

namespace {

constexpr std::string_view kProgramLabel = "redlock:";

// Whether a signal has asked the CLI to terminate. Commands that hold or wait for something block these
// signals.
bool end_is_pending() {
  sigset_t pending;
  ::sigpending(&pending);
  constexpr std::array kEnding{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
  return std::ranges::any_of(kEnding, [&](int signal) { return ::sigismember(&pending, signal) == 1; });
}

// Returns errno, or 0 if all was written. It waits for a full pipe until the CLI is asked to terminate.
int write_out(std::string_view text, const std::stop_token& stop = {}) {
  const bool piped = is_pipe(STDOUT_FILENO);
  while (!text.empty()) {
    pollfd event{STDOUT_FILENO, POLLOUT, 0};
    while (piped && ::poll(&event, 1, 100) <= 0)
      if (end_is_pending() || stop.stop_requested()) return EINTR;
    const ssize_t written = ::write(STDOUT_FILENO, text.data(),
                                    piped ? std::min<std::size_t>(text.size(), PIPE_BUF) : text.size());
    if (written < 0 && errno != EINTR && (errno != EAGAIN || !piped)) return errno;
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
  return 0;
}

// Whether the library could not start a thread. The public Error has no field for that, so this looks for the
// constant that both sides share, and only in errors that cannot contain a lock's name or note.
bool lacks_threads(const Error& error) {
  if (error.code == ErrorCode::overloaded) return error.detail.ends_with(os::kThreadLimit);
  return error.code == ErrorCode::no_quorum && std::ranges::any_of(error.nodes, [](const NodeReport& node) {
           return (node.cause == Cause::not_connected || node.cause == Cause::authentication) &&
                  node.text.find(os::kThreadLimit) != std::string::npos;
         });
}

// Whether a majority of the nodes could be used if the problem `cause` were solved on all nodes that have it.
bool lacks_only(const std::vector<NodeReport>& nodes, Cause cause) {
  const auto count = [&](auto&& fits) {
    return static_cast<std::size_t>(std::ranges::count_if(nodes, fits));
  };
  const auto repaired = count([cause](const NodeReport& node) { return node.cause == cause; });
  const auto usable = count([cause](const NodeReport& node) {
    return node.cause == Cause::none || node.cause == Cause::held || node.cause == Cause::missing ||
           (node.cause == Cause::settling && cause != Cause::settling);
  });
  return repaired > 0 && repaired + usable > nodes.size() / 2;
}

// Whether there are nodes with this problem, and all of them are databases.
bool is_of_databases(const std::vector<NodeUrl>& urls, const std::vector<NodeReport>& nodes, Cause cause) {
  const auto has_it = [cause](const NodeReport& node) { return node.cause == cause; };
  return std::ranges::any_of(nodes, has_it) && std::ranges::all_of(nodes, [&](const NodeReport& node) {
           const auto url = std::ranges::find(urls, node.node, &NodeUrl::label);
           return !has_it(node) || (url != urls.end() && url->is_database());
         });
}

// Returns what to do if too few nodes could be used. The advice to check the addresses comes last: if a node
// answers, its address is probably right.
std::string remedy_without_quorum(const std::vector<NodeUrl>& urls, const std::vector<NodeReport>& nodes) {
  const std::string see_doctor = "see " + mentioned_redlock({"doctor"});
  const std::pair<Cause, std::string> remedies[] = {
      {Cause::loading, "wait for the nodes to finish loading their data"},
      {Cause::misconfigured, "the nodes are refusing writes, or lack replicas; " + see_doctor},
      {Cause::out_of_memory,
       "nodes that are out of memory cannot grant locks: raise maxmemory, or delete other data"},
      {Cause::max_clients,
       "disconnect some clients, then raise maxclients or look for a connection leak (CLIENT LIST)"},
      {Cause::read_only,
       "replicas cannot vote: use their masters, and promote a replica (REPLICAOF NO ONE) only if its master "
       "is off for good"},
      {Cause::other, see_doctor},
      {Cause::evicting, see_doctor},
      {Cause::unverified, see_doctor},
      {Cause::settling, "wait until the quarantine ends, as " + mentioned_redlock({"init"}) + " does"},
      {Cause::connecting,
       "check the nodes and their addresses (--nodes); if they are only slow, increase --connect-timeout"}};
  static constexpr std::pair<Cause, std::string_view> kForDatabases[] = {
      {Cause::out_of_memory, "check the database's memory usage"},
      {Cause::max_clients, "disconnect some clients, or raise the database's max_connections"},
      {Cause::read_only, "use the primary server"}};
  for (const auto& [cause, remedy] : kForDatabases)
    if (lacks_only(nodes, cause) && is_of_databases(urls, nodes, cause)) return std::string(remedy);
  for (const auto& [cause, remedy] : remedies)
    if (lacks_only(nodes, cause)) return remedy;
  // Whoever has typed the addresses needs no command that repeats them.
  const bool has_typed_nodes = std::ranges::count(own_options(), "--nodes") > 0;
  return fmt::format(
      "check that the nodes are running and that their addresses are correct (--nodes, REDLOCK_NODES, {})",
      has_typed_nodes ? "'redlock config'" : mentioned_redlock({"config"}));
}

// Returns what to do about an error of the library. Empty if there is nothing to do, or if the error's own
// text says it.
std::string remedy(const std::vector<NodeUrl>& urls, const Error& error) {
  if (blames_password_command(error))
    return "run the password command manually to see what went wrong; redlock never prints the command's "
           "output";
  const bool foreign =
      std::ranges::any_of(error.nodes, [](const NodeReport& node) { return node.cause == Cause::mismatch; });
  switch (error.code) {
    case ErrorCode::invalid:
      return foreign && (urls.empty() || options::mode_of(urls.front()) != options::Mode::development)
                 ? fmt::format(
                       "use the same --nodes, --max-ttl and --deployment as the other clients, or run {} for "
                       "a "
                       "suggested fix. To change these settings for the whole deployment, run `{}`, which "
                       "revokes all locks except long locks",
                       mentioned_redlock({"status"}), advised_redlock({"init", "--reconfigure"}))
                 : "";
    case ErrorCode::cancelled:
    case ErrorCode::closed:
    case ErrorCode::wrong_thread:
      return "";
    case ErrorCode::contended:
      if (error.detail.empty() && std::ranges::any_of(urls, &NodeUrl::session_locks))
        return "wait for the lock (--wait)";  // session locks cannot be inspected
      return error.detail.empty() ? "wait for the lock (--wait), or find the holder with " +
                                        mentioned_redlock({"inspect", "NAME"})
                                  : "";
    case ErrorCode::settling:
      if (std::ranges::any_of(error.nodes,
                              [](const NodeReport& node) { return node.cause == Cause::own_clock; }))
        return "check this machine's clock source";
      return error.detail.empty()
                 ? "wait until the quarantine ends (see " + mentioned_redlock({"status"}) + ")"
                 : "'run' and 'acquire' can wait with --wait-settling";
    case ErrorCode::denied:
      if (is_of_databases(urls, error.nodes, Cause::permission))
        return "grant the user the privileges listed by " + mentioned_redlock({"init", "--print-sql"});
      if (is_of_databases(urls, error.nodes, Cause::authentication))
        return "check the user name and password (--password-file, REDLOCK_PASSWORD)";
      return "check the password (--password-file, REDLOCK_PASSWORD) and the user's permissions (ACL)";
    case ErrorCode::too_slow:
      return "increase --ttl or --wait; " + mentioned_redlock({"status"}) +
             " shows which nodes are slow or unresponsive";
    case ErrorCode::no_quorum:
      return remedy_without_quorum(urls, error.nodes);
    case ErrorCode::lost:
      return "acquire the lock again; another client may have held it in the meantime";
    case ErrorCode::overloaded:
      return "raise the open file limit (ulimit -n)";
  }
  return "";
}

}  // namespace

Failure failure(ErrorCode code, std::string message, std::vector<NodeReport> nodes) {
  return {number(exit_code(code)), std::string(to_string(code)), std::move(message), std::move(nodes)};
}

Failure cancelled(int exit, std::string message) {
  return {exit, std::string(to_string(ErrorCode::cancelled)), std::move(message), {}};
}

Failure usage(std::string message) {
  return failure(ErrorCode::invalid, std::move(message));
}

Failure internal(std::string message) {
  return {number(Exit::internal), "internal", std::move(message), {}};
}

Failure failure(const ClientOptions& client, const Error& error, std::string_view name) {
  Error unnamed = error;
  unnamed.lock.clear();  // the callers name all locks of their command
  std::string message = name.empty() ? unnamed.message() : fmt::format("'{}': {}", name, unnamed.message());
  if (lacks_threads(error)) return failure(ErrorCode::overloaded, message, error.nodes);
  if (const auto what_to_do = remedy(options::valid_urls(client.nodes), error); !what_to_do.empty())
    message += fmt::format("; {}", what_to_do);
  return failure(error.code, message, error.nodes);
}

std::string message_line(std::string_view label, std::string_view message) {
  const std::string text =
      folded(fmt::format("{} {}\n", kProgramLabel, for_terminal(message, TextKind::message)),
             terminal_width(STDERR_FILENO));
  return std::string(label) + text.substr(kProgramLabel.size());
}

bool Output::doubts_server_type() const {
  return !guessed_server.empty() && !options::has_reached_redis;
}

int Output::fail(const Failure& failure) {
  std::string message = mask_passwords(failure.message);
  const bool is_unreachable =
      failure.exit == number(Exit::no_quorum) && failure.code != to_string(ErrorCode::settling);
  if (is_unreachable && doubts_server_type()) message += "; " + guessed_server;
  guessed_server.clear();
  write_error(message_line(painted(kProgramLabel, Paint::red, colored(STDERR_FILENO)), message));
  if (json && stdout_is_ours_)
    write_out(line({{"error",
                     {{"code", failure.code},
                      {"message", without_command_marks(message)},
                      {"nodes", reports(failure.nodes)}}}}));
  return failure.exit;
}

void Output::note(std::string_view line) const {
  if (!quiet) write_error(message_line(kProgramLabel, mask_passwords(line)));
}

void Output::prompt(std::string_view text) {
  write_error(folded(for_terminal(text, TextKind::message), terminal_width(STDERR_FILENO)));
}

void Output::show(std::string_view table) {
  write_error(for_terminal(table, TextKind::layout));
}

bool Output::print(std::string_view text, const std::stop_token& stop) {
  return print_verbatim(for_terminal(text, TextKind::layout), stop);
}

bool Output::print_verbatim(std::string_view text, const std::stop_token& stop) {
  const int error = write_out(text, stop);
  if (error == 0) return true;
  stdout_is_ours_ = false;
  fail(internal(fmt::format("cannot write to standard output: {}", std::strerror(error))));
  return false;
}

bool Output::colored(int descriptor) const {
  if (color != Color::automatic) return color == Color::always;
  const char* no_color = std::getenv("NO_COLOR");
  const char* term = std::getenv("TERM");
  return ::isatty(descriptor) == 1 && (no_color == nullptr || *no_color == '\0') && term != nullptr &&
         std::strcmp(term, "dumb") != 0;
}

}  // namespace redlock::cli
