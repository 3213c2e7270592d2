#include "tests/model/sim/routine/routine.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/ttl.h"
#include "tests/model/sim/agents/agent_workload.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;

Swarm Swarm::draw_routine(std::uint64_t seed, bool with_agents) {
  Dice dice(seed ^ 0x2007171EULL);
  Swarm s;
  s.is_routine = s.guard = s.wait_queue = s.nodes_in_step = s.refused_fails_fast = s.kill_leftovers = true;
  s.agents = with_agents;
  const int sizes[] = {1, 3, 3, 3, 3, 5};
  s.nodes = dice.pick(sizes);
  s.processes = s.calls_per_actor = 0;
  const Millis ttls[] = {1s, 3s, 10s, 10s};
  s.ttl_low = dice.pick(ttls);
  s.ttl_high = s.max_ttl = dice.chance(200000) ? 30s : 10s;
  s.grace = 12s;
  s.faults_stop = s.routine_turn() * (dice.chance(300000) ? 2 : 1);
  s.delay_min = 50us;
  s.delay_max = 200us;
  s.reconnect_max = 100ms;
  s.hand_over_max = s.subscribe_max = 1ms;
  s.timer_late_max = 100us;
  s.backlog = 16384;
  s.fenced_per_million = !with_agents && dice.chance(300000) ? 500000 : 0;
  return s;
}

// In the second turn, a majority may need the node that has failed over in the first.
Swarm Swarm::draw_upkeep(std::uint64_t seed, bool with_agents) {
  Swarm s = draw_routine(seed, with_agents);
  s.has_upkeep = true;
  s.nodes = seed % 2 == 0 ? 1 : 3;
  s.faults_stop = s.routine_turn() * (s.nodes == 1 ? 1 : 2);
  return s;
}

Routine::Routine(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
                 std::function<Instance()> start_instance)
    : world_(world),
      observer_(observer),
      start_instance_(std::move(start_instance)),
      dice_(world.dice_for(World::Luck::fault, 0, 6)),
      network_(world, servers) {}

// The first service holds a lease throughout, and is never redeployed. The others are idle in between.
void Routine::plan() {
  const Swarm& swarm = world_.swarm;
  if (!swarm.is_routine) return;
  const std::vector<Micros> events = network_.plan();
  services_.resize(static_cast<std::size_t>(dice_.between(2, 3)));
  for (std::size_t service = 0; service < services_.size(); ++service) deploy(service);
  const Millis leader_ttl = dice_.coin() ? swarm.ttl_low : swarm.ttl_high;
  arrive(0, 1ms, {*LockName::make("leader"), {.ttl = leader_ttl}}, swarm.faults_stop - 1s);
  // An idle client learns only from its next call that it is connected to a former master.
  for (Micros at = 8s; swarm.has_upkeep && at < swarm.faults_stop; at += 8s)
    for (std::size_t service = 0; service < services_.size(); ++service)
      arrive(service, at, {*LockName::make("tick" + std::to_string(++names_)), {.ttl = swarm.ttl_high}}, 1ms);

  for (const Micros event : events) {
    if (dice_.chance(300000)) {
      const std::size_t service = 1 + dice_.below(services_.size() - 1);
      world_.queue.at(event + dice_.between(-400ms, 1s), [this, service] { deploy(service); });
    }
    plan_traffic(event + dice_.between(-400ms, 200ms));
    if (dice_.coin()) plan_traffic(event + (dice_.coin() ? dice_.between(0s, 2s) : 10s));
  }
}

void Routine::deploy(std::size_t service) {
  Instance* const old = std::exchange(services_[service], &instances_.emplace_back(start_instance_()));
  services_[service]->started = world_.queue.now();
  if (old == nullptr) return;
  old->is_retired = true;
  old->process->post(world_.queue.now(), [this, old] { close_if_drained(*old); });
}

// It exits without waiting for the nodes that its releases have not reached.
void Routine::close_if_drained(Instance& instance) {
  if (!instance.is_retired || instance.busy > 0) return;
  if (instance.agent == nullptr) instance.process->client().close();
  world_.queue.after(1s, [&instance] { instance.process->die(); });
}

