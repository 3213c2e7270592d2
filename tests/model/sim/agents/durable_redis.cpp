#include "tests/model/sim/agents/durable_redis.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace redlock::sim {
namespace {

using namespace std::chrono_literals;
using core::Micros;
using verify::Command;
using Entry = AgentHistory::Entry;

// How long agents may need after the settling to reconnect and to catch up.
constexpr Micros kCatchingUp = 1s;
// An agent retries its backlog every 250 ms.
constexpr Micros kBacklogPass = 300ms;

// By so much a key may outlive its lock.
Micros margin_for(Micros ttl) {
  return ttl / 40 + 150ms;
}

bool changes_a_held_lock(const Command& command) {
  return (command.kind == Command::Kind::extend || command.kind == Command::Kind::release) &&
         command.answer != Command::Answer::no;
}

// The key of the durable server, from one successful acquisition or extension on.
class DurableKey {
 public:
  DurableKey(AgentHistory& history, const Swarm& swarm, const GroundTruth& truth, const Command& granted)
      : history_(history),
        swarm_(swarm),
        truth_(truth),
        granted_(granted),
        value_(granted.kind == Command::Kind::take ? granted.value : granted.next),
        values_{value_},
        kept_until_(granted.sent + granted.ttl),
        free_from_(granted.answered + granted.ttl + margin_for(granted.ttl)),
        known_from_(granted.answered),
        longest_ttl_(granted.ttl) {}

  // Returns the first difference.
  std::optional<std::string> follow() {
    for (const Entry& entry : history_.entries) {
      const Command& command = entry.command;
      if (&command == &granted_ || command.name != granted_.name || !changes_a_held_lock(command) ||
          !values_.contains(command.value) || command.answered < granted_.sent)
        continue;
      if (auto difference = compare_until(command.sent)) return difference;
      if (is_excused_ || !entry.is_deferred) return std::nullopt;
      // The lock may have ended on either side.
      if (release_ == nullptr && command.answered >= kept_until_) return std::nullopt;
      const bool is_known = command.sent >= known_from_ && execute(entry);
      if (swarm_.is_durable) history_.exemptions.count(Exemption::unknown_order, is_known ? 0 : 1);
      if (!is_known) return std::nullopt;
      known_from_ = command.answered;
    }
    return compare_until(Micros::max());
  }

 private:
  // Returns false if the key is not known afterwards.
  bool execute(const Entry& entry) {
    const Command& command = entry.command;
    // A release that has not reached the keys yet yields to a later command.
    if (release_ != nullptr) return release_->met.reached_copies;
    // Agents do not know of each other's backlogs, so they agree only on extensions that need none.
    const bool is_other_agent = extension_ != nullptr && extension_->command.who != command.who;
    // The client knows only the old value, so the agent and the server no longer execute the same commands.
    if (has_new_value_) return false;
    if (command.kind == Command::Kind::release) {
      release_ = &entry;
      kept_until_ = Micros{0};
      return true;
    }
    const bool is_plain = command.next == value_ && command.ttl >= longest_ttl_;
    longest_ttl_ = std::max(longest_ttl_, command.ttl);
    needs_agent_ = needs_agent_ || !is_plain;
    if (command.next != value_ && swarm_.value_type == 'h') return false;  // a new count is not repeated
    // Its agent may have sent a new value for an outdated version, and cannot tell whether it took effect.
    if (command.next != value_ && command.who != granted_.who) return false;
    if (needs_agent_ && is_other_agent) return false;
    extension_ = &entry;
    has_new_value_ = has_new_value_ || command.next != value_;
    values_.insert(value_ = command.next);
    if (command.ttl < Micros{0}) return true;
    const Micros free_from = command.answered + command.ttl + margin_for(command.ttl);
    const bool is_sure = entry.met.reached || returns_in_time(entry);
    // Otherwise the lock may have either TTL.
    free_from_ = is_sure ? free_from : std::max(free_from_, free_from);
    kept_until_ = std::min(command.sent + command.ttl, is_sure ? Micros::max() : kept_until_);
    if (!is_plain) delay_ = std::min<Micros>(command.ttl, swarm_.max_ttl);
    if (!entry.met.reached) return true;
    history_.exemptions.count(Exemption::too_few_copies, 0);
    has_few_copies_ = has_few_copies_ || !entry.met.reached_copies;
    return true;
  }

  // Whether the nodes are back before the lock expires, for long enough that the agent can deliver this
  // command.
  [[nodiscard]] bool returns_in_time(const Entry& entry) const {
    const auto back = std::ranges::find_if(truth_.samples(), [&](const GroundTruth::Sample& sample) {
      return sample.at >= entry.command.answered + kBacklogPass &&
             sample.up_for >= 2 * swarm_.reconnect_max + kBacklogPass;
    });
    return back != truth_.samples().end() && back->at < kept_until_ && !has_died(entry, back->at);
  }

  [[nodiscard]] bool is_held_in(const GroundTruth::Sample& sample) const {
    const auto holder = sample.holders.find(granted_.name);
    return holder != sample.holders.end() && values_.contains(holder->second);
  }

