// Long, since it is one state machine. It is specified in docs/internals/protocol.md ("Acquire", steps 4 to 6; "Hold",
// detach and adopt; rules S1, S2, L2, L3 and L5) and in docs/internals/waiting.md.
#include "lock/core/acquire/acquisition.h"

#include <algorithm>

#include "lock/core/vote/grant.h"

namespace redlock::core {

void Acquisition::step(const Event& event, Instant now, Actions& out) {
  switch (event.kind) {
    case EventKind::begin:
      REDLOCK_ASSERT(state_ == State::idle);
      claim_.queued = (event.contended || setup_.contended) && setup_.queue && !setup_.once;
      return await_token(out);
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
      claim_.wait->on_hand_over(event.node, event.round, event.reply, now, out);
      return after_queue(now, out);
    case EventKind::subscribed:
      if (state_ == State::queued && claim_.wait->on_subscribed(event.node, event.subscribed, out))
        claim_.write_set.sent_again(NodeSet::of(event.node), claim_.wait->entry_ttl(), now);
      return;
    case EventKind::wake:
      return on_wake(now, out);
    case EventKind::cancel:
      if (state_ != State::failed) fail(ErrorCode::cancelled, now, out);
      return;
    case EventKind::extend:
      out.push_back({.kind = ActionKind::extend_failed, .error = ErrorCode::lost});
      return;
    case EventKind::release:
      return;
    case EventKind::invalidate:
      if (state_ == State::queued || state_ == State::confirming) queue_again(HandOver::ours, now, out);
      return;
    case EventKind::precede:
      if (arrival_ != kNoArrival && arrival_ <= event.arrival) return;
      arrival_ = event.arrival;
      if (state_ == State::queued) claim_.wait->move_forward(arrival_, now);
      return;
  }
}

void Acquisition::on_reply(const Event& event, Instant now, Actions& out) {
  claim_.answered(event.node, event.round, event.reply);
  switch (state_) {
    case State::attempting:
      running<Attempt>().on_reply(event.node, event.round, event.reply, now, out);
      claim_.last = running<Attempt>().last_round();
      if (running<Attempt>().raised_in(claim_.last)) claim_.raised = claim_.last;
      return after_attempt(now, out);
    case State::queued:
      claim_.wait->on_reply(event.node, event.round, event.reply, now, out);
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

void Acquisition::on_wake(Instant now, Actions& out) {
  if (state_ == State::failed) return;
  if (state_ == State::attempting) {
    running<Attempt>().on_wake(now);
    if (running<Attempt>().verdict() != Verdict::pending) return after_attempt(now, out);
  }
  if (state_ == State::adopting) {
    running<Extend>().on_wake(now);
    return after_adoption(now, out);
  }
  if (gives_up(now)) return on_deadline(now, out);
  if (state_ == State::queued) {
    if (claim_.wait->on_wake(now, out)) claim_.sent(setup_.nodes, claim_.wait->entry_ttl(), now);
    return after_queue(now, out);
  }
  if (state_ == State::confirming) {
    running<Extend>().on_wake(now);
    return after_confirming(now, out);
  }
  if (state_ == State::backing_off && passed(retry_at_, now)) await_token(out);
}

// Returns true if the call must end because its deadline has passed. With `outage_timeout`, the call waits for
// other holders without limit, but not for nodes that fail. So each deadline is replaced by a later one. The
// call ends only if nodes were missing or too slow at two deadlines in a row.
bool Acquisition::gives_up(Instant now) {
  if (!setup_.give_up_at || !passed(*setup_.give_up_at, now)) return false;
  if (!setup_.outage_timeout) return true;
  const ErrorCode why = state_ == State::attempting ? running<Attempt>().reason()
                        : state_ == State::queued   ? claim_.wait->votes().reason()
                                                    : last_error_;
  const bool nodes_failed = why != ErrorCode::contended;
  if (nodes_failed && nodes_failed_) return true;
  nodes_failed_ = nodes_failed;
  setup_.give_up_at = now + Micros{*setup_.outage_timeout};
  return false;
}

// The deadline may interrupt an attempt before all nodes have answered. Then the error of the last complete
// attempt explains the failure better, so keep it.
void Acquisition::on_deadline(Instant now, Actions& out) {
  if (state_ == State::attempting && (!retrying_ || running<Attempt>().reason() == ErrorCode::contended))
    last_error_ = running<Attempt>().reason();
  if (state_ == State::queued && last_error_ == ErrorCode::no_quorum)
    last_error_ = claim_.wait->votes().reason();
  fail(last_error_, now, out);
}

// A call that started in the queue has had no failed attempt, so its heartbeats must show why it waits.
ErrorCode Acquisition::last_error() const {
  if (state_ != State::queued || retrying_ || last_error_ != ErrorCode::no_quorum) return last_error_;
  const Votes& votes = claim_.wait->votes();
  return votes.tally().verdict() == Verdict::lost ? votes.reason() : ErrorCode::contended;
}

void Acquisition::await_token(Actions& out) {
  state_ = State::awaiting_token;
  out.push_back({.kind = ActionKind::want_attempt});
}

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
  switch (running<Attempt>().verdict()) {
    case Verdict::pending:
      return;
    case Verdict::lost:
      if (!waits_for_more_answers(now)) fail_attempt(running<Attempt>().reason(), now, out);
      return;
    case Verdict::won:
      break;
  }
  claim_.fencing = running<Attempt>().fencing();
  claim_.share = running<Attempt>().share();
  const Instant t0 = running<Attempt>().t0();
  if (!win(running<Attempt>().valid_until(), t0 + Micros{setup_.ttl} / 3, t0, now, out))
    fail_attempt(ErrorCode::too_slow, now, out);
}

// Adopts a lease by extending its keys once on every node. The client does not know when the lease ends. If a
// key is missing, the lease may be over, and another client may have the lock. So do not set missing keys
// again.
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
  term_.valid_until = valid_until;
  term_.extend_at = extend_at;
  if (setup_.max_hold) term_.max_until = t0 + Micros{*setup_.max_hold};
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
  return {won_by.alike().nodes, VoteEnds(vote_end(won_by.t0(), setup_.ttl))};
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
  if (state_ == State::adopting) return running<Extend>().deadline(now);
  if (setup_.give_up_at) also(*setup_.give_up_at);
  if (state_ == State::attempting) also(answers_until_ ? *answers_until_ : running<Attempt>().deadline());
  if (state_ == State::queued) also(claim_.wait->deadline(now));
  if (state_ == State::confirming) also(running<Extend>().deadline(now));
  if (state_ == State::backing_off) also(retry_at_);
  return at;
}

// ---- after a failed attempt. A *single try* is a call that does not wait if another client has the lock

namespace {

// How long a single try waits for the remaining nodes after a majority has refused it. It waits as long as
// the attempt has taken so far, within these limits.
constexpr Micros kMinWait{1000};
constexpr Micros kMaxWait{50000};
// If the votes are split, a single try waits until some client has the lock, but no longer than this. The
// clients with the other votes may have died. Then nobody gets the lock until their keys expire.
constexpr Micros kUndecided{1000000};

// When two nodes' clocks disagree, the guard discards the votes in flight while it finds out which one is wrong. One bad
// node must not fail a call (rule I3), so even a single try repeats such an attempt. The bad node
// may be disputed with each of the others in turn.
constexpr Round kMaxTryRounds{4};
bool was_discarded(const Votes& votes) {
  const int possible = (votes.tally().granted() | votes.tally().pending()).count();
  const bool lacks_votes = votes.reason() == ErrorCode::no_quorum || votes.reason() == ErrorCode::settling;
  return lacks_votes && possible + votes.count(Cause::unverified) >= votes.tally().quorum();
}

}  // namespace

// Returns true while a single try waits for more answers, although a majority has refused it.
//
// Clients that try at the same moment may split the votes, so that a majority refuses each of them. If all of
// them gave up, nobody would do the job that the lock protects.
//
// So a single try gives up only if certainly no node voted for it. To find that out, it waits for the
// remaining nodes. If one of them may have voted for it, the call joins the queue, and waits until some
// client has the lock. At least one of the clients has a vote, so at least one of them continues.
bool Acquisition::waits_for_more_answers(Instant now) {
  const Attempt& attempt = running<Attempt>();
  const bool decided = !attempt.votes().tally().granted().empty() || claim_.write_set.unanswered().empty();
  if (!setup_.once || !setup_.queue || setup_.attempt_only) return false;
  if (attempt.reason() != ErrorCode::contended || decided) return false;
  const Micros as_long = std::clamp(elapsed(attempt.t0(), now), kMinWait, kMaxWait);
  if (!answers_until_) answers_until_ = sooner(now + as_long, attempt.deadline(), now);
  return !passed(*answers_until_, now);
}

void Acquisition::fail_attempt(ErrorCode why, Instant now, Actions& out) {
  last_error_ = why;
  const bool votes_shared = setup_.queue && !setup_.attempt_only && why == ErrorCode::contended &&
                            !claim_.write_set.touched().empty();
  const bool is_repeated =
      !setup_.attempt_only && claim_.last < kMaxTryRounds && was_discarded(running<Attempt>().votes());
  const bool tries_again = votes_shared || is_repeated;
  if (setup_.once && tries_again && !retrying_)
    setup_.give_up_at = sooner(now + kUndecided, running<Attempt>().deadline(), now);
  const bool too_late = gives_up(now);
  if ((setup_.once && !tries_again) || is_hopeless(why) || too_late) return fail(why, now, out);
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

// ---- waiting in the nodes' queue, under one token. A call that gives up the token joins again under a new one

void Acquisition::join_queue(const Event& event, Instant now, Actions& out) {
  state_ = State::queued;
  claim_.first = next(claim_.last);
  if (arrival_ == kNoArrival) arrival_ = event.arrival;
  QueueWait::Setup setup;
  setup.nodes = setup_.nodes;
  // A key that is handed over to us lives no longer than a queue entry, which is 4 s. If this process dies,
  // the other clients wait only that long.
  setup.key_ttl = std::min(setup_.ttl, QueueWait::kEntryTtl);
  setup.fenced = setup_.fenced;
  setup.max_ttl = setup_.max_ttl;
  setup.arrival = arrival_;
  setup.take_free = take_free_;
  setup.yielded_to = yielded_to_;
  setup.soon = setup_.once;
  setup.sharing = setup_.sharing;
  const Fencing proposed = setup_.fenced ? proposal(event.wall) : kNoFencing;
  claim_.wait = QueueWait(setup, claim_.token, proposed, event.nodes, claim_.first, now, out);
  claim_.last = claim_.wait->last_round();
  claim_.write_set = WriteSet();
  claim_.sent(setup_.nodes, QueueWait::kEntryTtl, now);  // a queue entry can become a key
}

void Acquisition::after_queue(Instant now, Actions& out) {
  const QueueWait& wait = *claim_.wait;
  claim_.last = wait.last_round();
  const bool won = wait.outcome() == QueueWait::Outcome::won;
  if (!won && wait.votes().tally().verdict() == Verdict::lost) {
    last_error_ = wait.votes().reason();
    if (last_error_ == ErrorCode::denied) return go_on_without_queue(now, out);
    if (is_hopeless(last_error_)) return fail(last_error_, now, out);
    // `wrong_type` means that the key holds data of another program, not a lock. A single try (`once`) does
    // not wait for other holders, nor until such data is gone. So it fails.
    const int foreign = wait.votes().count(Cause::wrong_type);
    if (setup_.once && foreign > setup_.nodes - quorum_of(setup_.nodes))
      return fail(ErrorCode::no_quorum, now, out);
  }
  if (setup_.once && !won && wait.somebody_has_it(now)) return fail(ErrorCode::contended, now, out);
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

// A key that was handed over lives for at most 4 s. If the validity certainly stays above the caller's `min_validity`
// until the watchdog extends it, the lease is granted at once. Otherwise the keys are first extended to a full ttl.
void Acquisition::after_hand_over(Instant now, Actions& out) {
  claim_.fencing = claim_.wait->fencing();
  claim_.share = claim_.wait->share();
  const Instant valid_until = term_.valid_until = claim_.wait->valid_until();
  const Micros left = remaining(valid_until, now);
  if (setup_.watchdog && left / 2 > Micros{setup_.min_validity}) {
    // Short critical sections need no extension. Longer ones get their full ttl soon, so that they survive a restart.
    constexpr Micros kShortSection{250000};
    const Micros delay = setup_.ttl > QueueWait::kEntryTtl ? std::min(left / 3, kShortSection) : left / 3;
    if (!win(valid_until, now + delay, now, now, out)) claim_.wait->ask_soon(now);
    return;
  }
  if (left <= kSignalMargin) return claim_.wait->ask_soon(now);
  state_ = State::confirming;
  claim_.last = next(claim_.last);
  round_.emplace<Extend>(setup_.nodes, claim_.token, setup_.ttl, valid_until, claim_.last, now, out,
                         Kept{claim_.share, claim_.fencing, setup_.max_ttl});
  claim_.sent(setup_.nodes, setup_.ttl, now);
}

void Acquisition::after_confirming(Instant now, Actions& out) {
  const Extend& round = running<Extend>();
  if (round.outcome() == Extend::Outcome::pending) return;
  const bool extended = round.outcome() == Extend::Outcome::extended;
  if (extended && win(round.valid_until(), round.t0() + Micros{setup_.ttl} / 3, round.t0(), now, out)) return;
  last_error_ = extended ? ErrorCode::too_slow : round.reason();
  if (last_error_ == ErrorCode::lost) last_error_ = ErrorCode::contended;
  queue_again(HandOver::ours, now, out);
}

// Gives up the current token, and continues to wait at the same position under a new one. `removal` decides
// what happens to the old token's keys. HandOver::ours gives them to the next client in the queue.
// HandOver::nobody only deletes them. Use it if another client holds the lock. A node may have given us its
// key only because it lost the holder's key in a restart. The holder will set its key again.
void Acquisition::queue_again(HandOver removal, Instant now, Actions& out) {
  const QueueWait& wait = *claim_.wait;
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
  retry_at_ = now + QueueWait::kHeartbeatUnsubscribed + Micros{static_cast<std::int64_t>(jitter_ % kSpread)};
}

// Called if nodes gave us different permits, so that none of these permits has a majority. Gives the permits
// up, and continues to wait at the same position after a random pause. During the pause, another client can
// collect a majority for one of them.
void Acquisition::queue_after_a_pause(Instant now, Actions& out) {
  last_error_ = ErrorCode::contended;
  arrival_ = claim_.wait->arrival();
  take_free_ = true;
  claim_.clean(HandOver::ours, setup_.ttl, out);
  pause(last_error_, kNoTimeLeft, now);
}

// Called if our votes do not win the lock, for example because too few nodes answer us. Other clients may
// reach more nodes. To let them go first, leave the queue, pause, and join it again at the end.
void Acquisition::queue_at_the_end(Instant now, Actions& out) {
  last_error_ = claim_.wait->votes().reason();
  arrival_ = kNoArrival;
  take_free_ = claim_.wait->possible_holder(now) == 0;
  claim_.clean(HandOver::ours, setup_.ttl, out);
  pause(last_error_, claim_.wait->votes().time_left(), now);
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
