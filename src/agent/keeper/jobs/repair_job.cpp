#include "agent/keeper/jobs/repair_job.h"

#include <chrono>
#include <memory>

#include "agent/keeper/jobs/removal.h"

namespace redlock::keeper {

void RepairJob::begin() {
  if (aim_ == Aim::take_over || aim_ == Aim::restore) return promise();
  if (!lock_.leads(token_)) {
    if (aim_ != Aim::repeat) return promise();
    return nodes_.later([this] { answer(false); });
  }
  LastWrite& known = *lock_.known;
  if (aim_ != Aim::refresh || !known.confirmed) return write_again();
  const Instant now = nodes_.now();
  const auto left = std::chrono::ceil<Millis>(core::remaining(known.key_end, now));
  known.key_end = now + known.value.refresh(left, nodes_.config().max_ttl);
  write_next();
}

// The promise has just shown a valid lease, and a majority without a later version. So the write may set
// missing keys.
void RepairJob::on_lead() {
  if (aim_ != Aim::restore) return write_next();
  LastWrite& known = *lock_.known;
  known.listed = true;  // a node may list the lock although it is no longer long
  if (!known.value.is_long() || !lock_.leads(token_)) return write_next();
  write_next({nodes_.with_known_clock(), lock_.healing().until});
}

void RepairJob::on_commit() {
  LastWrite& known = *lock_.known;
  if (aim_ == Aim::repeat && !known.free.empty()) {
    known.touched = known.touched | known.free;
    known.lacking = known.lacking - known.free;
    const Nodes::Setting healing = lock_.healing();
    nodes_.ask(lock_.write_known(), std::exchange(known.free, {}), healing);
  }
  answer(true);
}

void RepairJob::on_few_keys(const Round& round) {
  if (aim_ == Aim::restore && is_leftover(round) && is_on_record(round.t0)) remove_leftover(round);
  PaxosJob::on_few_keys(round);
}

// The tombstone keeps the ids of the newest record, from which an interrupted change learns whether it was
// made.
void RepairJob::remove_leftover(const Round& promise) {
  Value value = newest_promised(promise, {});
  if (std::exchange(value.kind, Value::Kind::released) != Value::Kind::released) value.text = kLeftoverMark;
  const SharedRound release = release_of(lock_, token_, next_version(promise.request.version), value, true);
  release->request.tombstone = true;
  release->request.hand_over = core::HandOver::nobody;  // the next holder may need these nodes
  nodes_.ask(release, nodes_.all());
}

// Further promises would only interrupt the agent that has the lease, and delay this agent's clients.
void RepairJob::on_undecided() {
  if (aim_ == Aim::lengthen) return promise_after_a_pause();
  answer(false);
}

void RepairJob::on_interrupted(const Round& round) {
  if (aim_ == Aim::lengthen) return PaxosJob::on_interrupted(round);
  const NodeSet holders = round.owned_by(token_);
  // A promise reads the tombstone, which tells whether a long lock was released or lost.
  if (aim_ == Aim::refresh && round.blocks(round.counted - holders)) return PaxosJob::on_interrupted(round);
  // If another agent has written a newer version, it looks after the lock from now on.
  if (!round.ahead().empty() && round.version_at(round.newest(round.ahead())) > round.request.version) {
    lock_.forget();
    return answer(false);
  }
  // An agent that only has a promise will write soon, if it finds the key on a majority. Otherwise it waits
  // for us, since only the last writer knows that the lease is valid.
  const bool other_can_write = round.is_quorum(holders);
  const bool yields = aim_ == Aim::repeat || aim_ == Aim::restore;
  if (yields && (other_can_write || !lock_.leads(token_))) return answer(false);
  PaxosJob::on_interrupted(round);
}

// If the emptied node is among the fastest, only a distant node can complete the majority that has the key.
// Giving up on it would fail every audit in the same way.
bool RepairJob::needs_slow_nodes(const Round& round) const {
  const NodeSet holders = round.owned_by(token_);
  return aim_ == Aim::restore && round.request.step == core::ValueRequest::Step::promise &&
         !round.is_quorum(holders) && round.is_quorum(holders | round.silent);
}

// The other repairs are started again anyway.
bool RepairJob::ask_again() {
  if (aim_ == Aim::lengthen) promise_after_a_pause();
  return aim_ == Aim::lengthen;
}

}  // namespace redlock::keeper
