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
  if (is_try()) try_limit_ = TryLimit(setup_.ttl, now);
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
      if (running<Attempt>().asks_after_probe(event.node, event.round, event.reply, out))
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

void Acquisition::on_wake(Instant now, Actions& out) {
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
  if (state_ == State::attempting) return on_stall(now, out);
  if (state_ == State::backing_off && passed(retry_at_, now)) await_token(out);
}

void Acquisition::wake_extension(Instant now, Actions& out) {
  running<Extend>().on_wake(now);
  claim_.sent_again(running<Extend>().ask_again(now, out), setup_.ttl, now);
}

std::optional<Obstacle> Acquisition::obstacle() const {
  return state_ == State::attempting ? obstacle_in(running<Attempt>().last_votes()) : obstacle_;
}

// A round that is not decided yet may already show that another client has the lock. The keys of a minority
// do not show that while the other nodes are late.
std::optional<Obstacle> Acquisition::obstacle_in(const Votes& votes) {
  const ErrorCode why = votes.reason();
  const bool is_contended = why == ErrorCode::contended;
  if (is_contended && votes.is_answered()) return Obstacle{};
  if (votes.tally().verdict() != Verdict::lost) return std::nullopt;
  if (!votes.awaits_late_nodes()) return Obstacle{why};
  return Obstacle{is_contended ? ErrorCode::too_slow : why, true};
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
  if (state_ == State::adopting) return running<Extend>().next_wake(now);
  if (is_try()) also(try_limit_.at(now));
  if (state_ == State::attempting) also(answers_until_ ? *answers_until_ : running<Attempt>().deadline());
  if (const auto repeat = latest<Attempt>().repeat_at(); repeat && state_ == State::attempting) also(*repeat);
  if (state_ == State::queued) also(claim_.wait->deadline(now));
  if (state_ == State::confirming) also(running<Extend>().next_wake(now));
  if (state_ == State::backing_off) also(retry_at_);
  return at;
}

}  // namespace redlock::core
