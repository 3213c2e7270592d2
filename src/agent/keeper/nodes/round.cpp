#include "agent/keeper/nodes/round.h"

#include <algorithm>
#include <array>

#include "lock/core/guard/guard_facts.h"
#include "lock/core/messages/holder_note.h"
#include "lock/core/vote/validity.h"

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

NodeSet Round::lagging() const {
  return counted - owned_by(request.token) - ahead() - with(request.version);
}

NodeSet Round::promised() const {
  return counted.where([&](Node node) {
    const auto& record = at(node).found.record;
    return record && record->promised == request.version.epoch;
  });
}

NodeSet Round::untouched() const {
  return (all() - open).where([&](Node node) {
    const core::Reply& reply = at(node).reply;
    return reply.kind == ReplyKind::held || reply.kind == ReplyKind::missing || reply.never_sent();
  });
}

Token Round::commonest(Token except) const {
  Token best;
  int max_count = 0;
  counted.each([&](Node node) {
    const Token owner = at(node).found.owner;
    if (owner == Token{} || owner == except || owned_by(owner).count() <= max_count) return;
    best = owner;
    max_count = owned_by(owner).count();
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

std::optional<Value> Round::value_at(Node node) const {
  const auto& record = at(node).found.record;
  return record ? read_body(record->body) : std::nullopt;
}

std::string Round::holder_at(Node node) const {
  const auto note = core::read_holder_text(at(node).found.note);
  return note ? core::holder_identity(note->host, note->program, note->process_id) : "";
}

std::uint32_t Round::highest_promised_round() const {
  std::uint32_t highest = 0;
  counted.each([&](Node node) {
    if (const auto& record = at(node).found.record) highest = std::max(highest, record->promised.round);
  });
  return highest;
}

// A lock ends with its key. If it has a `rest`, it also lasts until its record says so; see cut_short().
// More than max_ttl is left only on a node whose clock was set back.
std::vector<Millis> Round::key_ttls(NodeSet nodes, const Value& value) const {
  std::vector<Millis> ttls;
  nodes.each([&](Node node) {
    const NodeAnswer& answer = at(node);
    Millis ttl = std::max(answer.reply.time_left, Millis{0}) - value.rest;
    if (value.rest != Millis{0} && answer.found.record)
      ttl = std::max(ttl, answer.found.record->key_end - std::chrono::floor<Millis>(answer.reply.node_time));
    ttls.push_back(std::min(ttl, request.max_ttl));
  });
  std::ranges::sort(ttls, std::greater<>());
  return ttls;
}

NodeSet Round::cut_short(NodeSet nodes, const Value& value) const {
  // A node reads its clock and a key's TTL at slightly different moments.
  constexpr Millis kTtlTolerance{20};
  if (value.rest == Millis{0}) return {};
  return nodes.where([&](Node node) {
    const Millis expected = value.full_ttl(key_ttls(NodeSet::of(node), value).front());
    const Millis ttl = at(node).reply.time_left;
    return ttl <= core::max_key_lifetime(request.max_ttl) && ttl + kTtlTolerance < expected;
  });
}

Millis Round::ttl_on_quorum(NodeSet nodes) const {
  REDLOCK_ASSERT(is_quorum(nodes));
  std::array<Millis, core::kMaxNodes> ttls{};
  nodes.each([&](Node node) {
    ttls.at(core::position(node)) = std::clamp(at(node).reply.time_left, Millis{0}, request.max_ttl);
  });
  auto* const last_of_quorum = ttls.begin() + core::quorum_of(all().count()) - 1;
  std::nth_element(ttls.begin(), last_of_quorum, ttls.end(), std::greater<>());
  return *last_of_quorum;
}

Instant Round::valid_until(NodeSet nodes) const {
  return core::vote_end(t0, ttl_on_quorum(nodes));
}

}  // namespace redlock::keeper
