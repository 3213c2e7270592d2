// The clients of agent_workload.h that use REDLOCK.ACQUIRE.
#include <algorithm>

#include "tests/model/sim/agents/agent_workload.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

void AgentWorkload::acquire(std::size_t who) {
  const auto name =
      *LockName::make("n" + std::to_string(dice_.below(static_cast<std::uint64_t>(world_.swarm.names))));
  AcquireOptions options;
  options.ttl = std::max(world_.swarm.ttl_high, 60ms);
  options.wait = Millis{dice_.coin() ? 0 : dice_.between(1, 1000)};
  ++waiting_;
  keeper_.leases.acquire(who, {{name}, options}, [this, who, name](const auto& lease) {
    --waiting_;
    if (!lease || !*lease) return think(who);
    const Token token = (*lease)->token;
    world_.trace(process_.truth(), process_.name(), "LEASE", name.str(), token.high, token.low);
    leases_[token] = {name.str(), process_.truth(), process_.clocks().when((*lease)->valid_until),
                      process_.truth() - process_.own_time()};
    process_.post(process_.truth() + dice_.skewed(world_.swarm.hold_max), [this, who, name, token] {
      if (dice_.chance(250000)) {
        disconnect(who, token);
      } else {
        end_lease(token);
        keeper_.leases.release(name, token, [](const auto&) {});
      }
      think(who);
    });
  });
}

// An agent that is paused, or whose timers are late, reports a loss late. Its lease then counts only until
// its first validity ends, and not at all if the agent's clocks may have stood still.
void AgentWorkload::end_lease(Token token) {
  const auto lease = leases_.extract(token);
  if (!lease) return;
  const auto& [name, granted, sure, stalled] = lease.mapped();
  const Swarm& swarm = world_.swarm;
  const Micros now = process_.truth();
  const bool is_late = now - process_.own_time() > stalled || swarm.timer_lost_per_million > 0 ||
                       swarm.timer_late_max > core::kSignalMargin;
  Micros end = is_late ? std::min(now, sure) : now;
  if (swarm.freeze_every > 0us && now > process_.own_time()) end = granted;
  history_.exemptions.count(Exemption::stalled_agent, end < now ? 1 : 0);
  if (end > granted)
    history_.entries.push_back(
        {{verify::Command::Kind::hold, process_.name(), name, {}, {}, end - granted, granted, granted},
         {},
         false});
}

void AgentWorkload::disconnect(std::size_t who, Token token) {
  outlast_connection(token);
  is_disconnecting_ = true;
  keeper_.leases.end(who);
  is_disconnecting_ = false;
}

// The holder may not notice that its connection has ended, so it works on until its lease ends. A frozen
// machine does not know when that is.
void AgentWorkload::outlast_connection(Token token) {
  if (!leases_.contains(token)) return;
  const std::string name = leases_.at(token).name;
  end_lease(token);
  if (world_.swarm.freeze_every > 0us || !keeper_.leases.has(token)) return;
  const Micros now = process_.truth();
  const Micros end = process_.clocks().when(keeper_.leases.valid_until(token));
  if (end > now)
    history_.entries.push_back(
        {{verify::Command::Kind::hold, process_.name(), name, {}, {}, end - now, now, now}, {}, false});
}

}  // namespace redlock::sim
