// Computes when the command of `redlock run` must be ended. Reads no clock, so that tests can check each
// bound.
#include "cli/settings/end_plan.h"

#include <fmt/format.h>

#include "redlock/duration.h"

namespace redlock::cli {

namespace {

using std::chrono::milliseconds;

// The least and the largest time between SIGKILL and the end of the lease. Even a loaded machine ends a
// process within some milliseconds, so more than half a second would be wasted.
constexpr milliseconds kMinMargin{10};
constexpr milliseconds kMaxMargin{500};
// The shortest lease for `redlock run`. With a shorter one, a busy machine cannot end the command in time.
constexpr milliseconds kMinValidity{100};

}  // namespace

expected<EndPlan, std::string> make_end_plan(milliseconds ttl, std::optional<milliseconds> max_hold,
                                             std::optional<milliseconds> grace, std::string_view ttl_origin) {
  const bool held_shorter = max_hold && *max_hold < ttl;
  const milliseconds validity = held_shorter ? *max_hold : ttl;
  const std::string_view option = held_shorter ? "--max-hold" : ttl_origin;
  if (validity < kMinValidity)
    return unexpected<std::string>(fmt::format("{}: {} is too short for 'redlock run'; the minimum is {}",
                                               option, format_duration(validity),
                                               format_duration(kMinValidity)));
  EndPlan plan;
  plan.kill_margin = std::clamp(validity / 20, kMinMargin, kMaxMargin);
  plan.grace = grace.value_or(validity / 10);
  const milliseconds max_grace = validity / 2 - plan.kill_margin;
  if (plan.grace > max_grace)
    return unexpected<std::string>(fmt::format("--grace: {} is too long for {} {}; the maximum is {}",
                                               format_duration(plan.grace), option, format_duration(validity),
                                               format_duration(max_grace)));
  return plan;
}

}  // namespace redlock::cli
