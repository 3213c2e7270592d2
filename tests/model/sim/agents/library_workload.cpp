#include "tests/model/sim/agents/library_workload.h"

#include <algorithm>
#include <utility>

#include "lock/core/base/ttl.h"
#include "lock/core/vote/validity.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;
using keeper::Reply;
using keeper::Transaction;

namespace {

constexpr std::uint64_t kConnection = 1000;  // AgentWorkload's clients have smaller numbers
constexpr int kMaxTriesToLeave = 3;

std::string ms(Millis time) {
  return std::to_string(time.count());
}

// As Symfony does, a sorted set has the lock's end by TIME as its score, and members whose end has come are
// removed.
void store_member(Transaction& keys, const std::string& name, const std::string& owner, Millis ttl,
                  bool is_hash) {
  const bool ends = ttl != keeper::kEndless;
  const auto end = std::chrono::floor<Millis>(keys.read_clock()) + (ends ? ttl : 0ms);
  keys.execute(is_hash ? keeper::Arguments{"HSET", name, owner, "1"}
                       : keeper::Arguments{"ZADD", name, ends ? ms(end) : "inf", owner});
  if (ends) keys.execute({"PEXPIREAT", name, ms(end)});
}

}  // namespace

keeper::Program member_program_for(const verify::Command& command, Millis ttl, keeper::Contents::Type type) {
  using Kind = verify::Command::Kind;
  const bool is_hash = type == keeper::Contents::Type::hash;
  const auto script = [command, ttl, is_hash](Transaction& keys) {
    const std::string& name = command.name;
    if (!is_hash)
      keys.execute({"ZREMRANGEBYSCORE", name, "-inf", ms(std::chrono::floor<Millis>(keys.read_clock()))});
    if (command.kind == Kind::get) {
      Reply all = keys.execute(is_hash ? keeper::Arguments{"HKEYS", name}
                                       : keeper::Arguments{"ZRANGE", name, "0", "-1"});
      return all.is_error() ? all : all.parts.empty() ? Reply::nil() : all.parts.front();
    }
    const bool takes = command.kind == Kind::take;
    Reply found = keys.execute(takes ? keeper::Arguments{is_hash ? "HLEN" : "ZCARD", name}
                                     : keeper::Arguments{is_hash ? "HDEL" : "ZREM", name, command.value});
    if (found != Reply::integer(takes ? 0 : 1)) return found.is_error() ? found : Reply::nil();
    if (command.kind != Kind::release)
      store_member(keys, name, takes ? command.value : command.next, ttl, is_hash);
    return Reply::ok();
  };
  return {{command.name}, 0, script};
}

LibraryWorkload::LibraryWorkload(World& world, LibraryHistory& history, Process& process,
                                 keeper::Keeper& keeper, keeper::Operations& operations)
    : world_(world),
      history_(history),
      process_(process),
      keeper_(keeper),
      operations_(operations),
      dice_(world.dice_for(World::Luck::sharing, kConnection + static_cast<std::uint64_t>(process.id()))) {}

void LibraryWorkload::think() {
  is_busy_ = false;
  process_.post(process_.truth() + dice_.skewed(world_.swarm.think_max), [this] { act(); });
}

void LibraryWorkload::act() {
  const Swarm& swarm = world_.swarm;
  if (world_.calm() || ++calls_ > swarm.calls_per_actor) return;
  is_busy_ = true;
  owner_ = process_.name() + "/" + std::to_string(calls_);
  ttl_ = Millis{dice_.between(swarm.ttl_low.count(), swarm.ttl_high.count())};
  if (dice_.chance(swarm.limit_per_million)) ttl_ = swarm.max_ttl;
  asked_ = process_.truth();
  switch (swarm.use_of_libraries) {
    case Swarm::LibraryUse::either:
      return take_either();
    case Swarm::LibraryUse::twice:
      return enter_twice();
    case Swarm::LibraryUse::signals:
      return take_or_pop();
    case Swarm::LibraryUse::tokens:
    case Swarm::LibraryUse::crowd:
      break;
  }
  const std::uint64_t choice = dice_.below(5);
  if (choice == 4) return request(static_cast<int>(dice_.between(0, 8)), std::nullopt);
  choice == 0 ? acquire() : choice == 1 && swarm.in_order() ? count() : fence();
}

void LibraryWorkload::run(keeper::Arguments keys, Script script, Then then) {
  world_.trace(process_.truth(), process_.name(), "SCRIPT", owner_, keys.front(), ttl_.count());
  operations_.start({std::move(keys), 0, std::move(script)}, [this, then = std::move(then)](
                                                                 const Reply& reply, auto /*good_until*/) {
    world_.trace(process_.truth(), process_.name(), "RESULT", owner_, reply.number, reply.text);
    if (reply.is_error(keeper::WireError::max_ttl)) history_.refused_ttls.push_back(reply.text);
    then(reply);
  });
}

std::size_t LibraryWorkload::enter(const std::string& name, Micros until) {
  history_.sections.push_back({name, owner_, asked_, process_.truth(), until});
  return history_.sections.size() - 1;
}

