#include "tests/model/sim/world/exemptions.h"

#include <algorithm>
#include <cinttypes>
#include <cmath>
#include <cstdio>
#include <string_view>

namespace redlock::sim {
namespace {

struct ExemptionRule {
  const char* name;
  const char* cases;
  double percent;
  // One unlucky history can have hundreds of excused cases, so only this many of each seed count.
  std::uint64_t max_per_seed = 1;
};

// In the order of `Exemption`. Each rate is about three standard errors above the one measured over 1,000 to
// 4,000 seeds. An exemption that did not occur there may occur in about one seed of 500.
constexpr std::array kExemptionRules{
    // A paused agent is late in reporting the loss of a REDLOCK.ACQUIRE lock.
    ExemptionRule{"A1 stalled-agent", "leases", 4.3, 2},
    // A lock that no client was granted is refused, because one token has its keys on a majority, or may have
    // with the nodes whose votes the agent lacks. Or the lock is kept for a polling client.
    ExemptionRule{"A2 stray-keys", "refusals", 2.4, 10},
    // A transaction or two-lock script is refused for any reason, possibly after briefly holding one lock.
    ExemptionRule{"A2 refused-script", "commands", 1.7, 20},
    // A lock is still held a second after the settling although its release was received, or it briefly
    // appears free after a failed command. With --durable, the first is tolerated only if the release reached
    // no majority of the keys, and its agent died or cannot prove that the lock is older (A6).
    ExemptionRule{"A2 failed-release", "releases", 0.02},
    // A lock that has ended on one master of a group comes back on another, where a failed extension has kept
    // its stale key alive through the quarantine.
    ExemptionRule{"A2 revived-lock", "runs", 0.4},
    // A command is delayed because too few nodes are reachable to identify the holder. The command may also
    // fail, but only if the lock was written by a library client, or written or partly released by an agent
    // that has since died.
    ExemptionRule{"A4 bare-majority", "commands", 0.005},
    // A command is delayed or fails because most nodes are quarantined after losing data while all clients
    // were idle.
    ExemptionRule{"A4 majority-settles", "commands", 0.005},
    // A command is delayed or fails while another command is using the same lock.
    ExemptionRule{"A4 concurrent-change", "commands", 0.005},
    // A script is delayed or fails because a lock expires while being modified.
    ExemptionRule{"A4 expiry-in-script", "commands", 0.005},
    // A lock expires despite a failed extension, because the nodes that were up had no majority of its keys.
    ExemptionRule{"A6 too-few-copies", "extensions", 0.07},
    // A lock is not compared until its next successful command, because failed commands overlap, change a
    // count, follow a new value or a pending release, or need an agent's memory but went to two agents.
    ExemptionRule{"A6 unknown-order", "errors", 7.3, 2},
    // A lock whose TTL was reduced expires up to max_ttl late, but no later than with its former TTL.
    ExemptionRule{"A6 former-ttl", "grants", 0.007},
    // A lease that was granted for less than the longest round trip (plus 250 ms with the wait queue and a
    // TTL above 4 s) expires before its first extension.
    ExemptionRule{"L9 short-grant", "leases", 0.012},
    // A lease expires after its process replaced a slow connection because a new one answered faster.
    ExemptionRule{"L9 replaced-link", "leases", 0.004},
    // A try fails because of the keys of a call that gives up for another reason, or because nodes slow down
    // during split votes. Tries all refuse each other only without the wait queue, or at their limit of 30 s.
    ExemptionRule{"L10 rival-keys", "tries", 0.05},
    // A waiter needs up to half as long again for a free lock, during which several callers have keys and
    // none a majority.
    ExemptionRule{"L10 split-votes", "calls", 0.004},
};

struct RateInMode {
  std::string_view option;
  Exemption exemption;
  double percent;
};

// The first match replaces the rate above.
constexpr RateInMode kRatesInModes[] = {
    {"--durable", Exemption::stray_keys, 0.05},     {"--durable", Exemption::refused_script, 0.02},
    {"--cluster", Exemption::stalled_agent, 8},     {"--cluster", Exemption::stray_keys, 4},
    {"--libraries", Exemption::stalled_agent, 6.5}, {"--libraries", Exemption::stray_keys, 3.5},
    {"--libraries", Exemption::refused_script, 1},  {"--lists", Exemption::stalled_agent, 6.5},
};

}  // namespace

void Exemptions::count(Exemption exemption, std::uint64_t excused, std::uint64_t cases) {
  static_assert(kExemptionRules.size() == kKinds);
  excused_.at(static_cast<std::size_t>(exemption)) += excused;
  cases_.at(static_cast<std::size_t>(exemption)) += cases;
}

void Exemptions::add_seed(const Exemptions& seed) {
  for (std::size_t kind = 0; kind < kKinds; ++kind)
    count(static_cast<Exemption>(kind),
          std::min(seed.excused_.at(kind), kExemptionRules.at(kind).max_per_seed), seed.cases_.at(kind));
}

// The expected count, plus three standard deviations, plus three seeds because small counts have a long tail.
// Seeds are independent, so the variance is at most the mean times what one seed can add.
std::uint64_t Exemptions::limit(std::size_t kind) const {
  const ExemptionRule& rule = kExemptionRules.at(kind);
  const auto* const special = std::ranges::find_if(kRatesInModes, [&](const RateInMode& rate) {
    return rate.exemption == static_cast<Exemption>(kind) && options_.find(rate.option) != std::string::npos;
  });
  const double percent = special == std::end(kRatesInModes) ? rule.percent : special->percent;
  const double mean = static_cast<double>(cases_.at(kind)) * percent / 100;
  const auto step = static_cast<double>(rule.max_per_seed);
  return static_cast<std::uint64_t>(mean + 3 * std::sqrt(mean * step) + 3 * step);
}

bool Exemptions::exceed_a_bound() const {
  for (std::size_t kind = 0; kind < kKinds; ++kind)
    if (exceeds(kind)) return true;
  return false;
}

// scripts/sweep looks for the word EXCESS.
std::string Exemptions::report() const {
  std::string text;
  for (std::size_t kind = 0; kind < kKinds; ++kind) {
    if (cases_.at(kind) == 0 && excused_.at(kind) == 0) continue;
    const ExemptionRule& rule = kExemptionRules.at(kind);
    std::array<char, 160> line{};
    std::snprintf(line.data(), line.size(),
                  "%-7s %-20s %6" PRIu64 " of %9" PRIu64 " %-11s (limit %" PRIu64 ")\n",
                  exceeds(kind) ? "EXCESS" : "excused", rule.name, excused_.at(kind), cases_.at(kind),
                  rule.cases, limit(kind));
    text += line.data();
  }
  return text;
}

}  // namespace redlock::sim
