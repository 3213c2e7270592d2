#include "tests/model/sim/clients/overload.h"

#include <set>
#include <string>
#include <utility>

#include "lock/core/base/ttl.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;

Swarm Swarm::draw_overload(std::uint64_t seed) {
  Dice dice(seed ^ 0x0FE410ADULL);
  Swarm s;
  s.overload = true;
  s.nodes = dice.chance(700000) ? 3 : 5;
  s.processes = 1;
  s.calls_per_actor = 0;
  s.has_rush = seed % 8 == 0;
  s.faults_stop = s.has_rush ? 25s : 5s;
  const Micros delays[] = {50us, 500us, 2ms};
  s.delay_min = dice.pick(delays);
  s.delay_max = s.delay_min + 500us;
  s.reconnect_max = 10ms;
  s.hand_over_max = s.timer_late_max = 100us;
  s.subscribe_max = s.think_max = 1ms;
  s.backlog = 1000;
  s.guard = s.wait_queue = s.nodes_in_step = true;
  s.strict_order = dice.chance(200000);
  s.fenced_per_million = dice.chance(300000) ? 1000000 : 0;
  return s;
}

Overload::Overload(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
                   std::function<Process&()> add_process)
    : world_(world),
      observer_(observer),
      servers_(servers),
      add_process_(std::move(add_process)),
      dice_(world.dice_for(World::Luck::fault, 0, 2)) {}

void Overload::plan() {
  if (!world_.swarm.overload) return;
  using Kind = Sale::Kind;
  using Fault = Sale::Fault;
  const Kind kinds[] = {Kind::alike,   Kind::alike,   Kind::different, Kind::like_an_agent,
                        Kind::permits, Kind::readers, Kind::pairs,     Kind::carts};
  const Fault faults[] = {Fault::none,      Fault::none,      Fault::slow_holder,  Fault::slow_holder,
                          Fault::hung_node, Fault::slow_node, Fault::hung_majority};
  const int loads[] = {2, 2, 2, 10, 10, 10, 10, 50};
  sale_.kind = dice_.pick(kinds);
  const Kind of_several[] = {Kind::pairs, Kind::transfers, Kind::bundles, Kind::mixed};
  if (sale_.kind == Kind::pairs) sale_.kind = world_.dice_for(World::Luck::fault, 0, 3).pick(of_several);
  if (world_.swarm.has_rush) return plan_rush();
  sale_.fault = dice_.pick(faults);
  sale_.services = static_cast<int>(dice_.between(sale_.kind == Kind::readers ? 2 : 1, 4));
  sale_.round_trip = 2 * world_.swarm.delay_max;
  sale_.is_strict = world_.swarm.strict_order;
  Micros gap = Sale::kWork * sale_.services / dice_.pick(loads);
  // Votes are split by attempts for a free lock, so a slow node matters most at a light load.
  if (sale_.fault == Fault::slow_node && dice_.coin()) gap = Sale::kWork * sale_.services * 2;
  if (sale_.fault == Fault::hung_majority) {
    gap = Sale::kWork * sale_.services;
    sale_.ends += Sale::kOutage;
  }
  world_.trace(world_.queue.now(), "sale of kind", sale_.kind, "fault", sale_.fault, "services",
               sale_.services, "gap us", gap.count());
  for (int service = 0; service < sale_.services; ++service) {
    services_.push_back(&add_process_());
    const bool is_light = service == 3 && dice_.coin();
    plan_arrivals(service, sale_.ends, is_light ? std::max<Micros>(gap, 40ms) : gap);
    // After the sale, requests are so rare that each must be served.
    for (int i = 0; i < 2; ++i)
      arrive_at(service, sale_.ends + sale_.wait + 60ms * (i * sale_.services + service));
  }
  plan_faults();
}

// A backlog must not sustain itself (L12).
void Overload::plan_rush() {
  constexpr int kCalls = 300;
  const bool has_baskets = dice_.coin();
  if (has_baskets) sale_.kind = Sale::Kind::baskets;
  sale_.is_rush = true;
  sale_.wait = core::Millis{dice_.between(2000, 5000)};
  sale_.work = has_baskets ? 25ms : Sale::kWork;
  sale_.services = static_cast<int>(dice_.between(2, 4));
  world_.trace(world_.queue.now(), "rush of kind", sale_.kind, "services", sale_.services, "wait ms",
               sale_.wait.count());
  const Micros light_gap = (has_baskets ? 20ms : 100ms) * sale_.services;
  for (int service = 0; service < sale_.services; ++service) {
    services_.push_back(&add_process_());
    plan_arrivals(service, sale_.ends, (sale_.ends - Sale::kBegins) * sale_.services / kCalls);
    plan_arrivals(service, sale_.ends + 3 * sale_.wait, light_gap);
  }
}

void Overload::plan_faults() {
  world_.queue.at(Sale::kFaultAt, [this] {
    if (sale_.fault == Sale::Fault::hung_node)
      servers_.front()->stop(world_.swarm.faults_stop - Sale::kFaultAt);
    if (sale_.fault != Sale::Fault::hung_majority) return;
    for (std::size_t node = 0; node <= servers_.size() / 2; ++node) servers_[node]->stop(Sale::kOutage);
  });
  // The clients get used to this node, so that its replies are not late.
  if (sale_.fault == Sale::Fault::slow_node) servers_.front()->slow_down(world_.swarm.faults_stop, 400ms);
}

