#include "tests/model/sim/clients/contention.h"

#include <algorithm>
#include <utility>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

constexpr Micros kWork = 50ms;
constexpr core::Sharing kFourPermits = core::permits(4);
constexpr int kFrozenWaiters = 80;

}  // namespace

Swarm Swarm::draw_contention(std::uint64_t seed) {
  Dice dice(seed ^ 0xC0117E57ULL);
  Swarm s;
  const Contest contests[] = {Contest::hung_node, Contest::hung_node, Contest::long_holders,
                              Contest::frozen_host};
  s.contest = dice.pick(contests);
  s.nodes = dice.chance(s.contest == Contest::long_holders ? 250000 : 750000) ? 3 : 5;
  s.reverses_lists = dice.chance(300000);
  s.processes = 1;
  s.calls_per_actor = 0;
  s.faults_stop = s.contest == Contest::hung_node ? 6s : 17s;
  s.delay_min = 50us;
  s.delay_max = 2ms;
  s.reconnect_max = 100ms;
  s.hand_over_max = s.subscribe_max = s.timer_late_max = s.think_max = 1ms;
  s.backlog = 1000;
  s.guard = s.wait_queue = s.nodes_in_step = true;
  s.fenced_per_million = dice.chance(300000) ? 1000000 : 0;
  return s;
}

Contention::Contention(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
                       std::function<Process&()> add_process)
    : world_(world),
      observer_(observer),
      servers_(servers),
      add_process_(std::move(add_process)),
      dice_(world.dice_for(World::Luck::fault, 0, 1)) {}

void Contention::plan() {
  if (world_.swarm.contest == Swarm::Contest::hung_node) plan_hung_node();
  if (world_.swarm.contest == Swarm::Contest::long_holders) plan_long_holders();
  if (world_.swarm.contest == Swarm::Contest::frozen_host) plan_frozen_host();
}

// ---- what happens

void Contention::add_competitors() {
  for (auto i = dice_.between(8, 24); i > 0; --i) add({"permits", {"pool"}, kFourPermits});
  for (int i = 0; i < 6; ++i)
    add({"readers", {"table"}, i < 4 ? core::Sharing::readers : core::Sharing::exclusive});
  for (int i = 0; i < 4; ++i) add({"pairs", {"p" + std::to_string(i), "p" + std::to_string((i + 1) % 4)}});
}

void Contention::plan_hung_node() {
  add_competitors();
  for (int i = 0; i < 4; ++i) add({"exclusive", {"single"}});
  fault_at_ = dice_.between(Micros{500ms}, 1s);
  world_.queue.at(fault_at_, [this, node = dice_.below(servers_.size())] {
    servers_[node]->stop(world_.swarm.faults_stop - fault_at_);
  });
}

// The long holders get their locks from a bare majority, because they cannot reach the other nodes at first.
// Later, a node of that majority fails for longer than the TTL.
void Contention::plan_long_holders() {
  add_competitors();
  const Micros end = world_.swarm.faults_stop;
  const Role roles[] = {{"long", {"pool"}, kFourPermits, 500ms, end},
                        {"long", {"table"}, core::Sharing::readers, 500ms, end},
                        {"long", {"p0", "p1"}, core::Sharing::exclusive, 500ms, end}};
  const int quorum = world_.swarm.nodes / 2 + 1;
  for (const Role& role : roles) {
    Process& holder = add(role);
    world_.queue.at(role.begins, [this, &holder, quorum] {
      for (int node = 0; node < world_.swarm.nodes; ++node)
        if (holder.list()[static_cast<std::size_t>(node)] >= quorum)
          holder.partition(node, 1500ms, true, true);
    });
  }
  fault_at_ = dice_.coin() ? dice_.between(Micros{2s}, 5s) : Micros{5500ms};
  world_.queue.at(fault_at_, [this, hangs = dice_.coin(), left = end - fault_at_] {
    if (fault_at_ > 5s) check_spread();  // by now, each holder has extended its lease with all nodes in reach
    if (hangs) return servers_.front()->stop(left);
    servers_.front()->crash(left, Server::Memory::kept);
  });
}

void Contention::plan_frozen_host() {
  fault_at_ = dice_.between(Micros{4s}, 11s);
  add({"holder", {"job"}, core::Sharing::exclusive, 0us, fault_at_});
  const core::Sharing kinds[] = {core::Sharing::exclusive, core::Sharing::exclusive, kFourPermits};
  const core::Sharing sharing = dice_.pick(kinds);
  for (int i = 0; i < kFrozenWaiters; ++i) {
    Process& waiter = add({"frozen", {"job"}, sharing, dice_.between(Micros{200ms}, 2s)});
    world_.queue.at(fault_at_, [this, &waiter] { waiter.pause(world_.swarm.faults_stop - fault_at_); });
  }
  add({"live", {"job"}, sharing, 3s});
}