  [[nodiscard]] bool has_died(const Entry& entry, Micros by) const {
    const auto death = history_.deaths.find(entry.command.who);
    return death != history_.deaths.end() && death->second <= by;
  }

  std::optional<std::string> compare_until(Micros until) {
    for (const GroundTruth::Sample& sample : truth_.samples()) {
      if (sample.at <= known_from_ || sample.at >= until || is_excused_) continue;
      const bool is_held = is_held_in(sample);
      const bool is_settled = sample.settled_for >= kCatchingUp && sample.at - known_from_ >= kCatchingUp;
      const bool is_late = sample.at > free_from_ && sample.settled_for >= kCatchingUp + delay_ &&
                           sample.at - known_from_ >= kCatchingUp + delay_;
      if (is_held && release_ != nullptr && is_settled) return on_kept_after_release(sample);
      if (!swarm_.is_durable || (needs_agent_ && has_died(*extension_, sample.at) && release_ == nullptr))
        continue;
      if (is_held && is_late && release_ == nullptr) {
        if (!may_have_former_ttl(sample)) return describe("keeps", sample, "has let it expire");
        if (!std::exchange(has_former_ttl_, true)) history_.exemptions.count(Exemption::former_ttl, 1, 0);
      }
      if (is_held || sample.at >= kept_until_) continue;
      if (!has_few_copies_) return describe("has lost", sample, "keeps it");
      history_.exemptions.count(Exemption::too_few_copies, 1, 0);
      is_excused_ = true;
    }
    return std::nullopt;
  }

  // A repeated write never reduces a key's TTL. So a node that has missed a reduction may pass on the former
  // TTL, but at most max_ttl.
  [[nodiscard]] bool may_have_former_ttl(const GroundTruth::Sample& sample) const {
    Micros former_end{0};
    for (const Entry& entry : history_.entries) {
      const Command& command = entry.command;
      if (command.name != granted_.name || command.sent > known_from_ ||
          command.answer == Command::Answer::no)
        continue;
      const Micros end = command.answered + command.ttl + margin_for(command.ttl);
      if (command.kind == Command::Kind::take && command.answer == Command::Answer::yes) former_end = end;
      if (command.kind == Command::Kind::extend) former_end = std::max(former_end, end);
    }
    const Micros passed_on = std::max(sample.at - sample.settled_for, free_from_);
    return sample.at < std::min(former_end, passed_on + swarm_.max_ttl + margin_for(swarm_.max_ttl));
  }

  std::optional<std::string> on_kept_after_release(const GroundTruth::Sample& sample) {
    // Another agent's extension keeps a lock whose age the releasing agent cannot prove.
    const bool is_kept = extension_ != nullptr && extension_->command.who != release_->command.who;
    const bool lacks_proof = !release_->met.reached && release_->command.who != granted_.who && is_kept;
    if (swarm_.is_durable && !lacks_proof &&
        (release_->met.reached_copies || !has_died(*release_, sample.at)))
      return describe("keeps", sample, "has released it");
    history_.exemptions.count(Exemption::failed_release, 1, 0);
    is_excused_ = true;
    return std::nullopt;
  }

  [[nodiscard]] std::string describe(const std::string& ours, const GroundTruth::Sample& sample,
                                     const std::string& theirs) const {
    return "A6: at " + verify::seconds(sample.at) + ", the agent " + ours + " " + granted_.name + " of " +
           value_ + " from " + verify::seconds(granted_.sent) + ", but one Redis " + theirs;
  }

  AgentHistory& history_;
  const Swarm& swarm_;
  const GroundTruth& truth_;
  const Command& granted_;
  std::string value_;
  std::set<std::string> values_;  // the nodes may have any of these
  Micros kept_until_;
  Micros free_from_;
  Micros known_from_;
  Micros longest_ttl_;
  Micros delay_{0};  // a TTL that is reduced late starts anew
  // ---- the commands that have failed since the grant
  const Entry* release_ = nullptr;
  const Entry* extension_ = nullptr;  // the latest
  bool needs_agent_ = false;          // keys alone cannot store an extension
  bool has_new_value_ = false;
  bool has_few_copies_ = false;  // the nodes that were up had no majority of the keys
  bool has_former_ttl_ = false;
  bool is_excused_ = false;
};

}  // namespace

std::vector<std::string> compare_with_durable_redis(AgentHistory& history, const Swarm& swarm,
                                                    const GroundTruth& truth) {
  std::vector<std::string> violations;
  if (swarm.reuses_values) return violations;
  for (const Entry& entry : history.entries) {
    const Command& command = entry.command;
    const bool grants = command.kind == Command::Kind::take || command.kind == Command::Kind::extend;
    if (!grants || command.answer != Command::Answer::yes || command.ttl <= Micros{0}) continue;
    if (swarm.is_durable) history.exemptions.count(Exemption::former_ttl, 0);
    if (auto difference = DurableKey(history, swarm, truth, command).follow())
      violations.push_back(std::move(*difference));
  }
  return violations;
}

}  // namespace redlock::sim
