// A *long lock* is one that outlasts the quarantine. Agents up to version 0.8 grant them, and list them in an
// *index* on each node, which is divided into buckets by the lock's token. This version only reads the index.
// So an entry may be stale, and only the lock's key tells whether the lock still exists.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/core/base/time.h"
#include "redlock/token.h"

namespace redlock::core {

// Some consecutive buckets.
struct IndexRange {
  static constexpr std::uint16_t kBuckets = 1024;
  std::uint16_t first = 0;
  std::uint16_t count = kBuckets;
};

// The TTL with which the key of a lock without expiry is stored.
inline constexpr Millis kEndlessKeyTtl = std::chrono::years(100);

struct IndexEntry {
  Token token{};
  std::string key{};
  Millis ttl{0};  // what the key has left; 0 if it is gone, or has another token
  friend bool operator==(const IndexEntry&, const IndexEntry&) = default;
};

// On Redis, a bucket is a string with a line "END TOKEN VERSION KEY" for each lock. KEY is percent-encoded.
std::string index_bucket_key(int bucket);
// Leaves each `ttl` at 0. Returns nothing if a line is malformed.
std::optional<std::vector<IndexEntry>> read_index_bucket(std::string_view lines);

// In a database, each entry is a note. Its name is this prefix and the token. Its text is the token, the
// version, and the key in hexadecimal digits.
std::string index_note_prefix(int bucket);
// Leaves `ttl` at 0. Returns nothing if the text is malformed.
std::optional<IndexEntry> read_index_note(std::string_view text);

}  // namespace redlock::core
