#include "tests/model/sim/clients/workload.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/ttl.h"
#include "tests/model/sim/clients/after_loss.h"

namespace redlock::sim {

using core::Micros;
using core::Millis;

Workload::Workload(World& world, Observer& observer, Process& process)
    : world_(world),
      observer_(observer),
      process_(process),
      dice_(world.dice_for(World::Luck::callers, static_cast<std::uint64_t>(process.id()))),
      sharing_(world.dice_for(World::Luck::sharing, static_cast<std::uint64_t>(process.id()))),
      cohorts_(world.dice_for(World::Luck::cohorts, static_cast<std::uint64_t>(process.id()))) {
  actors_.resize(static_cast<std::size_t>(world.swarm.actors));
}

void Workload::start() {
  for (std::size_t i = 0; i < actors_.size(); ++i) think(i);
}

std::string Workload::any_name() {
  return "n" + std::to_string(dice_.below(static_cast<std::uint64_t>(world_.swarm.names)));
}

void Workload::later(Micros delay, std::size_t who, void (Workload::*what)(std::size_t)) {
  process_.post(process_.truth() + delay, [this, who, what, turn = actors_[who].turn] {
    if (actors_[who].turn == turn) (this->*what)(who);
  });
}

verify::Calls::Id Workload::begin(const std::string& what, std::optional<Micros> bound) {
  ++open_;
  std::optional<Micros> deadline;
  // Allow 1 % more time, because the process's clock may be slow by that much.
  if (bound) deadline = process_.own_time() + *bound + *bound / 100 + observer_.slack();
  return observer_.calls().began(process_.name(), what, process_.own_time(), deadline);
}

void Workload::answered(verify::Calls::Id id) {
  if (in_call_) observer_.violation("L2: " + process_.name() + " was called back from inside a call");
  --open_;
  observer_.calls().answered(id, process_.own_time());
}

void Workload::think(std::size_t who) {
  ++actors_[who].turn;
  if (winding_down_) return;
  if (world_.swarm.only_tries(process_.id()))
    return later(world_.pause_after_try(last_try_), who, &Workload::acquire);
  Micros pause = dice_.skewed(world_.swarm.think_max);
  if (world_.swarm.has_bursts() && cohorts_.coin())
    pause += world_.swarm.burst_every - process_.truth() % world_.swarm.burst_every;
  later(pause, who, &Workload::acquire);
}

AcquireOptions Workload::draw_options() {
  const auto& s = world_.swarm;
  AcquireOptions options;
  options.ttl = Millis{dice_.between(s.ttl_low.count(), s.ttl_high.count())};
  if (s.has_bursts() && cohorts_.chance(900000)) options.ttl = s.usual_ttl;
  if (dice_.chance(s.try_per_million) || s.only_tries(process_.id())) {
    options.wait = Millis{0};
  } else if (dice_.chance(700000)) {
    options.wait = Millis{dice_.between(1, s.is_slow() ? s.max_ttl.count() * 2 : 3000)};
  }
  if (dice_.chance(200000)) options.min_validity = core::ttl_of(options) / 2;
  if (dice_.chance(s.max_hold_per_million))
    options.max_hold = core::ttl_of(options) * dice_.between(1, 4) / 2 + Millis{20};
  if (s.min_hold_per_million > 0 && !options.max_hold && dice_.chance(s.min_hold_per_million))
    options.min_hold =
        std::min(core::ttl_of(options) * dice_.between(1, 6) / 2, s.guard ? s.max_ttl : s.ttl_high);
  options.watchdog = dice_.chance(s.watchdog_per_million);
  options.want_time_left = dice_.coin();
  options.fencing = s.fenced_per_million > 0 && dice_.chance(s.fenced_per_million);
  if (s.has_bursts()) draw_for_cohort(options);
  return options;
}

// Draws limits that are short enough to matter within a cohort.
void Workload::draw_for_cohort(AcquireOptions& options) {
  if (cohorts_.chance(50000)) options.value = cohorts_.coin() ? "a" : "b";
  if (options.min_hold > Millis{0} && cohorts_.coin()) options.min_hold = Millis{cohorts_.between(1, 10)};
  if (options.wait > Millis{0} && cohorts_.chance(100000))
    options.min_validity = core::ttl_of(options) * 9 / 10;
}

core::Sharing Workload::draw_sharing() {
  const auto& s = world_.swarm;
  if (!sharing_.chance(s.share_per_million)) return core::Sharing::exclusive;
  if (s.permits == 0) return core::Sharing::readers;
  return core::permits(s.permits_vary ? static_cast<int>(sharing_.between(1, s.permits)) : s.permits);
}

void Workload::acquire(std::size_t who) {
  const bool is_limited = !world_.swarm.only_tries(process_.id());
  if (winding_down_ || (is_limited && ++actors_[who].calls > world_.swarm.calls_per_actor)) return;
  if (World::Job& job = world_.job;
      is_limited && job.deliveries > 0 && dice_.coin() && job.sent <= process_.truth()) {
    --job.deliveries;
    actors_[who].name = job.name;
    actors_[who].token = job.token;
    actors_[who].fencing = job.fencing;
    return adopt(who);
  }
  const auto name = any_name();
  call(who, name, draw_options(), false, std::nullopt, draw_sharing());
  if (dice_.chance(world_.swarm.cancel_per_million))
    later(dice_.skewed(Micros{world_.swarm.has_bursts() ? 30000 : 1000000}), who, &Workload::cancel);
}

client::LeaseEvents Workload::events_for(std::size_t who) {
  const std::uint64_t call = actors_[who].asked.number;
  client::LeaseEvents events;
  events.extended = [this, who, call](core::Instant end) {
    observer_.cohorts().told(call, "extension");
    observer_.liveness().extended(actors_[who].watched);
    observer_.extended(process_, actors_[who].token, end);
  };
  events.lost = [this, who, call](const Error&) {
    if (in_call_) observer_.violation("L2: lost was called from inside a call");
    observer_.cohorts().told(call, "loss");
    observer_.liveness().ended(actors_[who].watched, process_, true);
    stop_after_loss(world_.swarm, observer_, process_, actors_[who].call, {actors_[who].token});
    actors_[who].holds = false;
    if (actors_[who].sections > 0) return next_section(who);
    think(who);
  };
  return events;
}

void Workload::call(std::size_t who, const std::string& name, const AcquireOptions& options, bool probe,
                    std::optional<Token> adopted, core::Sharing sharing) {
  auto& actor = actors_[who];
  actor.name = name;
  actor.ttl = core::ttl_of(options);
  std::optional<Micros> bound;
  // Split votes take several round trips to resolve, and each may take a third of the TTL.
  const Micros longest_try = world_.swarm.wait_queue
                                 ? std::min<Micros>(3 * core::ttl_of(options), Millis{30000})
                                 : core::ttl_of(options);
  if (options.wait) bound = options.wait->count() > 0 ? Micros{*options.wait} : longest_try;
  if (adopted) bound = 2 * Micros{core::ttl_of(options)} + Micros{world_.swarm.connect_timeout};
  const auto id = begin((adopted ? "adopt " : "acquire ") + name, bound);
  world_.trace(process_.truth(), process_.name(), adopted ? "ADOPTS" : "ACQUIRES", name, "ttl",
               core::ttl_of(options).count(), "wait", options.wait ? options.wait->count() : -1, "watchdog",
               options.watchdog);
  actor.asked = {observer_.cohorts().began(), options, sharing};
  actor.watched = observer_.liveness().began(process_, name, options);
  auto done = [this, who, id, probe, adopted](expected<client::Granted, Error> result) {
    answered(id);
    if (actors_[who].cancel) answered(*std::exchange(actors_[who].cancel, {}));
    if (result) {
      if (probe) observer_.progress().succeeded(process_.name(), actors_[who].name);
      on_granted(who, *result, adopted.has_value());
      return;
    }
    world_.trace(process_.truth(), process_.name(), "FAILED", actors_[who].name,
                 to_string(result.error().code));
    if (adopted) observer_.adoption_failed(process_, *adopted);
    observer_.liveness().failed(actors_[who].watched, process_, result.error().code);
    think(who);
  };
  in_call_ = true;
  auto lock = *LockName::make(name);
  core::LockRequest request{std::move(lock), options};
  if (adopted) {
    request.adopted = {*adopted, client::from_fencing(actor.fencing)};
  } else {
    request.sharing = sharing;
  }
  auto call = process_.acquire(request, std::move(done), events_for(who));
  in_call_ = false;
  if (call) {
    actor.call = *call;
    return;
  }
  answered(id);
  think(who);
}

void Workload::on_granted(std::size_t who, const client::Granted& grant, bool is_adopted) {
  auto& actor = actors_[who];
  actor.call = grant.call;
  actor.token = grant.token;
  actor.fencing = grant.fencing;
  actor.holds = true;
  observer_.granted(process_, actor.name, grant, actor.asked.options.min_validity, actor.asked.sharing);
  observer_.liveness().granted(actor.watched, process_, grant.valid_until);
  const ClockPair& clocks = process_.clocks();
  if (!is_adopted)
    observer_.cohorts().granted(actor.asked, grant,
                                {clocks.read(world_.queue.now()), clocks.read(process_.truth())});
  plan_hold(who);
}

void Workload::plan_hold(std::size_t who) {
  auto& actor = actors_[who];
  const auto& s = world_.swarm;
  ++actor.turn;
  if (actor.sections > 0) {
    observer_.turns().granted(actor.name, process_.name(), process_.truth());
    return later(dice_.skewed(s.crowd_hold), who, &Workload::release);
  }
  if (winding_down_ || s.only_tries(process_.id())) {
    if (dice_.coin()) return release(who);
    return later(Micros{1000}, who, &Workload::release);
  }
  if (dice_.chance(s.detach_per_million)) {
    observer_.detached(process_, actor.token);
    in_call_ = true;
    process_.client().detach(actor.call);
    in_call_ = false;
    actor.holds = false;
    world_.job = {actor.name, actor.token, actor.fencing, 3, process_.truth()};
    if (dice_.coin()) return later(dice_.skewed(Micros{actor.ttl}), who, &Workload::adopt);
    return think(who);
  }
  if (dice_.chance(200000) || s.changes_ttls)
    later(dice_.skewed(s.has_bursts() ? s.hold_max * 4 : Micros{actor.ttl}), who, &Workload::extend);
  if (dice_.chance(s.expire_per_million))
    return;  // do not release: the lease ends when it expires, or with the run
  later(dice_.skewed(s.hold_max), who, &Workload::release);
}

// Adopts a detached lease, perhaps only after it has expired.
void Workload::adopt(std::size_t who) {
  const auto& actor = actors_[who];
  if (!observer_.adopts(process_, actor.token)) return think(who);
  call(who, std::string(actor.name), draw_options(), false, actor.token);
  if (dice_.chance(world_.swarm.cancel_per_million))
    later(dice_.skewed(Micros{30000}), who, &Workload::cancel);
}

void Workload::extend(std::size_t who) {
  auto& actor = actors_[who];
  if (!actor.holds) return;
  std::optional<Millis> ttl;
  if (dice_.coin()) ttl = Millis{dice_.between(world_.swarm.ttl_low.count(), world_.swarm.ttl_high.count())};
  if (world_.swarm.changes_ttls && !world_.calm()) later(Micros{actor.ttl} / 3, who, &Workload::extend);
  const auto longest = Micros{std::max(actor.ttl, ttl.value_or(actor.ttl))};
  const auto id = begin("extend " + actor.name, longest / 2 + Micros{world_.swarm.connect_timeout});
  in_call_ = true;
  const auto result = process_.client().extend(
      actor.call, ttl,
      [this, id, token = actor.token, watched = actor.watched](expected<core::Instant, Error> end) {
        answered(id);
        if (end) observer_.liveness().extended(watched);
        if (end) observer_.extended(process_, token, *end);
      });
  in_call_ = false;
  if (!result) answered(id);
  observer_.cohorts().extends(actor.token);
}

void Workload::release(std::size_t who) {
  auto& actor = actors_[who];
  if (!actor.holds) return;
  actor.holds = false;
  observer_.release_called(process_, actor.token);
  observer_.liveness().ended(actor.watched, process_, false);
  const auto id = begin("release " + actor.name, std::max(Micros{actor.ttl} / 4, Micros{50000}));
  const auto secrecy = cohorts_.chance(100000) ? client::TokenIs::revealed : client::TokenIs::secret;
  observer_.cohorts().releases(actor.token, secrecy, winding_down_, process_.clocks().read(process_.truth()));
  if (world_.swarm.has_bursts() && !winding_down_) misuse_later(actor, secrecy);
  in_call_ = true;
  // After the last injected fault, the locks must soon become free. So the release then ignores minimum
  // holds, which would keep a released lock taken for a while.
  process_.client().release(
      actor.call, [this, id](Released, const std::vector<NodeReport>&) { answered(id); }, winding_down_,
      secrecy);
  in_call_ = false;
  if (actor.sections > 0) return next_section(who);
  think(who);
}

// A former holder uses what it still knows. That must not affect the next holder (rule S14). A release by
// token would end the caller's own minimum hold, though.
void Workload::misuse_later(const Actor& former, client::TokenIs secrecy) {
  const bool has_token = secrecy == client::TokenIs::revealed && former.asked.options.min_hold == Millis{0};
  if (!has_token && !cohorts_.chance(200000)) return;
  const auto misuse = [this, has_token, how = cohorts_.below(3), lease = former.call, token = former.token,
                       name = former.name] {
    if (winding_down_) return;
    auto& client = process_.client();
    if (has_token) return client.release_by_token(*LockName::make(name), token, nullptr);
    if (how == 0) return client.release(lease, nullptr);
    if (how == 1) return client.detach(lease);
    static_cast<void>(client.extend(lease, std::nullopt, [this](const expected<core::Instant, Error>& end) {
      if (end) observer_.violation("S14: a former holder has extended the lock");
    }));
  };
  process_.post(process_.truth() + Micros{1} + cohorts_.skewed(world_.swarm.hold_max), misuse);
}

void Workload::next_section(std::size_t who) {
  auto& actor = actors_[who];
  ++actor.turn;
  observer_.turns().ended(actor.name, process_.name(), process_.truth());
  if (--actor.sections > 0) later(dice_.skewed(Micros{1000}), who, &Workload::enter_queue);
}

void Workload::cancel(std::size_t who) {
  auto& actor = actors_[who];
  if (actor.holds || actor.cancel) return;
  actor.cancel = begin("cancel " + actor.name, Micros{0});
  in_call_ = true;
  process_.client().cancel(actor.call);
  in_call_ = false;
}

bool Workload::idle() const {
  // A paused process does not know yet that the run ends. It may still make a call that was planned, so it is
  // not idle.
  if (winding_down_ && !wound_down_) return false;
  return open_ == 0 && std::none_of(actors_.begin(), actors_.end(), [](const Actor& a) { return a.holds; });
}

void Workload::wind_down() {
  winding_down_ = true;
  process_.post(world_.queue.now(), [this] {
    wound_down_ = true;
    for (std::size_t i = 0; i < actors_.size(); ++i) {
      ++actors_[i].turn;
      release(i);
    }
  });
}

void Workload::probe() {
  for (int i = 0; i < world_.swarm.names; ++i)
    observer_.progress().expects(process_.name(), "n" + std::to_string(i));
  process_.post(world_.queue.now(), [this] {
    actors_.resize(static_cast<std::size_t>(world_.swarm.names));
    for (std::size_t i = 0; i < actors_.size(); ++i) {
      AcquireOptions options;
      options.ttl = world_.swarm.guard || world_.swarm.agents ? std::min(world_.swarm.max_ttl, Millis{5000})
                                                              : Millis{5000};
      call(i, "n" + std::to_string(i), options, true);
    }
  });
}

void Workload::queue(int sections) {
  winding_down_ = true;
  actors_.resize(1);
  actors_[0].sections = sections;
  process_.post(world_.queue.now(), [this] { enter_queue(0); });
}

void Workload::enter_queue(std::size_t who) {
  AcquireOptions options;
  options.ttl =
      world_.swarm.guard || world_.swarm.agents ? std::min(world_.swarm.max_ttl, Millis{5000}) : Millis{5000};
  options.watchdog = process_.id() % 2 == 0;
  // Ask for a fencing token only if the nodes' clocks are close together. Nodes refuse tokens that are far
  // ahead of their clocks, so otherwise the call might never succeed.
  options.fencing = world_.swarm.in_order();
  observer_.turns().waits("n0", process_.name(), process_.truth());
  call(who, "n0", options, false);
}

bool Workload::queues() const {
  return std::any_of(actors_.begin(), actors_.end(), [](const Actor& a) { return a.sections > 0; });
}

void Workload::close() {
  process_.post(world_.queue.now(), [this] {
    for (auto& actor : actors_) {
      ++actor.turn;
      if (std::exchange(actor.holds, false)) observer_.release_called(process_, actor.token);
    }
    closed_ = true;
    in_call_ = true;
    process_.client().close();
    in_call_ = false;
  });
}

}  // namespace redlock::sim
