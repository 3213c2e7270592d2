// Decides when the command of `redlock run` gets SIGTERM and SIGKILL, so that none of its processes runs
// after the lease. Each signal is due when the validity of the lease falls to a fixed value. So an extension
// of the lease postpones both signals.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::cli {

struct EndPlan {
  std::chrono::milliseconds grace{0};        // between TERM and KILL
  std::chrono::milliseconds kill_margin{0};  // between KILL and the end of validity

  enum class Due { nothing, term, kill };

  [[nodiscard]] constexpr std::chrono::milliseconds term_at() const { return grace + kill_margin; }
  [[nodiscard]] constexpr Due due(std::chrono::milliseconds validity_left) const {
    if (validity_left <= kill_margin) return Due::kill;
    return validity_left <= term_at() ? Due::term : Due::nothing;
  }
};

// Plans the end of a command whose lease lives for `ttl`, or for `max_hold` if that is shorter. `grace` is
// the time between SIGTERM and SIGKILL, by default a tenth of the lease's validity.
//
// It is an error if `grace` is so long that SIGTERM would be due in the first half of the lease's validity.
// The watchdog extends the lease only after a third of the TTL. So a small delay of the extension would end a
// healthy command. The error is one line, and calls the TTL `ttl_origin`.
expected<EndPlan, std::string> make_end_plan(std::chrono::milliseconds ttl,
                                             std::optional<std::chrono::milliseconds> max_hold,
                                             std::optional<std::chrono::milliseconds> grace,
                                             std::string_view ttl_origin = "--ttl");

}  // namespace redlock::cli
