// Finds out, without writing, whether enough replicas follow a master for its votes to count (rule S18).
#pragma once

#include <optional>
#include <vector>

#include "admin/access/node_probe.h"

namespace redlock::admin {

// What a client with these options concludes from this probe alone. Its group() is `alone` if the node needs
// no replicas, or is exempt.
core::ReplicaProof replica_proof_of(const NodeProbe& probe, const ClientOptions& options);

// The replica record that an operator's order stores with its mark. The order either starts a quarantine or
// skips one on purpose, so all present links count. The size of the group is kept. Empty if the node needs no
// record, or if that size is unknown.
std::optional<core::RecordChange> current_record(const NodeProbe& probe, const ClientOptions& options);
// The same for a group of only the replicas that follow now. It replaces any record, even a corrupt one.
std::optional<core::RecordChange> reset_record(NodeProbe probe, const ClientOptions& options);

// Waits until the needed replicas of each ready node among `nodes` have acknowledged the offset that its
// probe shows. A node whose replicas take too long is refused, since its votes would wait in vain for their
// proof.
void check_replica_lag(OneShot& shot, const ClientOptions& options, core::NodeSet nodes,
                       std::vector<NodeProbe>& probes);

}  // namespace redlock::admin
