#include "admin/rules/node_change.h"

#include <algorithm>

#include "admin/rules/settings_change.h"
#include "lock/core/guard/marks.h"
#include "lock/core/vote/quorum.h"

namespace redlock::core {
namespace {

// The fewest nodes without which the others are no majority.
int blocking_count(int nodes) {
  return nodes - quorum_of(nodes) + 1;
}

bool stores_version(const SeenNode& node, ListState list) {
  const auto copy = parse_voters(node.voters);
  return copy && ListState{copy->list.id, copy->list.changes} == list;
}

}  // namespace

bool NodeChange::endangers(const LockCopies& lock) const {
  const bool may_be_held = ((witnesses & lock.answered) - lock.holders).count() < denials;
  return lock.ttl > delay && may_be_held && (voters & (lock.intact | trusted)).count() < quorum;
}

// No node has the step's version of the list yet, so its writes show the place of every member that answers.
std::optional<NodeChange> change_by_replacement(const ReplacementStep& step, std::span<const SeenNode> nodes,
                                                std::size_t old_node, std::size_t new_node, Millis max_ttl) {
  const auto has_begun = [&](const SeenNode& node) { return stores_version(node, step.list); };
  if (step.writes.empty() || std::ranges::any_of(nodes, has_begun)) return std::nullopt;
  NodeChange change{.delay = step.replaced ? Millis{0} : max_ttl};
  NodeSet places;  // two addresses of one member count once
  for (const auto& [i, write] : step.writes) {
    const VoterRecord copy = parse_voters(write.text).value_or(VoterRecord{});
    const int size = static_cast<int>(copy.list.nodes.size());
    change.denials = blocking_count(size);
    change.quorum = quorum_of(size);
    if (i == new_node || !copy.votes()) continue;
    const Node place = node_at(static_cast<int>(copy.place.value_or(0)));
    if (!places.has(place)) change.voters.add(node_at(static_cast<int>(i)));
    places.add(place);
  }
  change.witnesses = change.voters;
  if (nodes[old_node].answers) change.witnesses.add(node_at(static_cast<int>(old_node)));
  return change;
}

std::optional<NodeChange> change_by_reconfiguration(std::span<const Verification> nodes,
                                                    std::span<const std::string> names, Millis max_ttl) {
  const int size = static_cast<int>(nodes.size());
  // The marks may differ, and the smallest deployment needs the fewest copies. The marks of an interrupted
  // reconfiguration no longer tell the old size, so then a single copy may be a held lock.
  std::optional<int> smallest;
  for (const Verification& node : nodes) {
    if (node.reading.mark_state != MarkState::present) continue;
    const DeploymentSettings& old = node.reading.mark.settings;
    const int old_size = old.deployment.view() == kBeingReconfigured ? 1 : old.nodes;
    smallest = std::min(smallest.value_or(old_size), old_size);
  }
  const int old_size = smallest.value_or(size);
  const int dropped = std::max(dropped_nodes(nodes, names).count, 0);
  if (old_size == size && dropped == 0) return std::nullopt;
  // The dropped nodes cannot be asked, so they count as having every lock.
  const int fewest_copies = std::max(quorum_of(old_size) - dropped, 1);
  const NodeSet all = NodeSet::first(size);
  return NodeChange{.witnesses = all,
                    .denials = std::max(size - fewest_copies + 1, 1),
                    .voters = all,
                    .quorum = quorum_of(size),
                    .delay = max_ttl};
}

NodeChange change_by_force(int nodes, NodeSet ready, NodeSet silent) {
  return {ready, blocking_count(nodes), NodeSet::first(nodes), quorum_of(nodes), silent};
}

NodeChange change_by_healing(int nodes, NodeSet healed, Millis wait) {
  return {healed, healed.count(), NodeSet::first(nodes), quorum_of(nodes), {}, wait};
}

}  // namespace redlock::core
