#include "tests/model/sim/clients/flood.h"

#include <string>
#include <utility>
#include <variant>

#include "lock/core/vote/quorum.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

namespace {

constexpr Micros kFloodBegins = 1s;
constexpr Micros kMeasuredFor = 3s;          // at the end of the flood
constexpr int kMinPercent = 80;              // of the nodes' capacity that must go to served calls
constexpr int kMinPercentWithNewcomer = 50;  // it takes the others' queue for the round trip at first
constexpr int kMinPercentGranted = 50;       // of the grants that the capacity allows
constexpr Micros kRecovery = 500ms;          // after the last call of the flood has timed out

}  // namespace

Swarm Swarm::draw_flood(std::uint64_t seed) {
  Swarm s = draw_overload(seed);
  s.overload = false;
  s.service_time = Dice(seed ^ 0xF100DULL).between(1000us, 2500us);
  s.faults_stop = 16s;
  s.backlog = 16384;
  return s;
}

Flood::Flood(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
             std::function<Process&()> add_process)
    : world_(world),
      observer_(observer),
      servers_(servers),
      add_process_(std::move(add_process)),
      dice_(world.dice_for(World::Luck::fault, 0, 4)) {}

void Flood::plan() {
  if (!world_.swarm.is_flood()) return;
  const Kind kinds[] = {Kind::exclusive, Kind::exclusive, Kind::tries,
                        Kind::readers,   Kind::permits,   Kind::pairs};
  const core::Millis waits[] = {500ms, 500ms, 3000ms};
  kind_ = dice_.pick(kinds);
  wait_ = dice_.pick(waits);
  const auto services = dice_.between(1, dice_.chance(200000) ? 20 : 4);
  // Twenty processes send seconds of work before a reply shows each of them the overload.
  ends_ = services <= 4 ? 8s : 12s;
  load_ = dice_.between(2, 4);
  leader_ttl_ = services == 1 ? 1s : services <= 4 ? 4s : 10s;
  Dice twists = world_.dice_for(World::Luck::fault, 0, 7);
  const Twist all[] = {Twist::none, Twist::none, Twist::batch, Twist::outage, Twist::newcomer};
  twist_ = twists.pick(all);
  // The initial limits of many clients add up to more than a TTL, once their calls no longer time out.
  if (is_batch() && services > 4) twist_ = Twist::none;
  // After an outage, the nodes also execute the lost requests and their removals.
  if (twist_ == Twist::outage && services > 2) twist_ = Twist::batch;
  if (twist_ == Twist::newcomer) ends_ += 2s;
  if (services == 1 && twists.coin()) leader_ttl_ = twists.coin() ? 4s : 10s;
  if (twist_ == Twist::outage) leader_ttl_ = std::max<core::Millis>(leader_ttl_, 4s);
  if (is_batch() && kind_ == Kind::tries) kind_ = Kind::exclusive;
  const bool has_slow_node = dice_.chance(300000);
  mixes_waits_ = dice_.chance(300000);
  if (dice_.chance(250000))
    for (std::size_t node = 0; node < servers_.size(); ++node) {
      const Micros distance = dice_.between(1ms, 30ms);
      world_.routes.push_back({distance / 2, distance});
    }
  world_.trace(world_.queue.now(), "flood of kind", kind_, "services", services, "load", load_, "wait ms",
               wait_.count(), "leader ttl ms", leader_ttl_.count(), "slow node", has_slow_node, "twist",
               twist_);

  for (const auto& server : servers_) server->service_time = world_.swarm.service_time;
  for (std::size_t i = 0; i < servers_.size(); ++i)
    servers_[i]->on_executed = [this, node = core::node_at(static_cast<int>(i))](int, const Flight& flight,
                                                                                 const Answer&) {
      count_release(node, flight.request);
    };
  if (has_slow_node) {
    servers_.front()->service_time *= 2;
    world_.queue.at(ends_, [this] { servers_.front()->service_time /= 20; });
  }

  gap_at_capacity_ = time_per_order() * services;
  for (int service = 0; service < services; ++service) plan_service(add_process_(), kFloodBegins);
  if (twist_ != Twist::newcomer) return;
  world_.queue.at(2500ms, [this] {
    Process& process = add_process_();
    newcomer_ = &process;
    plan_service(process, world_.queue.now());
  });
}

void Flood::plan_service(Process& process, Micros from) {
  process.post(std::max(world_.queue.now(), from / 2), [this, &process] {
    for (const core::Millis ttl : {leader_ttl_, 2 * leader_ttl_, core::Millis{30s}})
      call(process, {new_name(), {.ttl = ttl}}, ends_ + wait_);
  });
  if (twist_ == Twist::outage) plan_outage(process);
  if (!is_batch()) {
    plan_orders(process, from, ends_, gap_at_capacity_ / load_);
    if (&process == newcomer_) return;  // the others use a third of the capacity afterwards
    return plan_orders(process, ends_, ends_ + wait_ + 2 * kRecovery, gap_at_capacity_ * 3);
  }
  process.post(from, [this, &process] {
    for (auto left = ends_ / gap_at_capacity_; left > 0; --left) call(process, draw_order(), 1ms);
  });
}

