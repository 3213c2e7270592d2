// Lets the owner of a client follow the guard, and keep it from writing. No hook can make a vote count.
#pragma once

#include <functional>

#include "lock/core/base/node.h"
#include "lock/core/guard/guard.h"

namespace redlock::client {

// Both functions may be empty. They must not call the client.
struct GuardHooks {
  // Whether the client may store a mark or a list of nodes on this server. A write that is not allowed counts
  // as one that the node did not answer, so the next verification asks again.
  std::function<bool(core::Node, core::ServerId)> may_write{};
  // Gets each verification, and the verdict on votes that would have been requested with it.
  std::function<void(core::Node, const core::Verification&, core::NodeVerdict)> on_verdict{};
};

}  // namespace redlock::client
