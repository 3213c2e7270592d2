// Writes the part of a lock's record that most locks do not have as text: who shares the lock, and who waits
// for it. A database stores it in one column, which people may read:
//
//   1                                                     the version of this format
//   reader TOKEN ENDS                                     a client that holds the lock as a reader
//   permit NUMBER TOKEN ENDS                              a client with this permit
//   queue EXPIRES                                         the wait queue; the lines below follow it
//   last TOKEN ARRIVAL WAITER                             the client that got the lock in the last hand-over
//   waits TOKEN ARRIVAL WAITER HEARTBEAT TTL EXPIRES WANTS [fenced] [check] [polls]
//
// Clients that wait are in order of arrival. WANTS is `lock`, `reader`, or the number of permits that there
// are. Tokens have 32 hexadecimal digits, and numbers are decimal. ENDS, EXPIRES and TTL are in ms, ARRIVAL
// in microseconds. Each line ends with a line feed.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "databases/record/lock_record.h"

namespace redlock::record {

struct More {
  Holders holders;  // of LockRecord::key
  std::optional<WaitQueue> queue;
  friend bool operator==(const More&, const More&) = default;
};

// Returns an empty text if the lock is not shared and has no wait queue.
std::string more_text(const LockRecord& record);

// Reads what more_text() wrote. Returns nothing for any other text.
std::optional<More> read_more(std::string_view text);

}  // namespace redlock::record
