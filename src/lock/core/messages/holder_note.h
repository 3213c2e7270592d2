// A *holder note* says who holds a lock: the process, since when, and what for. The holder stores it on the
// nodes, under the lock's token. So it can never describe another client that got the lock later.
//
// The notes are for people. No decision of the protocol depends on them, and a node without one votes as well
// as any other. To keep short locks cheap, a holder usually stores its note only when it extends the lock for
// the first time, or when it detaches the lease.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lock/core/base/time.h"
#include "redlock/admin.h"
#include "redlock/token.h"

namespace redlock::core {

// What to do with the note of a token on a node.
struct HolderNote {
  Token token{};
  std::string_view text{};  // store this text; if empty, only change how long the stored one lasts
  Millis ttl{0};            // how long the note lasts from now on; 0: delete it
};

// How long the nodes keep the note of a lease that is extended. The time is long, so that the holder need not
// store the note again with each extension. A release deletes the note, so only a holder that died leaves one
// behind.
inline constexpr Millis kHolderNoteTtl{300000};
constexpr Millis holder_note_ttl(Millis ttl) {
  return std::max(kHolderNoteTtl, 2 * ttl);
}

// The agent stores this text as the note of a lock that has no expiry. It refreshes such a lock until it is
// released.
inline constexpr std::string_view kWithoutEnd = "has no end";

// The first part of the text, which is the same for all locks of a client.
std::string holder_identity(std::string_view host, std::string_view program, std::int64_t process_id);
// The text of a note. `since` is when the holder got the lock, as the time since 1970. `fencing` is 0
// without a fencing token.
std::string holder_text(std::string_view identity, Micros since, std::string_view note,
                        std::string_view value = {}, std::int64_t fencing = 0);
// Returns nothing if `text` is no note.
std::optional<admin::HolderInfo> read_holder_text(std::string_view text);

}  // namespace redlock::core
