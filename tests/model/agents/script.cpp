#include "tests/model/agents/script.h"

#include <algorithm>
#include <utility>

#include "tests/model/agents/stored_lock.h"

namespace redlock::agents {
namespace {

using namespace std::chrono_literals;

sim::Swarm faultless(int nodes) {
  sim::Swarm swarm;
  swarm.nodes = nodes;
  swarm.agents = swarm.guard = swarm.wait_queue = swarm.refused_fails_fast = true;
  swarm.delay_min = swarm.delay_max = swarm.hand_over_max = swarm.subscribe_max = 1ms;
  swarm.reconnect_max = 100ms;
  swarm.backlog = 1000;
  swarm.faults_stop = 24h;
  return swarm;
}

std::string text_of(const keeper::Reply& reply) {
  if (reply.is_error(keeper::WireError::max_ttl)) return "MAXTTL";
  if (reply.is_error()) return "error";
  if (reply == keeper::Reply::nil()) return "nil";
  return reply.text.empty() ? std::to_string(reply.number) : reply.text;
}

}  // namespace

Script::Script(int nodes, bool keeps_trace) : world_(1, faultless(nodes), keeps_trace) {
  for (int i = 0; i < nodes; ++i)
    servers_.push_back(std::make_unique<sim::Server>(world_, i, sim::SkewedClock{1h, 0}));
}

int Script::start_agent(std::optional<core::Millis> wrong_max_ttl) {
  const int id = static_cast<int>(agents_.size());
  std::vector<int> list;
  std::vector<std::string> names;
  for (const auto& server : servers_)
    names.push_back("node" + std::to_string(list.emplace_back(server->index())));
  Agent& agent = agents_.emplace_back();
  agent.process = std::make_unique<sim::Process>(world_, observer_, servers_, list, id);
  if (wrong_max_ttl) agent.process->settings.max_ttl = *wrong_max_ttl;
  agent.process->start(names);
  agent.keeper.emplace(
      agent.process->client(), [](const std::string& value) { return value; }, [](const auto&...) {});
  agent.operations.emplace(agent.keeper->nodes, agent.keeper->locks);
  agent.process->before_death = [&agent] { agent.keeper->nodes.close(); };
  wait(100ms);
  return id;
}

void Script::stop_agents() {
  for (Agent& agent : agents_) agent.process->die();
}

std::shared_ptr<bool> Script::begin_to_stop(int agent) {
  auto has_stopped = std::make_shared<bool>(false);
  at(agent).process->post(world_.queue.now(),
                          [=, this] { at(agent).keeper->locks.stop([=] { *has_stopped = true; }); });
  return has_stopped;
}

core::Micros Script::terminate(int agent) {
  const core::Micros began = world_.queue.now();
  const auto has_stopped = begin_to_stop(agent);
  wait_until([&] { return *has_stopped; });
  at(agent).process->die();
  return world_.queue.now() - began;
}

Script::Pending Script::send(int agent, keeper::Arguments command) {
  auto pending = std::make_shared<std::string>();
  const keeper::Program program{
      {command.at(1)}, 0, [command](keeper::Transaction& keys) { return keys.execute(command); }};
  at(agent).process->post(world_.queue.now(), [=, this] {
    at(agent).operations->start(
        program, [pending](const keeper::Reply& reply, auto /*good_until*/) { *pending = text_of(reply); });
  });
  return pending;
}

std::string Script::await(const Pending& reply) {
  wait_until([&] { return !reply->empty(); });
  return *reply;
}

Script::Pending Script::acquire(int agent) {
  auto state = std::make_shared<std::string>();
  at(agent).process->post(world_.queue.now(), [=, this] {
    const auto granted = [=, this](const auto& lease) {
      *state = lease ? "held" : "error";
      if (lease) at(agent).call = lease->call;
    };
    const auto lost = [state](const Error& /*why*/) { *state = "lost"; };
    at(agent).call = at(agent)
                         .process->client()
                         .acquire({*LockName::make("n"), {.ttl = 10s, .wait = 1h}}, granted, {{}, lost})
                         .value();
  });
  return state;
}

void Script::release(int agent) {
  at(agent).process->post(world_.queue.now(),
                          [=, this] { at(agent).process->client().release(at(agent).call, nullptr); });
}

Script::Pending Script::ask_for_lease(int agent, core::Millis ttl, bool disconnects) {
  auto state = std::make_shared<std::string>();
  sim::Process& process = *at(agent).process;
  keeper::Leases& leases = at(agent).keeper->leases;
  const auto done = [state, disconnects, &process, &leases](const auto& lease) {
    *state = "error";
    if (lease && *lease)
      *state = process.truth() <= process.clocks().when((*lease)->valid_until) ? "held" : "expired";
    if (disconnects) leases.end(0);
  };
  process.post(world_.queue.now(), [&leases, ttl, done] {
    leases.acquire(0, {{*LockName::make("n")}, {.ttl = ttl, .wait = 0ms}}, done);
  });
  return state;
}

void Script::disconnect(int agent) {
  at(agent).process->post(world_.queue.now(), [=, this] { at(agent).keeper->leases.end(0); });
}

void Script::preempt_agents(core::Micros longest) {
  world_.swarm.preempt_per_million = 50'000;
  world_.swarm.preempt_max = longest;
}

void Script::delay_requests(int agent, int node, core::Micros time) {
  at(agent).process->partition(node, world_.queue.now() + time, true, false);
}

void Script::delay_replies(int agent, int node, core::Micros time) {
  at(agent).process->partition(node, world_.queue.now() + time, false, true);
}

void Script::reject_new_keys(int node, bool rejects) {
  server(node).rejects = [rejects](int /*process*/, const core::Request& request) {
    const auto value = core::value_request(request);
    return rejects && value && value->sets_key;
  };
}

Token Script::owner(int node) {
  const auto& keys = server(node).redis().keys(world_.queue.now());
  return keys.contains(kKey) ? keys.at(kKey).owner : Token{};
}

core::Millis Script::ttl(int node) {
  if (owner(node) == Token{}) return 0ms;
  const sim::RedisModel& redis = server(node).redis();
  return std::chrono::ceil<core::Millis>(redis.data.keys.at(kKey).expires -
                                         redis.clock.read(world_.queue.now()));
}

void Script::execute(int node, const core::Request& request) {
  server(node).redis().execute(world_.queue.now(), request, kKey);
}

void Script::promise_to_another(int node, Token token) {
  const core::ValueRequest promise{.token = token,
                                   .step = core::ValueRequest::Step::promise,
                                   .version = {{1, 0, 0}, 0},
                                   .max_ttl = world_.swarm.max_ttl};
  server(node).redis().execute_value(world_.queue.now(), promise, kKey);
}

void Script::store_long_lock(core::Millis ttl) {
  for (const auto& one : servers_) agents::store_long_lock(one->redis(), world_.queue.now(), ttl);
}

void Script::wait_until(const std::function<bool()>& condition, int line) {
  const core::Micros limit = world_.queue.now() + 1min;
  while (!condition())
    if (world_.queue.now() > limit || !world_.queue.run_one()) return expect(false, line);
}

void Script::expect(bool condition, int line) {
  if (!condition) failed_lines.push_back(line);
}

keeper::Arguments set_nx(const char* value, core::Millis ttl) {
  return {"SET", "n", value, "NX", "PX", std::to_string(ttl.count())};
}

int holder(Script& s, core::Millis ttl) {
  const int agent = s.start_agent();
  s.expect(s.ask(agent, set_nx("a", ttl)) == "OK");
  s.wait(1ms);
  return agent;
}

}  // namespace redlock::agents
