#include "agent/keeper/locks/renewal.h"

#include <algorithm>
#include <utility>

namespace redlock::keeper {

Renewal::Renewal(Nodes& nodes, std::string key, const core::ExtendRequest& request,
                 const core::LiveVotes& votes, Extended extended)
    : nodes_(nodes), key_(std::move(key)), request_(request), votes_(votes), extended_(std::move(extended)) {}

void Renewal::on_written(const Round& round, Node node) {
  const core::Reply& reply = round.at(node).reply;
  settling_.set(node, reply.cause == Cause::settling);
  votes_.record(node, reply, core::vote_end(round.t0, std::min(reply.time_left, request_.ttl)), nodes_.now());
}

void Renewal::begin() {
  keyless_ = {};
  ask(nodes_.all(), false);
}

void Renewal::renew_minority() {
  ask(settling_.where([this](Node node) { return votes_.is_valid(node, nodes_.now()); }), true);
}

void Renewal::ask(NodeSet nodes, bool sets_keys) {
  if (nodes.empty()) return;
  core::ExtendRequest request = request_;
  request.heal = sets_keys;
  const auto round = std::make_shared<Round>(
      Round{.key = key_, .request = {}, .plain_request = request, .t0 = nodes_.now()});
  round->watch = [weak = weak_from_this()](const Round& answered, Node node) {
    if (const auto self = weak.lock()) self->on_reply(answered, node);
  };
  nodes_.ask(round, nodes);
}

// A voting node without the key may have seen a release, so keys are only set on nodes that settle.
void Renewal::on_reply(const Round& round, Node node) {
  const Instant now = nodes_.now();
  const core::Reply& reply = round.at(node).reply;
  if (reply.kind == core::ReplyKind::missing && reply.renewable() && votes_.is_valid(node, now))
    keyless_.add(node);
  if (round.blocks(round.all() - round.silent - round.counted)) ask(std::exchange(keyless_, {}), true);
  const auto before = votes_.majority_until(nodes_.all().count(), now);
  votes_.record(node, votes_.with_renewal(node, reply, now), core::vote_end(round.t0, request_.ttl), now);
  const auto after = votes_.majority_until(nodes_.all().count(), now);
  if (after && after != before) extended_(*after);
}

}  // namespace redlock::keeper
