#include "tests/model/sim/agents/agent_history.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "tests/model/sim/agents/durable_redis.h"

namespace redlock::sim {
namespace {

using Entry = AgentHistory::Entry;

// Below the shortest node timeout, so no command may wait for a node that hangs.
constexpr core::Micros kUndelayed{45'000};
// By so much a key outlives its lock on a fast network.
constexpr core::Micros kMaxMargin{100'000};

// A script has an entry for each of its locks.
std::vector<const Entry*> parts_of(const AgentHistory& history, const Entry& entry) {
  std::vector<const Entry*> parts;
  for (const Entry& part : history.entries)
    if (part.command.sent == entry.command.sent && part.command.who == entry.command.who &&
        part.command.answered == entry.command.answered)
      parts.push_back(&part);
  return parts;
}

// Whether some lock's time runs out during this command.
bool meets_an_end(const AgentHistory& history, const verify::Command& command) {
  return std::ranges::any_of(history.entries, [&](const Entry& earlier) {
    const verify::Command& gave = earlier.command;
    const core::Micros end = gave.sent + gave.ttl;
    return gave.name == command.name && gave.answer == verify::Command::Answer::yes &&
           gave.ttl > core::Micros{0} && end <= command.answered &&
           command.sent < end + kMaxMargin + gave.ttl / 50;
  });
}

bool meets_a_change(const AgentHistory& history, const verify::Command& command) {
  return std::ranges::any_of(history.entries, [&](const Entry& entry) {
    const verify::Command& other = entry.command;
    const bool is_same = other.sent == command.sent && other.who == command.who;
    return !is_same && other.name == command.name && other.sent <= command.answered &&
           other.answered + kUndelayed >= command.sent;
  });
}

// Why this command may have been slow, or have got its error. A conflict never excuses NOQUORUM.
std::optional<Exemption> excuse_for(const AgentHistory& history, const Entry& entry) {
  const auto parts = parts_of(history, entry);
  const bool lacks_quorum = entry.error.starts_with("NOQUORUM");
  for (const Entry* part : parts) {
    if (part->met.few_voters) return Exemption::majority_settles;
    if (entry.error.empty() ? part->met.undecided : part->met.unattended) return Exemption::bare_majority;
  }
  for (const Entry* part : parts) {
    if (!lacks_quorum && meets_a_change(history, part->command)) return Exemption::concurrent_change;
    if (!lacks_quorum && parts.size() > 1 && meets_an_end(history, part->command))
      return Exemption::expiry_in_script;
  }
  return std::nullopt;
}

// Rule A1 holds for these locks too.
std::size_t excuse_revived_locks(const GroundTruth& truth, std::vector<std::string>& breaches) {
  std::size_t excused = 0;
  for (const std::string& name : truth.revived_locks())
    excused += std::erase_if(breaches, [&name](const std::string& breach) {
      return breach.starts_with("A2: no Redis answers so about " + name + '\n');
    });
  return excused;
}

bool is_max_ttl_error(const Entry& entry) {
  return entry.error.starts_with("MAXTTL");
}

// A command may also fail for another reason, or find that it has nothing to change.
void check_ttl_limit(const Entry& entry, core::Millis max_ttl, std::vector<std::string>& violations) {
  const verify::Command& command = entry.command;
  const bool is_permitted = command.ttl <= max_ttl;
  if (is_permitted ? is_max_ttl_error(entry) : command.answer == verify::Command::Answer::yes)
    violations.push_back("MAXTTL: " + command.who + " at " + verify::seconds(command.sent) + " asked for " +
                         command.name + " for " + verify::seconds(command.ttl) + ", and got " +
                         (is_permitted ? entry.error : "it"));
}

// Rule A4. Only a minority fails, and the network is fast. So every command is quick, and gets no error.
void check_availability(AgentHistory& history, std::vector<std::string>& violations) {
  using enum Exemption;
  for (const Entry& entry : history.entries) {
    const verify::Command& command = entry.command;
    if (command.answered == command.sent) continue;  // no command of a client
    const bool has_failed = !entry.error.empty() && !is_max_ttl_error(entry);
    const bool is_hurt = has_failed || command.answered - command.sent > kUndelayed;
    const auto excuse = is_hurt ? excuse_for(history, entry) : std::nullopt;
    for (const Exemption one : {bare_majority, majority_settles, concurrent_change, expiry_in_script})
      history.exemptions.count(one, excuse == one ? 1 : 0);
    if (is_hurt && !excuse)
      violations.push_back("A4: " + command.who + " at " + verify::seconds(command.sent) + " about " +
                           command.name + " waited until " + verify::seconds(command.answered) + " " +
                           entry.error);
  }
}

}  // namespace

std::vector<std::string> AgentHistory::violations(const Swarm& swarm, const GroundTruth& truth,
                                                  const verify::History& library) {
  using verify::Command;
  std::vector<Command> commands;
  for (const Entry& entry : entries) {
    const Command& command = commands.emplace_back(entry.command);
    const bool is_refusal = command.answer == Command::Answer::foreign ||
                            (command.kind == Command::Kind::take && command.answer == Command::Answer::no);
    if (is_refusal) exemptions.count(Exemption::stray_keys, 0);
    if (command.kind == Command::Kind::release) exemptions.count(Exemption::failed_release, 0);
  }
  for (const verify::Hold& hold : library.holds())
    commands.push_back(
        {Command::Kind::hold, hold.who, hold.name, {}, {}, hold.end() - hold.granted, hold.granted});
  verify::Excused excused;
  std::vector<std::string> found = verify::breaches(commands, &excused);
  if (swarm.agents && swarm.has_replicas())
    exemptions.count(Exemption::revived_lock, excuse_revived_locks(truth, found));
  exemptions.count(Exemption::stray_keys, excused.refusals, 0);
  exemptions.count(Exemption::failed_release, excused.returns, 0);
  for (std::string& violation : compare_with_durable_redis(*this, swarm, truth))
    found.push_back(std::move(violation));
  for (std::string& violation : of_libraries.violations()) found.push_back(std::move(violation));
  for (const Entry& entry : entries) check_ttl_limit(entry, swarm.max_ttl, found);
  if (swarm.only_a_minority) check_availability(*this, found);
  return found;
}

}  // namespace redlock::sim
