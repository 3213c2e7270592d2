#include "tests/model/sim/routine/routine_network.h"

#include <algorithm>

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

constexpr Micros kMaxDowntime = 3s;

}  // namespace

// Each turn has one maintenance event, and lasts until its node votes again.
std::vector<Micros> RoutineNetwork::plan() {
  const Swarm& swarm = world_.swarm;
  longest_ = std::min<Micros>(300ms, swarm.ttl_low / 8);
  nodes_.resize(servers_.size());
  world_.routes.resize(servers_.size());
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    servers_[node]->service_time = 20us;
    set_route(node, 0us, draw_route());
  }

  std::vector<Micros> events;
  Micros at = 0s;
  for (Micros turn = 0s; turn < swarm.faults_stop; turn += swarm.routine_turn()) {
    if (swarm.has_upkeep && turn == 0s)
      plan_upkeep(events.emplace_back(dice_.between(1s, 3s)));
    else if (nodes_.size() >= 3 && dice_.chance(850000))
      plan_maintenance(events.emplace_back(turn + dice_.between(1s, 3s)));
    at = std::max(at, turn);
    for (auto left = dice_.between(1, 3); left > 0; --left) {
      events.push_back(at += dice_.between(500ms, 3s));
      at = dice_.chance(300000) ? plan_stall(at) : plan_change(at);
    }
  }
  for (std::size_t node = 0; node < nodes_.size(); ++node) set_route(node, swarm.faults_stop, {});
  return events;
}

World::Route RoutineNetwork::draw_route() {
  const Micros scales[] = {200us, 2ms, longest_ / 8, longest_ / 2, longest_ / 2};
  const Micros scale = dice_.pick(scales);
  const Micros longest = dice_.between(scale / 2, scale);
  return {dice_.coin() ? longest : dice_.between(0us, longest), longest};
}

void RoutineNetwork::set_route(std::size_t node, Micros at, World::Route route) {
  nodes_[node].changes.push_back({at, route});
  world_.queue.at(at, [this, node, route] {
    world_.trace(world_.queue.now(), "node", node, "is away by us", route.shortest.count(), "to",
                 route.longest.count());
    world_.routes[node] = route;
  });
}

// The latency changes at once, or gradually. Returns when it has changed.
Micros RoutineNetwork::plan_change(Micros at) {
  const int steps = dice_.coin() ? 1 : 30;
  const Micros pause = dice_.between(5ms, 50ms);
  const bool is_common = dice_.coin();
  const World::Route common = draw_route();
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    const World::Route from = nodes_[node].changes.back().route;
    const World::Route to = is_common ? common : draw_route();
    for (int step = 1; step <= steps; ++step)
      set_route(node, at + pause * (step - 1),
                {from.shortest + (to.shortest - from.shortest) * step / steps,
                 from.longest + (to.longest - from.longest) * step / steps});
  }
  return at + pause * steps;
}

Micros RoutineNetwork::plan_stall(Micros at) {
  const Micros length = dice_.between(10ms, std::min<Micros>(600ms, world_.swarm.ttl_low / 8));
  stalls_.push_back({at, at + length});
  for (const auto& server : servers_) world_.queue.at(at, [&server, length] { server->stop(length); });
  return at + length;
}

void RoutineNetwork::plan_maintenance(Micros at) {
  enum class Event : std::uint8_t { hang, restart, empty_restart, failover, failback };
  const Event events[] = {Event::hang,          Event::hang,     Event::restart,
                          Event::empty_restart, Event::failover, Event::failback};
  const Event event = dice_.pick(events);
  const Micros length = dice_.between(1ms, event == Event::hang ? 3 * kMaxDowntime : kMaxDowntime);
  const std::size_t first = dice_.below(nodes_.size());
  const std::size_t count = event == Event::hang && dice_.coin() ? nodes_.size() / 2 : 1;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t node = (first + i) % nodes_.size();
    const Micros back = at + (event == Event::hang ? length + 1s : world_.swarm.routine_turn() - 3s);
    nodes_[node].absences.push_back({event == Event::failover ? at - 1s : at, back});
    Server& server = *servers_[node];
    if (event == Event::failover)
      world_.queue.at(at - dice_.skewed(1s), [&server] { server.attach_replica(), server.save(); });
    world_.queue.at(at, [&server, event, length] {
      switch (event) {
        case Event::hang:
          return server.stop(length);
        case Event::restart:
          return server.crash(length, Server::Memory::kept);
        case Event::empty_restart:
          return server.crash(length, Server::Memory::none);
        case Event::failover:
          return server.crash(length, Server::Memory::old);
        case Event::failback:
          return server.demote(length, nullptr);
      }
    });
  }
}

// One of three nodes fails over behind its name. The only node has a stale Sentinel, and its clock is set
// back in one step or in many. Neither may cost anything.
void RoutineNetwork::plan_upkeep(Micros at) {
  const std::size_t node = dice_.below(nodes_.size());
  Server& server = *servers_[node];
  if (nodes_.size() > 1) {
    nodes_[node].absences.push_back({at, at + world_.swarm.routine_turn() - 3s});
    return world_.queue.at(at,
                           [&server, lag = dice_.between(1ms, kMaxDowntime)] { server.switch_over(lag); });
  }
  world_.queue.at(dice_.coin() ? 0us : at, [&server] { server.has_stale_sentinel = true; });
  const int steps = dice_.coin() ? 1 : 20;
  const Micros total = dice_.between(1ms, Micros{world_.swarm.max_ttl} / 60);
  const Micros pause = dice_.between(1ms, 300ms);
  for (int step = 0; step < steps; ++step)
    world_.queue.at(at + pause * step, [&server, by = total / steps] { server.step_clock(-by); });
}

// Messages stay in order, so a slow one also delays those that follow it on a faster route.
Micros RoutineNetwork::round_trip(const NodePlan& node, Period period) const {
  Micros delay{0};
  for (std::size_t i = 0; i < node.changes.size() && node.changes[i].at <= period.to; ++i) {
    const Micros longest = node.changes[i].route.longest;
    if (i + 1 == node.changes.size() || node.changes[i + 1].at + longest >= period.from)
      delay = std::max(delay, longest);
  }
  return 2 * (delay + world_.swarm.delay_max);
}

Micros RoutineNetwork::round_trip(Period period) const {
  std::vector<Micros> trips;
  for (const NodePlan& node : nodes_)
    if (!node.is_absent(period)) trips.push_back(round_trip(node, period));
  std::ranges::sort(trips);
  return trips.size() > nodes_.size() / 2 ? trips[nodes_.size() / 2] : round_trip_to_all(period);
}

Micros RoutineNetwork::round_trip_to_all(Period period) const {
  Micros longest{0};
  for (const NodePlan& node : nodes_) longest = std::max(longest, round_trip(node, period));
  return longest;
}

bool RoutineNetwork::NodePlan::is_absent(Period period) const {
  return std::ranges::any_of(absences, [&](const Period& absence) { return absence.overlaps(period); });
}

bool RoutineNetwork::lacks_a_node(Period period) const {
  return std::ranges::any_of(nodes_, [&](const NodePlan& node) { return node.is_absent(period); });
}

Micros RoutineNetwork::stalls(Period period) const {
  Micros total{0};
  for (const Period& stall : stalls_)
    if (stall.overlaps(period)) total += stall.to - stall.from;
  return total;
}

}  // namespace redlock::sim
