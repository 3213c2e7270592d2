// The data that a node keeps for one lock, and how each request of a client changes them. Redis does this in
// its scripts (src/lock/redis/scripts/). Here it is plain C++, for nodes that only store data, such as a
// database. The simulated nodes of the tests use the same code, and scripts_test compares its replies with
// those of a real Redis server.
//
// All times are those of the node's clock: a record is only meaningful on the node that stores it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "lock/core/messages/request.h"

namespace redlock::record {

// What one client holds of a shared lock.
struct Holder {
  Token token;
  core::Millis ends{0};  // the share is valid until the clock, in whole milliseconds, is past this time
  core::Share share = core::Share::reader;
  friend bool operator==(const Holder&, const Holder&) = default;
};
using Holders = std::vector<Holder>;

// A client can reserve a permit that another client has. The reservation is a later Holder with the same
// share and this token, so it keeps the permit from others, but is no vote (parts/reservation.lua).
constexpr Token reservation_of(Token token) {
  return {token.high ^ 0xF000000000000000U, token.low};
}

// Who has the lock. Corresponds to the lock's key on a Redis server.
struct Entry {
  Token owner;  // {} if several clients share the lock
  // The entry is removed once the clock, in whole milliseconds, is past this time.
  core::Millis expires{0};
  Holders holders{};
  [[nodiscard]] bool shared() const { return owner == Token{}; }
  friend bool operator==(const Entry&, const Entry&) = default;
};

// The lock's fencing counter. In a database, it expires a day after its last use; Redis keeps it for less
// (fencing_floor.lua).
struct Counter {
  static constexpr core::Millis kTtl = std::chrono::hours(24);

  core::Fencing value = core::kNoFencing;
  core::Millis expires{0};
  friend bool operator==(const Counter&, const Counter&) = default;
};

struct QueueEntry {
  core::Arrival arrival = core::kNoArrival;
  Token token;
  core::Round heartbeat{};
  core::Millis ttl{0};      // how long the client gets the lock for
  core::Millis expires{0};  // when the entry expires
  bool fenced = false;
  bool with_check = false;
  bool polls = false;
  core::Sharing sharing = core::Sharing::exclusive;
  friend bool operator==(const QueueEntry&, const QueueEntry&) = default;
};

// The client that got the lock in the last hand-over, and its arrival time. The node tells each waiting
// client whether it arrived after this one.
struct Successor {
  Token token;
  core::Arrival arrival = core::kNoArrival;
  core::Waiter waiter = core::kNobody;
  friend bool operator==(const Successor&, const Successor&) = default;
};

// The wait queue. It expires ten seconds after a client last entered it. By then, all its entries have
// expired.
struct WaitQueue {
  std::map<core::Waiter, QueueEntry> entries;
  // Between requests, `entries` has at most Scripts::entries elements. The clients that arrived later are
  // stored here, and move up in order of arrival.
  std::map<core::Waiter, QueueEntry> later{};
  std::optional<Successor> last;
  core::Millis expires{0};
  friend bool operator==(const WaitQueue&, const WaitQueue&) = default;
};
// The largest sizes of WaitQueue::entries and, on a Redis server, of WaitQueue::later. If both are full,
// expired entries are removed. If there is still no room, the client that arrived last gets no entry. It asks
// again some seconds later.
inline constexpr std::size_t kQueueEntries = 64;
inline constexpr std::size_t kLaterEntries = 1024;
// Returns the arrival time and the id of each client in `queue.entries`, sorted by arrival.
std::vector<std::pair<core::Arrival, core::Waiter>> in_order(const WaitQueue& queue);

struct LockRecord {
  std::optional<Entry> key;
  Counter counter;
  std::optional<WaitQueue> queue;
  friend bool operator==(const LockRecord&, const LockRecord&) = default;
};

// Tells a waiting client that it was handed the lock. With `with_check`, the message must contain the guard's
// check of this node. Returns whether the client is subscribed to its messages. If not, the lock goes to the
// next client. A node that cannot know returns true: a client that is gone then delays the others until its
// queue entry would have expired.
//
// A node that may still fail to store the record must keep the messages back until it is stored.
using Publish = std::function<bool(core::Waiter, const core::HandOverMessage&, bool with_check)>;

// Selects the features with which a request is executed. The defaults match the scripts for Redis. A database
// has no later entries and no reservations, and the simulator also uses shorter queues.
struct Scripts {
  std::size_t entries = kQueueEntries;
  std::size_t later = kLaterEntries;
  // Who gets no hand-over, because the node settles. In a database, the entry of a client that polls does not
  // show whether it has the guard.
  enum class Barred : std::uint8_t { nobody, guarded, guarded_and_polling };
  Barred barred = Barred::nobody;
  // Whether permits are reserved and exchanged. Clients reject a database's row that has a permit twice.
  bool reserves = true;
  core::Fencing floor = core::kNoFencing;  // new counter values exceed this (fencing_floor.lua)
};

// Executes the request at the time `now` of the node's clock. Returns the node's reply.
core::Reply execute(LockRecord& record, const core::Request& request, core::Micros now,
                    const Publish& publish = {}, Scripts scripts = {});

// The largest fencing token to which a node raises a counter.
core::Fencing largest_token(core::Micros now, core::Millis max_ttl, core::Fencing floor);

// Shortens the TTL of the lock's key to `longest` if it is longer. That happens if the clock was set back.
void trim(LockRecord& record, core::Micros now, core::Millis longest);

// Removes the key, the wait queue and the counter if they have expired. Requests remove only what they read.
// So without this call, a queue that nobody enters any more may stay.
void remove_expired(LockRecord& record, core::Micros now);

// Returns the holders of a shared lock whose shares have not expired.
Holders live_holders(const Entry& entry, core::Millis now);

}  // namespace redlock::record