void Overload::arrive_at(int service, Micros at) {
  services_[static_cast<std::size_t>(service)]->post(at, [this, service] { arrive(service); });
}

void Overload::plan_arrivals(int service, Micros until, Micros mean_gap) {
  for (Micros at = Sale::kBegins + dice_.between(0us, mean_gap); at < until;
       at += dice_.between(1us, 2 * mean_gap))
    arrive_at(service, at);
}

core::LockRequest Overload::draw_request(int service) {
  core::LockRequest request{*LockName::make("hot"), {.wait = sale_.wait}};
  AcquireOptions& options = request.options;
  options.fencing = world_.swarm.fenced_per_million > 0;
  switch (sale_.kind) {
    case Sale::Kind::alike:
      if (dice_.chance(50000)) options = {.wait = 0ms, .fencing = options.fencing, .try_timeout = sale_.wait};
      if (dice_.chance(100000)) options.max_hold = 1s;
      break;
    case Sale::Kind::different:
      options.ttl = core::Millis{dice_.between(5000, 10000)};
      options.fencing = options.fencing && dice_.coin();
      break;
    case Sale::Kind::like_an_agent:
      options.watchdog = false;
      options.min_validity = core::ttl_of(options) / 3;
      break;
    case Sale::Kind::permits:
      request.sharing = core::permits(2);
      break;
    case Sale::Kind::readers:
      if (service == 0 || dice_.chance(100000)) request.sharing = core::Sharing::readers;
      break;
    case Sale::Kind::mixed:
      if (service % 2 == 0) break;
      [[fallthrough]];
    case Sale::Kind::pairs:
    case Sale::Kind::transfers:
    case Sale::Kind::carts:
    case Sale::Kind::bundles:
    case Sale::Kind::baskets:
      for (const std::string& name : draw_names()) request.all.push_back(*LockName::make(name));
      request.name = request.all.front();
      break;
  }
  return request;
}

std::vector<std::string> Overload::draw_names() {
  std::set<std::string> basket;
  while (sale_.kind == Sale::Kind::baskets && basket.size() < 3)
    basket.insert("item" + std::to_string(dice_.below(20)));
  if (!basket.empty()) return {basket.begin(), basket.end()};
  const std::string own = "cart" + std::to_string(purchases_.size());
  if (sale_.kind == Sale::Kind::carts) return {"hot", own};
  if (sale_.kind == Sale::Kind::bundles) return {"hot", own, "also"};
  if (sale_.kind != Sale::Kind::transfers) return {"hot", "also"};
  const std::string accounts[] = {"hot", "also", "third"};
  const std::uint64_t from = dice_.below(3);
  return {accounts[from], accounts[(from + 1 + dice_.below(2)) % 3]};
}

void Overload::arrive(int service) {
  Process& process = *services_[static_cast<std::size_t>(service)];
  Purchase& purchase = purchases_.emplace_back(Purchase{service, draw_request(service), process.truth()});
  purchase.number = observer_.cohorts().began();
  const auto done = [this, &purchase, &process](const expected<client::Granted, Error>& result) {
    purchase.answered = process.truth();
    if (result) return on_granted(purchase, *result);
    world_.trace(process.truth(), process.name(), "FAILED", purchase.number, to_string(result.error().code));
    purchase.error = result.error().code;
    --busy_;
  };
  world_.trace(process.truth(), process.name(), "ACQUIRES", purchase.number);
  client::LeaseEvents events;
  events.extended = [this, &purchase, &process](core::Instant end) {
    for (const Token token : purchase.tokens) observer_.extended(process, token, end);
  };
  events.lost = [this, &process](const Error&) {
    observer_.violation("L9: " + process.name() + " lost a lease");
  };
  if (process.acquire(purchase.request, done, std::move(events))) ++busy_;
}

void Overload::on_granted(Purchase& purchase, const client::Granted& grant) {
  Process& process = *services_[static_cast<std::size_t>(purchase.service)];
  const core::LockRequest& request = purchase.request;
  purchase.tokens.assign(grant.tokens().begin(), grant.tokens().end());
  for (std::size_t i = 0; i < purchase.tokens.size(); ++i)
    observer_.granted(process, request.names()[i].str(),
                      {grant.call, purchase.tokens[i], grant.valid_until, grant.fencing, {}},
                      request.options.min_validity, request.sharing);
  const ClockPair& clocks = process.clocks();
  observer_.cohorts().granted({purchase.number, request.options, request.sharing}, grant,
                              {clocks.read(world_.queue.now()), clocks.read(process.truth())});
  const bool is_slow = sale_.fault == Sale::Fault::slow_holder && !sale_.had_slow_holder &&
                       process.truth() > Sale::kFaultAt && request.sharing != core::Sharing::readers;
  sale_.had_slow_holder = sale_.had_slow_holder || is_slow;
  purchase.released = process.truth() + (is_slow ? Sale::kSlowWork : sale_.work);
  process.post(purchase.released, [this, &purchase, &process, lease = grant.call] {
    for (const Token token : purchase.tokens) observer_.release_called(process, token);
    observer_.cohorts().releases(purchase.tokens.front(), client::TokenIs::secret, false,
                                 process.clocks().read(process.truth()));
    process.client().release(lease, nullptr, false, client::TokenIs::secret);
    --busy_;
  });
}

void Overload::check() {
  if (!world_.swarm.overload) return;
  for (std::string& violation : overload_violations(sale_, purchases_))
    observer_.violation(std::move(violation));
}

}  // namespace redlock::sim