// ---- the callers

Process& Contention::add(Role role) {
  Caller& caller = callers_.emplace_back(Caller{&add_process_(), std::move(role)});
  caller.process->post(caller.role.begins, [this, &caller] { acquire(caller); });
  return *caller.process;
}

void Contention::acquire(Caller& caller) {
  if (world_.calm()) return;
  Process& process = *caller.process;
  core::LockRequest request{*LockName::make(caller.role.names.front()), {}};
  request.options.fencing = world_.swarm.fenced_per_million > 0;
  request.sharing = caller.role.sharing;
  if (caller.role.names.size() > 1)
    for (const std::string& name : caller.role.names) request.all.push_back(*LockName::make(name));
  client::LeaseEvents events;
  events.extended = [this, &caller](core::Instant end) {
    for (const Token token : caller.tokens) observer_.extended(*caller.process, token, end);
  };
  events.lost = [this, &caller](const Error&) {
    for (const Token token : std::exchange(caller.tokens, {})) observer_.lost(*caller.process, token);
    observer_.violation("L11: one failed node ended the lease of " + caller.process->name());
    --busy_;
  };
  const auto done = [this, &caller](const expected<client::Granted, Error>& result) {
    if (result) return on_granted(caller, *result);
    observer_.violation("L5: the call of " + caller.process->name() + " failed");
    --busy_;
  };
  world_.trace(process.truth(), process.name(), "ACQUIRES", caller.role.names.front());
  if (process.acquire(request, done, std::move(events))) ++busy_;
}

void Contention::on_granted(Caller& caller, const client::Granted& grant) {
  Process& process = *caller.process;
  caller.lease = grant.call;
  caller.tokens.assign(grant.tokens().begin(), grant.tokens().end());
  for (std::size_t i = 0; i < caller.tokens.size(); ++i)
    observer_.granted(process, caller.role.names[i],
                      {grant.call, caller.tokens[i], grant.valid_until, grant.fencing, {}}, 0ms,
                      caller.role.sharing);
  const Micros now = process.truth();
  if (now >= fault_at_ && !world_.calm()) grants_[caller.role.group].push_back(now);
  process.post(std::max(now + kWork, caller.role.holds_until), [this, &caller] { release(caller); });
}

void Contention::release(Caller& caller) {
  if (caller.tokens.empty()) return;
  for (const Token token : std::exchange(caller.tokens, {})) observer_.release_called(*caller.process, token);
  caller.process->client().release(caller.lease, nullptr);
  --busy_;
  if (caller.role.holds_until == 0us) acquire(caller);
}

// ---- checks

void Contention::check() {
  if (world_.swarm.contest == Swarm::Contest::frozen_host) {
    // The entries last for 4 s. Then the live waiter asks, 2 ms later for each entry before its own.
    check_stalls("live", 4s + 2ms * kFrozenWaiters + 30ms);
  }
  if (world_.swarm.contest != Swarm::Contest::hung_node) return;
  for (const char* group : {"permits", "exclusive", "readers", "pairs"}) check_stalls(group, 1s);
  const std::size_t permits = grants_["permits"].size();
  const std::size_t exclusive = grants_["exclusive"].size();
  world_.trace(world_.queue.now(), "grants of permits", permits, "and of the exclusive lock", exclusive);
  if (permits < 3 * exclusive)
    observer_.violation("L5: four permits were granted " + std::to_string(permits) +
                        " times, and an exclusive lock " + std::to_string(exclusive) + " times");
}

void Contention::check_spread() {
  for (const Caller& caller : callers_) {
    if (caller.role.holds_until == 0us) continue;
    for (std::size_t i = 0; i < caller.tokens.size(); ++i) {
      const std::pair<std::string, Token> lock{"lock:" + caller.role.names[i], caller.tokens[i]};
      const auto has_it = [&](const std::unique_ptr<Server>& server) {
        const auto stored = server->redis().live_tokens(world_.queue.now());
        return std::find(stored.begin(), stored.end(), lock) != stored.end();
      };
      if (!std::all_of(servers_.begin(), servers_.end(), has_it))
        observer_.violation("L11: the lease of " + lock.first + " has not spread to all nodes");
    }
  }
}

void Contention::check_stalls(const std::string& group, Micros limit) {
  std::vector<Micros> times = grants_[group];
  times.push_back(world_.swarm.faults_stop);
  Micros last = fault_at_;
  for (const Micros at : times) {
    if (at - last >= limit)
      observer_.violation("L5: no grant to the group '" + group + "' from " + verify::seconds(last) + " to " +
                          verify::seconds(at));
    last = at;
  }
}

}  // namespace redlock::sim
