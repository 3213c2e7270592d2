#include "keeper/nodes/round.h"

#include <algorithm>
#include <array>

#include "core/vote/validity.h"

namespace redlock::keeper {

using core::ReplyKind;

NodeSet Round::granted() const {
  return counted.where([&](Node node) { return at(node).reply.kind == ReplyKind::granted; });
}

NodeSet Round::owned_by(Token token) const {
  return counted.where([&](Node node) { return at(node).found.owner == token; });
}

core::Version Round::version_at(Node node) const {
  const auto& record = at(node).found.record;
  return record ? record->version : core::Version{};
}

NodeSet Round::with(const core::Version& version) const {
  return counted.where([&](Node node) { return version_at(node) == version; });
}

NodeSet Round::ahead() const {
  return counted.where([&](Node node) {
    const auto& record = at(node).found.record;
    return record && record->refuses(request.version);
  });
}

NodeSet Round::behind() const {
  return counted - owned_by(request.token) - ahead() - with(request.version);
}

NodeSet Round::untouched() const {
  return (all() - open).where([&](Node node) {
    const core::Reply& reply = at(node).reply;
    return reply.kind == ReplyKind::held || reply.kind == ReplyKind::missing || reply.never_sent();
  });
}

Token Round::commonest(Token except) const {
  Token best;
  int most = 0;
  counted.each([&](Node node) {
    const Token owner = at(node).found.owner;
    if (owner == Token{} || owner == except || owned_by(owner).count() <= most) return;
    best = owner;
    most = owned_by(owner).count();
  });
  return best;
}

Node Round::newest(NodeSet nodes) const {
  std::optional<Node> best;
  nodes.each([&](Node node) {
    if (!best || version_at(node) > version_at(*best)) best = node;
  });
  REDLOCK_ASSERT(best.has_value());
  return *best;
}

// A key lives longer than max_ttl only on a node whose clock was set back, or if it is no lock.
Millis Round::longest_life(NodeSet nodes) const {
  Millis longest{0};
  nodes.each([&](Node node) { longest = std::max(longest, at(node).reply.time_left); });
  return std::min(longest, request.max_ttl);
}

Millis Round::life_on_quorum(NodeSet nodes) const {
  REDLOCK_ASSERT(is_quorum(nodes));
  std::array<Millis, core::kMaxNodes> lives{};
  nodes.each([&](Node node) {
    lives.at(static_cast<std::size_t>(core::index(node))) = longest_life(NodeSet::of(node));
  });
  auto* const last_of_quorum = lives.begin() + core::quorum_of(all().count()) - 1;
  std::nth_element(lives.begin(), last_of_quorum, lives.end(), std::greater<>());
  return *last_of_quorum;
}

Instant Round::valid_until(NodeSet nodes) const {
  return core::vote_end(t0, life_on_quorum(nodes));
}

}  // namespace redlock::keeper