void LibraryWorkload::work(std::size_t first, std::size_t count, std::function<void()> then) {
  process_.post(process_.truth() + dice_.skewed(world_.swarm.hold_max), [=, this] {
    for (std::size_t at = first; at < first + count; ++at)
      history_.sections[at].until = std::min(history_.sections[at].until, process_.truth());
    then();
  });
}

void LibraryWorkload::release(const std::string& key) {
  run(
      {key},
      [key, owner = owner_](Transaction& keys) {
        return keys.execute({"DELEX", key, "IFEQ", owner});
      },
      [this](const Reply& /*reply*/) { think(); });
}

// ---- a take that depends on another key

void LibraryWorkload::take_either() {
  const bool is_first = dice_.coin();
  const std::string own = is_first ? "e0" : "e1";
  const auto script = [own, other = is_first ? "e1" : "e0", owner = owner_, ttl = ttl_](Transaction& keys) {
    if (keys.execute({"EXISTS", other}) != Reply::integer(0)) return Reply::nil();
    return keys.execute({"SET", own, owner, "NX", "PX", ms(ttl)});
  };
  run({"e0", "e1"}, script, [this, own](const Reply& reply) {
    if (reply != Reply::ok()) return think();
    work(enter("e0 or e1", asked_ + ttl_), 1, [this, own] { release(own); });
  });
}

// ---- a reentrant lock, as Redisson has it

void LibraryWorkload::enter_twice() {
  const auto script = [owner = owner_, ttl = ttl_](Transaction& keys) {
    const Reply none = Reply::integer(0);
    if (keys.execute({"EXISTS", "r"}) != none && keys.execute({"HEXISTS", "r", owner}) != Reply::integer(1))
      return Reply::integer(0);
    Reply depth = keys.execute({"HINCRBY", "r", owner, "1"});
    keys.execute({"PEXPIRE", "r", ms(ttl)});
    return depth;
  };
  run({"r"}, script, [this, script](const Reply& once) {
    if (once != Reply::integer(1)) return think();
    const std::size_t section = enter("r", asked_ + ttl_);
    run({"r"}, script,
        [this, section](const Reply& twice) { twice == Reply::integer(2) ? leave(2, 0, section) : think(); });
  });
}

void LibraryWorkload::leave(int depth, int tries, std::size_t section) {
  const std::string latch = "latch " + owner_ + " " + std::to_string(depth);
  const auto script = [latch, owner = owner_, ttl = ttl_](Transaction& keys) {
    if (Reply done = keys.execute({"GET", latch}); done != Reply::nil()) return done;
    if (Reply has = keys.execute({"HEXISTS", "r", owner}); has != Reply::integer(1)) return has;
    const bool stays = keys.execute({"HINCRBY", "r", owner, "-1"}).number > 0;
    keys.execute(stays ? keeper::Arguments{"PEXPIRE", "r", ms(ttl)} : keeper::Arguments{"DEL", "r"});
    return keys.execute({"SET", latch, stays ? "0" : "1", "PX", ms(ttl)});
  };
  run({"r", latch}, script, [=, this](const Reply& reply) {
    // A client also repeats a release whose answer it has not received.
    const bool repeats = reply.is_error() || dice_.chance(200000);
    if (repeats && tries < kMaxTriesToLeave) return leave(depth, tries + 1, section);
    depth == 1 ? think() : work(section, 1, [this, section] { leave(1, 0, section); });
  });
}

// ---- a lock whose release leaves a signal, as python-redis-lock has it

void LibraryWorkload::take_or_pop() {
  const auto take = [owner = owner_, ttl = ttl_](Transaction& keys) {
    return keys.execute({"SET", "s", owner, "NX", "PX", ms(ttl)});
  };
  const auto release = [owner = owner_](Transaction& keys) {
    if (keys.execute({"GET", "s"}) != Reply::bulk(owner)) return Reply::nil();
    keys.execute({"DEL", "signal"});
    keys.execute({"LPUSH", "signal", owner});
    return keys.execute({"DEL", "s"});
  };
  run({"s"}, take, [this, release](const Reply& reply) {
    if (reply != Reply::ok()) return pop();
    work(enter("s", asked_ + ttl_), 1, [this, release] {
      run({"s", "signal"}, release, [this](const Reply& /*reply*/) { pop(); });
    });
  });
}

// A client that gets a signal has it for ever, so no other client may get the same one.
void LibraryWorkload::pop() {
  const auto script = [](Transaction& keys) { return keys.execute({"LPOP", "signal"}); };
  run({"signal"}, script, [this](const Reply& reply) {
    if (!reply.is_error() && reply != Reply::nil()) enter("the signal of " + reply.text, Micros::max());
    think();
  });
}

// ---- fencing tokens

