// How a client waits for a lock in the queue on the nodes. Each second it sends a *heartbeat* to every node,
// a request that renews its queue entry. T0 of a heartbeat is the time just before it is sent. Each vote
// belongs to one heartbeat, and its validity counts from T0 of that heartbeat. The wait is specified in
// docs/internals/waiting.md, and in docs/internals/protocol.md: rules S1, S2 and L5.
#include "lock/core/queue/queue_wait.h"

#include <algorithm>

namespace redlock::core {
namespace {

// If the votes are split, the client sends the next heartbeat earlier. It waits four times as long as the
// slowest node took to reply, within these limits. By then, other clients may have finished short critical
// sections, and a slow node may have caught up.
constexpr Micros kMinProbe{20000};
constexpr Micros kMaxProbe{250000};
// How long a client keeps votes that do not win the lock, on a fast network. Then it gives the keys up, so
// that others can win.
constexpr Micros kTooLong{2000000};
// If a holder may need our nodes because others have failed, we keep their votes only for so many heartbeats.
// That is 0.3 s on a fast network, and enough for a later waiter to give its votes back.
constexpr int kMaxProbesAgainstHolder = 4;
// How many heartbeats ask for the chosen permit; they take about 0.1 s on a fast network. If it is still
// taken then, its holder has probably won it on other nodes, or another waiter has chosen it, too.
constexpr int kMaxProbesForPermit = 3;
// All waiting clients know when the holder's key expires. To keep them from asking all at once, each asks
// this much later than the client before it in the queue.
constexpr Micros kSpread{2000};
constexpr int kMaxSpread = 500;
// So many clients at the front of the queue send a heartbeat every second. For those after them, the time
// between heartbeats grows with their position, to save the nodes work.
constexpr int kFront = 8;
// The shortest time between two heartbeats, for whatever reason they are sent.
constexpr Micros kMinBetween{5000};
// From this round trip on, a key that lasts for kEntryTtl might expire before its holder has extended it.
constexpr Micros kSlow = Micros{QueueWait::kEntryTtl} / 4;

}  // namespace

QueueWait::QueueWait(const Setup& setup, Token token, Fencing proposal, NodeSet subscribed, Round round,
                     Instant t0, Actions& out)
    : setup_(setup),
      proposal_(proposal),
      first_round_(round),
      last_round_(static_cast<Round>(static_cast<std::uint32_t>(round) - 1U)),
      subscribed_(subscribed),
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
  const bool first = last_round_ < first_round_;
  if (!first) setup_.arrival = arrival();
  request_.take_free = first ? setup_.take_free : possible_holder(now) == 0;
  if (permits_differ()) request_.permit = counted().share;
  if (!first && !is_answered())
    setup_.round_trip = std::max(round_trip(), elapsed(heartbeats_.front().t0, now));
  answered_ = failed_ = {};
  last_round_ = next(last_round_);
  std::copy_backward(heartbeats_.begin(), heartbeats_.end() - 1, heartbeats_.end());
  heartbeats_.front() = {last_round_, round_trip() >= kSlow, now};
  request_.ttl = key_ttl(heartbeats_.front());
  request_.stay = std::max(request_.ttl, kEntryTtl);
  if (votes_.tally().nodes() != 0 && votes_.tally().verdict() != Verdict::pending) votes_before_ = votes_;
  votes_ = Votes(setup_.nodes, last_round_, now);
  hurried_ = false;
  slowest_ /= 2;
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

// The time between heartbeats at our position in the queue. If no node has answered the latest heartbeat, the
// position is unknown. It may also differ among the nodes until a heartbeat has named our arrival.
Micros QueueWait::pace() const {
  const int rank = view_.rank(others(), heartbeats_.front().round);
  if (rank == UINT16_MAX || request_.arrival == kNoArrival) return kHeartbeatEvery;
  return std::clamp(kHeartbeatEvery * rank / kFront, kHeartbeatEvery, kHeartbeatSeldom);
}

// Split votes take up to four round trips to resolve. If a majority is late, it may still grant the lock.
Micros QueueWait::too_long() const {
  return is_answered() ? std::max(kTooLong, 4 * round_trip()) : kTooLong + Micros{request_.ttl} / 2;
}

// The holder needs time to extend the lease. But the reply to a new heartbeat must always be good enough,
// also after a second round for the fencing token.
Micros QueueWait::least_validity() const {
  const Micros spent = round_trip() * (unsettled_ ? 5 : 3) / 2;
  return std::min(4 * round_trip(), Micros{request_.ttl} - drift(request_.ttl) - spent);
}

// Sets the time of the next heartbeat. There can be several reasons to send one; the earliest decides.
void QueueWait::plan(Instant now) {
  const Instant asked = heartbeats_.front().t0;
  if (!is_answered()) {
    const Micros unanswered = heartbeats_.front().is_slow ? Micros{request_.stay} / 2 : kHeartbeatEvery;
    next_heartbeat_ = asked + (voted_.empty() ? unanswered : std::min(unanswered, Micros{request_.ttl} / 2));
    return;
  }
  const Instant least = asked + kMinBetween;
  // An exchange of permits waits only for requests in flight, not for a critical section.
  const Micros probe_timeout = has_chosen_permit() || permits_differ()
                                   ? std::clamp(slowest_ * 2, kMinBetween, kMaxProbe)
                                   : std::clamp(slowest_ * 4, kMinProbe, kMaxProbe);
  next_heartbeat_ = asked + (mostly_unsubscribed() ? kHeartbeatUnsubscribed : pace());
  const auto no_later_than = [&](Instant at) { next_heartbeat_ = sooner(next_heartbeat_, at, now); };

  // Renew our votes when half of their TTL has passed.
  if (!voted_.empty()) no_later_than(asked + Micros{request_.ttl} / 2);
  if (setup_.soon) no_later_than(asked + probe_timeout);
  if (too_few_) {
    // Other clients may learn later than we do that the votes are split, and that they must give keys back.
    // To give them time, the interval between these heartbeats doubles each time.
    const Instant probe = probes_ == 0 ? *too_few_ + probe_timeout : asked + probe_timeout * (1 << probes_);
    no_later_than(later(probe, least, now));
  }
  if (hurried_ || (!request_.take_free && is_free(now))) no_later_than(least);
  const Round latest = heartbeats_.front().round;
  if (const auto free_at = view_.free_at(quorum() - voted_.count(), others(), latest, now)) {
    const Instant our_turn = *free_at + kSpread * std::min(view_.rank(others(), latest), kMaxSpread);
    no_later_than(later(our_turn, least, now));
  }
  // A heartbeat proposes a new fencing token, so it must not follow on the heels of a request to store one.
  if (fencing_ != kNoFencing) next_heartbeat_ = later(next_heartbeat_, asked + round_trip() * 5 / 2, now);
}

void QueueWait::ask_soon(Instant now) {
  outcome_ = Outcome::waiting;
  hurried_ = true;
  plan(now);
}

bool QueueWait::on_wake(Instant now, Actions& out) {
  decide(now, out);
  if (outcome_ != Outcome::waiting || !passed(next_heartbeat_, now)) return false;
  probes_ = too_few_ ? static_cast<std::uint8_t>(std::min(probes_ + 1, 8)) : std::uint8_t{0};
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
  const auto& since = unsettled_ ? unsettled_ : too_few_;
  if (!since || passed(*since + too_long(), now)) return next_heartbeat_;
  return sooner(next_heartbeat_, *since + too_long(), now);
}

const QueueWait::Heartbeat* QueueWait::find(Round heartbeat) const {
  for (const Heartbeat& known : heartbeats_)
    if (known.round == heartbeat && heartbeat != Round{}) return &known;
  return nullptr;
}

std::optional<Instant> QueueWait::t0_of(Round heartbeat) const {
  const Heartbeat* known = find(heartbeat);
  return known != nullptr ? std::optional(known->t0) : std::nullopt;
}

std::optional<Instant> QueueWait::end_of_votes(Round heartbeat) const {
  const Heartbeat* known = find(heartbeat);
  return known != nullptr ? std::optional(vote_end(known->t0, key_ttl(*known))) : std::nullopt;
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
    if (reply.kind == ReplyKind::granted && reply.counted && voted_.has(node))
      counters_.confirmed(node, reply.fencing);
    return decide(now, out);
  }
  const auto t0 = t0_of(round);
  if (!t0) return;
  const bool latest = round == heartbeats_.front().round;
  if (latest && reply.kind != ReplyKind::unknown) slowest_ = std::max(slowest_, elapsed(*t0, now));
  if (latest && reply.final() && !is_answered()) {
    const bool is_vote = reply.counted && reply.kind != ReplyKind::unknown && reply.kind != ReplyKind::failed;
    (is_vote ? answered_ : failed_).add(node);
    if (is_answered()) setup_.round_trip = elapsed(*t0, now);
  }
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
  if (!vote.counted && vote.cause == Cause::unverified) ask_soon(now);
  decide(now, out);
}

