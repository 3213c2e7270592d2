#include "admin/nodes/probe_refusal.h"

#include <optional>

#include "lock/core/guard/voter_list.h"

namespace redlock::admin {
namespace {

std::optional<core::VoterRecord> copy_of_list(const NodeProbe& probe) {
  return probe.known() ? core::parse_voters(probe.found.voters.value_or("")) : std::nullopt;
}

}  // namespace

std::string refusal_of_state(const std::vector<NodeProbe>& probes, std::size_t ours,
                             const ClientOptions& options) {
  const NodeProbe& node = probes[ours];
  if (!node.known()) return message_of(node.cause, node.text);
  if (node.state == GuardState::mismatched && !node.repairable)
    return mismatch_text(node, settings_of(options));
  if (node.state == GuardState::not_listed) return "the node is not listed: " + node.list_text;
  if (node.state == GuardState::replica) return "the node is a replica";
  if (node.state == GuardState::refused) return node.write_error.text;
  if (node.state == GuardState::same_server)
    return node.same_as + " points to the same server as the probed node";
  for (const NodeProbe& other : probes) {
    if (&other == &node || !other.stops_clients) continue;
    if (other.state == GuardState::mismatched)
      return other.node + " has different settings: " + mismatch_text(other, settings_of(options));
    if (other.state == GuardState::same_server)
      return other.node + " points to the same server as another node";
  }
  return {};
}

std::string refusal_of_identity(const std::vector<NodeProbe>& probes, std::size_t ours,
                                const std::string& name) {
  const auto copy = copy_of_list(probes[ours]);
  if (!copy || copy->server != probes[ours].found.server || !copy->place) return {};
  const auto place = copy->list.find(name);
  std::string answers_as =
      "the server at this address identifies itself as " + copy->list.nodes[*copy->place].label();
  if (place && place != copy->place) return answers_as;
  std::size_t same = 0, different = 0;
  for (std::size_t i = 0; i < probes.size(); ++i)
    if (const auto other = i == ours ? std::nullopt : copy_of_list(probes[i]))
      ++(other->list.id == copy->list.id ? same : different);
  if (different > probes.size() / 2) return answers_as + " of another deployment";
  if (!place && same == 0)
    return answers_as + ", but no other node confirms that it belongs to this deployment";
  return {};
}

}  // namespace redlock::admin
