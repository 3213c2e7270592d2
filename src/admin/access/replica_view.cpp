#include "admin/access/replica_view.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>

#include "admin/access/node_admin.h"

namespace redlock::admin {
namespace {

// Replicas acknowledge once a second. WAIT would hurry them, but it writes to the replication stream.
constexpr core::Millis kMaxAcknowledgementDelay{3000};
constexpr core::Millis kOffsetPollInterval{100};

// The group once a client has stored the record that the node needs. It then counts every link.
core::ReplicaGroup recorded_group(NodeProbe probe, const ClientOptions& options) {
  probe.found.reading.replication.record = replica_proof_of(probe, options).group().current();
  return replica_proof_of(probe, options).group();
}

// Returns the group if it has not acknowledged all that the master had written at the time of `first`.
std::optional<core::ReplicaGroup> lagging_group(const NodeProbe& first, const NodeProbe& latest,
                                                const ClientOptions& options) {
  const core::ReplicaGroup group = recorded_group(latest, options);
  const bool lags =
      group.needed() > 0 && group.confirmed_offset() < first.found.reading.replication.offset.value_or(0);
  return lags ? std::optional(group) : std::nullopt;
}

}  // namespace

core::ReplicaProof replica_proof_of(const NodeProbe& probe, const ClientOptions& options) {
  core::ReplicaProof proof(options.max_ttl, options.guard.grace, probe.wants_replica_proof);
  if (options.guard.enabled && probe.known()) proof.verified(probe.found);
  return proof;
}

std::optional<core::RecordChange> current_record(const NodeProbe& probe, const ClientOptions& options) {
  using enum core::ReplicaGroup::State;
  const core::ReplicaGroup group = replica_proof_of(probe, options).group();
  if (group.state() == alone || group.state() == hidden || group.state() == corrupt) return std::nullopt;
  return core::RecordChange{.expected = probe.found.reading.replication.record, .next = group.current()};
}

std::optional<core::RecordChange> reset_record(NodeProbe probe, const ClientOptions& options) {
  if (!probe.found.reading.shows_group()) return std::nullopt;
  probe.found.reading.replication.record.reset();
  return core::RecordChange{.reason = core::RecordChange::Reason::by_operator,
                            .next = replica_proof_of(probe, options).group().current()};
}

void check_replica_lag(OneShot& shot, const ClientOptions& options, core::NodeSet nodes,
                       std::vector<NodeProbe>& probes) {
  std::vector<std::optional<core::ReplicaGroup>> lagging(probes.size());
  nodes.each([&](core::Node node) {
    const NodeProbe& probe = probes[core::position(node)];
    if (probe.state == GuardState::ready)
      lagging[core::position(node)] = lagging_group(probe, probe, options);
  });
  const auto any_lags = [&] {
    return !nodes.where([&](core::Node node) { return lagging[core::position(node)].has_value(); }).empty();
  };
  const auto end = std::chrono::steady_clock::now() + kMaxAcknowledgementDelay;
  while (any_lags() && std::chrono::steady_clock::now() < end) {
    shot.run_for(kOffsetPollInterval);
    const auto latest = shot.ask_all<NodeProbe>([&](std::size_t i, auto done) {
      lagging[i] ? shot.node(i).verify(std::move(done)) : done(NodeProbe{});
    });
    for (std::size_t i = 0; i < probes.size(); ++i)
      if (lagging[i] && latest[i].known() && latest[i].found.reading.master)
        lagging[i] = lagging_group(probes[i], latest[i], options);
  }
  for (std::size_t i = 0; i < probes.size(); ++i)
    if (lagging[i]) probes[i].refuse_for_replicas(*lagging[i]);
}

}  // namespace redlock::admin
