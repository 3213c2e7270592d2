#include "tests/model/sim/world/exemptions.h"

#include <cstdio>

namespace redlock::sim {
namespace {

struct ExemptionRule {
  const char* name;
  const char* cases;
  double max_percent;
};

// In the order of `Exemption`.
constexpr std::array kExemptionRules{
    ExemptionRule{"A1 data-loss", "long grants", 5},
    ExemptionRule{"A1 stalled-agent", "leases", 10},
    ExemptionRule{"A2 stray-keys", "refusals", 8},
    ExemptionRule{"A2 refused-script", "commands", 4},
    ExemptionRule{"A2 failed-release", "releases", 0.2},
    ExemptionRule{"A4 bare-majority", "commands", 0.2},
    ExemptionRule{"A4 majority-settles", "commands", 0.05},
    ExemptionRule{"A4 concurrent-change", "commands", 0.05},
    ExemptionRule{"A4 expiry-in-script", "commands", 0.05},
    ExemptionRule{"A6 too-few-copies", "extensions", 1},
    ExemptionRule{"A6 unknown-order", "errors", 20},
    ExemptionRule{"A6 former-ttl", "grants", 0.01},
    ExemptionRule{"L9 short-grant", "leases", 2},
    ExemptionRule{"L9 replaced-link", "leases", 0.5},
    ExemptionRule{"L10 rival-keys", "tries", 0.5},
    ExemptionRule{"L10 split-votes", "calls", 0.01},
};

// Fewer excused cases may come from a handful of seeds, so their share says little.
constexpr std::uint64_t kMinExcusedForBound = 100;
constexpr std::uint64_t kMinCasesForBound = 2000;

}  // namespace

void Exemptions::count(Exemption exemption, std::uint64_t excused, std::uint64_t cases) {
  static_assert(kExemptionRules.size() == kKinds);
  excused_.at(static_cast<std::size_t>(exemption)) += excused;
  cases_.at(static_cast<std::size_t>(exemption)) += cases;
}

void Exemptions::add(const Exemptions& other) {
  for (std::size_t kind = 0; kind < kKinds; ++kind)
    count(static_cast<Exemption>(kind), other.excused_.at(kind), other.cases_.at(kind));
}

double Exemptions::percent(std::size_t kind) const {
  return 100.0 * static_cast<double>(excused_.at(kind)) / static_cast<double>(cases_.at(kind));
}

bool Exemptions::exceeds(std::size_t kind) const {
  return excused_.at(kind) >= kMinExcusedForBound && cases_.at(kind) >= kMinCasesForBound &&
         percent(kind) > kExemptionRules.at(kind).max_percent;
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
    if (cases_.at(kind) == 0) continue;
    const ExemptionRule& rule = kExemptionRules.at(kind);
    std::array<char, 160> line{};
    std::snprintf(line.data(), line.size(), "%-7s %-20s %6.3f %% of %9llu %-11s (bound %g %%)\n",
                  exceeds(kind) ? "EXCESS" : "excused", rule.name, percent(kind),
                  static_cast<unsigned long long>(cases_.at(kind)), rule.cases, rule.max_percent);
    text += line.data();
  }
  return text;
}

}  // namespace redlock::sim
