#include "admin/nodes/quarantine.h"

#include <algorithm>
#include <utility>

namespace redlock::admin {
namespace {

using core::Millis;

constexpr Millis kPollInterval{1000};
constexpr Millis kMinPollInterval{50};

Millis longest_quarantine(const std::vector<NodeProbe>& probes) {
  Millis longest{0};
  for (const NodeProbe& probe : probes)
    if (probe.state == GuardState::settling) longest = std::max(longest, probe.found.reading.settling_left);
  return longest;
}

}  // namespace

std::optional<MarkOrder> order_as_client(const NodeProbe& probe, const ClientOptions& options) {
  auto needed = probe.known() ? order_of(probe, options) : std::nullopt;
  // A database's only statement for a new mark without a quarantine would also end a running one.
  if (!needed || (probe.database && !needed->settle)) return std::nullopt;
  MarkOrder order = mark_order(probe, options);
  order.reconfigure = needed->settle;
  order.as_client = std::move(needed);
  return order;
}

std::vector<NodeProbe> await_quarantines(OneShot& shot, const ClientOptions& options,
                                         const InitOptions& call) {
  const auto needs_quarantine = [&](const NodeProbe& probe) {
    const auto order = order_as_client(probe, options);
    return order && order->reconfigure;
  };
  std::vector<NodeProbe> probes = probe_nodes(shot, options);
  const core::Instant start = shot.engine().host().now();
  // The nodes' clocks may be slower than ours.
  const Millis limit = core::max_key_lifetime(longest_quarantine(probes)) + 2 * kPollInterval;
  while (!std::ranges::all_of(probes, is_ready) && std::ranges::none_of(probes, needs_quarantine) &&
         core::elapsed(start, shot.engine().host().now()) < limit && !call.stop.stop_requested()) {
    const Millis left = longest_quarantine(probes);
    if (call.progress && left > Millis{0}) call.progress(left);
    shot.run_for(left > Millis{0} ? std::clamp(left, kMinPollInterval, kPollInterval) : kPollInterval);
    probes = probe_nodes(shot, options);
  }
  return probes;
}

}  // namespace redlock::admin
