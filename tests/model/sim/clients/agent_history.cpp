#include "model/sim/clients/agent_history.h"

#include <algorithm>
#include <utility>

#include "keeper/state/value.h"

namespace redlock::sim {
namespace {

using Entry = AgentHistory::Entry;

// Below the shortest node timeout, so no command may wait for a node that hangs.
constexpr core::Micros kUndelayed{45'000};
// By so much a key outlives its lock on a fast network.
constexpr core::Micros kLongestMargin{100'000};

// A node that is emptied while all clients are idle settles from the next command on. In a rolling restart, that may be the
// turn of the next node, and then no minority fails.
bool were_idle(const World& world, const AgentHistory& history, core::Micros now) {
  const core::Micros turn = world.swarm.roll_time();
  core::Micros last{0};
  for (const Entry& entry : history.entries) {
    const core::Micros sent = entry.command.sent;
    if (world.swarm.rolls && sent <= now && sent > now - turn && sent - last > turn / 2) return true;
    last = sent;
  }
  return false;
}

// A script changes its locks one after the other, and one of them may expire in between.
bool meets_an_end(const AgentHistory& history, const Entry& entry) {
  if (entry.error.find("came between") == std::string::npos) return false;
  return std::any_of(history.entries.begin(), history.entries.end(), [&](const Entry& earlier) {
    const verify::Command& gave = earlier.command;
    const core::Micros end = gave.sent + gave.life;
    return gave.answer == verify::Command::Answer::yes && gave.life > core::Micros{0} &&
           end <= entry.command.answered && entry.command.sent < end + kLongestMargin;
  });
}

// Only a minority fails, and the network is fast. So no command gets an error, and one that meets no other is quick.
// The exception: the nodes that answer cannot tell who has a lock, since a process has set its keys on a bare majority.
// Agents mend that within moments, unless they die first. The library does with its next extension.
std::vector<std::string> hurt_by_minority(const World& world, const AgentHistory& history, bool has_library) {
  std::vector<std::string> faults;
  for (const Entry& entry : history.entries) {
    const verify::Command& command = entry.command;
    const bool has_orphans =
        std::any_of(history.deaths.begin(), history.deaths.end(), [&](core::Micros death) {
          return death <= command.answered && command.sent < death + world.swarm.max_ttl * 2;
        });
    const bool is_undecided = entry.error.find("do not agree") != std::string::npos ||
                              (entry.met_bare_majority && command.answered - command.sent > kUndelayed);
    // A script has an entry for each of its locks.
    const auto is_alone_in = [&](const Entry& part) {
      return std::none_of(history.entries.begin(), history.entries.end(), [&](const Entry& other) {
        return &other != &part && other.command.name == part.command.name &&
               other.command.sent <= command.answered && other.command.answered + kUndelayed >= command.sent;
      });
    };
    const bool is_alone = std::all_of(history.entries.begin(), history.entries.end(), [&](const Entry& part) {
      return part.command.sent != command.sent || part.command.who != command.who || is_alone_in(part);
    });
    const bool has_raced = (!is_alone && entry.error.starts_with("ERR")) || meets_an_end(history, entry);
    const std::string what =
        "A4: " + command.who + " at " + verify::seconds(command.sent) + " about " + command.name;
    if (entry.error.find("do not vote yet") != std::string::npos && were_idle(world, history, command.sent))
      continue;
    if (!entry.error.empty() && !has_raced && !(is_undecided && (has_orphans || has_library)))
      faults.push_back(what + ": " + entry.error);
    const bool may_wait = has_orphans || has_library || entry.met_bare_majority;
    if (is_alone && !may_wait && command.answered - command.sent > kUndelayed)
      faults.push_back(what + " waited until " + verify::seconds(command.answered));
  }
  return faults;
}

}  // namespace

void AgentHistory::note_blocked(const std::string& name, core::Millis max_ttl) {
  const core::Micros sure = max_ttl * 99 / 100 - core::Millis{3};
  for (Entry& entry : entries)
    if (entry.command.name == name) entry.command.life = std::min(entry.command.life, sure);
}

void AgentHistory::note_start(core::Micros now, core::Millis max_ttl) {
  const bool were_all_dead = starts++ == deaths.size() && !deaths.empty();
  if (were_all_dead && now - deaths.back() > max_ttl * 2 / 3)
    for (const auto& [name, value] : latest) note_blocked(name, max_ttl);
}

std::vector<std::string> AgentHistory::faults(const World& world, const verify::History& library) const {
  std::vector<verify::Command> commands;
  for (const Entry& entry : entries) commands.push_back(entry.command);
  for (const verify::Hold& hold : library.holds())
    commands.push_back(
        {verify::Command::Kind::hold, hold.who, hold.name, {}, {}, hold.end() - hold.granted, hold.granted});
  // A limit of docs/reference/agent.md: such a lock may be back, as if its holder had taken it once more.
  for (const auto& [token, lock] : world.revived)
    if (const auto value = keeper::read_body(lock.body);
        value && std::ssize(lock.nodes) > world.swarm.nodes / 2)
      commands.push_back({verify::Command::Kind::take,
                          "older data",
                          lock.key.substr(lock.key.find(':') + 1),
                          value->text,
                          {},
                          {},
                          lock.at,
                          lock.at});
  std::vector<std::string> found = verify::breaches(commands);
  for (std::string& fault : of_libraries.faults()) found.push_back(std::move(fault));
  const bool has_library = world.swarm.native_every > 0 || world.swarm.leases_per_million > 0;
  if (world.swarm.only_a_minority)
    for (std::string& fault : hurt_by_minority(world, *this, has_library)) found.push_back(std::move(fault));
  return found;
}

}  // namespace redlock::sim