void Routine::plan_traffic(Micros at) {
  using Kind = Traffic::Kind;
  const Kind kinds[] = {Kind::own_names, Kind::own_names, Kind::own_names, Kind::own_names, Kind::pairs,
                        Kind::readers,   Kind::permits,   Kind::few_names, Kind::few_names};
  Traffic traffic{.kind = dice_.pick(kinds), .id = ++names_};
  if (world_.swarm.agents) traffic.kind = dice_.coin() ? Kind::own_names : Kind::few_names;
  for (auto left = dice_.between(1, 3); left > 0; --left) traffic.options.push_back(draw_options(at));
  const bool is_contended = traffic.kind == Kind::few_names;
  const bool is_heavy = dice_.chance(world_.swarm.agents || is_contended ? 100000 : 300000);
  traffic.hold_max = is_heavy ? 50ms : 2 * world_.swarm.ttl_low;

  const auto requests =
      is_heavy ? dice_.between(30, traffic.kind == Kind::pairs ? 100 : 200) : dice_.between(2, 20);
  const Micros gap =
      dice_.coin() ? 0us : dice_.between(200ms, is_contended && !is_heavy ? 10s : 1s) / requests;
  const bool has_one_service = traffic.kind == Kind::permits || (!is_contended && dice_.chance(800000));
  const std::size_t service = dice_.below(services_.size());
  for (auto left = requests; left > 0; --left, at += dice_.between(0us, 2 * gap))
    if (at < world_.swarm.faults_stop)
      arrive(has_one_service ? service : dice_.below(services_.size()), at, draw_request(traffic),
             dice_.skewed(traffic.hold_max));
}

// Most waits are near the round trip, and some are too short.
AcquireOptions Routine::draw_options(Micros at) {
  const Swarm& swarm = world_.swarm;
  AcquireOptions options;
  options.ttl = dice_.coin() ? swarm.ttl_low : swarm.ttl_high;
  options.fencing = dice_.chance(swarm.fenced_per_million);
  const Millis trip = std::chrono::ceil<Millis>(network_.round_trip({at, at + 1s}));
  const Millis waits[] = {0ms,      trip / 2 + 1ms, trip + 25ms, trip * 3 / 2 + 25ms, 2 * trip + 25ms,
                          5 * trip, 250ms,          1s};
  if (dice_.chance(900000)) options.wait = dice_.pick(waits);
  return options;
}

core::LockRequest Routine::draw_request(const Traffic& traffic) {
  using Kind = Traffic::Kind;
  const auto named = [](const char* kind, auto number) {
    return *LockName::make(kind + std::to_string(number));
  };
  core::LockRequest request{named("order", ++names_), traffic.options[dice_.below(traffic.options.size())]};
  if (traffic.kind == Kind::pairs) request.all = {request.name, named("order", ++names_)};
  if (traffic.kind == Kind::few_names) {
    request.name = named("job", dice_.below(2));
    if (traffic.id % 2 == 0 && !world_.swarm.agents && dice_.chance(800000))
      request.sharing = core::Sharing::readers;
  }
  if (traffic.kind == Kind::readers || traffic.kind == Kind::permits) {
    request.name = named("shared", traffic.id);
    request.sharing = traffic.kind == Kind::readers ? core::Sharing::readers : core::permits(250);
  }
  return request;
}

void Routine::arrive(std::size_t service, Micros at, const core::LockRequest& request, Micros hold) {
  world_.queue.at(at, [this, service, hold, request = std::make_shared<core::LockRequest>(request)] {
    Instance& instance = *services_[service];
    Process& process = *instance.process;
    ++instance.busy;
    process.post(world_.queue.now(), [this, request, hold, &instance, &process] {
      calls_.push_back({process.name(), *request, instance.started, world_.queue.now()});
      world_.trace(process.truth(), process.name(), "ACQUIRES", request->name.str(), "wait ms",
                   request->options.wait.value_or(-1ms).count(), "fenced", request->options.fencing);
      instance.agent != nullptr ? take(instance, calls_.back(), hold)
                                : acquire(instance, calls_.back(), hold);
    });
  });
}

void Routine::end(Instance& instance, RoutineCall& call) {
  call.ended = instance.process->truth();
  if (!call.agent_error.empty()) call.ended += 2 * Millis{core::ttl_of(call.request.options)};
  --instance.busy;
  close_if_drained(instance);
}

