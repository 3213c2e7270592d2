// What agents store with a lock: the body of its record (storage/core/value.h). The format is one line
// of fields, followed by the client's value:
//
//   KIND REST SLACK SINCE CHANGES ID...\nVALUE
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/keeper/state/key_state.h"

namespace redlock::keeper {

struct Value {
  enum class Kind : char {
    stored = 's',    // `text` is the client's value
    noted = 'n',     // the value is in the holder's note; for extended locks that version 0.2 stored
    lease = 'l',     // of REDLOCK.ACQUIRE; `text` is its note
    released = 'r',  // a tombstone
  };
  static constexpr std::size_t kMaxBytes = 64 * 1024;  // the largest size of `text`
  static constexpr std::size_t kMaxIds = 16;
  // These bits are set in the id of a change if the lock has had the same `text` since it was taken. Agents
  // that do not know them set them only after four billion changes.
  static constexpr std::uint64_t kFirstValueMark = 0xFF00'0000;

  Kind kind = Kind::stored;
  // How long the lock lasts after the record's `key_end`. Below, `key_ttl` is the time until that `key_end`,
  // which is at most max_ttl, and negative once it has passed. So `rest` is 0 unless `slack` pushes a TTL
  // beyond max_ttl, or this is a *stored long lock*: agents up to version 0.8 grant any TTL, even kEndless.
  Millis rest{0};
  Millis slack{0};  // how much longer the lock lasts than its client may rely on it
  Millis since{0};  // when it was taken, as the time since 1970
  // `changes` counts the commands that have changed the lock. `ids` has the id of each agent's latest change,
  // newest first. The upper half of an id identifies the agent. If another agent has interrupted a change,
  // its own agent learns from these fields whether it was made.
  std::uint64_t changes = 0;
  std::vector<std::uint64_t> ids{};
  std::string text{};
  std::string holder{};  // as in Change. It is stored in the holder note, not in the body

  [[nodiscard]] std::uint64_t id() const { return ids.empty() ? 0 : ids.front(); }
  [[nodiscard]] bool has_first_value() const {
    return changes == 1 || (id() & kFirstValueMark) == kFirstValueMark;
  }
  [[nodiscard]] bool has(std::uint64_t change) const;
  void add(std::uint64_t change);
  // How long the client may rely on the lock.
  [[nodiscard]] Millis left(Millis key_ttl) const;
  // The TTL that makes the key last as long as the lock.
  [[nodiscard]] Millis full_ttl(Millis key_ttl) const;

  // Sets `rest` and `slack` for a lock that a client relies on for `ttl`, which must not exceed `max_ttl`.
  // Returns `key_ttl`.
  Millis plan(Millis ttl, Millis margin, Millis max_ttl);
  // Moves as much time from `rest` to `key_ttl` as max_ttl allows, and returns the new `key_ttl`. The lock's
  // end stays the same. Each change needs this or plan(), because agents of version 0.8 take the `key_end` of
  // a record with a `rest` to be max_ttl after its latest change.
  Millis rebase(Millis key_ttl, Millis max_ttl);

  friend bool operator==(const Value&, const Value&) = default;
};

std::string body_of(const Value& value);
std::optional<Value> read_body(std::string_view body);

}  // namespace redlock::keeper
