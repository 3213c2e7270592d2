#include "agent/keeper/nodes/verdicts.h"

namespace redlock::keeper {
namespace {

ReadVerdict judge_holder(const Round& round, NodeSet holders, bool is_own) {
  const Node source = round.newest(holders);
  const core::Version version = round.version_at(source);
  const auto value = round.value_at(source);
  if (!value) return version == core::Version{} ? ReadVerdict::held : ReadVerdict::corrupt;
  const NodeSet newest = holders & round.with(version);
  const NodeSet lasting = newest - round.cut_short(newest, *value);
  if (lasting.empty()) return ReadVerdict::cut_short;
  // The agent of a take withdraws it if it has not received enough votes.
  const bool is_firm = version != kTaken || is_own;
  return round.is_quorum(lasting) && is_firm ? ReadVerdict::held : ReadVerdict::unstable;
}

// Whether the lock had ended before this write or release (V4).
bool had_ended(const Round& round, const PendingChange& change, Instant now) {
  // The request may have ended the lock on one node, long before the keys expired on those that were slow. If
  // they can have expired, a release may also have done so on a node that has not answered it.
  const bool has_reached = !round.granted().empty() || (change.lease_is_over && round.counted != round.all());
  const bool is_slow = core::elapsed(round.t0, now) >= kHalfAMargin;
  const bool may_have_ended_it = (change.releases || change.shortens) && has_reached && is_slow;
  return round.blocks(round.lagging()) && round.ahead().empty() && !may_have_ended_it &&
         !change.interrupted && !change.is_off_record;
}

NodeSet nodes_without(const Round& round, const PendingChange& change) {
  return round.counted.where(
      [&](Node node) { return !change.is_in(round.value_at(node).value_or(Value{})); });
}

bool may_have_been_seen(const Round& round, const PendingChange& change, const Value& newest) {
  const NodeSet without = nodes_without(round, change);
  // An agent with a later epoch may have found the change on one node, and built on it.
  if (!(round.counted - round.promised() - without).empty()) return true;
  return change.is_in(newest) &&
         (newest.kind == Value::Kind::released || !round.blocks(without & round.promised()));
}

// Even a change that no majority accepted may have ended the lock, by shortening or deleting its key on some
// nodes.
bool may_have_ended_the_lock(const Round& round, const PendingChange& change) {
  const NodeSet keyless = round.counted - round.owned_by(round.request.token);
  if (change.shortens && !round.blocks(keyless & nodes_without(round, change))) return true;
  return !round.blocks(keyless - change.deleted);
}

}  // namespace

bool PendingChange::may_be_forgotten_by(const Value& value) const {
  const bool is_crowded = value.ids.size() == Value::kMaxIds && value.changes >= number + Value::kMaxIds;
  return id != 0 && (is_crowded || is_off_record);
}

ReadVerdict judge_read(const Round& round, Token own, bool last) {
  const Token token = round.commonest();
  const NodeSet holders = token == Token{} ? NodeSet() : round.owned_by(token);
  if (round.is_quorum(holders)) return judge_holder(round, holders, token == own);
  if (round.blocks(round.counted - holders)) return ReadVerdict::free;
  return last ? ReadVerdict::undecided : ReadVerdict::wait;
}

// If the take was repeated, a read may have raised its version to kSeen meanwhile. Those nodes refuse the
// repetition, but they have our key, so they count.
NodeSet votes_for(const Round& take) {
  return take.granted() | (take.owned_by(take.request.token) & take.with(kSeen));
}

TakeVerdict judge_take(const Round& round, Instant now, bool last) {
  if (const NodeSet votes = votes_for(round); round.is_quorum(votes))
    return core::passed(round.valid_until(votes), now) ? TakeVerdict::too_slow : TakeVerdict::won;
  const Token other = round.commonest(round.request.token);
  if (other != Token{} && round.is_quorum(round.owned_by(other))) return TakeVerdict::held_by_another;
  return last ? TakeVerdict::split : TakeVerdict::wait;
}

PromiseVerdict judge_promise(const Round& round, bool last) {
  const NodeSet promised = round.promised();
  const NodeSet holders = round.owned_by(round.request.token);
  if (round.is_quorum(promised & holders)) return PromiseVerdict::held;
  if (!last && !round.blocks(round.counted - promised)) return PromiseVerdict::wait;
  return round.is_quorum(promised) && !round.is_quorum(holders) ? PromiseVerdict::few_keys
                                                                : PromiseVerdict::outbid;
}

bool may_have_caused_leftover(const PendingChange& change, const Value& newest) {
  return newest.kind == Value::Kind::released && newest.text == kLeftoverMark &&
         (change.shortens || !change.deleted.empty());
}

Value newest_promised(const Round& round, const PendingChange& change) {
  REDLOCK_ASSERT(round.is_quorum(round.promised()));
  const auto value_at = [&](Node node) {
    return round.value_at(node).value_or(Value{.ids = {change.based_on.value_or(0)}});
  };
  Value newest = value_at(round.newest(round.promised()));
  if (newest.kind == Value::Kind::released || change.applies_to(newest)) return newest;
  // An update that a majority can never have was seen by nobody (V3). It yields to a release that took away
  // its keys.
  const NodeSet keyless = round.counted - round.owned_by(round.request.token);
  const NodeSet missed = (keyless & round.promised()).where([&](Node node) {
    return change.applies_to(value_at(node)) || change.is_in(value_at(node));
  });
  return round.blocks(missed) && !round.blocks(keyless - change.deleted) ? value_at(round.newest(missed))
                                                                         : newest;
}

FewKeysVerdict judge_few_keys(const Round& round, const PendingChange& change) {
  const Value newest = newest_promised(round, change);
  const bool may_be_cause = may_have_caused_leftover(change, newest);
  const bool is_released = newest.kind == Value::Kind::released && !may_be_cause;
  const bool is_forgotten = change.may_be_forgotten_by(newest);
  if (change.releases && change.id != 0 && (is_released || change.applies_to(newest)) &&
      (change.is_in(newest) || !is_forgotten))
    return FewKeysVerdict::finish_release;
  if (!round.blocks(round.counted - round.owned_by(round.request.token))) return FewKeysVerdict::undecided;
  const bool is_by_client = is_released && newest.text != kLeftoverMark;
  if (is_by_client && change.is_in(newest)) return FewKeysVerdict::ended_after;
  if (may_be_cause || is_forgotten || may_have_been_seen(round, change, newest))
    return FewKeysVerdict::ended_unknown;
  return !is_released && may_have_ended_the_lock(round, change) ? FewKeysVerdict::ended_unknown
                                                                : FewKeysVerdict::ended_before;
}

WriteVerdict judge_write(const Round& round, const PendingChange& change, Instant now, bool last) {
  if (round.is_quorum(round.granted())) return WriteVerdict::committed;
  if (had_ended(round, change, now)) return WriteVerdict::ended_before;
  if (!last && !round.blocks(round.ahead())) return WriteVerdict::wait;
  if (!round.ahead().empty() || round.blocks(round.counted - round.granted()))
    return WriteVerdict::interrupted;
  REDLOCK_ASSERT(round.is_quorum(round.counted));
  return WriteVerdict::lacks_keys;
}

ReleaseVerdict judge_release(const Round& round, const PendingChange& change, Instant now, bool last) {
  if (round.is_quorum(round.granted())) return ReleaseVerdict::deleted;
  if (had_ended(round, change, now)) return ReleaseVerdict::ended_before;
  if (round.is_quorum(round.counted - round.ahead()) && (last || change.interrupted))
    return ReleaseVerdict::accepted;
  return last || round.blocks(round.ahead()) ? ReleaseVerdict::interrupted : ReleaseVerdict::wait;
}

}  // namespace redlock::keeper