// A long queue of long holders would outlast the simulation.
Micros Routine::end_of_hold(const RoutineCall& call, Micros hold) const {
  return call.answered + (call.answered < world_.swarm.faults_stop + 30s ? hold : 0us);
}

// ---- the library

void Routine::acquire(Instance& instance, RoutineCall& call, Micros hold) {
  Process& process = *instance.process;
  const core::LockRequest& request = call.request;
  const auto tokens = std::make_shared<std::vector<Token>>();
  const auto done = [&, this, tokens, hold](const expected<client::Granted, Error>& grant) {
    call.answered = process.truth();
    if (!grant) {
      world_.trace(call.answered, process.name(), "FAILED", request.name.str(), grant.error().detail);
      call.error = grant.error().code;
      return end(instance, call);
    }
    call.is_granted = true;
    tokens->assign(grant->tokens().begin(), grant->tokens().end());
    for (std::size_t i = 0; i < tokens->size(); ++i)
      observer_.granted(process, request.names()[i].str(),
                        {grant->call, (*tokens)[i], grant->valid_until, grant->fencing, {}},
                        request.options.min_validity, request.sharing);
    process.post(end_of_hold(call, hold), [&, this, tokens, lease = grant->call] {
      for (const Token token : *tokens) observer_.release_called(process, token);
      process.client().release(lease, [&, this](Released, const client::Reports&) { end(instance, call); });
    });
  };

  client::LeaseEvents events;
  events.extended = [this, &process, tokens](core::Instant end) {
    for (const Token token : *tokens) observer_.extended(process, token, end);
  };
  events.lost = [this, &call](const Error&) {
    observer_.violation("L9: " + call.who + " has lost " + call.request.name.str());
  };
  if (!process.acquire(request, done, std::move(events)))
    observer_.violation("L10: " + call.who + " has refused a call");
}

// ---- clients of agents

void Routine::take(Instance& instance, RoutineCall& call, Micros hold) {
  command(instance, call, verify::Command::Kind::take, [&, this, hold](bool is_granted) {
    call.answered = instance.process->truth();
    call.is_granted = is_granted;
    is_granted ? keep(instance, call, end_of_hold(call, hold)) : end(instance, call);
  });
}

// Extends the lock as a watchdog does, and releases it at `until`.
void Routine::keep(Instance& instance, RoutineCall& call, Micros until) {
  using Kind = verify::Command::Kind;
  Process& process = *instance.process;
  const Micros from = process.truth();
  const Micros next = std::min(from + Millis{core::ttl_of(call.request.options)} / 4, until);
  process.post(next, [&, this, from, next, until] {
    observer_.held_by_outsider(call.request.name.str(), from, process.truth());
    command(instance, call, next == until ? Kind::release : Kind::extend,
            [&, this, next, until](bool is_held) {
              if (!is_held && call.agent_error.empty())
                observer_.violation("A1: " + call.who + " has lost " + call.request.name.str());
              is_held&& next != until ? keep(instance, call, until) : end(instance, call);
            });
  });
}

void Routine::command(Instance& instance, RoutineCall& call, verify::Command::Kind kind,
                      std::function<void(bool)> then) {
  const auto position = std::ranges::find(calls_, &call, [](const RoutineCall& one) { return &one; });
  const std::string value = std::to_string(position - calls_.begin());
  keeper::Program program = program_for({kind, call.who, call.request.name.str(), value, value},
                                        core::ttl_of(call.request.options));
  instance.agent->start(std::move(program), [&, this, kind, then = std::move(then)](
                                                const keeper::Reply& reply, auto /*good_until*/) {
    AgentHistory::Entry entry{{kind}};
    note_answer(entry, reply);
    world_.trace(instance.process->truth(), call.who, "ANSWER", kind, call.request.name.str(),
                 entry.command.answer, entry.error);
    call.agent_error = entry.error;
    then(entry.command.answer == verify::Command::Answer::yes);
  });
}

bool Routine::idle() const {
  return std::ranges::all_of(instances_, [](const Instance& instance) {
    return instance.is_retired ? !instance.process->alive() : instance.busy == 0;
  });
}

RoutineResult Routine::check() {
  RoutineResult result = check_routine(calls_, network_, world_.swarm);
  result.calls = calls_.size();
  for (std::string& violation : result.violations) observer_.violation(std::move(violation));
  return result;
}

}  // namespace redlock::sim
