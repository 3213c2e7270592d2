// How an acquisition makes an attempt, and what it does after a failed one. A *try* is a call that
// does not wait if another client has the lock.
#include <algorithm>

#include "lock/core/acquire/acquisition.h"

namespace redlock::core {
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
// learn that the lock is held.
bool may_win_anew(const Votes& votes, NodeSet more, Instant now) {
  if (votes.tally().verdict() != Verdict::lost || votes.reason() == ErrorCode::contended) return false;
  const bool have_settled = votes.settles_in() >= Millis{0} && passed(votes.t0() + votes.settles_in(), now);
  const NodeSet spoiled = votes.with(Cause::unverified) | votes.with(Cause::disconnected);
  return have_settled || votes.may_win_with(more | spoiled | votes.with(Cause::held));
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
      if (may_have_votes() && waits_for_more_answers(std::clamp(took, kMinWait, kMaxWait), now)) return;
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
void Acquisition::on_stall(Instant now, Actions& out) {
  Attempt& attempt = running<Attempt>();
  if (const auto at = attempt.repeat_at(); !at || !passed(*at, now)) return;
  const bool goes_on = !is_try() || has_tries_left();
  if (goes_on && may_win_anew(attempt.votes(), {}, now)) return fail_attempt(attempt.reason(), now, out);
  const NodeSet failed = NodeSet::first(setup_.nodes) - claim_.write_set.touched();
  attempt.ask_again(failed, now, out);
  if (!failed.empty()) claim_.write_set.sent(failed, setup_.ttl, now);
}

bool Acquisition::has_tries_left() const {
  return is_try() && claim_.last < kMaxTryRounds;
}

void Acquisition::fail_attempt(ErrorCode why, Instant now, Actions& out) {
  const Votes& votes = running<Attempt>().last_votes();
  const bool may_win = may_win_anew(votes, votes.late(), now);
  obstacle_ = Obstacle{why, may_win || why == ErrorCode::too_slow};
  round_trip_ = elapsed(votes.t0(), now);
  if (is_try() && setup_.queue && why == ErrorCode::contended && !claim_.write_set.touched().empty()) {
    try_limit_.on_split_votes(votes, now);
    may_have_misled_ = votes.may_win_with(votes.late());
  } else if (has_tries_left() && may_win) {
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

}  // namespace redlock::core
