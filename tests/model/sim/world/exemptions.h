// The cases in which the checker does not hold clients to a rule. Each is counted, and a sweep fails if one
// excuses more than its bound: an exemption that covers everything checks nothing.
// exemptions.cpp describes each of them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace redlock::sim {

enum class Exemption : std::uint8_t {
  stalled_agent,
  stray_keys,
  refused_script,
  failed_release,
  revived_lock,
  bare_majority,
  majority_settles,
  concurrent_change,
  expiry_in_script,
  too_few_copies,
  unknown_order,
  former_ttl,
  short_grant,
  replaced_connection,
  rival_keys,
  split_votes
};

class Exemptions {
 public:
  Exemptions() = default;
  // The limits depend on the modes in this command line.
  explicit Exemptions(std::string options) : options_(std::move(options)) {}

  // Adds cases to which the rule applies, and how many of them were excused.
  void count(Exemption exemption, std::uint64_t excused, std::uint64_t cases = 1);
  void add_seed(const Exemptions& seed);
  // A line for each exemption with cases.
  [[nodiscard]] std::string report() const;
  [[nodiscard]] bool exceed_a_bound() const;

 private:
  static constexpr std::size_t kKinds = static_cast<std::size_t>(Exemption::split_votes) + 1;
  [[nodiscard]] std::uint64_t limit(std::size_t kind) const;
  [[nodiscard]] bool exceeds(std::size_t kind) const { return excused_.at(kind) > limit(kind); }

  std::string options_;
  std::array<std::uint64_t, kKinds> excused_{};
  std::array<std::uint64_t, kKinds> cases_{};
};

}  // namespace redlock::sim
