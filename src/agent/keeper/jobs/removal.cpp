#include "agent/keeper/jobs/removal.h"

#include <algorithm>
#include <utility>

#include "lock/core/vote/fencing.h"

namespace redlock::keeper {

SharedRound release_of(const Lock& lock, Token token, core::Version version, Value value) {
  SharedRound round = lock.request(core::ValueRequest::Step::release, token, version);
  if (std::exchange(value.kind, Value::Kind::released) != Value::Kind::released) value.text.clear();
  round->texts.body = body_of(value);
  round->request.proposal = core::proposal(lock.nodes().wall());
  return round;
}

Removal::Removal(Nodes& nodes, const Round& release, NodeSet touched)
    : nodes_(nodes),
      release_(release),
      touched_(touched),
      until_(release.t0 + nodes.config().max_ttl),
      alarm_(nodes) {}

SharedRound Removal::send(NodeSet to) {
  auto round = std::make_shared<Round>(release_);
  round->t0 = nodes_.now();
  round->watch = [self = shared_from_this()](const Round& answered, Node node) {
    self->on_answer(answered, node);
  };
  asked_ = asked_ | to;
  nodes_.ask(round, to);
  return round;
}

void Removal::follow(Round& take) {
  const auto remove = [self = shared_from_this()](const Round& round, NodeSet nodes) {
    nodes = nodes - round.untouched() - round.silent - self->asked_;
    // If the connection broke, the node may execute the take after the release. The tombstone then makes it
    // refuse the take.
    if (!nodes.where([&](Node node) { return round.at(node).reply.cause == Cause::disconnected; }).empty())
      self->release_.request.tombstone = true;
    if (!nodes.empty()) self->send(nodes);
  };
  take.watch = [remove](const Round& round, Node node) { remove(round, NodeSet::of(node)); };
  remove(take, take.all());
}

void Removal::stop() {
  is_stopped_ = true;
  alarm_.clear();
}

// A node that has promised a larger epoch refuses the release, and its key would block the next holder until
// it expires. So once a majority has accepted the release, delete such keys regardless of the record.
void Removal::sweep(const Round& round) {
  is_final_ = is_final_ || round.is_quorum(round.counted - round.ahead());
  if (!is_final_) return;
  const NodeSet kept = (round.ahead() & round.owned_by(round.request.token)) - swept_;
  swept_ = swept_ | kept;
  kept.each([&](Node node) { nodes_.remove_key(round, node); });
}

void Removal::on_answer(const Round& round, Node node) {
  if (is_stopped_) return;
  sweep(round);
  const core::Reply& reply = round.at(node).reply;
  const bool failed = reply.kind == core::ReplyKind::unknown || reply.kind == core::ReplyKind::failed;
  const Instant now = nodes_.now();
  if (!failed || !reply.final() || !touched_.has(node) || core::passed(until_, now)) return;
  release_.request.tombstone = true;
  const bool is_planned = !due_.empty();
  due_.add(node);
  if (is_planned) return;
  alarm_.set(now + pause_, [self = shared_from_this()] { self->send(std::exchange(self->due_, {})); });
  pause_ = std::min(pause_ * 2, Micros{1'000'000});
}

}  // namespace redlock::keeper
