// The steps of a plain `redlock init`, which does to the nodes only what a client's guard would do.
#pragma once

#include <optional>
#include <vector>

#include "admin/access/node_admin.h"
#include "admin/access/node_probe.h"
#include "admin/access/one_shot.h"
#include "redlock/guard_admin.h"

namespace redlock::admin {

// What a client would write to this node, if anything.
std::optional<MarkOrder> order_as_client(const NodeProbe& probe, const ClientOptions& options);

// Waits for the quarantines that are running now, and returns the nodes' last states. Returns early if a node
// needs another quarantine, or if `call` asks to stop. A node may be silent for a while in between.
std::vector<NodeProbe> await_quarantines(OneShot& shot, const ClientOptions& options,
                                         const InitOptions& call);

inline bool is_ready(const NodeProbe& probe) {
  return probe.state == GuardState::ready;
}

}  // namespace redlock::admin
