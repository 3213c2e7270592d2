// What the guard needs to know about a node that is a hash slot of a Redis Cluster, as plain values. It is
// specified in docs/internals/cluster.md.
#pragma once

#include <cstdint>
#include <string_view>

#include "lock/core/base/time.h"

namespace redlock::core {

// For how long a master's statement about the owner of a slot counts.
inline constexpr Millis kNamedFor{10000};
// A new owner settles longer by the guard's grace, which must cover that time.
inline constexpr Millis kMinSlotGrace{12000};

// The hash slot of the keys that begin with {tag}: its CRC-16/XMODEM, modulo 16384.
constexpr std::uint16_t slot_of(std::string_view tag) {
  std::uint32_t crc = 0;
  for (const char c : tag) {
    crc ^= static_cast<std::uint32_t>(static_cast<unsigned char>(c)) << 8U;
    for (int bit = 0; bit < 8; ++bit) crc = (crc & 0x8000U) != 0 ? (crc << 1U) ^ 0x1021U : crc << 1U;
  }
  return static_cast<std::uint16_t>(crc & 0x3fffU);
}

// What a server says about MIGRATE, which moves keys to another server.
struct Migrations {
  std::int64_t calls = -1;    // only a verification reads this
  std::int64_t failures = 0;  // of a connection to the target
  // The server keeps such a connection open for 10 s after its last use, unless it fails.
  bool connected = true;

  friend constexpr bool operator==(const Migrations&, const Migrations&) = default;
};

// A slot's count of lost keys (Mark::lost) has the owner's config epoch in its upper bits.
inline constexpr std::int64_t kEpochs = 1 << 20;
inline constexpr std::int64_t kLostPerEpoch = std::int64_t{1} << 40;
constexpr std::int64_t with_epoch(std::int64_t lost, std::int64_t epoch) {
  return (epoch % kEpochs + 1) * kLostPerEpoch + lost % kLostPerEpoch;
}
constexpr bool is_from_later_epoch(std::int64_t lost, std::int64_t epoch) {
  const std::int64_t ahead = (lost / kLostPerEpoch - 1 - epoch % kEpochs + kEpochs) % kEpochs;
  return lost >= kLostPerEpoch && ahead > 0 && ahead < kEpochs / 2;
}

}  // namespace redlock::core
