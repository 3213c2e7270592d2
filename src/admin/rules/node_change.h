// Decides whether an administrative command would free a long lock. Ordinary leases are protected by waiting
// for max_ttl. A long lock outlasts that wait, so a majority of the nodes that vote afterwards must store it.
// docs/internals/agent-protocol.md has the rules: "Administrative commands".
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "admin/rules/replacement.h"
#include "lock/core/guard/guard_facts.h"
#include "storage/core/long_copies.h"

namespace redlock::core {

// A change of the nodes that vote. The sets have the numbers of the nodes whose indexes are compared.
struct NodeChange {
  // A lock is not held if `denials` of the `witnesses` lack its key. Otherwise it may be.
  NodeSet witnesses{};
  int denials = 0;
  // A lock survives if `quorum` of the `voters` have an intact copy, or are among the `trusted`.
  NodeSet voters{};
  int quorum = 0;
  NodeSet trusted{};
  Millis delay{0};  // the change takes effect no sooner, so shorter locks are safe

  [[nodiscard]] bool endangers(const LockCopies& lock) const;
  // Whether these nodes list every lock that may be held.
  [[nodiscard]] bool is_covered_by(NodeSet answered) const {
    return (witnesses & answered).count() >= denials;
  }
};

// For a step of `redlock replace`; the other arguments are those of next_step(). Returns nothing unless the
// step begins one of the two changes of the list. The second one would free a lock that depends on the old
// node. After the first one, no agent could repair such a lock any more.
std::optional<NodeChange> change_by_replacement(const ReplacementStep& step, std::span<const SeenNode> nodes,
                                                std::size_t old_node, std::size_t new_node, Millis max_ttl);

// For `init --reconfigure`, with the arguments of dropped_nodes(). Returns nothing if the nodes stay the
// same.
std::optional<NodeChange> change_by_reconfiguration(std::span<const Verification> nodes,
                                                    std::span<const std::string> names, Millis max_ttl);

// For `init --force` on some of `nodes` nodes. Only the `ready` ones are known to have kept their data. A
// `silent` node votes no sooner because of this command.
NodeChange change_by_force(int nodes, NodeSet ready, NodeSet silent);

// For `init --heal`. A client with other settings may hold a lock on any one of the `healed` nodes.
NodeChange change_by_healing(int nodes, NodeSet healed, Millis wait);

}  // namespace redlock::core
