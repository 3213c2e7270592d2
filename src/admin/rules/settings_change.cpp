#include "admin/rules/settings_change.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "lock/core/guard/marks.h"
#include "lock/core/vote/quorum.h"

namespace redlock::core {
namespace {

bool has_mark(const Verification& node) {
  return node.reading.mark_state == MarkState::present;
}

// The operator may know a node under another name than the list does, so the nodes' own copies count, too.
bool is_kept(const VoterNode& old, const VoterList& list, std::span<const Verification> nodes,
             std::span<const std::string> names) {
  const auto says_so = [&](const Verification& node) {
    const auto copy = parse_voters(node.voters.value_or(""));
    return copy && copy->list.id == list.id && copy->server == node.server && copy->place &&
           copy->list.nodes[*copy->place].is_same_as(old);
  };
  return std::any_of(names.begin(), names.end(), [&](const std::string& name) { return old.has(name); }) ||
         std::any_of(nodes.begin(), nodes.end(), says_so);
}

}  // namespace

DeploymentSettings closed_settings(const DeploymentSettings& ours, std::span<const Verification> nodes) {
  DeploymentSettings closed{ours.nodes, ours.max_ttl, Deployment(kBeingReconfigured)};
  for (const Verification& node : nodes)
    if (has_mark(node)) closed.max_ttl = std::max(closed.max_ttl, node.reading.mark.settings.max_ttl);
  return closed;
}

Millis wait_before_healing(const Verification& node, const DeploymentSettings& ours, const VoterList* list) {
  const Millis theirs = node.reading.mark.settings.max_ttl;
  const bool was_closed = node.reading.mark.settings.deployment.view() == kBeingReconfigured;
  const bool harmless = !was_closed && shares_majorities(node, list) && theirs <= ours.max_ttl;
  return !has_mark(node) || harmless ? Millis{0} : max_key_lifetime(theirs);
}

// The nodes may remember different configurations. The result is for the worst of them.
DroppedNodes dropped_nodes(std::span<const Verification> nodes, std::span<const std::string> names) {
  DroppedNodes worst;
  for (const Verification& node : nodes) {
    DroppedNodes dropped;
    int old_size = has_mark(node) ? node.reading.mark.settings.nodes : 0;
    if (const auto copy = parse_voters(node.voters.value_or(""))) {
      old_size = static_cast<int>(copy->list.nodes.size());
      for (const VoterNode& old : copy->list.nodes)
        if (!is_kept(old, copy->list, nodes, names)) dropped.names.push_back(old.label());
      dropped.count = static_cast<int>(dropped.names.size());
    } else {
      dropped.count = old_size - static_cast<int>(std::count_if(nodes.begin(), nodes.end(), has_mark));
    }
    dropped.are_majority = dropped.count >= quorum_of(old_size);
    if (std::tie(dropped.are_majority, dropped.count) > std::tie(worst.are_majority, worst.count))
      worst = dropped;
  }
  return worst;
}

bool may_change_nodes(std::span<const Verification> nodes, std::span<const std::string> names) {
  const auto has_other_size = [&](const Verification& node) {
    const DeploymentSettings& old = node.reading.mark.settings;
    const int old_size = old.deployment.view() == kBeingReconfigured ? 1 : old.nodes;
    return has_mark(node) && old_size != std::ssize(nodes);
  };
  return std::ranges::any_of(nodes, has_other_size) || dropped_nodes(nodes, names).count > 0;
}

}  // namespace redlock::core
