// The input of a session, which is one call for a lock and the lease that it wins (session.h). It consists of
// the settings of the call, and of events. The *driver* of the session, lock/client/calls/sessions.h, sends
// the events and carries out the actions that the session returns.
//
// A *round* is one request to every node, with the answers. T0 is the time just before the first request is
// sent.
#pragma once

#include <cstdint>
#include <optional>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"

namespace redlock::core {

// How long a session keeps asking for the lock.
enum class CallMode : std::uint8_t {
  attempt,   // one request to every node, whatever comes of it
  try_lock,  // until some client has the lock, or the nodes have failed
  wait       // until it has the lock, or is cancelled. The driver keeps the callers' deadlines
};

struct SessionSetup {
  int nodes = 0;
  Millis ttl{0};
  Millis min_validity{0};  // do not grant a lease that is valid for less than this
  CallMode mode = CallMode::wait;
  std::optional<Millis> max_hold{};  // the longest duration of the lease, from T0 of the round that won it
  Millis min_hold{0};                // no other client gets the lock earlier than this after it was granted
  bool watchdog = true;              // extend the lease in the background
  bool queue = false;                // wait in the nodes' queues while another client has the lock
  bool want_time_left = false;       // ask for the TTL of the holder's key, even on the first attempt
  bool fenced = false;               // the caller wants a fencing token
  Millis max_ttl{0};                 // the deployment's; for fencing tokens, and to adopt a lease
  Sharing sharing = Sharing::exclusive;
  friend bool operator==(const SessionSetup&, const SessionSetup&) = default;
};

// Whether the nodes get the same requests for both setups. A session can then change from one to the other
// while it waits (rule S14 in docs/internals/protocol.md).
constexpr bool asks_alike(const SessionSetup& one, const SessionSetup& other) {
  return one.mode == other.mode && one.ttl == other.ttl && one.sharing == other.sharing &&
         one.fenced == other.fenced;
}

// The settings that a lease gets when it becomes part of the common lease of several locks.
struct CommonLease {
  bool watchdog = true;
  std::optional<Millis> max_hold{};  // counted from the grant of all locks, like min_hold
  Millis min_hold{0};
  Fencing fencing = kNoFencing;  // the common token; a majority has stored at least this value
};

enum class EventKind : std::uint8_t {
  begin,       // start. With `contended`, join the queue at once, at the position `arrival` if that is set.
               // `is_held` does the same, and leaves free keys to the client that is known to have the lock
  adopt,       // instead of `begin`: take over the lease that has `token` and `fencing`. The time of this
               // event is T0
  attempt,     // the reply to the action want_attempt: a new `token`, random bits in `jitter`, and the wall
               // clock in `wall`. The time of this event is T0. `nodes` are those that can send us hand-over
               // messages. `arrival` is the time by the clocks of most nodes
  reply,       // `node` sent `reply` to a request of `round`
  hand_over,   // `node` handed its key to `token`. `round` is the latest heartbeat that the node had received
               // (a heartbeat renews our queue entry). `reply` is a grant, but may be marked as not counted
  subscribed,  // `node` can send us hand-over messages from now on; without `subscribed`: no longer
  connected,   // `node` has a new connection
  wake,        // time has passed; does no harm if it comes too early. `nodes` are known not to vote now
  cancel,      // end the wait; has no effect on a lease that is held
  extend,      // the caller wants to extend the lease to `ttl`
  release,     // end the lease; `at_once`: ignore min_hold
  invalidate,  // the votes and the lease are void: our clock stood still, or the only node freed the lock
  precede      // an earlier call of this process waits behind this session. So wait at the earlier position,
               // `arrival`
};

struct Event {
  EventKind kind = EventKind::wake;
  Node node{};
  Round round{};
  Reply reply{};
  Token token{};
  std::uint64_t jitter = 0;
  Millis ttl{0};
  Micros wall{0};
  Fencing fencing = kNoFencing;
  NodeSet nodes{};
  Arrival arrival = kNoArrival;
  bool contended = false;
  bool is_held = false;
  bool subscribed = false;
  bool at_once = false;
};

}  // namespace redlock::core
