// What a node stores for a lock that a client of the agent has, beside the lock's key: a *record* under the lock's
// token. Agents change it by Paxos, so that all of them see the same changes in the same order. The nodes only compare
// epochs and versions; what the value means is the business of src/keeper. docs/internals/agent-protocol.md has the rules.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "redlock/token.h"

namespace redlock::core {

// The right to change a record. The agent that takes a lock has the smallest epoch, {}. Any other agent must first get
// a majority's promise for a larger one.
struct Epoch {
  std::uint32_t round = 0;
  std::uint32_t high = 0;  // random, so that no two agents have the same epoch
  std::uint32_t low = 0;
  friend constexpr auto operator<=>(const Epoch&, const Epoch&) = default;
};

// Orders all writes for one token. {}: nothing was written.
struct Version {
  Epoch epoch{};
  std::uint32_t write = 0;
  friend constexpr auto operator<=>(const Version&, const Version&) = default;
};

struct ValueRecord {
  Epoch promised{};   // the node refuses smaller epochs
  Millis key_end{0};  // until when the latest write keeps the lock's key, on the node's clock
  Version version{};
  std::string body{};

  // Whether the node refuses a write of this version.
  [[nodiscard]] bool refuses(const Version& write) const { return promised > write.epoch || version > write; }
  // Whether a missing key was deleted before its time, by a client that knows no records.
  [[nodiscard]] bool outlasts_key(Millis node_time) const { return node_time + Millis{2} < key_end; }
  friend bool operator==(const ValueRecord&, const ValueRecord&) = default;
};

// A stored record is promise, key_end, version and body. The numbers have fixed widths, so scripts compare them as text.
inline constexpr std::size_t kRecordHead = 30 + 13 + 40;
std::string version_text(const Version& version);
std::string record_text(const ValueRecord& record);
std::optional<ValueRecord> read_record(std::string_view text);

// What a node has found, unless it has simply done a write. It is the text beside the reply.
struct Found {
  Token owner{};  // of the lock's key; {}: there is none
  // A client that waits in the queues itself has the lock, or waits for it. Clients that poll would starve beside it.
  bool contested = false;
  std::uint32_t waiting = 0;  // entries of the wait queue
  std::optional<ValueRecord> record{};
  std::string note{};  // the holder's note (holder_note.h)
  friend bool operator==(const Found&, const Found&) = default;
};
// Stands for the owner of a key that has no single token, such as that of a shared lock.
inline constexpr Token kOtherOwner{UINT64_MAX, UINT64_MAX};
std::string found_text(const Found& found);
std::optional<Found> read_found(std::string_view text);

// An agent that waits in the queue for a polling client marks its token with these first digits.
inline constexpr std::uint64_t kPollerMark = 0xa6e17000;
constexpr Token for_poller(Token token) {
  return {kPollerMark << 32U | (token.high & UINT32_MAX), token.low};
}
constexpr bool is_for_poller(Token token) {
  return token.high >> 32U == kPollerMark;
}

// A lock that lasts longer than max_ttl is renewed after this time. Other agents take it over when it is overdue.
constexpr Millis renewal_due(Millis max_ttl) {
  return max_ttl / 5;
}
constexpr Millis renewal_overdue(Millis max_ttl) {
  return max_ttl / 4;
}

}  // namespace redlock::core
