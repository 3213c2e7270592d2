// `redlock break`: shows the holder and asks whether to break the lock. Then it shows how long the break
// still takes. The library's call blocks, so it runs in a thread of its own. Meanwhile the main thread reads
// signals.
#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <optional>
#include <string>
#include <thread>

#include "cli/acquire/refusal.h"
#include "cli/display/lock_table.h"
#include "cli/output/json.h"
#include "cli/output/progress.h"
#include "cli/parse/command.h"
#include "cli/system/text.h"
#include "redlock/admin.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

struct BreakArguments {
  LockName name;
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

struct Confirmation {
  bool yes = false;
  int signal = 0;
};

// Asks the question and reads the reply from the terminal. ^C must end the wait for the reply, but signals
// are blocked and do not interrupt read(). So poll() waits for a signal or a byte of the reply.
Confirmation ask_to_confirm(std::string_view question, Signals& signals) {
  Output::prompt(question);
  std::string line;
  pollfd events[] = {{STDIN_FILENO, POLLIN, 0}, {signals.descriptor(), POLLIN, 0}};
  while (true) {
    ::poll(events, 2, -1);
    if (const auto signal = end_requested(signals)) return {false, *signal};
    if (events[0].revents == 0) continue;
    char byte = 0;
    const ssize_t got = ::read(STDIN_FILENO, &byte, 1);
    if (got < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (got <= 0 || byte == '\n') break;
    if (line.size() < 80) line += byte;
  }
  const std::string_view reply = trimmed(line);
  return {reply == "y" || reply == "Y" || reply == "yes", 0};
}

std::string question(const admin::Inspection& seen, bool now, milliseconds max_ttl) {
  milliseconds left{0};
  for (const admin::NodeKey& key : seen.nodes) left = std::max(left, key.time_left.value_or(milliseconds{0}));
  if (now)
    return "Delete it immediately? A running holder would continue as if it still held the lock. [y/N] ";
  if (left > max_ttl)
    return "Break it? This lock's TTL exceeds max_ttl, so a holder that acquired it through an agent will "
           "not be notified and may keep working. [y/N] ";
  return fmt::format(
      "Break it? The lock will become available when the holder's lease expires, in about {}. [y/N] ",
      time_text(left));
}

struct BreakAttempt {
  std::optional<expected<admin::Break, Error>> result;
  int signal = 0;
};

BreakAttempt break_and_wait(const ClientOptions& client, const BreakArguments& arguments,
                            admin::BreakOptions options, Signals& signals, const Output& output) {
  const Descriptor done = opened(::eventfd(0, EFD_CLOEXEC), "eventfd");
  BreakAttempt attempt;
  std::stop_source stop;
  std::atomic<milliseconds> left{milliseconds{0}};
  options.stop = stop.get_token();
  options.progress = [&left](milliseconds time) { left = time; };
  std::jthread worker([&] {
    attempt.result = admin::break_lock(client, arguments.name, options);
    ::eventfd_write(done.number(), 1);
  });
  Progress progress(output);
  pollfd events[] = {{done.number(), POLLIN, 0}, {signals.descriptor(), POLLIN, 0}};
  while (true) {
    ::poll(events, 2, progress.seen() ? 1000 : -1);
    if (const auto signal = end_requested(signals)) attempt.signal = *signal;
    if (attempt.signal != 0 || (events[0].revents & POLLIN) != 0) break;
    if (left.load() > milliseconds{0})
      progress.show(fmt::format("'{}' is revoked; the lease expires in {} (^C to stop waiting)",
                                arguments.name.str(), time_text(left)));
  }
  if (attempt.signal != 0) stop.request_stop();
  worker.join();
  return attempt;
}

int report_not_held(const BreakArguments& arguments, const admin::Break& broken, Output& output) {
  const std::string& name = arguments.name.str();
  if (output.json && !output.print(break_json(name, broken))) return number(Exit::internal);
  output.note(fmt::format("'{}' is not held: its key was not found on any node that responded", name));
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

int report(const BreakArguments& arguments, const admin::Break& broken, Output& output) {
  const std::string& name = arguments.name.str();
  std::string text;
  if (output.json) {
    text = break_json(name, broken);
  } else if (!output.quiet) {
    const auto number_broken =
        std::ranges::count_if(broken.nodes, [](const admin::BrokenKey& key) { return key.broken; });
    text = break_table(name, broken, output.colored(STDOUT_FILENO));
    text += fmt::format("  broken on {} of {} nodes; {}\n", number_broken, broken.nodes.size(),
                        what_the_holder_knows(broken, arguments.now));
  }
  if (!output.print(text)) return number(Exit::internal);
  const bool missed =
      std::ranges::any_of(broken.nodes, [](const admin::BrokenKey& key) { return !key.broken; });
  if (missed)
    output.note(
        fmt::format("'{}' was broken on only some of the nodes; let the remaining keys expire, or run "
                    "'redlock break' again when all nodes are available",
                    name));
  if (broken.expires_in > milliseconds{0})
    output.note(fmt::format("'{}': cleanup failed on some nodes; the remaining keys expire within {}", name,
                            time_text(broken.expires_in)));
  return number(Exit::ok);
}

// Shows the owners of the lock and asks whether to break it, unless --yes is given. Returns these owners. If
// the lock is not to be broken, the error is the exit code of the CLI.
expected<std::vector<std::string>, int> look_and_ask(const ClientOptions& client,
                                                     const BreakArguments& arguments, Signals& signals,
                                                     Output& output) {
  const auto all = admin::inspect(client, {arguments.name});
  if (!all) return unexpected<int>(output.fail(failure(client, all.error(), arguments.name.str())));
  const admin::Inspection& seen = all->front();
  std::vector<std::string> owners;
  for (const admin::NodeKey& key : seen.nodes)
    if (key.state == admin::KeyState::held) owners.push_back(key.owner);
  const auto foreign =
      foreign_key(client, seen, "nothing was deleted; if the key is unused, delete it with redis-cli");
  if (foreign) return unexpected<int>(output.fail(*foreign));
  // Without an owner there is nothing to ask: admin::break_lock() reports that nobody holds the lock.
  if (owners.empty() || arguments.yes) return owners;
  Output::prompt(inspection_table({seen}, output.colored(STDERR_FILENO)));
  const Confirmation answer = ask_to_confirm(question(seen, arguments.now, client.max_ttl), signals);
  if (answer.signal != 0)
    return unexpected<int>(output.fail(
        cancelled(kSignalBase + answer.signal,
                  fmt::format("interrupted by {}; the lock was not broken", signal_name(answer.signal)))));
  if (!answer.yes)
    return unexpected<int>(output.fail(cancelled(
        number(Exit::held), fmt::format("'{}' was not broken; answer y to confirm", arguments.name.str()))));
  return owners;
}

int break_lock(const ClientOptions& client, const BreakArguments& arguments, Signals& signals,
               Output& output) {
  admin::BreakOptions options;
  options.now = arguments.now;
  auto owners = look_and_ask(client, arguments, signals, output);
  if (!owners) return owners.error();
  if (!arguments.yes) options.owners = std::move(*owners);
  const BreakAttempt attempt = break_and_wait(client, arguments, std::move(options), signals, output);
  const auto& result = *attempt.result;
  const std::string& name = arguments.name.str();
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

Action prepare_break(const Input& input) {
  LockName name = input.lock_name();
  input.require_terminal_or_yes();
  return action(break_lock, {std::move(name), input.line.has("yes"), input.line.has("now")});
}

}  // namespace

extern const Command kBreakCommand{
    .name = "break",
    .task = Task::inspection,
    .arguments = "NAME",
    .summary = "forcibly release a lock",
    .description =
        "Forcibly releases a lock on every node. After showing the holder and asking for confirmation, "
        "redlock revokes the lease, waits until the lease would have expired, and frees the lock. The "
        "holder is notified when it next tries to extend the lock. Exits with 1 if the lock was not held.",
    .prepare = prepare_break,
    // A script may answer the question through a terminal, and then needs the exit code.
    .exits_on_interrupt = true};

}  // namespace redlock::cli
