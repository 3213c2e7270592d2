// How a client waits for a lock in the queue on the nodes. It is specified in docs/internals/waiting.md, and
// in docs/internals/protocol.md: rules S1, S2 and L5.
#include "lock/core/queue/queue_wait.h"

#include <algorithm>

namespace redlock::core {
namespace {

// How long a client keeps votes that do not win the lock, on a fast network. Then it gives the keys up, so
// that others can win.
constexpr Micros kTooLong{2000000};
// How long it keeps them beside a holder, which needs them for its extension as soon as another node fails.
constexpr Micros kBesideHolder{300000};
// Limits how often the interval between heartbeats doubles. By then it exceeds the regular one.
constexpr int kMaxEarlyBeats = 8;

}  // namespace

QueueWait::QueueWait(const Setup& setup, Token token, Fencing proposal, NodeSet subscribed, Round round,
                     Instant t0, Actions& out)
    : setup_(setup),
      proposal_(proposal),
      first_round_(round),
      last_round_(static_cast<Round>(static_cast<std::uint32_t>(round) - 1U)),
      subscribed_(subscribed),
      heartbeats_(setup.nodes, setup.key_ttl, setup.slow_key_ttl, setup.round_trip),
      began_(t0) {
  REDLOCK_ASSERT(setup.nodes >= 1 && setup.nodes <= kMaxNodes);
  REDLOCK_ASSERT(Micros{setup.key_ttl} > drift(setup.key_ttl));
  REDLOCK_ASSERT(!setup.fenced || (usable(proposal) && setup.max_ttl > Millis{0}));
  request_.token = token;
  request_.sharing = setup.sharing;
  if (setup.fenced || has_permits(setup.sharing)) request_.max_ttl = setup.max_ttl;
  send_heartbeat(t0, out);
}

// ---- heartbeats ------------------------------------------------------------------------------------------

// `now` is T0 of the heartbeat. It was read before anything is sent (S2).
void QueueWait::send_heartbeat(Instant now, Actions& out) {
  last_round_ = next(last_round_);
  setup_.arrival = arrival();
  request_.take_free = last_round_ == first_round_ ? setup_.take_free : possible_holder(now) == 0;
  if (permits_differ()) request_.permit = counted().share;
  heartbeats_.sent(last_round_, now);
  request_.ttl = heartbeats_.key_ttl();
  request_.stay = std::max(request_.ttl, kEntryTtl);
  if (votes_.tally().verdict() != Verdict::pending) votes_before_ = votes_;
  votes_ = Votes(setup_.nodes, last_round_, now);
  // `fencing_` is the value to which the counters were last raised. Forget it, so that on_majority() raises
  // them again if a majority has still not stored that value.
  fencing_ = kNoFencing;
  request_.heartbeat = last_round_;
  request_.arrival = setup_.arrival;
  if (setup_.fenced)
    request_.proposal = std::min(proposal_ + Fencing{elapsed(began_, now).count()}, kMaxFencing);
  out.push_back(send_action(NodeSet::first(setup_.nodes), last_round_, request_, request_.ttl));
  plan(now);
}

// Split votes take up to four round trips to resolve. If a majority is late, it may still grant the lock.
Micros QueueWait::too_long() const {
  return heartbeats_.is_answered() ? std::max(kTooLong, 4 * round_trip())
                                   : kTooLong + wait_basis(request_.ttl) / 2;
}

// The holder needs time to extend the lease, even if the network has become slower. But the reply to a new
// heartbeat must always be good enough, also after a second round for the fencing token, unless no lease
// could be that short.
Micros QueueWait::least_validity() const {
  const Micros spent = round_trip() * (unstored_since_ ? 5 : 3) / 2;
  const Micros wanted = std::max(4 * round_trip(), Micros{request_.ttl} / 3);
  const Micros left_after_heartbeat = Micros{request_.ttl} - drift(request_.ttl) - spent;
  return std::max(std::min(wanted, left_after_heartbeat), kSignalMargin);
}

void QueueWait::plan(Instant now) {
  const Round latest = heartbeats_.latest();
  heartbeats_.plan({.rank = view_.rank(others(), latest),
                    .has_arrival = request_.arrival != kNoArrival,
                    .is_unsubscribed = mostly_unsubscribed(),
                    .has_votes = !voted_.empty(),
                    .soon = setup_.soon && !may_hear_of_holder(now),
                    .exchanges_permits = has_chosen_permit() || permits_differ(),
                    .may_take_free = !request_.take_free && is_free(now),
                    .raises_counters = fencing_ != kNoFencing,
                    .split_since = split_since_,
                    .early_beats = early_beats_,
                    .free_at = view_.free_at(quorum() - voted_.count(), others(), latest, now)},
                   now);
}

// True if only nodes that have yet to answer can show that a client has the lock. More heartbeats would make
// their answers too old.
bool QueueWait::may_hear_of_holder(Instant now) const {
  return !votes_.tally().pending().empty() && possible_holder(now) != 0 && !somebody_has_it(now);
}

void QueueWait::ask_soon(Instant now) {
  outcome_ = Outcome::waiting;
  heartbeats_.hurry();
  plan(now);
}

bool QueueWait::on_wake(Instant now, Actions& out) {
  decide(now, out);
  if (outcome_ != Outcome::waiting || !passed(heartbeats_.next_at(), now)) return false;
  early_beats_ =
      split_since_ ? static_cast<std::uint8_t>(std::min(early_beats_ + 1, kMaxEarlyBeats)) : std::uint8_t{0};
  send_heartbeat(now, out);
  return true;
}

bool QueueWait::on_subscribed(Node node, bool subscribed, Actions& out) {
  const bool before = subscribed_.has(node);
  if (!subscribed) {
    subscribed_.remove(node);
  } else {
    subscribed_.add(node);
  }
  if (before || !subscribed || voted_.has(node)) return false;
  out.push_back(send_action(NodeSet::of(node), votes_.round(), request_, request_.ttl));
  return true;
}

Instant QueueWait::deadline(Instant now) const {
  const auto& since = unstored_since_ ? unstored_since_ : split_since_;
  if (!since || passed(*since + too_long(), now)) return heartbeats_.next_at();
  const Micros limit = unstored_since_ || passed(*since + kBesideHolder, now) ? too_long() : kBesideHolder;
  return sooner(heartbeats_.next_at(), *since + limit, now);
}

// The time at which we joined the queue. Once it is known, it never changes, so that all nodes keep our entry
// at the same position.
Arrival QueueWait::arrival() const {
  return setup_.arrival != kNoArrival ? setup_.arrival : view_.arrival(quorum());
}

// ---- votes -----------------------------------------------------------------------------------------------

void QueueWait::on_reply(Node node, Round round, Reply reply, Instant now, Actions& out) {
  if (outcome_ == Outcome::won) return;
  if (raised_in(round)) {
    if (reply.kind == ReplyKind::granted && reply.counted() && voted_.has(node))
      counters_.confirmed(node, reply.fencing);
    return decide(now, out);
  }
  if (!t0_of(round)) return;
  const bool latest = round == heartbeats_.latest();
  if (latest) heartbeats_.answered(node, reply, now);
  if (reply.kind == ReplyKind::granted) {
    record_vote(node, round, reply, now);
  } else {
    record_refusal(node, round, reply, now);
  }
  // Some nodes gave us their key, but their votes do not count. If these are so many that no client can get a
  // majority, release the keys.
  const bool lost = latest && votes_.verdict() == Verdict::lost;
  if (lost && uncounted_.count() > setup_.nodes - quorum()) {
    outcome_ = Outcome::back_off;
    return;
  }
  decide(now, out);
}

void QueueWait::on_hand_over(Node node, Round heartbeat, const Reply& vote, Instant now, Actions& out) {
  if (outcome_ == Outcome::won) return;
  handed_over_ = true;
  record_vote(node, heartbeat, vote, now);
  // The hand-over message may come without a guard check of the node, or with an outdated one. Then ask the
  // node again, because its reply to a heartbeat comes with a new check.
  if (!vote.counted() && vote.cause == Cause::unverified) ask_soon(now);
  decide(now, out);
}

void QueueWait::record_vote(Node node, Round heartbeat, Reply reply, Instant now) {
  if (voted_.has(node) && vote_answers(node) > heartbeat) return;
  if (reply.counted() && setup_.fenced && !usable(reply.fencing)) {
    reply.reject(Cause::no_fencing);
  }
  if (!reply.counted()) {
    drop_vote(node);
    uncounted_.add(node);
    if (heartbeat == votes_.round()) votes_.record(node, reply, false, now);
    return;
  }
  // If the vote has expired, or T0 of its heartbeat is no longer stored, the vote does not count. The node
  // still has our key, so the next heartbeat gets a new vote with a new T0.
  const auto end = end_of_votes(heartbeat);
  if (!end || passed(*end, now)) return ask_soon(now);
  if (!voted_.has(node)) early_beats_ = 0;
  voted_.add(node);
  shares_.set(node, reply.share);
  uncounted_.remove(node);
  ends_.set(node, *end);
  vote_answers(node) = heartbeat;
  view_.forget_earlier_waiter(node);
  if (setup_.fenced) counters_.counted(node, reply.fencing, reply.skipped);
  votes_.confirm(node, now);
}

// A node's vote and its refusal may arrive in the wrong order, because a hand-over message can overtake a
// reply. So compare the heartbeats that they answer. A refusal cancels the vote only if its heartbeat is the
// later one.
void QueueWait::record_refusal(Node node, Round heartbeat, const Reply& reply, Instant now) {
  if (voted_.has(node) && vote_answers(node) >= heartbeat) return;
  if (reply.kind == ReplyKind::held || reply.kind == ReplyKind::missing) {
    drop_vote(node);
    uncounted_.remove(node);
    view_.record(node, heartbeat, reply, now);
  }
  if (heartbeat != votes_.round()) return;
  Reply said = reply;
  // The key is free, but the node keeps it for another client. For us, that is the same as a held lock.
  if (said.kind == ReplyKind::missing) said.kind = ReplyKind::held;
  votes_.record(node, said, false, now);
}

bool QueueWait::has_met_rival() const {
  const NodeSet refused = votes().with(Cause::held);
  const auto is_free = [this](Node node) { return view_.has_free_key(NodeSet::of(node), votes().round()); };
  return refused.where(is_free) != refused || view_.has_earlier_waiter(refused, votes().round());
}

void QueueWait::drop_vote(Node node) {
  voted_.remove(node);
  counters_.forget(node);
}

// ---- decisions -------------------------------------------------------------------------------------------

void QueueWait::decide(Instant now, Actions& out) {
  if (outcome_ != Outcome::waiting) return;
  voted_.each([&](Node node) {
    if (passed(ends_.of(node), now)) drop_vote(node);
  });
  // The votes may expire too soon for the caller. Ignore that here, because acquisition.h then extends the
  // keys to a full ttl.
  const Counters* counters = setup_.fenced ? &counters_ : nullptr;
  const Shares::Group group = counted();
  const Grant grant = check_grant({setup_.nodes, group.nodes, {}, &ends_, counters}, least_validity(), now);
  if (grant.state != Grant::State::too_few_votes) {
    split_since_.reset();
    share_ = kept_share(setup_.sharing, group.share);
    on_majority(grant, now, out);
  } else {
    unstored_since_.reset();
    if ((voted_ | uncounted_).empty() && !has_chosen_permit()) {
      split_since_.reset();
    } else {
      if (!split_since_) split_since_ = now;
      outcome_ = resolve(split_votes(now));
    }
  }
  if (outcome_ == Outcome::waiting) plan(now);
}

void QueueWait::on_majority(const Grant& grant, Instant now, Actions& out) {
  // The majority may include votes for earlier heartbeats. Add them to the votes that are reported to the
  // caller.
  (voted_ - votes_.tally().granted()).each([&](Node node) { votes_.confirm(node, now); });
  if (grant.state == Grant::State::won) {
    valid_until_ = grant.valid_until;
    fencing_ = grant.fencing;
    outcome_ = Outcome::won;
    return;
  }
  if (grant.state == Grant::State::too_short) return heartbeats_.hurry();
  if (fencing_ != grant.fencing) raise_counters(grant, out);
  // If the clocks of the nodes that voted for us are too far apart, they never all store the same fencing
  // token. So give up their keys after 2 s. This client or another one may then win the lock with the votes
  // of other nodes.
  if (!unstored_since_) unstored_since_ = now;
  if (passed(*unstored_since_ + too_long(), now)) outcome_ = Outcome::back_off;
}

// Raises the fencing counters that are below the token. The counters can differ because several clients may
// have handed keys to us. Each of them proposed a counter value by its own clock.
void QueueWait::raise_counters(const Grant& grant, Actions& out) {
  fencing_ = grant.fencing;
  last_round_ = next(last_round_);
  std::copy_backward(raises_.begin(), raises_.end() - 1, raises_.end());
  raises_.front() = last_round_;
  const RaiseRequest request{request_.token, grant.fencing, setup_.max_ttl};
  out.push_back(send_action(voted_ - grant.stored, last_round_, request, request_.ttl));
}

SplitVotes QueueWait::split_votes(Instant now) const {
  const int down = votes_.count(Cause::not_connected) + votes_.count(Cause::disconnected) +
                   votes_.count(Cause::connecting);
  // For permits, the nodes report only that all are taken, and each may still lack a holder with a majority.
  const bool names_owners = !has_permits(setup_.sharing);
  // If a majority includes nodes without a vote, its owner may still wait.
  const NodeSet voting = others() - votes_.tally().unknown();
  // Answers from before our vote may name a holder whose release is just reaching the nodes. Later ones count
  // even if their node has failed since, because that is when the holder needs our keys.
  const auto after_vote =
      static_cast<Round>(static_cast<std::uint32_t>(heartbeats_.latest()) - std::max(early_beats_ - 1, 0));
  const bool is_confirmed = names_owners && passed(*split_since_, votes_.t0() + round_trip()) &&
                            view_.somebody_has(quorum(), view_.voters(others()), after_vote, now);
  return {
      .reaches_too_few = down > setup_.nodes - quorum(),
      .early_beats = early_beats_,
      .is_overdue = passed(*split_since_ + too_long(), now),
      .holder_may_need_keys = is_confirmed && passed(*split_since_ + kBesideHolder, now),
      .has_chosen_permit = has_chosen_permit(),
      .heartbeat_is_due = passed(heartbeats_.next_at(), now),
      .other_has_majority = names_owners && view_.somebody_has(quorum(), voting, heartbeats_.previous(), now),
      .prompt_nodes_answered =
          heartbeats_.is_answered() &&
          view_.answered_since(others() & votes_.tally().pending(), heartbeats_.previous()).empty(),
      .all_answered = votes_.tally().pending().empty(),
      .has_earlier_waiter = view_.has_earlier_waiter(others(), heartbeats_.latest()),
      .rival = names_owners ? possible_holder(now) : 0,
      .yielded_to = setup_.yielded_to};
}

// True if some node has a free key, and no client can have a majority of the keys.
bool QueueWait::is_free(Instant now) const {
  const Round latest = heartbeats_.latest();
  const int known = voted_.count() + view_.answered(others(), latest).count();
  return known >= quorum() && view_.has_free_key(others(), latest) && possible_holder(now) == 0;
}

}  // namespace redlock::core
