#include "cli/break/dialog.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <mutex>
#include <thread>
#include <utility>

#include "cli/display/lock_table.h"
#include "cli/output/progress.h"
#include "cli/system/advice.h"
#include "cli/system/descriptor.h"
#include "cli/system/text.h"
#include "redlock/guard_admin.h"

namespace redlock::cli {

// Asks the question and reads the reply from the terminal. ^C must end the wait for the reply, but signals
// are blocked and do not interrupt read(). So poll() waits for a signal or a byte of the reply.
Confirmation ask_to_confirm(std::string_view question, Signals& signals) {
  Output::prompt(question);
  std::string line;
  pollfd events[] = {{STDIN_FILENO, POLLIN, 0}, {signals.descriptor(), POLLIN, 0}};
  while (true) {
    ::poll(events, 2, -1);
    if (const auto signal = end_requested(signals)) {
      Output::prompt("\n");
      return {false, *signal};
    }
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

// Predicts Revocation::may_have_lost_keys().
std::string expected_wait(const ClientOptions& client, std::chrono::milliseconds left) {
  const auto remembers = [](const admin::NodeStatus& node) {
    using enum admin::GuardState;
    return node.state != settling && node.state != unmarked && node.state != changed &&
           node.state != unreachable;
  };
  const auto status = admin::status(client, {.count_locks = false});
  if (!status || !client.guard.enabled || std::ranges::count_if(status->nodes, remembers) >= status->quorum)
    return fmt::format("The break waits for the remaining TTL, about {}.", time_text(left));
  return fmt::format("Nodes may have lost data, so the break waits for --max-ttl, about {}.",
                     time_text(client.max_ttl));
}

int work_until_signal(const std::function<void(const std::stop_token&, const ShowProgress&)>& work,
                      Signals& signals, const Output& output) {
  const Descriptor done = opened(::eventfd(0, EFD_CLOEXEC), "eventfd");
  std::mutex mutex;  // for `latest`
  std::string latest;
  const std::jthread worker([&](const std::stop_token& stop) {
    work(stop, [&](std::string line) {
      const std::lock_guard lock(mutex);
      latest = std::move(line);
    });
    ::eventfd_write(done.number(), 1);
  });
  Progress progress(output);
  pollfd events[] = {{done.number(), POLLIN, 0}, {signals.descriptor(), POLLIN, 0}};
  while (true) {
    ::poll(events, 2, progress.seen() ? 1000 : -1);
    if (const auto signal = end_requested(signals)) return *signal;  // ~jthread() stops and joins the worker
    if ((events[0].revents & POLLIN) != 0) return 0;
    std::unique_lock lock(mutex);
    const std::string line = std::exchange(latest, {});
    lock.unlock();
    if (!line.empty()) progress.show(line);
  }
}

std::string pattern_advice(std::string_view name) {
  if (name.find_first_of("*?[") == std::string_view::npos) return {};
  return fmt::format("; to break all locks that match it as a pattern, use {}",
                     advised({"--match", std::string(name)}));
}

}  // namespace redlock::cli
