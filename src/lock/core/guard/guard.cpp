#include "lock/core/guard/guard.h"

#include <algorithm>
#include <utility>

namespace redlock::core {
namespace {

// Whether another client already knows of a later epoch of this server, and has marked it.
bool is_marked_ahead(const Reading& reading, ServerId server) {
  return reading.ownership && reading.mark.server == server &&
         is_from_later_epoch(reading.mark.lost, reading.ownership->epoch);
}

}  // namespace

void Guard::connected(Node node, ServerId server, Instant now) {
  NodeState& state = at(node);
  state.up = true;
  state.verified = state.verifying = state.has_order = false;
  state.missing = {};
  identify(node, server, now);
}

void Guard::disconnected(Node node, Instant now) {
  NodeState& state = at(node);
  state.up = state.verified = state.verifying = state.has_order = state.mismatched = false;
  identify(node, {}, now);
}

// ---- one server, one vote --------------------------------------------------------------------------------

void Guard::identify(Node node, ServerId server, Instant now) {
  NodeState& state = at(node);
  const bool voted = state.server.known() && !aliases_.has(node);
  std::erase_if(former_, [&](const Former& it) {
    return passed(it.until, now) || (voted && it.node == node && it.server == state.server);
  });
  if (voted) former_.push_back({node, state.server, now + Micros{max_key_lifetime(setup_.settings.max_ttl)}});
  state.server = {};
  const NodeSet earlier = where([&](const NodeState& other) { return other.server == server; }) - aliases_;
  aliases_.set(node, server.known() && !earlier.empty());
  state.server = server;
  find_duplicates(now);
}

// An alias inherits the vote only when the first address has been gone for max_ttl. So a short interruption
// does not move the vote, which would suspend it for that long. And it inherits only in a verification of its
// own, because the client must not ask a node for votes before it has compared its mark (I1).
void Guard::find_duplicates(Instant now) {
  duplicates_ = {};
  all().each([&](Node node) {
    const ServerId server = at(node).server;
    const NodeSet same = where([&](const NodeState& other) { return other.server == server; });
    if (server.known() && same.count() > 1) duplicates_.add(node);
    // Either address may be the wrong one, so the next server at it must not renew its votes.
    if (duplicates_.has(node)) at(node).succession = {};
    const bool may_inherit = !setup_.on || (at(node).verified && moved(node, now) == nullptr);
    if ((same - aliases_).empty() && may_inherit) aliases_.remove(node);
  });
}

const Guard::Former* Guard::moved(Node node, Instant now) const {
  const auto found = std::find_if(former_.begin(), former_.end(), [&](const Former& it) {
    return it.node != node && it.server == at(node).server && !passed(it.until, now);
  });
  return found == former_.end() ? nullptr : &*found;
}

std::optional<NodeVerdict> Guard::reject_duplicate_vote(Node node, Instant now) const {
  if (setup_.on ? (aliases_ & duplicates_).has(node) : !duplicates_.empty())
    return NodeVerdict{Cause::same_server, kNoTimeLeft};
  if (const Former* const former = moved(node, now))
    return NodeVerdict{Cause::settling, std::chrono::ceil<Millis>(remaining(former->until, now))};
  if (aliases_.has(node)) return NodeVerdict{Cause::unverified, kNoTimeLeft};
  return std::nullopt;
}

// ---- verification ----------------------------------------------------------------------------------------

void Guard::verify(Node node, GuardCommands& out) {
  NodeState& state = at(node);
  if (!setup_.on || !state.up || state.verifying) return;
  state.verifying = true;
  out.push_back({.kind = GuardCommand::Kind::verify, .node = node});
}

void Guard::not_verified(Node node, Instant now) {
  NodeState& state = at(node);
  state.verifying = false;
  state.verify_at = now + kVerifyEvery;
}

void Guard::verified(Node node, const Verification& found, Instant now, GuardCommands& out, bool listed,
                     const GroupReport& group) {
  not_verified(node, now);
  NodeState& state = at(node);
  state.verified = found.reading.failed == Cause::none;
  state.missing = found.missing;
  if (found.server.known()) clocks_.set_server(node, found.server);
  if (!state.verified) return follow_migration(node, found, now, out);
  state.verified_at = found.reading.sent;
  if (state.server != found.server) identify(node, found.server, now);
  find_duplicates(now);
  state.verified = !aliases_.has(node);
  if (!state.verified) return;
  state.evicts = found.evicts;
  state.lacks_receipt = found.lacks_receipt();
  if (found.evicts) require_settling(state);
  // Without a replication id, nothing shows later that the server was a replica.
  if (!found.reading.master && found.reading.history == kHiddenHistory) require_settling(state);
  note_settings(node, found.reading);
  clock_read(node, found.reading, now, out);
  if (const auto needed = needed_order(node, found, listed, group.change, now)) order(node, *needed, out);
  judge_and_record(node, found.reading, group.is_followed, now);
}

void Guard::note_settings(Node node, const Reading& reading) {
  NodeState& state = at(node);
  const bool garbled = reading.mark_state == MarkState::garbled;
  const bool foreign = reading.mark_state == MarkState::present && reading.mark.settings != setup_.settings;
  state.mismatched = garbled || foreign;
}

// ---- a migrating slot (rule C8 in docs/internals/cluster.md) ----------------------------------------------

// With several nodes, a migrating slot is a minority, and `replace` could retire it without changing its
// mark.
void Guard::follow_migration(Node node, const Verification& found, Instant now, GuardCommands& out) {
  const Reading& reading = found.reading;
  if (setup_.settings.nodes > 1 || reading.failed != Cause::no_owner || !reading.ownership) return;
  if (!found.server.known() || found.server != at(node).server || !reading.master) return;
  clock_read(node, reading, now, out);
  const bool has_our_mark =
      reading.mark_state == MarkState::present && reading.mark.settings == setup_.settings;
  at(node).succession.redirected(found.server, reading, has_our_mark);
}

// As for has_kept_slot(), the clocks must be beyond doubt.
bool Guard::renews_without_key(Node node, Instant end, Instant now) const {
  const auto until = at(node).succession.closed_until(limits(now));
  return until && within_both(end, *until) == end && !at(node).must_settle && !clocks_.own_error_at() &&
         !clocks_.distrusted_until(node, now);
}

// ---- clocks ----------------------------------------------------------------------------------------------

// An alias shows another node's clock, which would look like a step.
void Guard::clock_read(Node node, const Reading& reading, Instant now, GuardCommands& out) {
  if (!setup_.on || aliases_.has(node)) return;
  clocks_.add(node, {reading.sent, reading.received, reading.node_time}, now);
  investigate(now, out);
}

void Guard::investigate(Instant now, GuardCommands& out) {
  if (!clocks_.has_doubts()) return;
  const ClockFindings found =
      clocks_.investigate(where([](const NodeState& p) { return p.up; }) - aliases_, now);
  if (found.own == Skew::behind) out.push_back({.kind = GuardCommand::Kind::clock_stopped});
  if (found.own == Skew::ahead) out.push_back({.kind = GuardCommand::Kind::clock_fast});
  found.faulty.each([&](Node node) { require_settling(at(node)); });
  (found.faulty | found.to_sample).each([&](Node node) { verify(node, out); });
}

std::optional<NodeVerdict> Guard::own_clock(Instant now) const {
  const auto since = clocks_.own_error_at();
  if (!since) return std::nullopt;
  const Micros left = remaining(*since + Micros{max_key_lifetime(setup_.settings.max_ttl)}, now);
  if (left <= Micros{0}) return std::nullopt;
  return NodeVerdict{Cause::own_clock, std::chrono::ceil<Millis>(left)};
}

// ---- orders to a node ------------------------------------------------------------------------------------

// The order that makes the node settle under our mark, if it may begin to settle now.
std::optional<GuardOrder> Guard::order_for(const Verification& found) const {
  const Reading& reading = found.reading;
  // The settling of a slot's new owner must not begin while the old one can still get a majority (rule C3).
  if (reading.ownership && !is_recent(reading.ownership->sole, reading)) return std::nullopt;
  if (is_marked_ahead(reading, found.server)) return std::nullopt;
  GuardOrder order;
  order.receipt = found.needed_receipt();
  order.mark = {found.server, reading.history, reading.lost, setup_.settings};
  order.expected = reading.mark;
  order.of_slot = reading.ownership.has_value();
  order.grace = reading.needs_grace() ? setup_.grace : Millis{0};
  return order;
}

void Guard::replace_mark(Node node, const Verification& found, GuardCommands& out) {
  auto order = order_for(found);
  if (!order) return;
  order->why = Why::reclaim;
  order->voters = found.voters.value_or("");
  this->order(node, *order, out);
}

// What the node needs before it may vote: to settle, or a new mark or record.
std::optional<GuardOrder> Guard::needed_order(Node node, const Verification& found, bool listed,
                                              const std::optional<RecordChange>& record, Instant now) const {
  const Reading& reading = found.reading;
  const NodeState& state = at(node);
  auto order = reading.master && !state.mismatched ? order_for(found) : std::nullopt;
  if (!order) return order;
  order->record = record;
  const Mark& mark = reading.mark;
  const bool another = reading.mark_state == MarkState::missing || mark.server != found.server;
  if (another || (mark.history != reading.history && reading.was_replica)) return order;
  // While the node may still evict keys, settling would not help.
  if (found.evicts) return std::nullopt;
  order->why = Why::again;
  const bool evicted = found.may_have_lost_keys() && !has_kept_slot(node, reading, now);
  if (state.must_settle || evicted || (record && record->needs_quarantine())) return order;
  if (listed && reading.settling &&
      is_endless(reading.settling_left, setup_.settings.max_ttl, order->grace)) {
    order->why = Why::endless;
    return order;
  }
  // The node differs from its mark because a replica was attached, a backup ran, a counter was reset, or its
  // server has received another slot. It forgot no locks, so it needs only a new mark.
  order->settle = false;
  order->receipt.reset();
  return mark.history != reading.history || reading.lost != mark.lost || record ? order : std::nullopt;
}

// The proof measures time, so it needs a clock that has never been in doubt.
bool Guard::has_kept_slot(Node node, const Reading& reading, Instant now) const {
  const NodeState& state = at(node);
  return !state.lacks_receipt && !clocks_.own_error_at() && !clocks_.distrusted_until(node, now) &&
         state.succession.has_kept_slot(reading, limits(now), now);
}

void Guard::order(Node node, const GuardOrder& order, GuardCommands& out) {
  NodeState& state = at(node);
  if (state.has_order) return;
  state.has_order = true;
  state.must_settle_again = false;
  out.push_back({.kind = GuardCommand::Kind::order, .node = node, .order = order});
}

void Guard::require_settling(NodeState& state) {
  state.must_settle = state.must_settle_again = true;
}

void Guard::order_ended(Node node, OrderResult result, Instant now, GuardCommands& out) {
  NodeState& state = at(node);
  if (!state.has_order) return;
  state.has_order = false;
  if (result == OrderResult::done && !state.must_settle_again && state.must_settle) {
    state.must_settle = false;
    state.settling_since = now;
  }
  // Verify the node at once to learn its new state. If the order failed, the next regular verification sends
  // it again.
  if (result != OrderResult::failed) verify(node, out);
}

// ---- votes -----------------------------------------------------------------------------------------------

CheckResult Guard::checked(Node node, const Reading& reading, Instant now, GuardCommands& out,
                           const GroupReport& group) {
  if (reading.failed == Cause::none) {
    note_settings(node, reading);
    clock_read(node, reading, now, out);
  }
  const NodeVerdict verdict = judge_and_record(node, reading, group.is_followed, now);
  // If votes do not count, the node's state may have changed, so verify it at once. Do not do that if our own
  // clock is the reason, or if the node settles: then only time helps.
  if (group.change ||
      (verdict.cause != Cause::none && verdict.cause != Cause::own_clock && !reading.settling))
    verify(node, out);
  const NodeState& state = at(node);
  const Mark& mark = reading.mark;
  return {.verdict = verdict,
          .only_settles = renews(node),
          .settles_forever = is_endless(verdict.time_left, setup_.settings.max_ttl, setup_.grace),
          .is_marked_master = reading.master && mark.server == state.server && !state.mismatched,
          .is_verified = state.verified && elapsed(state.verified_at, reading.sent) <= kVerifiedFor,
          .has_kept_data = !reading.settling && mark.history == reading.history,
          .has_kept_keys = mark.lost == reading.lost && !state.evicts && !state.lacks_receipt};
}

NodeVerdict Guard::judge_and_record(Node node, const Reading& reading, bool is_followed, Instant now) {
  const NodeVerdict verdict = judge(node, reading, now);
  Succession& succession = at(node).succession;
  renewing_.remove(node);
  if (duplicates_.has(node)) return verdict;
  if (verdict.cause == Cause::none) {
    succession.voted(reading, is_followed);
  } else if (only_settles(node, reading, now)) {
    const bool is_sole = !reading.ownership || is_recent(reading.ownership->sole, reading);
    renewing_.set(node, succession.is_unrivalled(reading, is_sole && is_followed, limits(now), now));
  }
  return verdict;
}

// The mark's counts need not fit: a node that has lost more keys gives no new vote before it has settled
// again. So renewals continue on a master that keeps migrating keys. A node that settles for ever was
// replaced.
bool Guard::only_settles(Node node, const Reading& reading, Instant now) const {
  const NodeState& state = at(node);
  const bool is_replaced = is_endless(reading.settling_left, setup_.settings.max_ttl, setup_.grace);
  return !disqualify(node, reading, now) && reading.mark.server == state.server && !is_replaced &&
         !state.must_settle && !clocks_.distrusted_until(node, now) && is_fresh(node, reading);
}

// The verdict if it does not depend on what the node may have forgotten.
std::optional<NodeVerdict> Guard::disqualify(Node node, const Reading& reading, Instant now) const {
  const NodeState& state = at(node);
  if (const auto second = reject_duplicate_vote(node, now)) return second;
  // The node's INFO lacks lines that the guard needs, so the node can never get a mark. Do not report
  // "settling", which would suggest that waiting helps.
  if (!state.missing.empty()) return NodeVerdict{Cause::unverified, kNoTimeLeft};
  if (!setup_.on) return NodeVerdict{Cause::none, kNoTimeLeft};
  if (reading.failed != Cause::none) return NodeVerdict{reading.failed, kNoTimeLeft};
  if (!reading.master) return NodeVerdict{Cause::read_only, kNoTimeLeft};
  if (reading.mark_state == MarkState::garbled) return NodeVerdict{Cause::unverified, kNoTimeLeft};
  if (state.mismatched) return NodeVerdict{Cause::mismatch, kNoTimeLeft};
  if (const auto wrong = own_clock(now)) return wrong;
  if (state.evicts) return NodeVerdict{Cause::evicting, kNoTimeLeft};
  if (reading.ownership && !is_recent(reading.ownership->majority, reading))
    return NodeVerdict{Cause::no_owner, kNoTimeLeft};
  return std::nullopt;
}

NodeVerdict Guard::judge(Node node, const Reading& reading, Instant now) const {
  if (const auto verdict = disqualify(node, reading, now)) return *verdict;
  const NodeState& state = at(node);
  if (!state.up) return {Cause::unverified, kNoTimeLeft};  // a hand-over comes on another connection
  if (!reading.settling && is_marked_ahead(reading, state.server)) return {Cause::unverified, kNoTimeLeft};
  const bool as_marked = reading.mark_state == MarkState::present && reading.mark.server == state.server &&
                         reading.mark.history == reading.history && reading.mark.lost == reading.lost;
  const Millis grace = reading.needs_grace() ? setup_.grace : Millis{0};
  if (!as_marked && reading.ownership && !is_recent(reading.ownership->sole, reading))
    return {Cause::no_owner, kNoTimeLeft};  // it cannot even begin to settle
  if (!as_marked || state.must_settle || state.lacks_receipt)
    return {Cause::settling, settle_time(setup_.settings.max_ttl, grace)};
  if (const auto until = clocks_.distrusted_until(node, now))
    return clocks_.is_disputed(node) && !reading.settling
               ? NodeVerdict{Cause::unverified, kNoTimeLeft}
               : NodeVerdict{Cause::settling, std::chrono::ceil<Millis>(remaining(*until, now))};
  if (reading.settling) return {Cause::settling, reading.settling_left};
  return {is_fresh(node, reading) ? Cause::none : Cause::unverified, kNoTimeLeft};
}

bool Guard::is_fresh(Node node, const Reading& reading) const {
  const NodeState& state = at(node);
  // After an order to settle, ignore checks that were sent before the node confirmed it. The node may have
  // executed such a check before it began to settle, because replies to checks and to orders can overtake
  // each other.
  if (state.settling_since && !passed(*state.settling_since, reading.sent)) return false;
  if (clocks_.is_outdated(reading.sent)) return false;
  return state.verified && elapsed(state.verified_at, reading.sent) <= kVerifiedFor;
}

// What the masters of a cluster said before our clock stood still is older than it seems.
bool Guard::is_recent(std::optional<Instant> named, const Reading& reading) const {
  if (!named || elapsed(*named, reading.received) > setup_.named_for) return false;
  return passed(clocks_.own_error_at().value_or(*named), *named);
}

void Guard::on_wake(Instant now, bool in_use, GuardCommands& out) {
  const bool rested = std::exchange(rests_, !in_use && may_rest());
  if (rested && !rests_) end_rest(now);
  // Nodes that are due soon go with the first, because only simultaneous samples show whether their clocks
  // agree.
  const auto due = [&](Instant by) {
    return where([&](const NodeState& p) { return p.up && !p.verifying && passed(p.verify_at, by); });
  };
  if (rests_) {
    read_clocks(now, out);
  } else if (!due(now).empty()) {
    due(now + kVerifyEvery / 2).each([&](Node node) { verify(node, out); });
  }
  investigate(now, out);
}

void Guard::read_clocks(Instant now, GuardCommands& out) {
  const Micros period = rest_period(setup_.settings.max_ttl);
  const NodeSet connected = where([](const NodeState& p) { return p.up; });
  const NodeSet overdue = connected.where([&](Node node) {
    return passed(at(node).verify_at, now) && passed(clocks_.sampled_at(node) + period, now);
  });
  connected.each([&](Node node) {
    Instant& next = at(node).verify_at;
    if (!overdue.empty() && passed(clocks_.sampled_at(node) + period / 2, now)) {
      out.push_back({.kind = GuardCommand::Kind::read_clock, .node = node});
      next = now + kVerifyEvery;  // read it again if there is no answer
    } else if (passed(next, now)) {
      next = clocks_.sampled_at(node) + period;
    }
  });
}

// This client may be the only one that knows that a node must settle, or that a clock jumped. So the guard
// rests only when every connected node is verified, which an alias never is, and none may need an order to
// settle.
bool Guard::may_rest() const {
  return !clocks_.has_doubts() &&
         where([](const NodeState& p) {
           return p.up && (!p.verified || p.has_order || p.evicts || p.must_settle || p.mismatched);
         }).empty();
}

void Guard::end_rest(Instant now) {
  rests_ = false;
  all().each([&](Node node) { at(node).verify_at = now + kVerifyEvery; });
}

std::optional<Instant> Guard::deadline(Instant now) const {
  std::optional<Instant> first;
  const auto also = [&](Instant at) { first = first ? sooner(*first, at, now) : at; };
  if (!setup_.on) return first;
  all().each([&](Node node) {
    if (at(node).up && !at(node).verifying) also(at(node).verify_at);
  });
  if (const auto inquiry = clocks_.deadline()) also(*inquiry);
  return first;
}

}  // namespace redlock::core
