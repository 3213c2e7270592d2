#include "lock/core/lease/cohort.h"

#include <algorithm>

namespace redlock::core {

// The cohort takes only as many tokens as it has members, from the top of the range. So a token stays close
// to the time of its grant.
Cohort::Cohort(const LocalWaiters& waiters, const FencingRange& tokens, Instant now)
    : last_order_(waiters.last_order),
      until_(now + kDuration),
      tokens_{std::max(tokens.first, tokens.last - static_cast<Fencing>(waiters.count)), tokens.last} {}

bool Cohort::admits(const Successor& next, const SessionSetup& held, Instant now) const {
  if (next.order > last_order_ || passed(until_, now)) return false;
  if (next.setup.sharing != Sharing::exclusive || next.setup.ttl != held.ttl) return false;
  return !next.setup.fenced || !tokens_.empty();
}

Fencing Cohort::take_fencing_token(const SessionSetup& holder) {
  return holder.fenced ? tokens_.first++ : kNoFencing;
}

}  // namespace redlock::core
