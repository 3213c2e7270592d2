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
    ExemptionRule{"A1 data-loss", "long grants", 2.7},
    ExemptionRule{"A1 stalled-agent", "leases", 4.3, 2},
    ExemptionRule{"A2 stray-keys", "refusals", 2.4, 10},
    ExemptionRule{"A2 refused-script", "commands", 1.7, 20},
    ExemptionRule{"A2 failed-release", "releases", 0.02},
    ExemptionRule{"A4 bare-majority", "commands", 0.005},
    ExemptionRule{"A4 majority-settles", "commands", 0.005},
    ExemptionRule{"A4 concurrent-change", "commands", 0.005},
    ExemptionRule{"A4 expiry-in-script", "commands", 0.005},
    ExemptionRule{"A6 too-few-copies", "extensions", 0.07},
    ExemptionRule{"A6 unknown-order", "errors", 7.3, 2},
    ExemptionRule{"A6 former-ttl", "grants", 0.007},
    ExemptionRule{"L9 short-grant", "leases", 0.012},
    ExemptionRule{"L9 replaced-link", "leases", 0.004},
    ExemptionRule{"L10 rival-keys", "tries", 0.05},
    ExemptionRule{"L10 split-votes", "calls", 0.004},
};

struct RateInMode {
  std::string_view option;
  Exemption exemption;
  double percent;
};

// The first match replaces the rate above.
constexpr RateInMode kRatesInModes[] = {
    {"--durable", Exemption::data_loss, 0.04},      {"--durable", Exemption::stray_keys, 0.05},
    {"--durable", Exemption::refused_script, 0.02}, {"--cluster", Exemption::data_loss, 6.4},
    {"--cluster", Exemption::stalled_agent, 8},     {"--cluster", Exemption::stray_keys, 4},
    {"--restarts", Exemption::data_loss, 4.4},      {"--libraries", Exemption::data_loss, 3.6},
    {"--libraries", Exemption::stalled_agent, 6.5}, {"--libraries", Exemption::stray_keys, 3.5},
    {"--libraries", Exemption::refused_script, 1},  {"--lists", Exemption::data_loss, 3.2},
    {"--lists", Exemption::stalled_agent, 6.5},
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
