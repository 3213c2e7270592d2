// In a ring, each caller takes two neighbouring locks again and again.
#include "tests/model/sim/clients/multi_workload.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/ttl.h"
#include "tests/model/sim/clients/after_loss.h"

namespace redlock::sim {

using core::Micros;
using core::Millis;

MultiWorkload::MultiWorkload(World& world, Observer& observer, Process& process)
    : world_(world),
      observer_(observer),
      process_(process),
      dice_(world.dice_for(World::Luck::several, static_cast<std::uint64_t>(process.id()))) {
  actors_.resize(static_cast<std::size_t>(world.swarm.several));
}

void MultiWorkload::start() {
  for (std::size_t i = 0; i < actors_.size(); ++i) think(i);
}

void MultiWorkload::later(Micros delay, std::size_t who, void (MultiWorkload::*what)(std::size_t)) {
  process_.post(process_.truth() + delay, [this, who, what, turn = actors_[who].turn] {
    if (actors_[who].turn == turn) (this->*what)(who);
  });
}

verify::Calls::Id MultiWorkload::begin(const std::string& what, std::optional<Micros> bound) {
  ++open_;
  std::optional<Micros> deadline;
  if (bound) deadline = process_.own_time() + *bound + *bound / 100 + observer_.slack();
  return observer_.calls().began(process_.name(), what, process_.own_time(), deadline);
}

void MultiWorkload::answered(verify::Calls::Id id) {
  --open_;
  observer_.calls().answered(id, process_.own_time());
}

void MultiWorkload::think(std::size_t who) {
  ++actors_[who].turn;
  const bool in_ring = world_.swarm.ring_sections > 0;
  if (winding_down_ && !in_ring) return;
  if (in_ring && actors_[who].calls >= world_.swarm.ring_sections) return;
  const bool only_tries = world_.swarm.only_tries(process_.id());
  later(only_tries ? world_.pause_after_try(last_try_) : dice_.skewed(world_.swarm.think_max), who,
        &MultiWorkload::acquire);
}

// Draws the locks that the next call takes: in a ring two neighbours, otherwise up to four in any order.
std::vector<std::string> MultiWorkload::draw_names(std::size_t who) {
  const int all = world_.swarm.names;
  std::vector<std::string> names;
  if (world_.swarm.ring_sections > 0) {
    const int caller = process_.id() * world_.swarm.several + static_cast<int>(who);
    for (const int next : {0, 1}) names.push_back("n" + std::to_string((caller + next) % all));
    if (dice_.coin()) std::swap(names[0], names[1]);
    return names;
  }
  for (int i = 0; i < all; ++i) names.push_back("n" + std::to_string(i));
  for (std::size_t i = names.size(); i > 1; --i) std::swap(names[i - 1], names[dice_.below(i)]);
  names.resize(static_cast<std::size_t>(dice_.between(1, std::min(all, 4))));
  return names;
}

AcquireOptions MultiWorkload::draw_options() {
  const auto& s = world_.swarm;
  AcquireOptions options;
  options.ttl = Millis{dice_.between(s.ttl_low.count(), s.ttl_high.count())};
  options.fencing = s.fenced_per_million > 0 && dice_.coin();
  options.watchdog = dice_.chance(800000) || s.keeps_leases;
  if (s.ring_sections > 0) return options;
  if (dice_.chance(200000) || s.only_tries(process_.id())) {
    options.wait = Millis{0};
  } else if (dice_.coin()) {
    options.wait = Millis{dice_.between(1, 3000)};
  }
  if (dice_.chance(200000)) options.min_validity = core::ttl_of(options) / 2;
  if (dice_.chance(100000) && !s.keeps_leases)
    options.max_hold = core::ttl_of(options) * dice_.between(1, 4) / 2 + Millis{20};
  if (!options.max_hold && dice_.chance(s.min_hold_per_million)) options.min_hold = core::ttl_of(options) / 2;
  return options;
}

void MultiWorkload::acquire(std::size_t who) {
  auto& actor = actors_[who];
  const bool in_ring = world_.swarm.ring_sections > 0;
  const bool is_limited = !in_ring && !world_.swarm.only_tries(process_.id());
  if (++actor.calls > world_.swarm.calls_per_actor && is_limited) return;
  if (winding_down_ && !in_ring) return;
  const AcquireOptions options = draw_options();
  actor.names = draw_names(who);
  actor.ttl = core::ttl_of(options);
  std::string all;
  std::vector<LockName> names;
  for (const std::string& name : actor.names) {
    all += " " + name;
    names.push_back(*LockName::make(name));
  }
  std::optional<Micros> bound;
  // With a `wait` of 0, a call tries only once. That may take several rounds of requests, for split
  // votes, the fencing token and enough validity. So the call must be answered within three times the ttl.
  if (options.wait)
    bound = options.wait->count() > 0 ? Micros{*options.wait} : Micros{core::ttl_of(options)} * 3;
  const auto id = begin("acquire" + all, bound);
  // When a run begins, some processes are not yet subscribed to hand-over messages. Nodes hand no lock to
  // these, so later calls overtake theirs. Do not count that during the first 100 ms.
  const bool begins = in_ring && process_.truth() < Micros{100000};
  const auto is_in_lobby = [this, who] {
    return process_.alive() && process_.client().is_in_lobby(actors_[who].call);
  };
  actor.waits = begins ? 0 : observer_.crossings().waits(actor.names, process_.truth(), is_in_lobby);
  world_.trace(process_.truth(), process_.name(), "ACQUIRES", all, "ttl", core::ttl_of(options).count(),
               "wait", options.wait ? options.wait->count() : -1, "watchdog", options.watchdog);
  client::LeaseEvents events;
  events.extended = [this, who](core::Instant end) {
    each_token(who, [&](Token token) { observer_.extended(process_, token, end); });
  };
  events.lost = [this, who](const Error&) {
    stop_after_loss(world_.swarm, observer_, process_, actors_[who].call, actors_[who].tokens);
    actors_[who].holds = false;
    think(who);
  };
  auto done = [this, who, id, least = options.min_validity](const expected<client::Granted, Error>& result) {
    answered(id);
    if (result) return on_granted(who, *result, least);
    observer_.crossings().gives_up(actors_[who].waits);
    world_.trace(process_.truth(), process_.name(), "FAILED", to_string(result.error().code),
                 result.error().detail);
    think(who);
  };
  const auto call = process_.acquire({.name = names.front(), .options = options, .all = names},
                                     std::move(done), std::move(events));
  if (!call) {
    answered(id);
    observer_.crossings().gives_up(actor.waits);
    return think(who);
  }
  actor.call = *call;
  if (!in_ring && dice_.chance(world_.swarm.cancel_per_million / 2))
    later(dice_.skewed(Micros{1000000}), who, &MultiWorkload::cancel);
}

void MultiWorkload::on_granted(std::size_t who, const client::Granted& grant, Millis min_validity) {
  auto& actor = actors_[who];
  const auto& s = world_.swarm;
  actor.tokens = grant.all;
  actor.holds = true;
  for (std::size_t i = 0; i < actor.names.size(); ++i)
    observer_.granted(process_, actor.names[i],
                      {grant.call, grant.all.at(i), grant.valid_until, grant.fencing, {}}, min_validity);
  actor.call = grant.call;
  observer_.crossings().granted(actor.waits, process_.truth());
  ++actor.turn;
  if (s.ring_sections > 0)
    return later(dice_.between(s.crowd_hold / 2, s.crowd_hold), who, &MultiWorkload::release);
  if (winding_down_ || s.only_tries(process_.id())) return release(who);
  if (dice_.chance(s.detach_per_million)) return detach(who);
  if (dice_.chance(200000)) later(dice_.skewed(Micros{actor.ttl}), who, &MultiWorkload::extend);
  if (dice_.chance(s.expire_per_million)) return;
  later(dice_.skewed(s.hold_max), who, &MultiWorkload::release);
}

void MultiWorkload::extend(std::size_t who) {
  auto& actor = actors_[who];
  if (!actor.holds) return;
  const auto id = begin("extend several", Micros{actor.ttl} / 2 + Micros{world_.swarm.connect_timeout});
  const auto begun = process_.client().extend(
      actor.call, std::nullopt,
      [this, id, who, tokens = actor.tokens](const expected<core::Instant, Error>& end) {
        answered(id);
        if (end && actors_[who].tokens == tokens)
          each_token(who, [&](Token token) { observer_.extended(process_, token, *end); });
      });
  if (!begun) answered(id);
}

void MultiWorkload::release(std::size_t who) {
  auto& actor = actors_[who];
  if (!std::exchange(actor.holds, false)) return;
  each_token(who, [&](Token token) { observer_.release_called(process_, token); });
  const auto id = begin("release several", std::max(Micros{actor.ttl} / 4, Micros{50000}));
  process_.client().release(
      actor.call, [this, id](Released, const client::Reports&) { answered(id); }, winding_down_);
  think(who);
}

void MultiWorkload::detach(std::size_t who) {
  auto& actor = actors_[who];
  actor.holds = false;
  each_token(who, [&](Token token) { observer_.detached(process_, token); });
  process_.client().detach(actor.call);
  think(who);
}

void MultiWorkload::cancel(std::size_t who) {
  if (!actors_[who].holds) process_.client().cancel(actors_[who].call);
}

bool MultiWorkload::idle() const {
  if (!process_.alive()) return true;
  if (winding_down_ && !wound_down_) return false;
  return open_ == 0 && std::none_of(actors_.begin(), actors_.end(), [this](const Actor& a) {
           return a.holds || a.calls < world_.swarm.ring_sections;
         });
}

void MultiWorkload::wind_down() {
  winding_down_ = true;
  process_.post(world_.queue.now(), [this] {
    wound_down_ = true;
    if (world_.swarm.ring_sections > 0) return;
    for (std::size_t i = 0; i < actors_.size(); ++i) {
      ++actors_[i].turn;
      release(i);
    }
  });
}

void MultiWorkload::close() {
  process_.post(world_.queue.now(), [this] {
    for (std::size_t i = 0; i < actors_.size(); ++i) {
      ++actors_[i].turn;
      if (std::exchange(actors_[i].holds, false))
        each_token(i, [&](Token token) { observer_.release_called(process_, token); });
    }
  });
}

}  // namespace redlock::sim
