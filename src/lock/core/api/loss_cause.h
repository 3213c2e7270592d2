// Decides whether the message about a lost lease may advise a longer TTL.
#pragma once

#include <algorithm>
#include <vector>

#include "redlock/error.h"

namespace redlock::core {

// Whether the node has extended the lease, or may do so later without anybody's intervention.
constexpr bool may_extend_later(Cause cause) {
  switch (cause) {
    case Cause::none:
    case Cause::timed_out:
    case Cause::connecting:
    case Cause::not_connected:
    case Cause::disconnected:
    case Cause::backlog:
    case Cause::read_only:
    case Cause::loading:
    case Cause::master_down:
    case Cause::settling:
    case Cause::unverified:
    case Cause::no_owner:
      return true;
    case Cause::held:
    case Cause::missing:
    case Cause::tls:
    case Cause::authentication:
    case Cause::permission:
    case Cause::out_of_memory:
    case Cause::misconfigured:
    case Cause::wrong_type:
    case Cause::max_clients:
    case Cause::protocol:
    case Cause::other:
    case Cause::evicting:
    case Cause::own_clock:
    case Cause::mismatch:
    case Cause::same_server:
    case Cause::no_fencing:
    case Cause::not_listed:
      break;
  }
  return false;
}

// `nodes` are the answers to the last extension. A session lock ends with its connection, so it survives no
// restart or failover.
inline bool longer_ttl_survives(const std::vector<NodeReport>& nodes, bool is_session_lock) {
  return !is_session_lock &&
         std::ranges::count_if(nodes, may_extend_later, &NodeReport::cause) > std::ssize(nodes) / 2;
}

}  // namespace redlock::core
