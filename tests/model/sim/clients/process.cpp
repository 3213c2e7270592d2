// The lifetime of a simulated process: loop iterations, timers, pauses and death. This file also has most
// functions of client::Host, through which the client under test reads clocks and sets timers. links.cpp has
// the connections.
#include "tests/model/sim/clients/process.h"

#include <algorithm>
#include <utility>

#include "lock/core/messages/holder_note.h"

namespace redlock::sim {

using core::Micros;

Process::Process(World& world, Observer& observer, std::vector<std::unique_ptr<Server>>& servers,
                 std::vector<int> list, int id)
    : settings(world.swarm.settings()),
      world_(world),
      observer_(observer),
      servers_(servers),
      list_(std::move(list)),
      id_(id),
      name_("p" + std::to_string(id)),
      dice_(world.dice_for(World::Luck::process, static_cast<std::uint64_t>(id))) {
  auto& dice = dice_;
  const auto clock = [&] {
    // The process's two clocks differ by up to two hours, so that code that confuses them fails.
    return SkewedClock{Micros{dice.between(0, 7200000000)},
                       dice.between(world.swarm.client_ppm_low, world.swarm.client_ppm_high)};
  };
  clocks_.boot = clock();
  clocks_.raw = clock();
  if (world.swarm.fenced_per_million > 0 && dice.coin())
    wall_error_ = Micros{dice.between(-7200000000, 7200000000)};
  // Otherwise each fencing token would need a second round.
  if (world.swarm.is_flood() || (world.swarm.is_routine && dice.coin())) wall_error_ = Swarm::kNodeEpoch;
  links_.resize(list_.size());
  for (std::size_t i = 0; i < links_.size(); ++i) links_[i].way.server = list_[i];
  subscriptions_.resize(list_.size());
}

void Process::start(std::vector<std::string> names) {
  client::ClientConfig config;
  config.node_labels = std::move(names);
  config.prefix = "lock:";
  config.holder = name_;
  config.early_notes = id_ % 2;
  config.guard = {world_.swarm.guard, settings, world_.swarm.grace, world_.swarm.named_for};
  if (id_ % 2 == 1) config.guard.grace = std::max(config.guard.grace, world_.swarm.longer_grace);
  config.max_ttl = config.guard.on || world_.swarm.agents ? config.guard.settings.max_ttl : config.max_ttl;
  config.development = is_development;
  if (is_development) config.guard.on = false;
  // In half of the processes, only two callers may wait for the same lock, and further calls fail. If some
  // calls take several locks, more callers wait at the same time. So the limit is always high in such runs.
  const Swarm& swarm = world_.swarm;
  const bool has_many_waiters = swarm.several > 0 || swarm.has_bursts() || swarm.overload || swarm.is_routine;
  config.max_waiters_per_name = dice_.coin() || has_many_waiters ? 10000 : 2;
  is_agent_ = world_.swarm.is_agent(id_);
  config.cohorts = !world_.swarm.strict_order;
  Dice luck = world_.dice_for(World::Luck::subscription, static_cast<std::uint64_t>(id_));
  if (world_.swarm.wait_queue && (world_.calm() || !luck.chance(world_.swarm.queue_off_per_million)))
    config.waiter = core::waiter_of(luck.next());
  client_ = std::make_unique<client::Client>(*this, std::move(config));
  for (std::size_t i = 0; i < links_.size(); ++i) {
    links_[i].first_deadline = world_.queue.now() + world_.swarm.connect_timeout;
    connect(static_cast<int>(i), Micros{0});
  }
  if (swarm.has_upkeep) post(world_.queue.now(), [this] { poll_sentinels(); });
  arm();
}

void Process::post(Micros time, std::function<void()> work) {
  world_.queue.at(time, [this, work = std::move(work)]() mutable {
    if (!alive()) return;
    work_.push_back(std::move(work));
    run();
  });
}

void Process::pause(Micros how_long) {
  const auto now = world_.queue.now();
  if (!alive() || now < stopped_until_) return;
  stopped_until_ = now + how_long;
  stolen_ += how_long;
  world_.trace(now, name_, "paused for us", how_long.count());
  arm();
}

void Process::freeze(Micros how_long) {
  const auto now = world_.queue.now();
  if (!alive() || now < stopped_until_) return;
  pause(how_long);
  world_.trace(now, name_, "and its clocks stop");
  clocks_.stand_still(now, how_long);
  frozen_until_ = now + how_long;
  const auto later = [&](Micros& at) {
    if (at > now && at < Micros::max()) at += how_long;
  };
  if (wake_) later(*wake_);
  for (auto& link : links_) {
    if (link.state == LinkState::first_connect) later(link.first_deadline);
    for (auto& o : link.outstanding) later(o.due);
  }
}

void Process::slew(std::int64_t ppm, bool both) {
  if (!alive() || world_.queue.now() < stopped_until_) return;
  world_.trace(world_.queue.now(), name_, both ? "has clocks at ppm" : "is slewed by ppm", ppm);
  clocks_.boot.slew(world_.queue.now(), ppm);
  if (both) clocks_.raw.slew(world_.queue.now(), ppm);
  if (wake_) wake_at(wake_wanted_);
  arm();
}

void Process::die() {
  if (!alive()) return;
  world_.trace(world_.queue.now(), name_, "dies");
  observer_.died(*this);
  if (before_death) before_death();
  for (auto& link : links_) {
    if (link.connection == nullptr) continue;
    link.connection->detach_listener();
    link.connection->sever(false);
  }
  for (auto& state : subscriptions_)
    if (state.subscription != nullptr) std::exchange(state.subscription, nullptr)->leave();
  client_.reset();
  readable_.clear();
  work_.clear();
  wake_.reset();
}

core::Instant Process::now() {
  preempt();
  return read_clocks();
}

client::Random Process::random() {
  // Clients in the wait queue compare only the low half of each other's tokens. So make that half unique, as
  // it is in real random tokens.
  const auto self = static_cast<std::uint64_t>(id_) + 1;
  // The factor is odd: which permit a client prefers follows from the token's last bits.
  std::uint64_t low = is_agent_ ? dice_.next() : ++next_token_ * 1001 + self;
  // Real clients prefer random permits. With consecutive ones, a single collision would shift all later ones.
  if (world_.swarm.is_routine && !is_agent_) low = low * 1000 + Dice(low).below(1000);
  return {Token{self, low}, dice_.next()};
}

void Process::wake_at(std::optional<core::Instant> at) {
  wake_wanted_ = at;
  if (!at) {
    wake_.reset();
    return;
  }
  wake_ = clocks_.when(*at);
  if (world_.swarm.timer_late_max > Micros{0}) *wake_ += dice_.skewed(world_.swarm.timer_late_max);
  if (!world_.calm() && dice_.chance(world_.swarm.timer_lost_per_million))
    *wake_ += world_.swarm.timer_lost_max;
}

// At random, the process loses the processor for a while between two calls of the client.
void Process::preempt() {
  lag_ += Micros{1};
  if (world_.calm() || !dice_.chance(world_.swarm.preempt_per_million)) return;
  const auto gone = dice_.skewed(world_.swarm.preempt_max);
  lag_ += gone;
  stolen_ += gone;
}

// Schedules the next loop iteration, if there is anything to do.
void Process::arm() {
  if (!alive()) return;
  bool wanted = !readable_.empty() || !work_.empty() || iteration_end_wanted_;
  Micros next = wake_.value_or(Micros::max());
  for (const auto& link : links_) {
    next = std::min(next, silence_due(link));
    wanted = wanted || (link.unsent > 0 && link.state == LinkState::up);
    next = std::min(next, link.state == LinkState::first_connect ? link.first_deadline : link.next_due);
  }
  next = std::max(wanted ? Micros{0} : next, std::max(stopped_until_, world_.queue.now()));
  if (next >= armed_) return;
  armed_ = next;
  world_.queue.at(next, [this, next] {
    if (armed_ == next) armed_ = Micros::max();
    run();
  });
}

bool Process::timer_due() {
  const auto now = world_.queue.now();
  bool due = wake_ && *wake_ <= now;
  for (auto& link : links_) {
    due = due || (link.state == LinkState::first_connect && link.first_deadline <= now);
    due = due || silence_due(link) <= now;
    if (link.next_due > now) continue;
    link.next_due = Micros::max();
    for (const auto& o : link.outstanding)
      if (!o.timed_out) link.next_due = std::min(link.next_due, o.due);
    due = due || link.next_due <= now;
  }
  return due;
}

void Process::run() {
  if (!alive() || running_) return;
  if (world_.queue.now() >= stopped_until_) {
    flush();
    if (timer_due() || !readable_.empty() || !work_.empty() || iteration_end_wanted_) run_iteration();
  }
  arm();
}

// Runs one loop iteration. After a pause, both sockets and timers may be due. Which of them the loop handles
// first depends on where it was paused, so the order is random.
void Process::run_iteration() {
  running_ = true;
  lag_ = Micros{0};
  const bool sockets_first = dice_.coin();
  if (sockets_first) run_sockets();
  run_timers();
  if (!sockets_first) run_sockets();
  auto work = std::exchange(work_, {});
  for (auto& item : work)
    if (alive()) item();
  if (alive()) leave_former_masters();
  if (iteration_end_wanted_) {
    iteration_end_wanted_ = false;
    client_->on_iteration_end();
  }
  if (alive() && (!world_.swarm.has_many_calls() || dice_.chance(10000))) client_->check_invariants();
  const auto end = truth();
  running_ = false;
  lag_ = Micros{0};
  stopped_until_ = std::max(stopped_until_, end);
}

void Process::run_timers() {
  const auto due = [&](Micros at) { return at <= world_.queue.now(); };
  for (std::size_t i = 0; i < links_.size(); ++i) {
    auto& link = links_[i];
    if (link.state == LinkState::first_connect && due(link.first_deadline))
      drop(static_cast<int>(i), Cause::connecting);
    check_silence(static_cast<int>(i));
    if (!due(link.next_due)) continue;
    std::vector<std::pair<Ask, client::RequestTag>> late;
    for (auto& o : link.outstanding) {
      if (o.timed_out || !due(o.due)) continue;
      o.timed_out = true;
      late.emplace_back(o.ask, o.tag);
    }
    for (const auto& [ask, tag] : late)
      unanswered(static_cast<int>(i), ask, tag, {core::ReplyKind::unknown, Cause::timed_out});
  }
  if (wake_ && due(*wake_)) {
    wake_.reset();
    wake_client();
  }
}

// Each read of the clock takes a microsecond, so a timer that is set again to the past shows as a long call.
// Timers that each send a request do not spin. After a late wake-up, hundreds of removals can be due at once.
void Process::wake_client() {
  constexpr Micros kMaxBusy{1000};
  constexpr Micros kPerRequest{2};
  const Micros began = own_time();
  const std::int64_t sent_before = requests_sent_;
  client_->on_wake();
  const Micros busy = own_time() - began - kPerRequest * (requests_sent_ - sent_before);
  if (busy > kMaxBusy && !world_.swarm.has_many_calls())
    observer_.violation("L4: the timers of " + name_ + " blocked its loop for " + verify::seconds(busy) +
                        " s");
}

void Process::run_sockets() {
  auto events = std::exchange(readable_, std::move(handled_));
  // Handle the sockets in random order, but the events of each socket in the order of their arrival.
  if (events.size() > 1) {
    const auto first = dice_.below(links_.size());
    const auto place = [&](const Readable& event) {
      if (event.kind == Readable::Kind::unsent)
        // First handle requests that could not be sent. They are older than all other events, and belong to
        // no socket.
        return std::size_t{0};
      return 1 + (static_cast<std::size_t>(event.node) + first) % links_.size();
    };
    std::stable_sort(events.begin(), events.end(),
                     [&](const Readable& a, const Readable& b) { return place(a) < place(b); });
  }
  for (const auto& event : events) handle(event);
  events.clear();
  handled_ = std::move(events);
}

expected<client::CallId, Error> Process::acquire(const core::LockRequest& request,
                                                 client::AcquireCallback done, client::LeaseEvents events) {
  events.lost = [this, lost = std::move(events.lost)](Error why) {
    trace_error(why);
    if (lost) lost(std::move(why));
  };
  const auto answered = [this, done = std::move(done)](expected<client::Granted, Error> result) {
    if (!result) trace_error(result.error());
    done(std::move(result));
  };
  return client_->acquire(request, answered, std::move(events));
}

void Process::trace_error(const Error& error) {
  world_.trace(truth(), name_, "is told", error.message());
}

void Process::note_holder(core::Node node, const core::HolderNote& note) {
  world_.trace(truth(), name_, "notes on node", core::position(node), "token", note.token.high,
               note.token.low, note.text, "ttl", note.ttl.count());
}

void Process::answer(int node, const client::RequestTag& tag, const core::Reply& reply,
                     std::string_view text) {
  world_.trace(truth(), name_, "hears from node", node, "round", static_cast<std::uint32_t>(tag.round),
               "reply", reply.kind, "cause", to_string(reply.cause));
  if (!reply.is_vote() || reply.rejected()) links_[static_cast<std::size_t>(node)].unheard_at = truth();
  links_[static_cast<std::size_t>(node)].search.on_reply(reply.cause);
  client_->on_reply(core::node_at(node), tag, reply, text);
}

}  // namespace redlock::sim
