// The actions that the core's state machines return. Their driver (src/lock/client) carries them out.
#pragma once

#include <cstdint>
#include <vector>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"
#include "lock/core/messages/write_set.h"
#include "redlock/error.h"
#include "redlock/lease.h"

namespace redlock::core {

enum class ActionKind : std::uint8_t {
  send,           // send `request` to each of `nodes`; their replies belong to `round`
  want_attempt,   // send an `attempt` event to the machine, with a new token and the current time
  granted,        // the lease begins, and is valid until `end`
  failed,         // the call failed with `error`
  extended,       // the caller's extension succeeded: valid until `end`
  extend_failed,  // the caller's extension failed; unless `error` is `lost`, the lease goes on
  auto_extended,  // the watchdog extended the lease: valid until `end`
  lost,           // the lease is over; `error` is `lost`
  // Remove the keys of `token` from the nodes in `write_set` (release.h). If `end` is set, it is the end of
  // min_hold: keep the keys until then, so that no other client gets the lock.
  clean,
  released  // the result of a release is known: `result`
};

struct Action {
  ActionKind kind = ActionKind::send;
  ErrorCode error = ErrorCode::invalid;
  Released result = Released::unknown;
  NodeSet nodes{};
  Round round{};
  Request request{};
  // For `send`: limits how long a node may take to answer. For `clean`: the ttl of the lease.
  Millis ttl{0};
  Instant end{};
  // ---- only for `clean`
  Token token{};
  HandOver hand_over = HandOver::ours_or_free;
  WriteSet write_set{};
  Share share = Share::whole;  // the share of the lock that the token had

  friend bool operator==(const Action&, const Action&) = default;
};

// Each step of a machine appends actions. The driver carries them out and clears the list. It reuses one
// list, so that no memory is allocated in normal operation.
using Actions = std::vector<Action>;

inline Action send_action(NodeSet nodes, Round round, const Request& request, Millis ttl) {
  return {.kind = ActionKind::send, .nodes = nodes, .round = round, .request = request, .ttl = ttl};
}

}  // namespace redlock::core