void QueueWait::record_vote(Node node, Round heartbeat, Reply reply, Instant now) {
  if (voted_.has(node) && vote_answers(node) > heartbeat) return;
  if (reply.counted && setup_.fenced && !usable(reply.fencing)) {
    reply.counted = false;
    reply.cause = Cause::no_fencing;
  }
  if (!reply.counted) {
    drop_vote(node);
    uncounted_.add(node);
    if (heartbeat == votes_.round()) votes_.record(node, reply, false, now);
    return;
  }
  // If the vote has expired, or T0 of its heartbeat is no longer stored, the vote does not count. The node
  // still has our key, so the next heartbeat gets a new vote with a new T0.
  const auto end = end_of_votes(heartbeat);
  if (!end || passed(*end, now)) return ask_soon(now);
  if (!voted_.has(node)) probes_ = 0;
  voted_.add(node);
  shares_.set(node, reply.share);
  uncounted_.remove(node);
  ends_.set(node, *end);
  vote_answers(node) = heartbeat;
  view_.forget_earlier_waiter(node);
  if (setup_.fenced) counters_.counted(node, reply.fencing, reply.skipped);
  votes_.record(node, Reply{ReplyKind::granted}, true, now);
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
    too_few_.reset();
    share_ = kept_share(setup_.sharing, group.share);
    on_majority(grant, now, out);
  } else {
    unsettled_.reset();
    if ((voted_ | uncounted_).empty() && !has_chosen_permit()) {
      too_few_.reset();
    } else {
      on_split_votes(now);
    }
  }
  if (outcome_ == Outcome::waiting) plan(now);
}