void LibraryWorkload::fence() {
  const auto script = [owner = owner_, ttl = ttl_](Transaction& keys) {
    return keys.execute({"SET", "f", owner, "NX", "PX", ms(ttl)});
  };
  run({"f"}, script, [this](const Reply& reply) {
    if (reply != Reply::ok()) return think();
    const std::size_t section = enter("f", asked_ + ttl_);
    keeper_.locks.fence("f", owner_, [this, section](const expected<core::Fencing, std::string>& fencing) {
      world_.trace(process_.truth(), process_.name(), "FENCE", owner_, fencing.value_or(-1));
      if (fencing && world_.swarm.in_order()) history_.sections[section].fencing = *fencing;
      work(section, 1, [this] { release("f"); });
    });
  });
}

void LibraryWorkload::count() {
  keeper_.leases.count(*LockName::make("c"), [this](const expected<core::Fencing, std::string>& number) {
    world_.trace(process_.truth(), process_.name(), "COUNT", owner_, number.value_or(-1));
    if (!number) return think();
    history_.sections[enter("c", Micros{0})].fencing = *number;
    write_if_uncounted();
  });
}

// As a writer does that waits until no reader is counted. Only data loss on a majority can remove the
// counter, and those nodes then settle for longer than `ttl_`.
void LibraryWorkload::write_if_uncounted() {
  const auto script = [only_reads = dice_.coin(), ttl = ttl_](Transaction& keys) {
    return only_reads ? keys.execute({"GET", "c"})
                      : keys.execute({"SET", "c", "writer", "NX", "PX", ms(ttl)});
  };
  // A refused SET also returns nil.
  const auto is_uncounted = [script](Transaction& keys) {
    const Reply reply = script(keys);
    return Reply::integer(reply == Reply::ok() || (reply == Reply::nil() && !keys.at("c").exists) ? 1 : 0);
  };
  run({"c"}, is_uncounted, [this](const Reply& reply) {
    if (reply == Reply::integer(1) && process_.truth() < asked_ + ttl_)
      history_.missed_counts.push_back(owner_);
    think();
  });
}

void LibraryWorkload::acquire() {
  keeper::Leases::Request wish{{*LockName::make("f")}};
  const bool wants_two = dice_.coin();
  if (wants_two) wish.names.push_back(*LockName::make("g"));
  if (!wants_two) wish.sharing = core::permits(1);
  wish.options.ttl = std::max(ttl_, 60ms);
  wish.options.wait = Millis{dice_.coin() ? 0 : dice_.between(1, 500)};
  wish.options.fencing = wants_two && world_.swarm.in_order();
  keeper_.leases.acquire(kConnection, wish, [this, wants_two](const auto& lease) {
    if (!lease || !*lease) return think();
    const client::Granted& granted = **lease;
    world_.trace(process_.truth(), process_.name(), "LEASE", owner_, wants_two, granted.fencing);
    // A loss is reported shortly before the validity ends (rule L4). A frozen machine does not know how much
    // time has passed.
    const core::Instant sure = granted.valid_until - core::kSignalMargin;
    const Micros until = world_.swarm.freeze_every == 0us ? process_.clocks().when(sure) : 0us;
    const std::size_t first = enter("f", until);
    history_.sections[first].fencing = granted.fencing;
    if (wants_two) enter("g", until);
    // A client that loses its connection works on until its lease ends.
    const bool disconnects = dice_.chance(250000);
    work(first,
         disconnects ? 0
         : wants_two ? 2
                     : 1,
         [this, disconnects, token = granted.token] {
           disconnects ? keeper_.leases.end(kConnection)
                       : keeper_.leases.release(*LockName::make("f"), token, [](const auto&) {});
           think();
         });
  });
}

// The client relies on each promise until it ends, even if its connection closes or it stops asking.
void LibraryWorkload::request(int repetitions, std::optional<std::size_t> section) {
  keeper::Leases::Request wish{{*LockName::make("f")}};
  if (calls_ % 3 == 0) wish.sharing = core::permits(1);
  wish.options.ttl = std::max(ttl_, 60ms);
  wish.options.wait = 500ms;
  const Micros sent = process_.truth();
  const auto status = requests_.ask(kConnection, owner_, wish, {});
  using State = keeper::Requests::State;
  const bool is_held = status && status->state == State::held;
  world_.trace(sent, process_.name(), "REQUEST", owner_, is_held ? status->valid_for.count() : -1);
  // A frozen machine does not know how much time has passed.
  if (is_held && world_.swarm.freeze_every == 0us) {
    if (!section) section = enter("f", sent);
    history_.sections[*section].until = std::max(history_.sections[*section].until, sent + status->valid_for);
  }
  if (dice_.chance(100000)) requests_.end(kConnection);
  const bool goes_on = is_held || (status && status->state == State::waiting && !section);
  const Micros pause = dice_.skewed(Micros{core::ttl_of(wish.options)} / 2);
  if (goes_on && repetitions > 0)
    return process_.post(sent + pause, [=, this] { request(repetitions - 1, section); });
  if (dice_.coin()) return think();
  process_.post(sent + pause, [=, this] {
    if (section)
      history_.sections[*section].until = std::min(history_.sections[*section].until, process_.truth());
    requests_.cancel(*LockName::make("f"), owner_, [](const auto&) {});
    think();
  });
}

}  // namespace redlock::sim
