// The events of an acquisition, adoption, and how it ends. It is specified in
// docs/internals/protocol.md ("Acquire", steps 4 to 6; "Hold", detach and adopt; rules S1, S2, L2, L3, L5
// and L10).
#include "lock/core/acquire/acquisition.h"

#include <algorithm>

#include "lock/core/vote/grant.h"

namespace redlock::core {
namespace {

constexpr Obstacle kNoAnswer{ErrorCode::too_slow, true};

}  // namespace

void Acquisition::step(const Event& event, Instant now, Actions& out) {
  switch (event.kind) {
    case EventKind::begin:
      REDLOCK_ASSERT(state_ == State::idle);
      return begin(event, now, out);
    case EventKind::adopt:
      REDLOCK_ASSERT(state_ == State::idle);
      return begin_adoption(event, now, out);
    case EventKind::attempt:
      REDLOCK_ASSERT(state_ == State::awaiting_token);
      claim_.token = event.token;
      jitter_ = event.jitter;
      return claim_.queued ? join_queue(event, now, out) : begin_attempt(event, now, out);
    case EventKind::reply:
      return on_reply(event, now, out);
    case EventKind::hand_over:
      if (state_ != State::queued || event.token != claim_.token) return;
      try_limit_.on_vote();
      claim_.wait->on_hand_over(event.node, event.round, event.reply, now, out);
      return after_queue(now, out);
    case EventKind::subscribed:
      if (state_ == State::queued && claim_.wait->on_subscribed(event.node, event.subscribed, out))
        claim_.write_set.sent_again(NodeSet::of(event.node), claim_.wait->entry_ttl(), now);
      return;
    case EventKind::wake:
      return on_wake(event.nodes, now, out);
    case EventKind::cancel:
      if (state_ != State::failed) fail(ErrorCode::cancelled, now, out);
      return;
    case EventKind::extend:
      out.push_back({.kind = ActionKind::extend_failed, .error = ErrorCode::lost});
      return;
    case EventKind::release:
    case EventKind::connected:
      return;
    case EventKind::invalidate:
      if (state_ == State::queued || state_ == State::confirming) queue_again(HandOver::ours, now, out);
      return;
    case EventKind::precede:
      if (arrival() != kNoArrival && arrival() <= event.arrival) return;
      arrival_ = event.arrival;
      if (state_ == State::queued) claim_.wait->move_forward(arrival_, now);
      return;
  }
}

void Acquisition::begin(const Event& event, Instant now, Actions& out) {
  claim_.queued = (event.contended || event.is_held) && setup_.queue && !is_try();
  take_free_ = !event.is_held;
  arrival_ = event.arrival;
  if (is_try()) try_limit_ = TryLimit(setup_.ttl, setup_.min_validity, now);
  await_token(out);
}

void Acquisition::serve(const SessionSetup& caller) {
  REDLOCK_ASSERT(asks_alike(setup_, caller));
  const bool queue = setup_.queue;  // false if the nodes have refused the queue's commands
  setup_ = caller;
  setup_.queue = queue;
}

void Acquisition::on_reply(const Event& event, Instant now, Actions& out) {
  claim_.answered(event.node, event.round, event.reply);
  try_limit_.on_reply(event.node, event.reply, now);
  switch (state_) {
    case State::attempting:
      if (running<Attempt>().asks_after_dry_run(event.node, event.round, event.reply, out))
        return claim_.write_set.sent(NodeSet::of(event.node), setup_.ttl, now);
      running<Attempt>().on_reply(event.node, event.round, event.reply, now, out);
      claim_.last = running<Attempt>().last_round();
      if (running<Attempt>().raised_in(claim_.last)) claim_.raised = claim_.last;
      return after_attempt(now, out);
    case State::queued:
      claim_.wait->on_reply(event.node, event.round, event.reply, now, out);
      // With a majority of the votes, we wait only for the nodes, as when they must store a fencing token.
      if (!event.reply.final() && votes().alike().nodes.count() >= quorum_of(setup_.nodes))
        obstacle_ = kNoAnswer;
      return after_queue(now, out);
    case State::confirming:
      running<Extend>().on_reply(event.node, event.round, event.reply, now);
      return after_confirming(now, out);
    case State::adopting:
      running<Extend>().on_reply(event.node, event.round, event.reply, now);
      return after_adoption(now, out);
    default:
      return;
  }
}

void Acquisition::on_wake(NodeSet absent, Instant now, Actions& out) {
  if (state_ == State::failed) return;
  if (state_ == State::attempting) {
    running<Attempt>().on_wake(now);
    if (running<Attempt>().verdict() != Verdict::pending || answers_until_) return after_attempt(now, out);
  }
  if (state_ == State::adopting) {
    wake_extension(now, out);
    return after_adoption(now, out);
  }
  if (try_limit_.has_passed(now))
    return fail(obstacle().value_or(obstacle_.value_or(kNoAnswer)).code, now, out);
  if (state_ == State::queued) {
    if (setup_.mode == CallMode::attempt && passed(claim_.wait->deadline(now), now))
      return fail(ErrorCode::contended, now, out);
    if (claim_.wait->on_wake(now, out)) claim_.sent(setup_.nodes, claim_.wait->entry_ttl(), now);
    return after_queue(now, out);
  }
  if (state_ == State::confirming) {
    wake_extension(now, out);
    return after_confirming(now, out);
  }
  if (state_ == State::attempting) return on_stall(absent, now, out);
  if (state_ == State::backing_off && passed(retry_at_, now)) await_token(out);
}

void Acquisition::wake_extension(Instant now, Actions& out) {
  running<Extend>().on_wake(now);
  claim_.sent_again(running<Extend>().ask_again(now, out), setup_.ttl, now);
}

std::optional<Obstacle> Acquisition::obstacle() const {
  if (state_ != State::attempting) return obstacle_;

  // In the second round, we have a majority of the votes, so other clients' keys are not in the way.
  const auto& attempt = running<Attempt>();
  const bool awaits_late_raise = attempt.raised_in(attempt.last_round()) && attempt.is_stalled();
  return awaits_late_raise ? kNoAnswer : obstacle_in(attempt.last_votes());
}

// An obstacle outlasts its round. A holder does not: only the votes at hand can show one.
Finding Acquisition::finding() const {
  using enum Finding::Kind;
  const auto seen = obstacle();
  if (seen && seen->is_stall) return {silent, seen->code};
  const Votes& first_round = state_ == State::attempting ? running<Attempt>().votes() : votes();
  const auto is_majority = [this](NodeSet nodes) { return nodes.count() >= quorum_of(setup_.nodes); };
  if (is_majority(first_round.tally().granted()) && is_majority(first_round.alike().nodes)) return {free};
  if (!seen) return {nothing};
  if (seen->code != ErrorCode::contended) return {fault, seen->code};
  const bool is_refused = votes().tally().verdict() == Verdict::lost;
  return {is_refused && (state_ != State::queued || claim_.wait->has_met_rival()) ? holder : nothing};
}

// A round that is not decided yet may already show that another client has the lock. The keys of a minority
// do not show that while the other nodes are late.
std::optional<Obstacle> Acquisition::obstacle_in(const Votes& votes) {
  const bool is_lost = votes.tally().verdict() == Verdict::lost;
  if (!is_lost && !votes.is_answered()) return std::nullopt;
  const ErrorCode why = votes.reason();
  if (why == ErrorCode::contended && votes.is_answered()) return Obstacle{};
  if (!is_lost) return std::nullopt;
  if (!votes.awaits_late_nodes()) return Obstacle{why};
  return Obstacle{why == ErrorCode::contended ? ErrorCode::too_slow : why, true};
}

void Acquisition::await_token(Actions& out) {
  state_ = State::awaiting_token;
  out.push_back({.kind = ActionKind::want_attempt});
}

// Adopts a lease by extending its keys once on every node. The client does not know when the lease ends. If a
// key is missing, the lease may be over, and another client may have the lock. So do not set missing keys
// again; HeldLease does that once a majority has confirmed the lease.
void Acquisition::begin_adoption(const Event& event, Instant now, Actions& out) {
  state_ = State::adopting;
  claim_.adopted = true;
  claim_.token = event.token;
  claim_.fencing = event.fencing;
  claim_.last = claim_.first = next(claim_.last);
  round_.emplace<Extend>(setup_.nodes, claim_.token, setup_.ttl, std::nullopt, claim_.last, now, out,
                         Kept{Share::any, claim_.fencing, setup_.max_ttl});
  // Record that every node may have a key of this token, even if the node reports none. The former holder may
  // have used any ttl up to max_ttl. It may also have left entries in the wait queue. A node can still hand
  // its key to such an entry.
  claim_.sent(setup_.nodes, std::max({setup_.ttl, setup_.max_ttl, QueueWait::kEntryTtl}), now);
}

// Removes the keys only if the lease is certainly over. Otherwise another client that knows the token may
// still adopt or release the lease.
void Acquisition::after_adoption(Instant now, Actions& out) {
  const Extend& round = running<Extend>();
  switch (round.outcome()) {
    case Extend::Outcome::pending:
      return;
    case Extend::Outcome::extended:
      claim_.share = round.share();
      if (!win(round.valid_until(), round.t0() + Micros{setup_.ttl} / 3, round.t0(), now, out))
        fail(ErrorCode::too_slow, now, out);
      return;
    case Extend::Outcome::lost:
      claim_.clean(HandOver::not_queued, setup_.ttl, out);
      return fail(ErrorCode::lost, now, out);
    case Extend::Outcome::unknown:
      return fail(round.reason(), now, out);
  }
}

// Called when a majority has voted for the lock. Returns false if the lease would be too short for the
// caller.
bool Acquisition::win(Instant valid_until, Instant extend_at, Instant t0, Instant now, Actions& out) {
  term_.valid_until = term_.granted_until = valid_until;
  term_.extend_at = extend_at;
  term_.max_until = setup_.max_hold ? std::optional(t0 + Micros{*setup_.max_hold}) : std::nullopt;
  term_.limit();
  if (!lasts_long_enough(term_.valid_until, setup_.min_validity, now)) return false;
  state_ = State::won;
  out.push_back({.kind = ActionKind::granted, .end = term_.valid_until});
  return true;
}

// An attempt's second round is left out, since its replies do not name the share.
LiveVotes Acquisition::live_votes() const {
  const bool is_extended = extension().round() >= claim_.first;
  if (claim_.queued && !is_extended) return claim_.wait->live_votes();
  const Votes& won_by = is_extended ? extension().votes() : latest<Attempt>().votes();
  return {won_by.alike().nodes, vote_end(won_by.t0(), setup_.ttl)};
}

void Acquisition::fail(ErrorCode why, Instant now, Actions& out) {
  if (state_ == State::attempting) claim_.clean(removal(), setup_.ttl, out);
  if (state_ == State::queued || state_ == State::confirming) {
    const bool holders = claim_.wait->keys_may_be_the_holders(now);
    claim_.clean(holders ? HandOver::nobody : HandOver::ours, setup_.ttl, out);
  }
  state_ = State::failed;
  out.push_back({.kind = ActionKind::failed, .error = why});
}

void Acquisition::pause(ErrorCode why, Millis time_left, Instant now) {
  state_ = State::backing_off;
  retry_at_ = now + backoff_.next(why, time_left, jitter_);
}

std::optional<Instant> Acquisition::deadline(Instant now) const {
  std::optional<Instant> at;
  const auto also = [&](Instant instant) { at = at ? sooner(*at, instant, now) : instant; };
  if (state_ == State::idle || state_ == State::won || state_ == State::failed) return at;
  if (state_ == State::adopting) return running<Extend>().next_wake(now);
  // Until then, on_wake() ignores all other limits. A timer for one of them would fire again and again.
  if (state_ == State::attempting && answers_until_) return answers_until_;
  if (is_try()) also(try_limit_.at(now));
  if (state_ == State::attempting) also(running<Attempt>().deadline());
  if (const auto repeat = latest<Attempt>().repeat_at(); repeat && state_ == State::attempting) also(*repeat);
  if (state_ == State::queued) also(claim_.wait->deadline(now));
  if (state_ == State::confirming) also(running<Extend>().next_wake(now));
  if (state_ == State::backing_off) also(retry_at_);
  return at;
}

// ---- attempts ---------------------------------------------------------------------------------------------
//
// How an acquisition makes an attempt, and what it does after a failed one. A *try* is a call that
// does not wait if another client has the lock.

namespace {

// How long a try waits for the remaining nodes after a majority has refused it. It waits as long as the
// attempt has taken so far, within these limits.
constexpr Micros kMinWait{1000};
constexpr Micros kMaxWait{50000};
// The same if the votes are split. The remaining nodes may then still grant the lock, so there is no maximum.
constexpr Micros kMinWaitIfSplit{5000};

// Some votes are spoiled although their nodes work. A connection may have been closed while it was idle. And
// when two nodes' clocks disagree, the guard discards the votes in flight while it finds out which one is
// wrong. Neither must fail a call (rules L10 and I3), so even a try repeats such an attempt. The bad
// node may be disputed with each of the others in turn.
constexpr Round kMaxTryRounds{4};

// Whether a new attempt may get the majority that `votes` lack, if the nodes in `more` grant it, or at least
// learn that the lock is held. The `absent` nodes would not help.
bool may_win_anew(const Votes& votes, NodeSet more, NodeSet absent, Instant now) {
  if (votes.tally().verdict() != Verdict::lost || votes.reason() == ErrorCode::contended) return false;
  const bool have_settled = votes.settles_in() >= Millis{0} && passed(votes.t0() + votes.settles_in(), now) &&
                            (votes.with(Cause::settling) & absent).empty();
  const NodeSet spoiled = votes.with(Cause::unverified) | votes.with(Cause::disconnected);
  return have_settled || votes.may_win_with(more | (spoiled - absent) | votes.with(Cause::held));
}

}  // namespace

void Acquisition::begin_attempt(const Event& event, Instant now, Actions& out) {
  state_ = State::attempting;
  claim_.last = claim_.first = next(claim_.last);
  claim_.raised.reset();
  answers_until_.reset();
  Attempt::Setup setup{setup_.nodes, setup_.ttl, setup_.min_validity, setup_.want_time_left || retrying_};
  if (setup_.fenced) setup.fencing = proposal(event.wall);
  setup.max_ttl = setup_.max_ttl;
  setup.sharing = setup_.sharing;
  round_.emplace<Attempt>(setup, claim_.token, claim_.last, now, out);
  claim_.write_set = WriteSet();
  claim_.sent(setup_.nodes, setup_.ttl, now);
}

void Acquisition::after_attempt(Instant now, Actions& out) {
  const Micros took = elapsed(running<Attempt>().t0(), now);
  switch (running<Attempt>().verdict()) {
    case Verdict::pending:
      if (!is_split()) return answers_until_.reset();
      if (!waits_for_more_answers(std::max(took, kMinWaitIfSplit), now))
        fail_attempt(ErrorCode::contended, now, out);
      return;
    case Verdict::lost:
      if (may_have_votes()) {
        try_limit_.on_refusal();
        const Micros time =
            std::min(std::clamp(took, kMinWait, kMaxWait), remaining(try_limit_.at(now), now));
        if (waits_for_more_answers(time, now)) return;
      }
      return fail_attempt(running<Attempt>().reason(), now, out);
    case Verdict::won:
      break;
  }
  claim_.fencing = running<Attempt>().fencing();
  claim_.fencing_range = running<Attempt>().fencing_range();
  claim_.share = running<Attempt>().share();
  const Instant t0 = running<Attempt>().t0();
  if (!win(running<Attempt>().valid_until(), t0 + Micros{setup_.ttl} / 3, t0, now, out))
    fail_attempt(ErrorCode::too_slow, now, out);
}

// Whether a majority has answered, but some of it for another client. That client may be waiting for the same
// slow node, while the lock stays idle. The wait queue decides between us without that node.
bool Acquisition::is_split() const {
  const Votes& votes = running<Attempt>().votes();
  return setup_.queue && votes.is_answered() && votes.alike().nodes.count() < quorum_of(setup_.nodes);
}

// Whether a try that a majority has refused does not know yet if any node has voted for it.
//
// Clients that try at the same moment may split the votes, so that a majority refuses each of them. If all of
// them gave up, nobody would do the job that the lock protects.
//
// So a try gives up only if certainly no node voted for it. To find that out, it waits for the remaining
// nodes. If one of them may have voted for it, the call joins the queue, and waits until some client has the
// lock. At least one of the clients has a vote, so at least one of them continues.
bool Acquisition::may_have_votes() const {
  const Attempt& attempt = running<Attempt>();
  return is_try() && setup_.queue && attempt.reason() == ErrorCode::contended &&
         attempt.votes().tally().granted().empty() && !claim_.write_set.unanswered().empty();
}

bool Acquisition::waits_for_more_answers(Micros time, Instant now) {
  if (!answers_until_) answers_until_ = sooner(now + time, running<Attempt>().deadline(), now);
  return !passed(*answers_until_, now);
}

// While an attempt waits for late nodes, the failed ones may recover. Those without our key are asked again.
// The others need a new attempt, which begins only if they make the late nodes unnecessary.
void Acquisition::on_stall(NodeSet absent, Instant now, Actions& out) {
  Attempt& attempt = running<Attempt>();
  if (const auto at = attempt.repeat_at(); !at || !passed(*at, now)) return;
  // A node that has not timed out yet may be about to, and would then be needed in the new attempt too.
  const bool goes_on = (!is_try() || has_tries_left()) && attempt.votes().tally().pending().empty();
  if (goes_on && may_win_anew(attempt.votes(), {}, absent, now))
    return fail_attempt(attempt.reason(), now, out);
  const NodeSet failed = NodeSet::first(setup_.nodes) - claim_.write_set.touched();
  attempt.ask_again(failed, now, out);
  if (!failed.empty()) claim_.write_set.sent(failed, setup_.ttl, now);
}

bool Acquisition::has_tries_left() const {
  return is_try() && claim_.last < kMaxTryRounds;
}

void Acquisition::fail_attempt(ErrorCode why, Instant now, Actions& out) {
  const Votes& votes = running<Attempt>().last_votes();
  const bool may_win = may_win_anew(votes, votes.late(), {}, now);
  obstacle_ = Obstacle{why, may_win || why == ErrorCode::too_slow};
  // Neither a replaced connection nor different permits show why a call that goes on may run out of time
  // (L13).
  const bool was_interrupted = why == ErrorCode::no_quorum && may_win && !retrying_;
  if (was_interrupted || (why == ErrorCode::contended && votes.count(Cause::held) == 0))
    obstacle_ = kNoAnswer;
  round_trip_ = elapsed(votes.t0(), now);
  // The client may replace its slow connections one by one. Such rounds are long, so time limits them (L10).
  const bool is_slow_try = is_try() && !votes.with(Cause::timed_out).empty();
  if (is_try() && setup_.queue && why == ErrorCode::contended && !claim_.write_set.touched().empty()) {
    if (votes.tally().granted().empty()) try_limit_.on_refusal();
    try_limit_.on_split_votes(votes, now);
    may_have_misled_ = votes.may_win_with(votes.late());
  } else if ((has_tries_left() || is_slow_try) && may_win) {
    try_limit_.end_by(votes.t0() + stall_timeout(setup_.ttl, setup_.min_validity), now);
  } else if (setup_.mode != CallMode::wait) {
    return fail(why, now, out);
  }
  if (is_hopeless(why) || try_limit_.has_passed(now)) return fail(why, now, out);
  claim_.clean(removal(), setup_.ttl, out);
  if (setup_.queue && why == ErrorCode::contended) {
    claim_.queued = true;
    take_free_ = false;
    return await_token(out);
  }
  retrying_ = true;
  pause(why, running<Attempt>().last_votes().time_left(), now);
}

// Decides which client gets the keys of the failed attempt. If another client may hold the lock, perhaps
// on nodes that have failed, nobody gets our keys: the holder will set its key on the nodes that
// become free. Without such a holder, the first client in the queue gets our keys, because
// they may have kept it from winning.
HandOver Acquisition::removal() const {
  const int refused = running<Attempt>().votes().count(Cause::held);
  const int unknown = running<Attempt>().votes().tally().unknown().count();
  const bool has_majority = refused > 0 && refused + unknown > setup_.nodes - quorum_of(setup_.nodes);
  return setup_.queue && !has_majority ? HandOver::ours : HandOver::not_queued;
}

// ---- the wait queue ---------------------------------------------------------------------------------------
//
// How an acquisition waits in the nodes' queue (docs/internals/waiting.md). Each wait has one token. A call
// that gives up the token joins again under a new one.

void Acquisition::join_queue(const Event& event, Instant now, Actions& out) {
  state_ = State::queued;
  claim_.first = next(claim_.last);
  holder_seen_.reset();
  if (arrival_ == kNoArrival) arrival_ = event.arrival;
  QueueWait::Setup setup;
  setup.round_trip = round_trip_;
  setup.nodes = setup_.nodes;
  // A key that is handed over to us lives no longer than a queue entry, which is 4 s unless the nodes are
  // slow. If this process dies, the other clients wait only that long.
  setup.key_ttl = std::min(setup_.ttl, QueueWait::kEntryTtl);
  setup.slow_key_ttl = setup_.ttl;
  setup.fenced = setup_.fenced;
  setup.max_ttl = setup_.max_ttl;
  setup.arrival = arrival_;
  setup.take_free = take_free_;
  setup.yielded_to = yielded_to_;
  setup.soon = is_try();
  setup.sharing = setup_.sharing;
  const Fencing proposed = setup_.fenced ? proposal(event.wall) : kNoFencing;
  claim_.wait = QueueWait(setup, claim_.token, proposed, event.nodes, claim_.first, now, out);
  claim_.last = claim_.wait->last_round();
  claim_.write_set = WriteSet();
  claim_.sent(setup_.nodes, claim_.wait->entry_ttl(), now);  // a queue entry can become a key
}

void Acquisition::after_queue(Instant now, Actions& out) {
  const QueueWait& wait = *claim_.wait;
  claim_.last = wait.last_round();
  round_trip_ = wait.round_trip();
  const bool has_majority = wait.votes().alike().nodes.count() >= quorum_of(setup_.nodes);
  const auto seen = has_majority ? std::nullopt : obstacle_in(wait.votes());
  if (seen && (seen->code != ErrorCode::contended || wait.has_met_rival())) {
    // A hand-over without the guard's check shows no failure of its node. The next heartbeat brings the
    // check.
    const NodeSet unchecked = wait.votes().with(Cause::unverified) | wait.votes().with(Cause::held);
    obstacle_ =
        seen->code == ErrorCode::no_quorum && wait.votes().may_win_with(unchecked) ? kNoAnswer : *seen;
  }
  if (wait.votes().tally().verdict() == Verdict::lost) {
    const Votes& votes = wait.votes();
    const ErrorCode why = votes.reason();
    if (setup_.mode == CallMode::attempt || why == ErrorCode::invalid) return fail(why, now, out);
    if (why == ErrorCode::denied) return go_on_without_queue(now, out);
    // `wrong_type` means that the key holds data of another program, not a lock. A try does not wait for
    // other holders, nor until such data is gone. So it fails.
    const int foreign = votes.count(Cause::wrong_type);
    if (is_try() && foreign > setup_.nodes - quorum_of(setup_.nodes))
      return fail(ErrorCode::no_quorum, now, out);
  }
  if (is_try() && has_found_holder(now)) return fail(ErrorCode::contended, now, out);
  switch (wait.outcome()) {
    case QueueWait::Outcome::waiting:
      return;
    case QueueWait::Outcome::give_back:
      return queue_again(HandOver::ours, now, out);
    case QueueWait::Outcome::withdraw:
      return queue_again(HandOver::nobody, now, out);
    case QueueWait::Outcome::pause:
      return queue_after_a_pause(now, out);
    case QueueWait::Outcome::back_off:
      return queue_at_the_end(now, out);
    case QueueWait::Outcome::won:
      return after_hand_over(now, out);
  }
}

// Another try may have taken our former keys for those of a holder, and given up. If we did the same with its
// keys, nobody would get the lock. So the holder must still be there a round trip later.
bool Acquisition::has_found_holder(Instant now) {
  const QueueWait& wait = *claim_.wait;
  if (!wait.somebody_has_it(now)) return false;
  if (!holder_seen_) holder_seen_ = wait.last_round();
  return !may_have_misled_ || wait.somebody_has_it(now, next(*holder_seen_));
}

// A key that was handed over usually lives for at most 4 s. If the validity certainly stays above the
// caller's `min_validity` until the watchdog extends it, the lease is granted at once. Otherwise the keys are
// first extended to a full ttl.
void Acquisition::after_hand_over(Instant now, Actions& out) {
  claim_.fencing = claim_.wait->fencing();
  claim_.fencing_range = claim_.wait->fencing_range();
  claim_.share = claim_.wait->share();
  const Instant valid_until = term_.valid_until = claim_.wait->valid_until();
  const Micros left = remaining(valid_until, now);
  if (setup_.watchdog && left / 2 > Micros{setup_.min_validity}) {
    // Short critical sections need no extension. Longer ones get their full ttl soon, so that they survive a
    // restart.
    constexpr Micros kShortSection{250000};
    const Micros delay = setup_.ttl > QueueWait::kEntryTtl ? kShortSection : left / 3;
    // Slow nodes may need all the time that is left for the extension.
    const bool is_urgent = left < Micros{std::min(setup_.ttl, QueueWait::kEntryTtl)} / 2;
    const bool has_won = win(valid_until, is_urgent ? now : now + delay, now, now, out);
    REDLOCK_ASSERT(has_won);  // both the wait's votes and a valid max_hold last long enough
    return;
  }
  state_ = State::confirming;
  claim_.last = next(claim_.last);
  round_.emplace<Extend>(setup_.nodes, claim_.token, setup_.ttl, valid_until, claim_.last, now, out,
                         Kept{claim_.share, claim_.fencing, setup_.max_ttl});
  claim_.sent(setup_.nodes, setup_.ttl, now);
}

void Acquisition::after_confirming(Instant now, Actions& out) {
  const Extend& round = running<Extend>();
  if (const auto seen = obstacle_in(round.votes())) obstacle_ = seen;
  if (round.outcome() == Extend::Outcome::pending) return;
  const bool extended = round.outcome() == Extend::Outcome::extended;
  if (extended && win(round.valid_until(), round.t0() + Micros{setup_.ttl} / 3, round.t0(), now, out)) return;
  const ErrorCode why = extended ? ErrorCode::too_slow : round.reason();
  obstacle_ = Obstacle{why == ErrorCode::lost ? ErrorCode::contended : why, why == ErrorCode::too_slow};
  queue_again(HandOver::ours, now, out);
}

// Gives up the current token, and continues to wait at the same position under a new one. `removal` decides
// what happens to the old token's keys. HandOver::ours gives them to the next client in the queue.
// HandOver::nobody only deletes them. Use it if another client holds the lock. A node may have given us its
// key only because it lost the holder's key in a restart. The holder will set its key again.
void Acquisition::queue_again(HandOver removal, Instant now, Actions& out) {
  if (setup_.mode == CallMode::attempt) return fail(ErrorCode::contended, now, out);
  const QueueWait& wait = *claim_.wait;
  may_have_misled_ = true;
  arrival_ = wait.arrival();
  yielded_to_ = wait.possible_holder(now);
  take_free_ = yielded_to_ == 0;
  claim_.clean(removal, setup_.ttl, out);
  if (!take_free_ || !wait.mostly_unsubscribed()) return await_token(out);
  // Most nodes cannot send hand-over messages to us, and perhaps not to other clients either. A node hands
  // its key only to a client that it can send a message to. Otherwise the key that we gave up becomes free,
  // and a client gets it only by asking. If we asked again at once, we would get it back. So pause first.
  constexpr std::uint64_t kSpread{250000};
  state_ = State::backing_off;
  retry_at_ = now + Heartbeats::kUnsubscribed + Micros{static_cast<std::int64_t>(jitter_ % kSpread)};
}

// Called if nodes gave us different permits, and could not exchange them in time. Gives the permits up, and
// continues to wait at the same position after a random pause. During the pause, another client can collect a
// majority for one of them.
void Acquisition::queue_after_a_pause(Instant now, Actions& out) {
  arrival_ = claim_.wait->arrival();
  take_free_ = true;
  claim_.clean(HandOver::ours, setup_.ttl, out);
  pause(ErrorCode::contended, kNoTimeLeft, now);
}

// Called if our votes do not win the lock, for example because too few nodes answer us. Other clients may
// reach more nodes. To let them go first, leave the queue, pause, and join it again at the end.
void Acquisition::queue_at_the_end(Instant now, Actions& out) {
  const Votes& votes = claim_.wait->votes();
  obstacle_ = obstacle_in(votes).value_or(Obstacle{votes.reason(), true});
  arrival_ = kNoArrival;
  take_free_ = claim_.wait->possible_holder(now) == 0;
  claim_.clean(HandOver::ours, setup_.ttl, out);
  pause(votes.reason(), votes.time_left(), now);
}

// The nodes do not permit this user the commands of the queue. So continue with attempts alone. If the next
// attempt is denied as well, the call fails.
void Acquisition::go_on_without_queue(Instant now, Actions& out) {
  claim_.clean(HandOver::ours, setup_.ttl, out);
  setup_.queue = claim_.queued = false;
  retrying_ = true;
  pause(ErrorCode::contended, kNoTimeLeft, now);
}

}  // namespace redlock::core
