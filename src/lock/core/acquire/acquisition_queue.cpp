// How an acquisition waits in the nodes' queue (docs/internals/waiting.md). Each wait has one token. A call
// that gives up the token joins again under a new one.
#include <algorithm>

#include "lock/core/acquire/acquisition.h"

namespace redlock::core {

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
  if (const auto seen = obstacle_in(wait.votes()); seen && !has_majority) obstacle_ = seen;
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
    const Micros delay = setup_.ttl > QueueWait::kEntryTtl ? std::min(left / 3, kShortSection) : left / 3;
    // Slow nodes may need all the time that is left for the extension.
    const bool is_urgent = left < Micros{std::min(setup_.ttl, QueueWait::kEntryTtl)} / 2;
    if (!win(valid_until, is_urgent ? now : now + delay, now, now, out)) claim_.wait->ask_soon(now);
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
  obstacle_ = Obstacle{ErrorCode::contended};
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
