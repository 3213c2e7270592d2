// Extends, ends and releases a lease. It is specified in docs/internals/protocol.md: "Hold"; rules S2, S3,
// S8, S12, S14, S17, L4 and L9.
#include "lock/core/lease/held_lease.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "lock/core/vote/grant.h"

namespace redlock::core {
namespace {

// Returns the end of the minimum hold. If the keys would expire earlier, the watchdog extends them at once.
// The release would be too late: after a failover it reaches the new master, while the former one still
// votes.
Instant begin_min_hold(const SessionSetup& setup, LeaseTerm& term, Instant now) {
  const Instant end = now + Micros{setup.min_hold};
  if (setup.watchdog && !passed(end, term.valid_until)) term.extend_at = now;
  return end;
}

}  // namespace

HeldLease::HeldLease(const SessionSetup& setup, Claim claim, const LeaseTerm& term, Votes votes,
                     Extend extension, Instant now, LiveVotes live_votes)
    : setup_(setup),
      claim_(std::move(claim)),
      term_(term),
      votes_(std::move(votes)),
      extension_(std::move(extension)),
      live_votes_(std::move(live_votes)) {
  if (setup.min_hold > Millis{0}) keep_until_ = begin_min_hold(setup_, term_, now);
}

void HeldLease::step(const Event& event, Instant now, Actions& out) {
  if (event.kind == EventKind::reply) claim_.answered(event.node, event.round, event.reply);
  // If the process was stopped for a while, the lease may have ended meanwhile. So check that first, whatever
  // the event is.
  if (state_ != State::ended && is_over(now)) lose(out);
  if (state_ == State::ended) {
    if (event.kind == EventKind::extend)
      out.push_back({.kind = ActionKind::extend_failed, .error = ErrorCode::lost});
    return;
  }
  switch (event.kind) {
    case EventKind::reply:
      return on_reply(event, now, out);
    case EventKind::wake:
      return on_wake(now, out);
    case EventKind::extend:
      return on_extend(event.ttl, now, out);
    case EventKind::release:
      if (event.at_once) keep_until_ = now;
      return release(now, out);
    case EventKind::invalidate:
      return lose(out);
    case EventKind::hand_over:
      if (event.token == claim_.token) record_vote(event, event.reply, now);
      return;
    case EventKind::connected:
      if (!is_extending()) return;
      return claim_.sent_again(extension_.ask_reconnected(event.node, out), extension_.ttl(), now);
    case EventKind::subscribed:
    case EventKind::cancel:
    case EventKind::precede:
      return;
    case EventKind::begin:
    case EventKind::adopt:
    case EventKind::attempt:
      REDLOCK_ASSERT(!"a session cannot start an acquisition while it holds a lease");
  }
}

void HeldLease::join(const CommonLease& common, Instant now) {
  setup_.watchdog = common.watchdog;
  setup_.max_hold = common.max_hold;
  setup_.min_hold = common.min_hold;
  claim_.fencing = common.fencing;
  keep_until_ = begin_min_hold(setup_, term_, now);
  if (common.max_hold) term_.max_until = now + Micros{*common.max_hold};
  term_.limit();
}

void HeldLease::form_cohort(const LocalWaiters& waiters, Instant now) {
  if (setup_.sharing != Sharing::exclusive || claim_.adopted) return;
  cohort_ = Cohort(waiters, claim_.fencing_range, now);
  claim_.fencing = cohort_.take_fencing_token(setup_);
}

bool HeldLease::pass_on(const Successor& next, TokenIs token, bool at_once, Instant now) {
  if (token == TokenIs::revealed || state_ == State::ended) return false;
  if (!cohort_.admits(next, setup_, now) || !is_fresh_for(next.setup, now)) return false;
  if (must_keep(now) && !at_once) return false;
  LeaseTerm term = term_;
  term.valid_until = term.granted_until;
  term.max_until = next.setup.max_hold ? std::optional(now + Micros{*next.setup.max_hold}) : std::nullopt;
  term.limit();
  if (!lasts_long_enough(term.valid_until, next.setup.min_validity, now)) return false;
  term_ = term;
  const bool queue = setup_.queue;  // false if the nodes have refused the queue's commands
  setup_ = next.setup;
  setup_.queue = queue;
  claim_.fencing = cohort_.take_fencing_token(setup_);
  keep_until_ = begin_min_hold(setup_, term_, now);
  return true;
}

// Whether the grant is recent enough for the next caller. With a watchdog, the first extension must still lie
// ahead, so that it has time for retries. Without one, the caller counts on nearly its whole ttl, so the
// lease may have lost only as much again as the drift allowance.
bool HeldLease::is_fresh_for(const SessionSetup& next, Instant now) const {
  if (next.watchdog) return !passed(term_.extend_at, now);
  return remaining(term_.granted_until, now) >= Micros{next.ttl} - 2 * drift(next.ttl);
}

// When the votes of a round expire. None if the round asked for no votes, or is too old to be known.
std::optional<Instant> HeldLease::end_of_votes(Round round) const {
  if (round < claim_.first) return std::nullopt;
  if (round == extension_.round()) return vote_end(extension_.t0(), extension_.ttl());
  if (claim_.queued) return claim_.wait->end_of_votes(round);
  return round == claim_.first && !claim_.adopted ? std::optional(vote_end(votes_.t0(), setup_.ttl))
                                                  : std::nullopt;
}

// Votes that arrive after their round was decided can be renewed, too.
void HeldLease::record_vote(const Event& event, const Reply& vote, Instant now) {
  const bool is_for_our_share = vote.share == claim_.share || vote.share == Share::whole;
  if (const auto end = end_of_votes(event.round); end && is_for_our_share)
    live_votes_.record(event.node, vote, *end, now);
}

// A node that has lost data settles for longer than any vote lasts. So if it votes while our earlier vote is
// still valid, the key was deleted, and another client may have had the lock since.
void HeldLease::note_vanished_key(Node node, const Reply& reply, Instant now) {
  if (!reply.counted() || !live_votes_.is_valid(node, now)) return;
  if (reply.restored) deleted_.add(node);
  if (reply.kind == ReplyKind::held) replaced_.add(node);
}

bool HeldLease::has_vanished() const {
  return !deleted_.empty() && (deleted_ | replaced_).count() >= quorum_of(setup_.nodes);
}

void HeldLease::on_reply(const Event& event, Instant now, Actions& out) {
  const bool extends = event.round == extension_.round() && event.round > claim_.first;
  if (extends) note_vanished_key(event.node, event.reply, now);
  if (has_vanished()) return lose(out);

  const Reply reply = extends ? live_votes_.with_renewal(event.node, event.reply, now) : event.reply;
  record_vote(event, reply, now);
  if (event.round <= claim_.first && !claim_.adopted) return;
  const Extend::Outcome before = extension_.outcome();
  extension_.on_reply(event.node, event.round, reply, now);
  // An extension has no result if too many nodes fail. Late replies may still decide it, which
  // spares the nodes another request.
  if (extension_.outcome() != before) after_extension(now, out);
}

void HeldLease::on_wake(Instant now, Actions& out) {
  if (is_extending()) {
    extension_.on_wake(now);
    claim_.sent_again(extension_.ask_again(now, out), extension_.ttl(), now);
    after_extension(now, out);
  }
  if (caller_waits() && passed(answer_by_, now)) dismiss_caller(extension_.reason(), out);
  const bool is_due = watches() && passed(term_.extend_at, now);
  if (state_ != State::holding || !(is_due || lacks_keys())) return;
  const Millis hold_left =
      is_due && must_keep(now) ? std::chrono::ceil<Millis>(remaining(keep_until_, now)) : Millis{0};
  begin_extension(std::max(setup_.ttl, hold_left), State::background, now, out);
}

// The caller learns of slow nodes while it can still finish its work. Their replies extend the lease anyway.
void HeldLease::on_extend(Millis ttl, Instant now, Actions& out) {
  answer_by_ = now + wait_basis(std::max(ttl, setup_.ttl)) / 2;
  if (state_ == State::holding) return begin_extension(ttl, State::extending, now, out);
  REDLOCK_ASSERT(state_ == State::background && !waiting_extension_);
  waiting_extension_ = ttl;
}

void HeldLease::begin_extension(Millis ttl, State state, Instant now, Actions& out) {
  state_ = state;
  deleted_ = replaced_ = {};
  cohort_ = {};  // the keys may get a TTL that the next caller did not ask for
  claim_.last = next(claim_.last);
  extension_ = Extend(setup_.nodes, claim_.token, ttl, term_.valid_until, claim_.last, now, out,
                      {claim_.share, claim_.fencing, setup_.max_ttl});
  claim_.sent(setup_.nodes, ttl, now);
}

void HeldLease::after_extension(Instant now, Actions& out) {
  const bool by_caller = state_ == State::extending;
  switch (extension_.outcome()) {
    case Extend::Outcome::pending:
      return;
    case Extend::Outcome::lost:
      return lose(out);
    case Extend::Outcome::unknown:
      if (by_caller) out.push_back({.kind = ActionKind::extend_failed, .error = extension_.reason()});
      term_.extend_at = now + retry_after(setup_.ttl);
      break;
    case Extend::Outcome::extended:
      term_.valid_until = extension_.valid_until();
      term_.limit();
      // The caller may have extended the lease by less than the watchdog does. So the smaller ttl decides
      // when the watchdog extends it next.
      term_.extend_at = extension_.t0() + Micros{std::min(setup_.ttl, extension_.ttl())} / 3;
      out.push_back(
          {.kind = by_caller ? ActionKind::extended : ActionKind::auto_extended, .end = term_.valid_until});
      break;
  }
  state_ = State::holding;
  if (const auto ttl = std::exchange(waiting_extension_, std::nullopt))
    begin_extension(*ttl, State::extending, now, out);
}

void HeldLease::dismiss_caller(ErrorCode why, Actions& out) {
  out.push_back({.kind = ActionKind::extend_failed, .error = why});
  waiting_extension_.reset();
  state_ = State::background;
}

void HeldLease::lose(Actions& out) {
  end(out);
  out.push_back({.kind = ActionKind::lost, .error = ErrorCode::lost});
  // Hand the keys over, so that the next client in the queue need not wait until they expire.
  claim_.clean(setup_.queue ? HandOver::ours : HandOver::not_queued, setup_.ttl, out);
}

void HeldLease::release(Instant now, Actions& out) {
  end(out);
  claim_.clean(HandOver::ours_or_free, setup_.ttl, out);
  if (must_keep(now)) out.back().end = keep_until_;
}

bool HeldLease::must_keep(Instant now) const {
  return setup_.min_hold > Millis{0} && !passed(keep_until_, now);
}

// Ends the lease, and with it any extension in progress. The keys are removed next, so no extension may
// prolong them.
void HeldLease::end(Actions& out) {
  if (caller_waits()) dismiss_caller(ErrorCode::lost, out);
  state_ = State::ended;
}

bool HeldLease::is_over(Instant now) const {
  return remaining(term_.valid_until, now) <= kSignalMargin;
}

// True if the watchdog extends this lease. `max_hold` limits the whole duration of a lease. Once the lease
// ends at this limit, no extension can move its end, so the watchdog stops.
bool HeldLease::watches() const {
  return setup_.watchdog && !(term_.max_until && term_.valid_until == *term_.max_until);
}

// Returns how long the machine was suspended since the last extension. The boot clock counts that time, and
// the raw clock does not (time.h). So the result is how much the difference between the two clocks has grown.
// `extend_at` still has the difference at the last extension. `valid_until` may not: with max_hold, its two
// clock values may come from different instants.
Micros HeldLease::suspended(Instant now) const {
  constexpr Micros kMin{1000000};  // a smaller difference may come from the adjustment of one clock
  const Micros time = core::suspended(term_.extend_at, now);
  return is_over(now) && time >= kMin ? time : Micros{0};
}

std::optional<Instant> HeldLease::deadline(Instant now) const {
  if (state_ == State::ended) return std::nullopt;
  Instant end = term_.valid_until - kSignalMargin;
  if (caller_waits()) end = sooner(end, answer_by_, now);
  if (is_extending()) return sooner(end, extension_.next_wake(now), now);
  if (lacks_keys()) return now;
  return watches() ? sooner(end, term_.extend_at, now) : end;
}

}  // namespace redlock::core
