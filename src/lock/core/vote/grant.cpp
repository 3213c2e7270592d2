// Decides whether a lock is won. It is specified in docs/internals/protocol.md: "Acquire", steps 2 and 3;
// "Fencing tokens"; rules S2, S5 and S6. For keys that were handed over, see docs/internals/waiting.md, "The
// hand-over", step 4.
#include "lock/core/vote/grant.h"

#include <algorithm>

#include "lock/core/vote/quorum.h"

namespace redlock::core {

Grant check_grant(const CountedVotes& votes, Micros min_validity, Instant now) {
  Grant grant;
  const int quorum = quorum_of(votes.nodes);
  if (votes.counted.count() < quorum) return grant;
  grant.valid_until = votes.ends != nullptr ? votes.ends->kth_largest(votes.counted, quorum, now) : votes.end;
  if (votes.counters != nullptr) {
    grant.fencing = votes.counters->token(quorum);
    grant.stored = votes.counters->reached(grant.fencing);
    if (grant.stored.count() < quorum) {
      grant.state = Grant::State::not_stored;
      return grant;
    }
  }
  const bool in_time = remaining(grant.valid_until, now) > std::max(min_validity, Micros{0});
  grant.state = in_time ? Grant::State::won : Grant::State::too_short;
  return grant;
}

bool lasts_long_enough(Instant valid_until, Micros min_validity, Instant now) {
  return remaining(valid_until, now) > std::max(min_validity, kSignalMargin);
}

}  // namespace redlock::core
