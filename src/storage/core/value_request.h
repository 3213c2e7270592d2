// The request with which the agent reads and changes its locks. It passes through src/lock as a GuestRequest.
// storage/redis executes it on Redis, and databases/record/values.h on a database.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "lock/core/messages/request.h"
#include "storage/core/value.h"

namespace redlock::core {

// The strings that a ValueRequest points to. They must exist until each node has given its final reply.
struct ValueTexts {
  std::string body{};  // the body of the record (value.h)
  std::string note{};  // the holder's note; empty: the stored one stays
};

// Reads or changes a lock together with the agent's record for it (value.h). The reply is `granted` only for
// a write that the node has stored, and for a release that has deleted the key. If the node answers `held` or
// `missing`, a text comes with the reply and describes what the node has: `Found` in value.h.
struct ValueRequest {
  enum class Step : std::uint8_t {
    read,     // reads the token's record; if the token is {}, the record of whoever has the lock
    promise,  // reads, and refuses smaller epochs than that of `version` from now on
    write,    // stores the record and sets the key's TTL, unless the record refuses `version`
    release,  // deletes the key, unless the record refuses `version`
    // Raises the key's TTL to `ttl`, which is at most max_ttl. The record stays as it is, and cannot refuse.
    lengthen,
    // Marks the name as a counter (Found::is_counter) for `ttl`, and reads. With `shortens` and no `ttl`,
    // removes the marker.
    mark_counter
  };

  Token token{};
  Step step = Step::read;
  HandOver hand_over = HandOver::ours;  // release: `ours` or `nobody`
  bool shortens = false;                // write, mark_counter: the TTL may become shorter
  bool sets_key = false;                // write: a missing key is set
  // For a write that no majority has confirmed yet: a node that settles refuses to lengthen the key's TTL, or
  // to store a `rest`.
  bool unconfirmed = false;
  bool tombstone = false;  // release: the record stays, and refuses earlier writes
  Version version{};
  Millis ttl{0};
  // write: the part of `ttl` that lies after the record's `key_end` (ValueRecord::rest)
  Millis rest{0};
  Millis sets_until{0};           // write: no key is set after this time of the node's clock; 0: no limit
  Fencing proposal = kNoFencing;  // release: as in RemoveRequest
  Millis max_ttl{0};
  const ValueTexts* texts = nullptr;  // for write and release

  // NOLINTNEXTLINE(google-explicit-constructor): it can be sent like any other request
  operator GuestRequest() const;
  friend constexpr bool operator==(const ValueRequest&, const ValueRequest&) = default;
};

ValueRequest unpack_value(const GuestRequest& guest);
// Returns nothing for the lock's own requests.
std::optional<ValueRequest> value_request(const Request& request);

}  // namespace redlock::core
