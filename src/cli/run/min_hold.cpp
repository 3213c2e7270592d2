#include "cli/run/min_hold.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>

#include "cli/display/lock_table.h"
#include "cli/output/progress.h"
#include "cli/run/supervision.h"
#include "cli/take/waiting.h"

namespace redlock::cli {

using std::chrono::milliseconds;

MinHold keep_for_min_hold(const MultiLease& lease, const std::string& name, milliseconds rest,
                          Signals& signals, int& signal, const Output& output) {
  using Clock = std::chrono::steady_clock;
  const auto end = Clock::now() + rest;
  Progress progress(output);
  for (;;) {
    const auto left = std::chrono::ceil<milliseconds>(end - Clock::now());
    signal = end_requested(signals).value_or(0);
    if (ends_waiting(signal)) return MinHold::interrupted;
    if (lease.lost().stop_requested()) return MinHold::lost;
    if (left <= milliseconds{0}) return MinHold::to_the_end;
    progress.show(fmt::format("the command has exited; holding '{}' for another {} (--at-least)", name,
                              time_text(left)));
    pollfd event{signals.descriptor(), POLLIN, 0};
    ::poll(&event, 1, static_cast<int>(std::min(left, milliseconds{1000}).count()));
  }
}

}  // namespace redlock::cli
