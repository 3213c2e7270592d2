// This process is a subreaper. So while any descendant of the command lives, that process or one of its
// ancestors is a child of the main thread.
#include "cli/run/leftovers.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>

#include <algorithm>
#include <fstream>
#include <iterator>

namespace redlock::cli {

namespace {

// Returns nothing if there are children, but the system does not list them.
std::optional<std::set<pid_t>> own_children() {
  siginfo_t any{};
  if (::waitid(P_ALL, 0, &any, WEXITED | WNOHANG | WNOWAIT) != 0) return std::set<pid_t>();
  std::ifstream list("/proc/thread-self/children");
  if (!list) return std::nullopt;
  return std::set<pid_t>(std::istream_iterator<pid_t>(list), std::istream_iterator<pid_t>());
}

}  // namespace

Leftovers::Leftovers() : unrelated_(own_children().value_or(std::set<pid_t>())) {}

bool Leftovers::remain(Child& child) const {
  child.change();  // reaps a command that has outlived SIGKILL
  child.reap_orphans();
  if (!child.ended() || !child.group_gone()) return true;
  const auto children = own_children();
  return !children || !std::ranges::includes(unrelated_, *children);
}

std::optional<int> Leftovers::wait(Child& child, const std::string& name, Signals& signals,
                                   const Output& output) const {
  constexpr int kIntervalMs = 100;
  for (bool is_first = true;; is_first = false) {
    if (const auto signal = end_requested(signals)) return signal;
    if (!remain(child)) return std::nullopt;
    if (is_first)
      output.note(fmt::format(
          "'{}': processes of the command are still running without the lock; --campaign waits for them",
          name));
    pollfd event{signals.descriptor(), POLLIN, 0};
    ::poll(&event, 1, kIntervalMs);
  }
}

}  // namespace redlock::cli
