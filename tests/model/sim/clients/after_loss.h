// What a simulated holder does after it has been told of a loss. Normally it stops at once. With `sim_run
// --breaks` it first finishes a long write, for which it relies on the validity that it was promised (S4).
#pragma once

#include <vector>

#include "tests/model/sim/clients/observer.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

inline void stop_after_loss(const Swarm& swarm, Observer& observer, Process& process, client::CallId lease,
                            const std::vector<Token>& tokens) {
  for (const Token token : tokens) observer.lost(process, token);
  const auto stop = [&observer, &process, lease, tokens] {
    for (const Token token : tokens) observer.stopped(process, token);
    process.client().release(lease, nullptr);
  };
  if (!swarm.has_breaks) return stop();
  process.post(process.truth() + core::Micros{swarm.ttl_high} / 2, stop);
}

}  // namespace redlock::sim
