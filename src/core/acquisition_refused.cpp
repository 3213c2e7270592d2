// What a call does after a failed attempt to take the lock. A *single try* is a call that does not wait if
// another client has the lock. See acquisition.h. It is specified in docs/internals/protocol.md: "Acquire", steps 4 to
// 6; rules L2 and L5.
#include <algorithm>

#include "core/acquisition.h"

namespace redlock::core {
namespace {

// How long a single try waits for the remaining nodes after a majority has refused it. It waits as long as
// the attempt has taken so far, within these limits.
constexpr Micros kLeastWait{1000};
constexpr Micros kMostWait{50000};
// If the votes are split, a single try waits until some client has the lock, but no longer than this. The
// clients with the other votes may have died. Then nobody gets the lock until their keys expire.
constexpr Micros kUndecided{1000000};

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
  const Acquire& attempt = running<Acquire>();
  const bool decided = !attempt.votes().tally().granted().empty() || claim_.write_set.unanswered().empty();
  if (!setup_.once || !setup_.queue || setup_.attempt_only) return false;
  if (attempt.reason() != ErrorCode::contended || decided) return false;
  const Micros as_long = std::clamp(elapsed(attempt.t0(), now), kLeastWait, kMostWait);
  if (!answers_until_) answers_until_ = sooner(now + as_long, attempt.deadline(), now);
  return !passed(*answers_until_, now);
}

void Acquisition::fail_attempt(ErrorCode why, Instant now, Actions& out) {
  last_error_ = why;
  const bool votes_shared = setup_.queue && !setup_.attempt_only && why == ErrorCode::contended &&
                            !claim_.write_set.touched().empty();
  if (setup_.once && votes_shared)
    setup_.give_up_at = sooner(now + kUndecided, running<Acquire>().deadline(), now);
  const bool too_late = gives_up(now);
  if ((setup_.once && !votes_shared) || is_hopeless(why) || too_late) return fail(why, now, out);
  claim_.clean(removal(), setup_.ttl, out);
  if (setup_.queue && why == ErrorCode::contended) {
    claim_.queued = true;
    take_free_ = false;
    return await_token(out);
  }
  retrying_ = true;
  pause(why, running<Acquire>().last_votes().time_left(), now);
}

// Decides which client gets the keys of the failed attempt. If another client has a majority, it holds the
// lock, and nobody gets our keys. They are on nodes that may have lost the holder's key in a restart, and the
// holder will set its key again. Without such a holder, the first client in the queue gets our keys, because
// they may have kept it from winning.
HandOver Acquisition::removal() const {
  const int refused = running<Acquire>().votes().count(Cause::held);
  const bool has_majority = refused > setup_.nodes - quorum_of(setup_.nodes);
  return setup_.queue && !has_majority ? HandOver::ours : HandOver::not_queued;
}

}  // namespace redlock::core
