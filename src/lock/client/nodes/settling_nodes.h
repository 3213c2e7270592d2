// Remembers which nodes were settling at their latest check, so that attempts set no keys there. Such a key
// is no vote. But until it is removed, it keeps a holder from restoring its own, and the keys of overlapping
// attempts would never leave a gap (rule L7 in docs/internals/protocol.md).
//
// This is only a hint. Whether a vote counts is decided by the check that follows it.
#pragma once

#include <cstddef>

#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard.h"

namespace redlock::client {

class SettlingNodes {
 public:
  // A node that has yet to begin settling may be refusing writes. Only a real attempt shows its error.
  void record(core::Node node, const core::NodeVerdict& verdict, const core::Reading& check) {
    nodes_.set(node, verdict.cause == Cause::settling && check.settling);
    if (nodes_.has(node)) until_[node] = check.sent + verdict.time_left;
  }

  // If this is true, at() is empty at any time, so the caller need not read the clock.
  [[nodiscard]] bool empty() const { return nodes_.empty(); }
  [[nodiscard]] core::NodeSet at(core::Instant now) const {
    return nodes_.where([&](core::Node node) { return !core::passed(until_[node], now); });
  }

 private:
  core::NodeSet nodes_;
  core::PerNode<core::Instant> until_{};
};

}  // namespace redlock::client
