#include "tests/model/sim/clients/overload.h"

#include <string>
#include <utility>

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
  s.faults_stop = 5s;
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
    plan_arrivals(service, is_light ? std::max<Micros>(gap, 40ms) : gap);
  }
  plan_faults();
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

// After the sale, requests are so rare that each must be served.
void Overload::plan_arrivals(int service, Micros mean_gap) {
  const auto arrive_at = [&](Micros at) {
    services_[static_cast<std::size_t>(service)]->post(at, [this, service] { arrive(service); });
  };
  for (Micros at = Sale::kBegins + dice_.between(0us, mean_gap); at < sale_.ends;
       at += dice_.between(1us, 2 * mean_gap))
    arrive_at(at);
  for (int i = 0; i < 2; ++i) arrive_at(sale_.ends + Sale::kWait + 60ms * (i * sale_.services + service));
}

core::LockRequest Overload::draw_request(int service) {
  core::LockRequest request{*LockName::make("hot"), {.wait = Sale::kWait}};
  AcquireOptions& options = request.options;
  options.fencing = world_.swarm.fenced_per_million > 0;
  switch (sale_.kind) {
    case Sale::Kind::alike:
      if (dice_.chance(50000))
        options = {.wait = 0ms, .fencing = options.fencing, .try_timeout = Sale::kWait};
      if (dice_.chance(100000)) options.max_hold = 1s;
      break;
    case Sale::Kind::different:
      options.ttl = core::Millis{dice_.between(5000, 10000)};
      options.fencing = options.fencing && dice_.coin();
      break;
    case Sale::Kind::like_an_agent:
      options.watchdog = false;
      options.min_validity = options.ttl / 3;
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
      for (const std::string& name : draw_names()) request.all.push_back(*LockName::make(name));
      request.name = request.all.front();
      break;
  }
  return request;
}

std::vector<std::string> Overload::draw_names() {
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
  purchase.released = process.truth() + (is_slow ? Sale::kSlowWork : Sale::kWork);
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
