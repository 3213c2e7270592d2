#include "lock/core/guard/succession.h"

#include <algorithm>

namespace redlock::core {
namespace {

bool has_restarted_alone(const Reading& reading) {
  return reading.from_snapshot && reading.replicas == 0 && !reading.ownership && !reading.replication.record;
}

}  // namespace

Succession::Tenure Succession::tenure_of(const Reading& reading, bool voted) {
  const bool needs_grace = reading.needs_grace() && !has_restarted_alone(reading);
  Tenure tenure{{reading.mark.server, reading.history}, {}, {}, needs_grace, voted};
  if (reading.ownership) {
    tenure.identity.epoch = reading.ownership->epoch;
    tenure.member = reading.ownership->member;
    tenure.named = reading.ownership->majority.value_or(Instant{});
    tenure.lost = reading.lost;
    tenure.is_alone = reading.ownership->is_alone;
    tenure.lost_at = tenure.marked_at = reading.sent;
  }
  return tenure;
}

void Succession::voted(const Reading& reading, bool is_followed) {
  const Tenure tenure = tenure_of(reading, true);
  const bool is_proven = is_followed || (last_.is_proven && last_.identity == tenure.identity);
  last_ = tenure;
  last_.is_proven = is_proven;
}

bool Succession::is_unrivalled(const Reading& reading, bool is_sole, const Limits& limits, Instant now) {
  if (!last_.identity.server.known()) return false;
  const Tenure tenure = tenure_of(reading, false);
  if (tenure.identity != last_.identity || !last_.is_proven) {
    if (!is_sole) return false;
    if (successor_ != tenure.identity) successor_since_ = now;
    successor_ = tenure.identity;
    // has_kept_slot() relies on the second condition: a slot's owner must have been named for a while.
    const Instant since = successor_since_ + limits.clock_loss;
    const bool grace_is_over = passed(since + limits.grace, now) &&
                               (!reading.ownership || passed(since + limits.named_for, tenure.named));
    // A server that never had replicas has no rival. Only the reading behind a vote shows that, so the next
    // one is judged again.
    if (!grace_is_over && needs_grace(reading, limits, now))
      return !last_.needs_grace && has_restarted_alone(reading) &&
             tenure.identity.server != last_.identity.server;
  }
  // The owner of a slot may not have to settle at all, so keep what has_kept_slot() needs.
  if (reading.settling || !has_kept_slot(reading, limits, now)) last_ = tenure;
  successor_ = {};
  return true;
}

bool Succession::needs_grace(const Reading& reading, const Limits& limits, Instant now) const {
  if (!last_.is_proven) return true;
  if (reading.demoted == last_.identity.server) return false;  // a replica grants nothing
  // A promoted database shows only by the grace that was added to its settling.
  if (!reading.ownership)
    return last_.needs_grace || reading.needs_grace() ||
           reading.settling_left > max_key_lifetime(limits.max_ttl);
  if (reading.ownership->is_alone)
    return last_.identity.server != reading.mark.server || last_.identity.history != reading.history;
  const bool is_handed_over =
      last_.member == reading.ownership->member || last_.member == reading.ownership->ceded_by;
  // Any owner in between began to settle after `named`. Within max_ttl, it loses its majority before its
  // first vote.
  return !is_handed_over || elapsed(last_.named, now) > limits.max_ttl;
}

// Another owner in between would have been confirmed after `named`, and last been named before now. That is
// too short for it to finish settling, or to renew a vote.
bool Succession::has_kept_slot(const Reading& reading, const Limits& limits, Instant now) const {
  if (!reading.has_witnesses() || last_.is_alone || !last_.voted) return false;
  const Mark& mark = reading.mark;
  const bool is_as_it_voted = last_.identity.server == mark.server &&
                              last_.identity.history == reading.history &&
                              with_epoch(reading.lost, last_.identity.epoch) == mark.lost;
  return is_as_it_voted && elapsed(last_.named, now) <= std::min(limits.named_for * 4 / 5, limits.max_ttl);
}

void Succession::redirected(ServerId server, const Reading& reading, bool has_our_mark) {
  const Ownership& ownership = *reading.ownership;
  if (ownership.is_alone) return;  // only a write would show that no replica has taken over
  if (Identity{server, reading.history, ownership.epoch} != last_.identity || !ownership.majority) return;
  if (last_.lost >= 0 && reading.lost > last_.lost) last_.migrated_after = last_.lost_at;
  if (reading.lost < last_.lost) last_.migrated_after.reset();  // the count may match the mark again
  last_.lost = reading.lost;
  last_.lost_at = reading.sent;
  if (has_our_mark) last_.marked_at = reading.sent;
  if (!last_.migrated_after) return;
  last_.named = *ownership.majority;
  last_.voted = false;
}

// This server must settle for a MIGRATE that it ran after `migrated_after`. Any other owner must settle
// after `named`. Both take the grace, which exceeds `named_for`. Other nodes may vote sooner: max_ttl after
// the deployment is reconfigured, which changes the mark.
std::optional<Instant> Succession::closed_until(const Limits& limits) const {
  if (!last_.migrated_after) return std::nullopt;
  const Instant settling_from = within_both(*last_.migrated_after, last_.named) + limits.named_for;
  return within_both(settling_from, last_.marked_at) + limits.max_ttl;
}

}  // namespace redlock::core
