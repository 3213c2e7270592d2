// Which TTL a lease needs if a majority of the nodes restart or fail over (docs/operate/runbook.md, "What
// maintenance costs"). `grace` is what the holder must wait for a former master, or 0.
#pragma once

#include <algorithm>
#include <string>

#include "lock/core/base/duration_text.h"
#include "lock/core/base/time.h"

namespace redlock::core {

// A planned failover takes about this long, until the client's writes are accepted again.
inline constexpr Millis kUsualDowntime{3000};

// A third of the TTL may have passed when the outage begins, and the holder needs time to reconnect and to
// repeat its extension. So only half of the TTL counts.
constexpr Millis ttl_to_survive(Millis downtime, Millis grace) {
  return 2 * (downtime + std::max(grace, Millis{1000}));
}
constexpr Millis survived_downtime(Millis ttl, Millis grace) {
  return std::max(ttl - ttl_to_survive(Millis{0}, grace), Millis{0}) / 2;
}

// For the message about a lease that such an event has ended.
inline std::string survival_advice(Millis ttl, Millis grace) {
  const Millis needed = ttl_to_survive(kUsualDowntime, grace);
  return "to survive restarts and failovers, use " +
         (ttl < needed ? "a TTL of at least " + duration_text(needed) : "a longer TTL") +
         " or more independent nodes; 'redlock doctor' shows what each event costs";
}

}  // namespace redlock::core