void QueueWait::on_majority(const Grant& grant, Instant now, Actions& out) {
  // The majority may include votes for earlier heartbeats. Add them to the votes that are reported to the
  // caller.
  (voted_ - votes_.tally().granted()).each([&](Node node) {
    votes_.record(node, Reply{ReplyKind::granted}, true, now);
  });
  if (grant.state == Grant::State::won) {
    valid_until_ = grant.valid_until;
    fencing_ = grant.fencing;
    outcome_ = Outcome::won;
    return;
  }
  if (grant.state == Grant::State::too_short) {
    hurried_ = true;
    return;
  }
  if (fencing_ != grant.fencing) raise_counters(grant, out);
  // If the clocks of the nodes that voted for us are too far apart, they never all store the same fencing
  // token. So give up their keys after 2 s. This client or another one may then win the lock with the votes
  // of other nodes.
  if (!unsettled_) unsettled_ = now;
  if (passed(*unsettled_ + too_long(), now)) outcome_ = Outcome::back_off;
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

// Called if we have some keys, but no majority of votes that count. Decides by the table in queue_wait.h.
void QueueWait::on_split_votes(Instant now) {
  if (!too_few_) too_few_ = now;
  const int down = votes_.count(Cause::not_connected) + votes_.count(Cause::disconnected) +
                   votes_.count(Cause::connecting);
  if (down > setup_.nodes - quorum()) {
    outcome_ = Outcome::back_off;
    return;
  }
  if (probes_ == 0) return;  // wait for a second heartbeat: other votes may still arrive
  const bool is_overdue = passed(*too_few_ + too_long(), now);
  if (has_chosen_permit()) {
    // Pause after giving the permits back. If we asked again at once, we would get the same ones.
    if (is_overdue || (probes_ >= kMaxProbesForPermit && passed(next_heartbeat_, now)))
      outcome_ = Outcome::pause;
    return;
  }
  // Another client has the lock, so we are probably next: keep our votes for up to 2 s. For permits, the
  // nodes report only that all permits are taken. Each permit may still lack a holder with a majority, so the
  // checks below decide. They also do if the majority includes nodes without a vote, since its owner may
  // still wait.
  const NodeSet voting = others() - votes_.tally().unknown();
  if (view_.somebody_has(quorum(), voting, heartbeats_[1].round, now) && !has_permits(setup_.sharing)) {
    if (is_overdue) outcome_ = Outcome::withdraw;
    return;
  }
  const bool all_answered = votes_.tally().pending().empty();
  const std::uint64_t rival = has_permits(setup_.sharing) ? 0 : possible_holder(now);
  if (all_answered && view_.has_earlier_waiter(others(), heartbeats_.front().round)) {
    // Keys that we have given back once did not reach the rival. So it waits no more, and may hold the lock.
    outcome_ = rival != 0 && rival == setup_.yielded_to ? Outcome::withdraw : Outcome::give_back;
  } else if (rival != 0 && (is_overdue || (all_answered && probes_ >= kMaxProbesAgainstHolder))) {
    outcome_ = Outcome::withdraw;
  } else if (is_overdue) {
    outcome_ = Outcome::back_off;
  }
}

// True if some node has a free key, and no client can have a majority of the keys.
bool QueueWait::is_free(Instant now) const {
  const Round latest = heartbeats_.front().round;
  const int known = voted_.count() + view_.answered(others(), latest).count();
  return known >= quorum() && view_.has_free_key(others(), latest) && possible_holder(now) == 0;
}

}  // namespace redlock::core
