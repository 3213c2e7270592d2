// The limits are stated here again, so that a mistake in the core cannot hide itself.
#include "tests/model/sim/clients/cohort_checker.h"

#include <algorithm>

#include "lock/core/base/ttl.h"
#include "tests/support/verify/validity.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

void CohortChecker::granted(const Call& call, const client::Granted& lease, const Clocks& clocks) {
  const auto [found, is_first] = cohorts_.try_emplace(lease.token);
  Cohort& cohort = found->second;
  if (is_first) {
    check_first(call, lease, clocks);
    cohort.last_member = calls_;
    cohort.formed = clocks.latest;
    cohort.first_validity = core::remaining(lease.valid_until, clocks.latest);
  } else {
    passed_on_.insert(cohort.holder.number);
    if (call.options.fencing) ++fenced_passes_;
    check_bounds(cohort, call);
    check_former_holder(cohort, clocks);
    check_options(cohort, call, lease);
    check_validity(cohort, call, lease, clocks);
  }
  cohort.holder = call;
  cohort.granted = clocks.earliest;
  cohort.secrecy = client::TokenIs::revealed;
}

void CohortChecker::extends(Token token) {
  if (const auto found = cohorts_.find(token); found != cohorts_.end()) found->second.is_extended = true;
}

void CohortChecker::releases(Token token, client::TokenIs secrecy, bool at_once, core::Instant now) {
  Cohort& cohort = cohorts_[token];
  cohort.secrecy = secrecy;
  cohort.at_once = at_once;
  cohort.released = now;
}

void CohortChecker::told(std::uint64_t call, const char* what) {
  if (passed_on_.contains(call))
    violation_(std::string("L4: a former holder was told of its successor's ") + what);
}

// The request may have been made for another call, which has given up.
void CohortChecker::check_first(const Call& call, const client::Granted& lease, const Clocks& clocks) {
  const AcquireOptions& asked = call.options;
  const Micros left = core::remaining(lease.valid_until, clocks.latest);
  if (left > std::min(core::ttl_of(asked), asked.max_hold.value_or(core::ttl_of(asked))))
    violation_("S14: a lease lasts longer than its caller asked for");
  if (asked.fencing != (lease.fencing != core::kNoFencing))
    violation_("S14: a lease has a fencing token unless its caller asked for one");
}

void CohortChecker::check_bounds(const Cohort& cohort, const Call& next) {
  if (next.number > cohort.last_member) violation_("L8: a lease passed to a call that began after the grant");
  if (core::passed(cohort.formed + Micros{20ms}, cohort.released))
    violation_("L8: a lease was passed on more than 20 ms after the grant");
}

void CohortChecker::check_former_holder(const Cohort& cohort, const Clocks& clocks) {
  if (cohort.secrecy == client::TokenIs::revealed) violation_("S14: a revealed token was passed on");
  if (!cohort.at_once &&
      !core::passed(cohort.granted + Micros{cohort.holder.options.min_hold}, clocks.latest))
    violation_("S8: a lease was passed on during its minimum hold time");
}

void CohortChecker::check_options(const Cohort& cohort, const Call& next, const client::Granted& lease) {
  const AcquireOptions& former = cohort.holder.options;
  if (cohort.holder.sharing != core::Sharing::exclusive || next.sharing != core::Sharing::exclusive)
    violation_("S14: a lease passed from or to a call for a share");
  if (core::ttl_of(next.options) != core::ttl_of(former) || cohort.is_extended)
    violation_("S14: a passed lease has keys with another TTL than its caller asked for");
  if (next.options.value.view() != former.value.view())
    violation_("S14: a passed lease has the value of its former holder");
  if (next.options.fencing != (lease.fencing != core::kNoFencing))
    violation_("S14: a passed lease has a fencing token unless its caller asked for one");
}

void CohortChecker::check_validity(const Cohort& cohort, const Call& next, const client::Granted& lease,
                                   const Clocks& clocks) {
  const AcquireOptions& asked = next.options;
  if (asked.max_hold && core::remaining(lease.valid_until, clocks.latest) > Micros{*asked.max_hold})
    violation_("S14: a passed lease lasts longer than its max_hold");
  Micros least = asked.watchdog ? cohort.first_validity / 2
                                : Micros{core::ttl_of(asked)} - 2 * verify::drift(core::ttl_of(asked));
  if (asked.max_hold) least = std::min<Micros>(least, *asked.max_hold);
  if (core::remaining(lease.valid_until, clocks.earliest) < least)
    violation_("S14: a lease was passed on with too little validity");
}

}  // namespace redlock::sim
