// A long lock as an agent of version 0.8 has left it on a node. No agent grants one, but it must stay held,
// readable and releasable until it ends.
#pragma once

#include <chrono>
#include <string>

#include "tests/model/sim/nodes/redis_model.h"

namespace redlock::agents {

// Stores the lock "n" with the value "a", in a deployment with the default max_ttl.
inline void store_long_lock(sim::RedisModel& node, core::Micros truth, core::Millis ttl) {
  constexpr Token kOwner{9, 9};
  constexpr core::Millis kMaxTtl{30'000};
  const auto now = std::chrono::floor<core::Millis>(node.clock.read(truth));
  const core::Millis slack = ttl / 100 + core::Millis{52};
  const core::Millis rest = ttl + slack - kMaxTtl;
  const std::string body =
      "s " + std::to_string(rest.count()) + " " + std::to_string(slack.count()) + " 0 1 4294967297\na";
  const core::Millis end = now + kMaxTtl + rest;
  node.data.keys["lock:n"] = {kOwner, end};
  node.data.values[kOwner] = {{{}, now + kMaxTtl, {{}, 4}, body}, end + core::max_key_lifetime(kMaxTtl)};
}

}  // namespace redlock::agents
