// Identifies a server, or the history of its data.
#pragma once

#include <compare>
#include <cstdint>

namespace redlock::core {

// How it is made depends on the kind of node: for Redis it is the first 128 bits of the run id or replication
// id, for a database a hash of what it says about itself.
struct ServerId {
  std::uint64_t high = 0;
  std::uint64_t low = 0;

  [[nodiscard]] constexpr bool known() const { return high != 0 || low != 0; }
  friend constexpr auto operator<=>(const ServerId&, const ServerId&) = default;
};

}  // namespace redlock::core
