// Decides what `redlock init --heal` and `--reconfigure` must wait for or refuse, so that clients with the
// old and the new settings never hold a lock at the same time. It is specified in docs/internals/protocol.md,
// "Isolation"; rule I5.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "lock/core/guard/voter_list.h"

namespace redlock::core {

// The settings of a mark that fits no client. They keep the longest max_ttl found on `nodes`, so that
// settling outlasts the old leases even on a node that is new, and even if the command is interrupted and
// repeated.
[[nodiscard]] DeploymentSettings closed_settings(const DeploymentSettings& ours,
                                                 std::span<const Verification> nodes);

// How long a node with other settings must stay closed before it is healed: until the leases granted under
// its mark are over. Zero if those leases cannot overlap ours.
[[nodiscard]] Millis wait_before_healing(const Verification& node, const DeploymentSettings& ours,
                                         const VoterList* list);

// The nodes of the old configuration that a reconfiguration leaves out, and therefore cannot close.
struct DroppedNodes {
  int count = 0;
  bool are_majority = false;       // of the old configuration, so they would keep granting locks
  std::vector<std::string> names;  // as far as a stored list tells them
};
// `nodes` are those of the new configuration, and `names` their names from name_on_list().
[[nodiscard]] DroppedNodes dropped_nodes(std::span<const Verification> nodes,
                                         std::span<const std::string> names);

// Whether a reconfiguration, with the arguments of dropped_nodes(), may add or remove a node. The marks of an
// interrupted reconfiguration do not tell the old number of nodes, so they count as a change.
[[nodiscard]] bool may_change_nodes(std::span<const Verification> nodes, std::span<const std::string> names);

}  // namespace redlock::core
