#include "agent/keeper/locks/tentative.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "lock/core/vote/fencing.h"

namespace redlock::keeper {
namespace {

constexpr Micros kMaxWaitForMajority{1'000'000};
constexpr Micros kMinWaitForOthers{20'000};

Peek peek_in(const Round& round, Token expected) {
  // A node that is not listed will never vote, so no key is kept alive in the hope that it has it too.
  const NodeSet known = round.counted | round.all().where([&](Node node) {
    return round.at(node).reply.cause == Cause::not_listed;
  });
  const auto may_be_held = [&](Token token) {
    return token != Token{} && !round.owned_by(token).empty() && !round.blocks(known - round.owned_by(token));
  };
  Peek peek;
  peek.votes = round.is_quorum(round.counted - round.settling);
  peek.is_complete = round.counted == round.all();
  const Token token = may_be_held(expected) ? expected : round.commonest();
  if (!may_be_held(token)) {
    peek.is_decided = round.blocks(round.counted);
    if (peek.is_decided) peek.state.kind = KeyState::Kind::missing;
    return peek;
  }
  const NodeSet holders = round.owned_by(token);
  peek.state = {KeyState::Kind::held, token};
  peek.is_decided = round.is_quorum(holders);
  peek.is_on_voters = round.is_quorum(holders - round.settling);
  const Node source = round.newest(holders);
  const auto value = round.value_at(source);
  if (!value || value->kind != Value::Kind::stored) return peek;
  peek.state.value = value->text;
  peek.state.change = value->id();
  peek.has_first_value = value->has_first_value();
  peek.state.left =
      value->left(round.key_ttls(holders & round.with(round.version_at(source)), *value).front());
  NodeSet same_value;  // a failed extension may have reached only the nodes that vote
  peek.shortest_ttl = kEndless;
  holders.each([&](Node node) {
    peek.shortest_ttl = std::min(peek.shortest_ttl, round.at(node).reply.time_left);
    const auto copy = round.value_at(node);
    if (!copy) return;
    peek.sightings.push_back({token, copy->id(), copy->text});
    same_value.set(node, copy->text == value->text);
  });
  peek.is_likely = round.is_quorum(same_value) && !(same_value & round.settling).empty();
  return peek;
}

}  // namespace

void Tentative::ask(const std::string& name, const core::ValueRequest& request, NodeSet nodes, Then then,
                    std::string body) {
  const auto round = std::make_shared<Round>(Round{.key = nodes_.config().prefix + name,
                                                   .request = request,
                                                   .texts = {std::move(body)},
                                                   .t0 = nodes_.now(),
                                                   .trusts_settling = true});
  const auto end = [weak = std::weak_ptr(round), then = std::move(then)] {
    const SharedRound ended = weak.lock();
    const auto judge = std::exchange(ended->judge, nullptr);
    then(*ended);
  };
  // Nodes keeps the round until each node has answered, and this function has ended it by then.
  round->judge = [this, &round = *round, end, alarm = std::make_shared<Nodes::Alarm>(nodes_)] {
    const Instant now = nodes_.now();
    if (round.open.empty()) {
      alarm->clear();
      end();
    } else if (round.is_quorum(round.counted)) {
      alarm->set(now + std::max(core::elapsed(round.t0, now), kMinWaitForOthers), end);
    } else if (round.silent.empty()) {
      alarm->set(round.t0 + kMaxWaitForMajority, end);
    }
  };
  nodes_.ask(round, nodes);
}

void Tentative::peek(const std::string& name, Token expected, Peeked done) {
  ask(name, {.step = core::ValueRequest::Step::read}, nodes_.all(),
      [expected, done = std::move(done)](const Round& round) { done(peek_in(round, expected)); });
}

void Tentative::make(const Change& change, Made done) {
  if (change.kind == Change::Kind::release) return promise(change, 1, done);
  Value planned;
  const Millis ttl = planned.plan(change.ttl, nodes_.margin(), nodes_.config().max_ttl);
  ask(change.name, {.token = change.token, .step = core::ValueRequest::Step::lengthen, .ttl = ttl},
      nodes_.all(),
      [done = std::move(done)](const Round& round) { done(Outcome{round.is_quorum(round.granted())}); });
}

void Tentative::promise(const Change& change, std::uint32_t number, const Made& done) {
  const std::uint64_t random = nodes_.random().token.low;
  const core::Epoch epoch{number, static_cast<std::uint32_t>(random >> 32U),
                          static_cast<std::uint32_t>(random)};
  ask(change.name, {.token = change.token, .step = core::ValueRequest::Step::promise, .version = {epoch, 0}},
      nodes_.all(), [=, this](const Round& round) {
        // The first try only guesses the epoch.
        if (number == 1 && round.promised() != round.counted)
          return promise(change, round.highest_promised_round() + 1, done);
        release(change, round, done);
      });
}

// The release goes only to the nodes that have promised. Another one may have the only copy of a later write,
// which a settling node has lost. Its key then protects that write's client until the settling ends.
void Tentative::release(const Change& change, const Round& promise, const Made& done) {
  const NodeSet promised = promise.promised();
  const NodeSet holders = promise.owned_by(change.token);
  if (!promise.is_quorum(promised & holders)) return done(Outcome{});
  auto value = promise.value_at(promise.newest(holders));
  if (!value || value->id() != change.change) return done(Outcome{});
  value->kind = Value::Kind::released;
  value->text.clear();
  value->add(nodes_.next_change());
  const core::ValueRequest request{.token = change.token,
                                   .step = core::ValueRequest::Step::release,
                                   .tombstone = true,
                                   .version = next_version(promise.request.version),
                                   .proposal = core::proposal(nodes_.wall())};
  ask(
      change.name, request, promised,
      [done](const Round& round) { done(Outcome{round.is_quorum(round.granted())}); }, body_of(*value));
}

}  // namespace redlock::keeper
