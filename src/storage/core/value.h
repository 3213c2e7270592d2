// The *record* that a node stores alongside the key if a lock was taken through the agent (`redlock agent`,
// which serves locks to ordinary Redis clients). The record is stored under the lock's token. Agents change
// it by Paxos, so that all of them see the same changes in the same order. The nodes only compare epochs and
// versions; src/agent/keeper interprets the body. docs/internals/agent-protocol.md has the rules.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lock/core/base/time.h"
#include "redlock/token.h"

namespace redlock::core {

// The right to change a record, like a proposal number in Paxos. The agent that takes a lock has the smallest
// epoch, {}. Any other agent must first get a majority's promise for a larger one.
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

// The version of the write that acquires a lock.
inline constexpr Version kFirstVersion{{}, 1};

struct ValueRecord {
  Epoch promised{};  // the node refuses smaller epochs
  // Until when the latest write keeps the lock's key, on the node's clock. The key outlives this time by the
  // rest that the body names.
  Millis key_end{0};
  Version version{};
  std::string body{};

  // Whether the node refuses a write of this version.
  [[nodiscard]] bool refuses(const Version& write) const { return promised > write.epoch || version > write; }
  // Whether the key should still exist at this time. If it is missing nevertheless, a client that does not
  // use records has deleted it early.
  [[nodiscard]] bool outlasts_key(Millis node_time) const { return node_time + Millis{2} < key_end; }
  // The first number of the body: how long the key lasts after `key_end`.
  [[nodiscard]] Millis rest() const;
  // Whether this is a stored long lock (long_index.h). The rest of any other lock is a part of the agent's
  // margin, which is the second number of the body.
  [[nodiscard]] bool is_long() const;
  friend bool operator==(const ValueRecord&, const ValueRecord&) = default;
};

// A stored record begins with the fields `promised`, `key_end` and `version`, in this order.
// The numbers have fixed widths, so that scripts can compare them as text.
std::string version_text(const Version& version);
std::string record_text(const ValueRecord& record);
std::optional<ValueRecord> read_record(std::string_view text);

// What a node has stored for a lock. The node sends this as text with its reply to a ValueRequest, unless it
// has granted the request.
struct Found {
  Token owner{};  // of the lock's key; {}: there is none
  // True if a client of the library, not of an agent, has the lock or waits for it. Such clients use the wait
  // queue, so an agent's client that only polls would never get the lock.
  bool contested = false;
  std::uint32_t waiting = 0;  // entries of the wait queue
  std::optional<ValueRecord> record{};
  std::string note{};  // the holder's note (holder_note.h)
  // A client has used the name with INCR. Redis would have a number there, so the node refuses writes of
  // kFirstVersion.
  bool is_counter = false;
  friend bool operator==(const Found&, const Found&) = default;
};
// Stands for the owner of a key that has no single token, such as that of a shared lock.
inline constexpr Token kOtherOwner{UINT64_MAX, UINT64_MAX};
std::string found_text(const Found& found);
std::optional<Found> read_found(std::string_view text);

// When an agent waits in the queue on behalf of a client that polls, its token begins with these hexadecimal
// digits. So other agents can tell it from a client of the library (agent/keeper/locks/polling.h).
inline constexpr std::uint32_t kPollerMark = 0xa6e17000;
constexpr Token for_poller(Token token) {
  return {std::uint64_t{kPollerMark} << 32U | (token.high & UINT32_MAX), token.low};
}
constexpr bool is_for_poller(Token token) {
  return token.high >> 32U == kPollerMark;
}

}  // namespace redlock::core
