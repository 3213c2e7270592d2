// The network conditions that chaos_proxy simulates: plain values for each direction. Commands change them
// while connections are open. TCP hides lost packets, so `loss` simulates what an application sees: late
// bytes, or a connection that ends.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

namespace redlock::chaos {

enum class Direction : std::uint8_t { up, down };  // up: requests to the server; down: replies to the client
inline constexpr std::array kDirections{Direction::up, Direction::down};

enum class Passage : std::uint8_t {
  open,
  held,     // nothing arrives until healed, then everything, as when TCP sends lost packets again
  dropped,  // nothing ever arrives; connections that lost bytes are reset when healed
};

struct Conditions {
  std::int64_t delay_us = 0;
  std::int64_t jitter_us = 0;  // random extra delay, uniform between 0 and this
  int loss_percent = 0;  // percentage of the reads that are delayed by `stall_us`, with all bytes after them
  std::int64_t stall_us = 0;     // how long a lost packet delays them, until TCP sends it again
  std::int64_t bytes_per_s = 0;  // 0: no limit
  Passage passage = Passage::open;
  // Each connection ends after a random number of bytes below this; 0: no limit.
  std::int64_t truncate_below = 0;
};

// What happened since the start. chaos/run uses these numbers as proof that a fault took effect.
struct Counters {
  std::uint64_t accepted = 0;
  std::uint64_t refused = 0;
  std::uint64_t reset = 0;
  std::uint64_t truncated = 0;
  std::uint64_t half_open = 0;
  std::uint64_t unreachable = 0;  // the proxy could not connect to the server
  std::array<std::uint64_t, 2> passed{};
  std::array<std::uint64_t, 2> dropped{};
  std::array<std::uint64_t, 2> held{};
  std::array<std::uint64_t, 2> stalled{};
  std::array<std::uint64_t, 2> delayed{};
};

constexpr std::size_t index(Direction direction) {
  return static_cast<std::size_t>(direction);
}

}  // namespace redlock::chaos
