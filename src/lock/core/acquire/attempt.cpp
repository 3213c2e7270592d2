// One attempt to take a free lock. In a first round of requests, the client asks every node for the lock. If
// the caller wants a fencing token, a majority of the nodes must have stored it in their counters. If the
// replies do not show that, a second round raises the lower counters. It is specified in
// docs/internals/protocol.md: "Acquire", steps 1 to 3; "Fencing tokens"; rules S2, S5, S6 and L1.
#include "lock/core/acquire/attempt.h"

#include "lock/core/vote/grant.h"

namespace redlock::core {

Attempt::Attempt(const Setup& setup, Token token, Round round, Instant t0, Actions& out)
    : setup_(setup), token_(token), votes_(setup.nodes, round, t0) {
  REDLOCK_ASSERT(setup.nodes >= 1 && setup.nodes <= kMaxNodes);
  REDLOCK_ASSERT(Micros{setup.ttl} > drift(setup.ttl));
  REDLOCK_ASSERT(!fenced() || (usable(setup.fencing) && setup.max_ttl > Millis{0}));
  ask(NodeSet::first(setup.nodes), out);
}

void Attempt::ask(NodeSet nodes, Actions& out) const {
  Request request;
  const Millis max_ttl = fenced() || has_permits(setup_.sharing) ? setup_.max_ttl : Millis{0};
  if (setup_.sharing == Sharing::exclusive) {
    request = AcquireRequest{token_, setup_.ttl, setup_.want_time_left, setup_.fencing, max_ttl};
  } else {
    request = JoinRequest{token_, setup_.ttl, setup_.sharing, setup_.fencing, max_ttl};
  }
  out.push_back(send_action(nodes, votes_.round(), request, setup_.ttl));
}

// The vote still expires with the others, since T0 precedes this request, too.
bool Attempt::asks_after_dry_run(Node node, Round round, const Reply& reply, Actions& out) const {
  const bool has_settled = reply.kind == ReplyKind::missing && reply.counted();
  if (!has_settled && reply != kSendAgain) return false;
  if (verdict_ != Verdict::pending || round != votes_.round()) return false;
  ask(NodeSet::of(node), out);
  return true;
}

Instant Attempt::deadline() const {
  return is_stalled() ? t0() + stall_timeout(setup_.ttl, setup_.min_validity) : vote_end(t0(), setup_.ttl);
}

void Attempt::ask_again(NodeSet nodes, Instant now, Actions& out) {
  repeat_after_ = next_repeat(elapsed(t0(), now), setup_.ttl);
  if (!nodes.empty()) ask(nodes, out);
}

// Late nodes may grant the lock, or show that it is held. Once a majority has answered, the others are not
// worth waiting for: some client has keys, and the wait queue finds out who. So a hung minority delays
// nobody.
bool Attempt::awaits_late_nodes() const {
  const NodeSet held = votes_.with(Cause::held);
  const NodeSet late = votes_.late();
  const bool majority_answered = (votes_.tally().granted() | held).count() >= quorum_of(setup_.nodes);
  return !majority_answered && !late.empty() && votes_.may_win_with(late | held);
}

void Attempt::on_reply(Node node, Round round, const Reply& reply, Instant now, Actions& out) {
  if (verdict_ != Verdict::pending) return;
  if (round == votes_.round()) {
    record_vote(node, reply, now);
  } else if (raised_in(round)) {
    record_raise(node, reply, now);
  } else {
    return;
  }
  decide(now, out);
}

// If the caller wants a fencing token, a grant counts only with the node's counter value. Without this value,
// the client could choose a token that is smaller than an earlier holder's.
void Attempt::record_vote(Node node, Reply reply, Instant now) {
  if (reply.kind == ReplyKind::granted && reply.counted() && fenced() && !usable(reply.fencing)) {
    reply.reject(Cause::no_fencing);
  }
  const bool grant = reply.kind == ReplyKind::granted && reply.counted();
  if (grant && fenced()) counters_.counted(node, reply.fencing, reply.skipped);
  votes_.record(node, reply, grant, now);
  // The second round may be running already. A node that did not set our key in the first round refuses the
  // second one, too. So record that refusal now, without waiting for another reply.
  if (raising() && (reply.kind == ReplyKind::held || reply.kind == ReplyKind::failed))
    raise_->record(node, reply, false, now);
}

// Records a refusal. If the node has stored the fencing token, confirm() turns that into a grant.
void Attempt::record_raise(Node node, Reply reply, Instant now) {
  if (reply.kind == ReplyKind::granted && reply.counted()) {
    counters_.confirmed(node, reply.fencing);
    reply.cause = Cause::no_fencing;
  }
  raise_->record(node, reply, false, now);
}

void Attempt::on_wake(Instant now) {
  if (verdict_ == Verdict::pending && passed(deadline(), now)) {
    too_late_ = !is_stalled() || raising();  // in the second round, the keys of others are not the cause
    verdict_ = Verdict::lost;
  }
}

// The nodes in `stored` have stored the fencing token. Some did so in the first round, so the second round
// did not ask them. Record all of them as grants of the second round.
void Attempt::confirm(NodeSet stored, Instant now) {
  (stored - raise_->tally().granted()).each([&](Node node) { raise_->confirm(node, now); });
}

// Starts the second round, which raises the fencing counters. It asks only nodes that have our key or may
// have it, because the others would refuse.
void Attempt::begin_raise(Actions& out) {
  const Tally& tally = votes_.tally();
  const NodeSet asked =
      (tally.granted() - counters_.reached(fencing_)) | tally.pending() | votes_.with(Cause::timed_out);
  raise_ = votes_.again(asked, next(votes_.round()));
  const RaiseRequest request{token_, fencing_, setup_.max_ttl};
  out.push_back(send_action(asked, raise_->round(), request, setup_.ttl));
}

void Attempt::decide(Instant now, Actions& out) {
  const Instant end = vote_end(t0(), setup_.ttl);  // all votes of an attempt end at the same time
  const Counters* counters = fenced() ? &counters_ : nullptr;
  const Tally& tally = votes_.tally();
  Shares::Group counted{tally.granted()};
  if (setup_.sharing != Sharing::exclusive) counted = votes_.alike();
  const Grant grant =
      check_grant({setup_.nodes, counted.nodes, end, nullptr, counters}, setup_.min_validity, now);
  if (grant.state == Grant::State::too_few_votes) {
    permits_split_ =
        tally.verdict() == Verdict::won && counted.nodes.count() + tally.pending().count() < tally.quorum();
    if ((tally.verdict() == Verdict::lost && !awaits_late_nodes()) || permits_split_)
      verdict_ = Verdict::lost;
    return;
  }
  share_ = kept_share(setup_.sharing, counted.share);
  fencing_ = grant.fencing;
  if (raising()) confirm(grant.stored, now);
  switch (grant.state) {
    case Grant::State::not_stored:
      if (!raising()) {
        begin_raise(out);
      } else if (raise_->verdict() == Verdict::lost) {
        verdict_ = Verdict::lost;
      }
      return;
    case Grant::State::too_short:
      too_late_ = true;
      verdict_ = Verdict::lost;
      return;
    default:
      valid_until_ = grant.valid_until;
      verdict_ = Verdict::won;
  }
}

ErrorCode Attempt::reason() const {
  REDLOCK_ASSERT(verdict_ != Verdict::won);
  if (permits_split_) return ErrorCode::contended;
  return too_late_ ? ErrorCode::too_slow : last_votes().reason();
}

}  // namespace redlock::core
