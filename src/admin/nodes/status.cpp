// The library's part of `redlock status`: finds out the state of all nodes, and whether enough of them vote.
#include <algorithm>
#include <cstddef>
#include <utility>

#include "admin/access/node_clock.h"
#include "admin/access/node_probe.h"
#include "admin/access/scan.h"
#include "admin/locks/long_locks.h"
#include "admin/nodes/full_status.h"
#include "lock/config/node_url_list.h"
#include "lock/core/guard/eviction_advice.h"
#include "redlock/guard_admin.h"
#include "redlock/slots.h"

namespace redlock::admin {
namespace {

using std::chrono::milliseconds;

NodeStatus status_of(const NodeProbe& probe, const ClientOptions& options) {
  NodeStatus node;
  node.node = probe.node;
  node.state = probe.state;
  node.cause = probe.cause;
  node.text = probe.text;
  if (!probe.known()) return node;
  node.version = probe.product.version;
  node.product = probe.product.name;
  node.role = probe.role;
  node.run_id = probe.run_id;
  node.uptime = probe.uptime;
  if (probe.state == GuardState::settling) node.settling_left = probe.found.reading.settling_left;
  if (probe.state == GuardState::unmarked && probe.found.may_be_stranger())
    node.text = std::string(core::kUnconfirmedServer) + "; " + std::string(core::kUnconfirmedRemedy);
  if (probe.state == GuardState::evicting) node.text = core::why_evicting(probe.found).text();
  const bool settles = probe.state == GuardState::settling || probe.state == GuardState::changed;
  if (settles && core::has_evicted(probe.found)) node.text = core::kEvicted.text();
  if (probe.state == GuardState::mismatched) node.text = mismatch_text(probe, settings_of(options));
  if (probe.state == GuardState::mismatched && probe.stranger) node.cause = Cause::not_listed;
  if (probe.state == GuardState::refused) {
    node.cause = probe.write_error.cause;
    node.text = probe.write_error.text;
  }
  return node;
}

// Counts the nodes that vote. If they are too few for a quorum, also computes when enough settling nodes will
// vote. If there are too few settling nodes, nobody can tell when there will be a quorum.
void sum_up(Status& status, bool client_refused) {
  status.quorum = static_cast<int>(status.nodes.size() / 2 + 1);
  std::vector<milliseconds> waits;
  for (const NodeStatus& node : status.nodes) {
    if (node.state == GuardState::ready || node.state == GuardState::off) ++status.voting;
    if (node.settling_left) waits.push_back(*node.settling_left);
  }
  if (client_refused) status.voting = 0;
  status.ready = status.voting >= status.quorum;
  const auto missing = static_cast<std::size_t>(std::max(status.quorum - status.voting, 0));
  if (status.ready || client_refused || waits.size() < missing) return;
  std::sort(waits.begin(), waits.end());
  status.ready_in = waits[missing - 1];
}

}  // namespace

expected<Status, Error> status(const ClientOptions& options, const StatusOptions& call) {
  auto found = status_with_masters(options, call);
  if (!found) return unexpected<Error>(std::move(found.error()));
  return std::move(found->status);
}

expected<StatusWithMasters, Error> status_with_masters(const ClientOptions& options,
                                                       const StatusOptions& call) {
  return full_status(options, {call});
}

expected<FullStatus, Error> full_status(const ClientOptions& given, const FullStatusOptions& call) {
  const ClientOptions options = options::with_split_nodes(given);
  auto shot = OneShot::open_read_only(options);
  if (!shot) return unexpected<Error>(std::move(shot.error()));
  auto probes = probe_nodes(*shot, options);
  const auto clocks = read_clocks_of_nodes(*shot, probes);
  const auto scans = call.count_locks ? scan_locks(*shot, options, probes) : std::vector<Scan>(probes.size());
  FullStatus found;
  Status& result = found.status;
  if (call.count_locks || call.find_long_locks) result.long_locks = find_long_locks(*shot, probes, options);
  check_writes(*shot, options, core::NodeSet::first(static_cast<int>(probes.size())), probes);
  for (std::size_t i = 0; i < probes.size(); ++i) {
    NodeStatus& node = result.nodes.emplace_back(status_of(probes[i], options));
    found.masters.push_back(probes[i].master);
    found.certificate_expiries.push_back(probes[i].certificate_expiry);
    found.memory_usage.push_back(probes[i].memory_usage);
    if (clocks[i]) {
      node.clock_offset = clocks[i]->offset;
      node.clock_uncertainty = clocks[i]->uncertainty;
      node.round_trip = clocks[i]->round_trip;
    }
    if (scans[i].permitted || (call.count_locks && probes[i].lacks_tables)) node.locks = scans[i].keys.size();
    node.more_locks = scans[i].permitted && scans[i].cut;
  }
  result.leaving = probes.front().leaving;
  result.joining = probes.front().joining;
  sum_up(result, std::ranges::any_of(probes, &NodeProbe::stops_clients));
  return found;
}

std::string long_locks_warning(const LongLocks& locks) {
  return "the nodes store " + long_locks_text(locks) +
         "; such locks outlast the quarantine, so before you restart or replace a node, " +
         std::string(kLongLockCure);
}

}  // namespace redlock::admin
