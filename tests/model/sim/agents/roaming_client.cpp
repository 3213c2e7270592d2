#include "tests/model/sim/agents/roaming_client.h"

#include <algorithm>
#include <cstdint>

#include "lock/core/base/ttl.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

constexpr std::uint64_t kRoamingConnection = 3000;  // the other workloads use smaller numbers
constexpr int kRoamingCalls = 6;

}  // namespace

RoamingClient::RoamingClient(World& world, LibraryHistory& history, const std::vector<Agent>& agents, int id)
    : world_(world),
      history_(history),
      agents_(agents),
      id_(id),
      dice_(world.dice_for(World::Luck::sharing, kRoamingConnection + static_cast<std::uint64_t>(id))) {}

void RoamingClient::think() {
  if (world_.calm() || ++calls_ > kRoamingCalls) return;
  world_.queue.at(world_.queue.now() + dice_.skewed(world_.swarm.think_max), [this] { begin(); });
}

void RoamingClient::begin() {
  const Swarm& swarm = world_.swarm;
  keeper::Leases::Request request{{*LockName::make("f")}};
  const std::uint64_t kind = dice_.below(5);
  if (kind == 0) request.sharing = core::permits(1);
  if (kind == 1) request.names.push_back(*LockName::make("g"));
  if (kind == 2) request.names = {*LockName::make("g")};
  request.options.ttl =
      std::max(core::Millis{dice_.between(swarm.ttl_low.count(), swarm.ttl_high.count())}, 60ms);
  request.options.wait = 2s;
  request.options.fencing = kind != 0 && swarm.in_order();
  const std::string id = "r" + std::to_string(id_) + "/" + std::to_string(calls_);
  repeat(std::make_shared<Call>(Call{id, request, world_.queue.now()}),
         static_cast<int>(dice_.between(2, 24)));
}

RoamingClient::Agent RoamingClient::choose_agent() {
  if (dice_.chance(150000)) agent_ = dice_.below(agents_.size());
  for (std::size_t tries = 0; tries < agents_.size() && !agents_[agent_].process->alive(); ++tries)
    agent_ = (agent_ + 1) % agents_.size();
  return agents_[agent_];
}

void RoamingClient::repeat(const SharedCall& call, int repetitions) {
  const Micros sent = world_.queue.now();
  const bool has_expired = !call->sections.empty() && history_.sections[call->sections.front()].until <= sent;
  if (repetitions == 0 || has_expired || call->is_over || world_.calm()) return end(*call);
  const Micros ttl{core::ttl_of(call->request.options)};
  world_.queue.at(sent + dice_.between(1us, ttl / 4), [=, this] { repeat(call, repetitions - 1); });
  const Agent agent = choose_agent();
  if (agent.is_released && call->sections.empty()) call->ticket.reset();
  if (agent.is_released && call->ticket) return;
  agent.process->post(
      sent + (dice_.chance(100000) ? dice_.skewed(ttl) : 0us), [=, this, ticket = call->ticket] {
        using State = keeper::Requests::State;
        const auto status = agent.requests->ask(kRoamingConnection, call->id, call->request, {}, ticket)
                                .value_or(keeper::Requests::Status{State::lost});
        const Micros now = agent.process->truth();
        world_.trace(now, agent.process->name(), "RESUME", call->id, status.state, status.token.low,
                     status.valid_for.count());
        if (dice_.chance(50000)) agent.requests->end(kRoamingConnection);
        if (call->is_over) return;
        if (status.state == State::held) return on_held(*call, status, sent, now);
        call->is_over = status.state != State::waiting && status.state != State::resuming;
      });
}

void RoamingClient::on_held(Call& call, const keeper::Requests::Status& status, Micros sent, Micros now) {
  // A frozen machine does not know how much time has passed.
  const Micros until = world_.swarm.freeze_every == 0us ? sent + status.valid_for : now;
  if (call.sections.empty()) {
    call.token = status.token;
    call.ticket = status.ticket;
    for (const LockName& name : call.request.names) {
      call.sections.push_back(history_.sections.size());
      history_.sections.push_back({name.str(), call.id, call.asked, now, until, status.fencing});
    }
  }
  for (const std::size_t at : call.sections)
    if (auto& section = history_.sections[at]; status.token == call.token && now < section.until)
      section.until = std::max(section.until, until);
}

// A client that falls silent relies on its last promise to the end.
void RoamingClient::end(Call& call) {
  call.is_over = true;
  think();
  if (dice_.chance(300000)) return;
  const Micros now = world_.queue.now();
  for (const std::size_t at : call.sections)
    history_.sections[at].until = std::min(history_.sections[at].until, now);
  const Agent agent = choose_agent();
  agent.process->post(now, [agent, name = call.request.names.front(), id = call.id, token = call.token] {
    agent.requests->cancel(name, id, [=](const auto& had) {
      if (!had.value_or(true) && token != Token{}) agent.leases->release(name, token, [](const auto&) {});
    });
  });
}

}  // namespace redlock::sim
