#include "tests/model/sim/agents/agent_workload.h"

#include <algorithm>
#include <utility>

#include "lock/core/vote/quorum.h"

namespace redlock::sim {

using namespace std::chrono_literals;
using core::Micros;
using core::Millis;
using keeper::Reply;
using Act = verify::Command::Kind;
using Told = verify::Command::Answer;

namespace {

constexpr Millis kKeepsTtl{-1};

keeper::Arguments set_command(const std::string& name, const std::string& value, const char* condition,
                              Millis ttl) {
  if (ttl == keeper::kEndless) return {"SET", name, value, condition};
  if (ttl == kKeepsTtl) return {"SET", name, value, condition, "KEEPTTL"};
  return {"SET", name, value, condition, "PX", std::to_string(ttl.count())};
}

// Each value has a connection of its own.
std::uint64_t client_with(const std::string& value) {
  return std::hash<std::string>()(value);
}

// The keys of one token may have a majority with the nodes whose votes the agent lacks. It counts no vote of
// a node that settles, that is not listed, or whose clock it doubts after its own has stood still.
bool may_have_met_a_majority(const AgentHistory::Entry& entry, const Swarm& swarm, const Process& process) {
  const Micros sent = entry.command.sent;
  if (entry.met.met_keys == 0) return false;
  if (entry.met.met_settling || swarm.lists_vary() || process.was_frozen(sent - swarm.max_ttl)) return true;
  return entry.met.met_keys + process.count_unheard_nodes(sent) >= core::quorum_of(swarm.nodes);
}

}  // namespace

keeper::Program program_for(const verify::Command& command, Millis ttl, bool looks_first) {
  return {{command.name}, 0, [command, ttl, looks_first](keeper::Transaction& keys) {
            if (command.kind == Act::take && !looks_first)
              return keys.execute(set_command(command.name, command.value, "NX", ttl));
            Reply value = keys.execute({"GET", command.name});
            if (value.is_error() || command.kind == Act::get) return value;
            if (value != (command.kind == Act::take ? Reply::nil() : Reply::bulk(command.value)))
              return Reply::nil();
            if (command.kind == Act::release) return keys.execute({"DEL", command.name});
            const bool takes = command.kind == Act::take;
            return keys.execute(
                set_command(command.name, takes ? command.value : command.next, takes ? "NX" : "XX", ttl));
          }};
}

void note_answer(AgentHistory::Entry& entry, const Reply& reply) {
  constexpr std::size_t kTokenDigits = 32;
  verify::Command& command = entry.command;
  entry.open = false;
  if (reply.is_error()) {
    entry.error = reply.text;
    return;
  }
  command.answer = reply == Reply::nil() || reply == Reply::integer(0) ? Told::no : Told::yes;
  if (command.kind != Act::get || command.answer == Told::no) return;
  command.value = reply.text;
  if (reply.text.size() == kTokenDigits) command.answer = Told::foreign;
}

AgentWorkload::AgentWorkload(World& world, AgentHistory& history, GroundTruth& truth, Process& process)
    : world_(world),
      history_(history),
      truth_(truth),
      process_(process),
      dice_(world.dice_for(World::Luck::callers, static_cast<std::uint64_t>(process.id()))),
      is_released_(world.dice_for(World::Luck::sharing, static_cast<std::uint64_t>(process.id()), 2)
                       .chance(world.swarm.released_agents_per_million)),
      keeper_(
          process.client(), [](const std::string& value) { return value; },
          [this](const std::string& name, Token token, std::string_view why) {
            world_.trace(process_.truth(), process_.name(), "LOST", name, why);
            if (!is_disconnecting_) ++world_.lost_leases;
            end_lease(token);
          }),
      operations_(keeper_.nodes, keeper_.locks),
      library_(world, history.of_libraries, process, keeper_, operations_),
      crowd_(world, history.of_libraries, process, keeper_),
      actors_(static_cast<std::size_t>(world.swarm.actors)) {
  if (world.swarm.hears_losses) keeper_.locks.losses().report_to([](const auto&, const auto&) {});
  process.before_death = [this] { on_death(); };
}

void AgentWorkload::close_entry(std::size_t at) {
  AgentHistory::Entry& entry = history_.entries[at];
  entry.command.answered = process_.truth();
  entry.met = truth_.since(entry.command.sent - 1ms, process_.id(), entry.command.name);
  entry.command.meets_keys = may_have_met_a_majority(entry, world_.swarm, process_);
  // Unless the agent has answered it, a command with too long a TTL must change nothing, like a read.
  if (entry.command.ttl > world_.swarm.max_ttl && entry.command.answer == Told::unknown)
    entry.command.kind = Act::get;
  open_.erase(at);
}

void AgentWorkload::on_death() {
  truth_.on_death(process_.id());
  history_.deaths[process_.name()] = process_.truth();
  keeper_.nodes.close();
  while (!open_.empty()) close_entry(*open_.begin());
  while (!leases_.empty()) outlast_connection(leases_.begin()->first);
}

void AgentWorkload::start() {
  for (std::size_t who = 0; who < actors_.size(); ++who) think(who);
  if (world_.swarm.libraries) library_.think();
  history_.agents.push_back({&process_, &library_.requests(), &keeper_.leases, is_released_});
  if (world_.swarm.resumes) roaming_.think();
  if (world_.swarm.use_of_libraries == Swarm::LibraryUse::crowd) crowd_.start();
}

void AgentWorkload::think(std::size_t who) {
  const Micros most = actors_[who].value.empty() ? world_.swarm.think_max : world_.swarm.hold_max;
  process_.post(process_.truth() + dice_.skewed(most), [this, who] { act(who); });
}

// The agent's margin lies beyond max_ttl for the longest permitted TTLs, wholly or in part.
Millis AgentWorkload::draw_ttl() {
  const Swarm& swarm = world_.swarm;
  if (!dice_.chance(swarm.limit_per_million))
    return Millis{dice_.between(swarm.ttl_low.count(), swarm.ttl_high.count())};
  if (dice_.coin()) return swarm.max_ttl;
  if (dice_.coin()) return swarm.max_ttl - Millis{dice_.between(1, swarm.max_ttl.count() / 50 + 60)};
  const Millis too_long[] = {swarm.max_ttl + 1ms, swarm.max_ttl * 3 / 2, swarm.max_ttl * 3, keeper::kEndless};
  return dice_.pick(too_long);
}

std::string AgentWorkload::draw_value() {
  if (world_.swarm.reuses_values) return dice_.coin() ? "a" : "b";
  return process_.name() + "." + std::to_string(++values_);
}

verify::Command AgentWorkload::draw(std::size_t who) {
  Actor& actor = actors_[who];
  verify::Command command{Act::take, process_.name(), actor.name, actor.value};
  if (actor.value.empty()) {
    if (actor.name.empty() || dice_.chance(300000))
      actor.name = "n" + std::to_string(dice_.below(static_cast<std::uint64_t>(world_.swarm.names)));
    command.name = actor.name;
    if (!dice_.chance(world_.swarm.foreign_per_million) || !history_.latest.contains(actor.name)) {
      command.kind = dice_.chance(250000) ? Act::get : Act::take;
      if (command.kind == Act::take) command.value = draw_value();
      return command;
    }
    command.value = history_.latest[actor.name];
  }
  const Act kinds[] = {Act::get, Act::extend, Act::extend, Act::extend, Act::release, Act::release};
  // A watchdog mostly extends, so that its lock outlasts the settling.
  const bool is_watchdog = world_.swarm.is_durable && !actor.value.empty() && dice_.chance(750000);
  command.kind = is_watchdog ? Act::extend : dice_.pick(kinds);
  if (command.kind == Act::extend)
    command.next = !is_watchdog && dice_.chance(250000) ? draw_value() : command.value;
  return command;
}

void AgentWorkload::act(std::size_t who) {
  if (world_.calm() || ++actors_[who].calls > world_.swarm.calls_per_actor) return;
  if (actors_[who].value.empty() && dice_.chance(world_.swarm.leases_per_million)) return acquire(who);
  const bool may_use_two = world_.swarm.names > 1 && !world_.swarm.is_durable;
  if (actors_[who].value.empty() && may_use_two && dice_.chance(world_.swarm.scripts_per_million))
    return use_two(who, Act::take, draw_value());
  const verify::Command command = draw(who);
  const bool waits = open_.size() >= 4 || !dice_.chance(world_.swarm.cancel_per_million);
  const bool may_keep_ttl = command.kind == Act::extend && world_.swarm.value_type == 's';
  Millis ttl = may_keep_ttl && dice_.chance(100000) ? kKeepsTtl : draw_ttl();
  if (command.kind == Act::take) actors_[who].ttl = ttl;
  const bool has_own_ttl = !actors_[who].value.empty() && actors_[who].ttl > 0ms;
  if (world_.swarm.is_durable && has_own_ttl && dice_.chance(850000)) ttl = actors_[who].ttl;
  send(command, ttl, [this, who, waits](const verify::Command& answered) {
    Actor& actor = actors_[who];
    const std::string& value = answered.kind == Act::extend ? answered.next : answered.value;
    const bool sets = answered.kind == Act::take || answered.kind == Act::extend;
    if (sets && answered.answer != Told::no) history_.latest[answered.name] = value;
    if (answered.kind == Act::take && answered.answer == Told::yes) history_.taken[answered.name] = value;
    if (sets && answered.answer == Told::yes) actor = {answered.name, value, actor.calls, actor.ttl};
    const bool gives_up = answered.answer != Told::unknown || world_.swarm.is_durable;
    const bool is_over = answered.kind == Act::release ? gives_up : answered.answer == Told::no;
    if (is_over || dice_.chance(world_.swarm.expire_per_million / 4)) actor.value.clear();
    if (waits) think(who);
  });
  if (!waits) think(who);
}

void AgentWorkload::send(const verify::Command& command, Millis ttl, Then then) {
  if (const auto type = static_cast<keeper::Contents::Type>(world_.swarm.value_type);
      type != keeper::Contents::Type::string)
    return run({command}, ttl, member_program_for(command, ttl, type), false, std::move(then));
  const bool may_watch = command.kind == Act::extend || command.kind == Act::release;
  if (may_watch && dice_.chance(world_.swarm.scripts_per_million))
    return watch(command, ttl, std::move(then));
  // The agent refuses to shorten the claims of other connections, which rule A4 would take for a fault.
  const bool may_overwrite = command.kind == Act::extend && command.next != command.value &&
                             ttl != kKeepsTtl && !world_.swarm.reuses_values && !world_.swarm.only_a_minority;
  if (may_overwrite && dice_.coin()) return overwrite(command, ttl, std::move(then));
  keeper::Program program = program_for(command, ttl, dice_.chance(200000));
  if (command.kind == Act::take) program.client = client_with(command.value);
  run({command}, ttl, std::move(program), false, std::move(then));
}

// A plain SET. It may shorten the lock only if that still has the value with which this connection took it.
void AgentWorkload::overwrite(verify::Command command, Millis ttl, Then then) {
  const std::string& taken = history_.taken[command.name];
  const std::string connection =
      dice_.coin() && history_.overwritten.insert(taken).second ? taken : "another";
  command.never_shortens = connection != command.value;
  const auto script = [command, ttl](keeper::Transaction& keys) {
    if (keys.execute({"EXISTS", command.name}) == Reply::integer(0)) return Reply::nil();
    // The checker must know the old value. Unlike GET, this does not count as a comparison.
    if (!keys.sees(command.name) || keys.at(command.name).contents.text != command.value) return Reply::nil();
    keeper::Arguments set = set_command(command.name, command.next, "", ttl);
    std::erase(set, "");
    return keys.execute(set);
  };
  run({command}, ttl,
      {.keys = {command.name}, .database = 0, .run = script, .client = client_with(connection)}, false,
      [this, then = std::move(then), at = history_.entries.size()](const verify::Command& answered) {
        history_.entries[at].is_deferred = false;  // the claim may be another agent's
        then(answered);
      });
}

void AgentWorkload::run(std::vector<verify::Command> commands, Millis ttl, keeper::Program program,
                        bool may_refuse, Then then) {
  const std::size_t first = history_.entries.size();
  const Millis sure = std::min(ttl, Millis{1h});  // no run lasts longer
  for (verify::Command& command : commands) {
    command.sent = process_.truth();
    if (command.kind == Act::take || command.kind == Act::extend) command.ttl = sure;
    world_.trace(command.sent, process_.name(), "COMMAND", first, command.kind, command.name, command.value,
                 command.next, ttl.count());
    open_.insert(history_.entries.size());
    history_.entries.push_back({command});
  }
  using Use = keeper::Program::Use;
  const bool watches = program.use == Use::watches;
  if (is_released_ || (commands.front().kind == Act::get && !watches)) program.use = Use::reads;
  operations_.start(std::move(program), [this, first, end = history_.entries.size(), may_refuse, watches,
                                         then = std::move(then)](const Reply& reply, auto good_until) {
    const bool is_late = good_until && core::passed(*good_until, process_.now());
    for (std::size_t at = first; at < end; ++at) {
      note_answer(history_.entries[at], is_late ? Reply::error("NOQUORUM the lock expired") : reply);
      history_.entries[at].is_deferred = !is_released_ && reply.is_error(keeper::WireError::no_quorum);
      close_entry(at);
    }
    const verify::Command answered = history_.entries[first].command;
    // What a settling node shows to a transaction is confirmed only by EXEC. To an agent whose clock has just
    // stood still, a node's clock seems to have jumped, so that node settles for it alone.
    const bool met_settling =
        history_.entries[first].met.met_settling || process_.was_frozen(answered.sent - world_.swarm.max_ttl);
    const bool is_unproven = watches && answered.answer == Told::yes && met_settling;
    if (is_unproven) history_.entries[first].command.answer = Told::unknown;
    history_.exemptions.count(Exemption::refused_script, may_refuse && answered.answer == Told::no ? 1 : 0);
    world_.trace(process_.truth(), process_.name(), "ANSWER", first, answered.answer, reply.text);
    for (std::size_t at = first; at < end && may_refuse && answered.answer == Told::no; ++at) {
      history_.entries[at].command.kind = Act::get;
      history_.entries[at].command.answer = Told::unknown;
    }
    then(answered);
  });
}

// ---- transactions and scripts

// WATCH and GET, and then a transaction that does not look at the value.
void AgentWorkload::watch(const verify::Command& command, Millis ttl, Then then) {
  const auto seen = std::make_shared<std::optional<std::string>>();
  const auto look = [seen, name = command.name](keeper::Transaction& keys) {
    *seen = keys.watch(name);
    return keys.execute({"GET", name});
  };
  const auto change = [seen, command, ttl](keeper::Transaction& keys) {
    if (keys.watch(command.name) != *seen) return Reply::nil();
    return keys.execute(command.kind == Act::release ? keeper::Arguments{"DEL", command.name}
                                                     : set_command(command.name, command.next, "XX", ttl));
  };
  run({{Act::get, command.who, command.name}}, {},
      {{command.name}, 0, look, {}, keeper::Program::Use::watches}, false,
      [=, this, at = history_.entries.size()](const verify::Command& found) {
        if (found.answer == Told::yes && found.value == command.value)
          return run({command}, ttl, {{command.name}, 0, change}, true, then);
        // One Redis would have answered, and so received the transaction.
        const bool is_permitted = command.kind == Act::release || ttl <= world_.swarm.max_ttl;
        if (auto& read = history_.entries[at]; is_permitted && read.is_deferred && read.met.reached) {
          read.command.kind = command.kind;
          read.command.value = command.value;
          read.command.next = command.next;
          read.command.ttl = command.kind == Act::extend ? ttl : 0ms;
        }
        verify::Command refused = command;
        refused.answer = found.answer == Told::unknown && world_.swarm.is_durable ? Told::unknown : Told::no;
        then(refused);
      });
}

// One script takes two locks, and another one releases them.
void AgentWorkload::use_two(std::size_t who, Act kind, const std::string& value) {
  const Millis ttl = draw_ttl();
  const auto script = [=](keeper::Transaction& keys) {
    const Reply wanted = kind == Act::take ? Reply::nil() : Reply::bulk(value);
    for (const char* name : {"n0", "n1"})
      if (Reply found = keys.execute({"GET", name}); found != wanted)
        return found.is_error() ? found : Reply::nil();
    for (const char* name : {"n0", "n1"})
      keys.execute(kind == Act::take ? set_command(name, value, "NX", ttl) : keeper::Arguments{"DEL", name});
    return Reply::ok();
  };
  // The agent may take one of them for a moment, and give it back since it does not get the other.
  for (const char* name : {"n0", "n1"})
    if (kind == Act::take && ttl <= world_.swarm.max_ttl)
      history_.entries.push_back(
          {{kind, process_.name(), name, value, {}, {}, process_.truth(), process_.truth()}, {}, false});
  run({{kind, process_.name(), "n0", value}, {kind, process_.name(), "n1", value}}, ttl,
      {{"n0", "n1"}, 0, script}, true, [=, this](const verify::Command& answered) {
        if (kind == Act::release || answered.answer != Told::yes) return think(who);
        history_.latest["n0"] = history_.latest["n1"] = value;
        process_.post(process_.truth() + dice_.skewed(world_.swarm.hold_max),
                      [=, this] { world_.calm() ? void() : use_two(who, Act::release, value); });
      });
}

void AgentWorkload::tidy_up() {
  if (is_stopped_) return;
  for (int i = 0; i < world_.swarm.names && open_.size() < 8; ++i)
    send({Act::get, process_.name(), "n" + std::to_string(i)}, {}, [this](verify::Command found) {
      if (found.answer == Told::yes)
        send({Act::release, found.who, found.name, found.value}, {}, [](const auto&) {});
    });
  process_.post(process_.truth() + std::max(Micros{world_.swarm.max_ttl} / 2, Micros{500ms}),
                [this] { tidy_up(); });
}

}  // namespace redlock::sim