void Flood::plan_outage(Process& process) {
  static constexpr Micros kBegins = kFloodBegins + 300ms;
  world_.queue.at(kBegins, [this, &process] {
    for (int node = 0; node < world_.swarm.nodes; ++node)
      process.partition(node, kBegins + 100ms, true, true);
    for (const auto& server : servers_)
      for (const auto& connection : std::vector(server->connections())) connection->sever(false);
  });
}

bool Flood::is_measured(Micros at) const {
  return at >= ends_ - kMeasuredFor && at < ends_;
}

// Each lock is acquired and released. A pair also raises one fencing counter to that of the other.
Micros Flood::time_per_order() const {
  const int for_a_pair = world_.swarm.fenced_per_million > 0 ? 5 : 4;
  return world_.swarm.service_time * (kind_ == Kind::pairs ? for_a_pair : 2);
}

LockName Flood::new_name() {
  return *LockName::make("order" + std::to_string(++names_));
}

core::LockRequest Flood::draw_order() {
  const core::Millis wait = is_batch() ? 60s : mixes_waits_ && dice_.coin() ? 400ms : wait_;
  core::LockRequest request{new_name(), {.wait = wait, .fencing = world_.swarm.fenced_per_million > 0}};
  if (kind_ == Kind::tries) request.options.try_timeout = std::exchange(request.options.wait, 0ms);
  if (kind_ == Kind::readers) request.sharing = core::Sharing::readers;
  if (kind_ == Kind::permits) request.sharing = core::permits(2);
  if (kind_ == Kind::pairs) request.all = {request.name, new_name()};
  return request;
}

void Flood::plan_orders(Process& process, Micros from, Micros until, Micros mean_gap) {
  for (Micros at = from; at < until; at += dice_.between(1us, 2 * mean_gap))
    process.post(at, [this, &process] { call(process, draw_order(), 1ms); });
}

void Flood::call(Process& process, const core::LockRequest& request, Micros hold) {
  const auto tokens = std::make_shared<std::vector<Token>>();
  const auto done = [=, this, &process,
                     began = process.truth()](const expected<client::Granted, Error>& grant) {
    const Micros now = process.truth();
    if (!grant) {
      --busy_;
      // A newcomer's connections wait behind the flood, so its first calls find the nodes unreachable.
      if (&process == newcomer_ && now < ends_ - kMeasuredFor) return;
      return check_failure(grant.error().code,
                           request.options.try_timeout.value_or(request.options.wait.value_or(wait_)), began,
                           now);
    }
    if (is_measured(now)) ++served_;
    if (is_measured(now) && &process == newcomer_) ++newcomer_served_;
    tokens->assign(grant->tokens().begin(), grant->tokens().end());
    for (std::size_t i = 0; i < tokens->size(); ++i)
      observer_.granted(process, request.names()[i].str(),
                        {grant->call, (*tokens)[i], grant->valid_until, grant->fencing, {}},
                        request.options.min_validity, request.sharing);
    process.post(now + hold, [this, &process, tokens, lease = grant->call] {
      for (const Token token : *tokens) observer_.release_called(process, token);
      releases_.try_emplace(tokens->front());
      process.client().release(lease, nullptr);
      --busy_;
    });
  };

  client::LeaseEvents events;
  events.extended = [this, &process, tokens](core::Instant end) {
    for (const Token token : *tokens) observer_.extended(process, token, end);
  };
  events.lost = [this, &process](const Error&) {
    observer_.violation("L9: load alone has ended a lease of " + process.name());
  };
  if (process.acquire(request, done, std::move(events))) ++busy_;
}

void Flood::count_release(core::Node node, const core::Request& request) {
  const auto release = releases_.find(core::token_of(request));
  if (release == releases_.end() || !std::holds_alternative<core::RemoveRequest>(request)) return;
  release->second.add(node);
  if (release->second.count() < core::quorum_of(world_.swarm.nodes)) return;
  releases_.erase(release);
  if (is_measured(world_.queue.now())) ++released_;
}

void Flood::check_failure(ErrorCode why, Micros wait, Micros began, Micros now) {
  const auto report = [&](const std::string& rule) {
    observer_.violation(rule + ": a call of " + verify::seconds(began) + " for a free lock failed with " +
                        std::string(to_string(why)) + " at " + verify::seconds(now));
  };
  if (why != ErrorCode::too_slow) report("L13");
  if (std::chrono::abs(now - began - wait) > 5ms) report("L2");
  if (is_batch() || began > ends_ + wait_ + kRecovery) report("L14");
}

void Flood::check() {
  if (!world_.swarm.is_flood()) return;
  // A release is about half of a call's work. Behind a long queue, the nodes execute it seconds after the
  // grant.
  const auto percent = 100 * (served_ + released_) * time_per_order() / 2 / kMeasuredFor;
  world_.trace(world_.queue.now(), "flood served percent", percent);
  // A batch must be served within its wait instead. Removals are repeated for a TTL after a broken
  // connection.
  if (percent < (newcomer_ != nullptr ? kMinPercentWithNewcomer : kMinPercent) && !is_batch())
    observer_.violation("L14: the served calls used " + std::to_string(percent) + "% of the nodes' capacity");
  if (100 * served_ * time_per_order() / kMeasuredFor < kMinPercentGranted && !is_batch())
    observer_.violation("L14: the nodes granted only " + std::to_string(served_) + " calls");
  if (newcomer_ != nullptr && newcomer_served_ == 0) observer_.violation("L14: the new process got no locks");
}

}  // namespace redlock::sim
