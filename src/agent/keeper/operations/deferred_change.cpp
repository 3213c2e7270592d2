#include "agent/keeper/operations/deferred_change.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "agent/keeper/state/contents.h"
#include "agent/keeper/state/drift.h"

namespace redlock::keeper {

Millis DeferredChange::left(Instant at) const {
  if (change.ttl == kEndless) return kEndless;
  return change.ttl - without_drift(std::chrono::floor<Millis>(core::elapsed(received, at)));
}

KeyState DeferredChange::applied_to(KeyState state, Instant at) const {
  if (change.kind == Change::Kind::release) return {KeyState::Kind::missing};
  // After an error, the client still uses the old value.
  if (change.value == change.before && left(at) > Millis{0}) state.left = left(at);
  return state;
}

void DeferredChange::advance(Nodes& nodes, Store& store, const Peek& peek, const Done& done) const {
  if (peek.state.token != change.token) return done(peek.is_decided ? Result::closed : Result::open);
  if (change.kind == Change::Kind::release) return release(nodes, store, peek, done);
  if (peek.votes && peek.is_decided && !concerns(change.token, peek.state.change))
    return done(Result::closed);
  const std::string owner = read_contents(peek.state.value.value_or("")).owner();
  if (owner != read_contents(change.before).owner() && owner != read_contents(change.value).owner())
    return done(Result::open);
  Change tentative = change;
  tentative.is_tentative = true;
  tentative.ttl = left(nodes.now());
  if (change.keeps_ttl || peek.shortest_ttl >= tentative.ttl) return record(nodes, store, peek, done);
  store.make(tentative, [self = shared_from_this(), &nodes, &store, peek, done](const auto& /*outcome*/) {
    self->record(nodes, store, peek, done);
  });
}

void DeferredChange::release(Nodes& nodes, Store& store, const Peek& peek, const Done& done) const {
  if (!peek.is_decided) return done(Result::open);
  const bool applies = bases.contains(peek.state.change);
  if (!applies && !peek.votes) return done(Result::open);
  if (!applies || (has_latch && !peek.has_first_value)) {
    const bool stays = concerns(change.token, peek.state.change) && peek.state.left > nodes.config().max_ttl;
    return done(stays ? Result::dropped : Result::closed);
  }
  Change tentative = change;
  tentative.is_tentative = true;
  tentative.change = peek.state.change;
  store.make(tentative, [done](const expected<Outcome, std::string>& outcome) {
    done(outcome.value_or(Outcome{}).made ? Result::released : Result::open);
  });
}

// The keys alone cannot store a new value or end earlier. That takes an ordinary extension.
void DeferredChange::record(Nodes& nodes, Store& store, const Peek& peek, const Done& done) const {
  const Millis max_ttl = nodes.config().max_ttl;
  const Millis wanted = left(nodes.now());
  Change update = change;
  // A later extension may be waiting in another agent, and would be lost. So its holder gets time for one
  // more.
  update.ttl = std::max(wanted, std::min({may_shorten ? change.ttl : max_ttl, max_ttl, peek.state.left}));
  update.change = peek.state.change;
  const bool shortens = may_shorten && peek.state.left - 2 * nodes.margin() > update.ttl;
  if (change.value == change.before && !shortens) {
    const bool lasts = peek.is_complete && peek.shortest_ttl >= wanted;
    const bool is_over = lasts || wanted <= Millis{0};
    // An earlier, longer extension may still take effect when the nodes vote again.
    return done(is_over && (peek.votes || !may_shorten) ? Result::closed : Result::open);
  }
  // An extension that cannot succeed would retry for a second, and later ones would wait behind it.
  if (!peek.is_on_voters) return done(Result::open);
  if (!bases.contains(peek.state.change)) return done(Result::closed);
  store.make(update, [done](const expected<Outcome, std::string>& outcome) {
    // The peek may have shown a write that only a minority has. The next one shows what has replaced it.
    const bool is_over = outcome ? outcome->made : code_of(outcome.error()) != WireError::no_quorum;
    done(is_over ? Result::closed : Result::open);
  });
}

}  // namespace redlock::keeper
