// Proposes hash slots of a Redis Cluster as nodes, and finds their current masters. See
// docs/operate/cluster.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/guard_admin.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::admin {

struct ProposedSlot {
  std::string url;  // without user, password and parameters
  std::string tag;
  std::uint16_t slot = 0;
  std::string master;  // "host:port" of its present owner
};

// Returns slots on five different masters, or on three or one if the cluster has fewer. It prefers masters on
// different hosts. The first of ClientOptions::nodes names the cluster, and the tags begin with its tag.
// Writes nothing.
//
// Store the result. After a resharding it may differ, and clients with different slots do not see each
// other's locks. Errors: invalid, no_quorum, overloaded.
REDLOCK_API expected<std::vector<ProposedSlot>, Error> propose_slots(const ClientOptions& options);

// The result of status_with_masters().
struct StatusWithMasters {
  Status status;
  // For each node, "host:port" of the master that owns the slot now. Empty if that is unknown, or the node is
  // not a slot.
  std::vector<std::string> masters{};
  // For each node, the earliest expiry in its certificate chain. Only set for a Redis node that responds over
  // TLS.
  std::vector<std::optional<std::chrono::sys_seconds>> certificate_expiries{};
};

// Like status(). The label of a slot only names a host of its URL, which need not be its master. Error:
// invalid.
REDLOCK_API expected<StatusWithMasters, Error> status_with_masters(const ClientOptions& options,
                                                                   const StatusOptions& call = {});

}  // namespace redlock::admin
