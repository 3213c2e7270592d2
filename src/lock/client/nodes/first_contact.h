// Whether a client has yet to see its nodes vote. Until then, their quarantine probably means that they are
// new.
#pragma once

#include "lock/core/guard/guard_facts.h"
#include "lock/core/vote/quorum.h"
#include "redlock/error.h"

namespace redlock::client {

class FirstContact {
 public:
  explicit FirstContact(int nodes) : nodes_(nodes) {}

  void record(core::Node node, Cause verdict) {
    if (verdict == Cause::none) have_voted_.add(node);
  }
  void verified(core::Node node, const core::Reading& reading) {
    if (reading.failed != Cause::none) return;
    masters_.set(node, reading.master);
    with_replicas_.set(node, reading.replicas > 0);
    promoted_.set(node, reading.was_replica && !reading.from_snapshot);
  }
  // Whether the nodes that are not known to be masters are needed, and may be replicas of the others.
  [[nodiscard]] bool may_list_replicas() const {
    return !with_replicas_.empty() && masters_.count() < core::quorum_of(nodes_);
  }
  [[nodiscard]] bool may_have_failed_over() const { return !(with_replicas_ | promoted_).empty(); }
  [[nodiscard]] bool may_all_be_new() const { return have_voted_.empty(); }

 private:
  int nodes_;
  core::NodeSet have_voted_;
  core::NodeSet masters_;
  core::NodeSet with_replicas_;
  core::NodeSet promoted_;
};

}  // namespace redlock::client
