// What the client knows about each node: its connection, the guard's latest verdict, and its role. Only the
// nodes' events change it. It yields hints and advice. Whether a vote
// counts is decided by the check that follows that vote.
#pragma once

#include "lock/client/links/role_watch.h"
#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
#include "lock/core/clocks/clock_watch.h"
#include "lock/core/guard/guard.h"
#include "lock/core/vote/quorum.h"

namespace redlock::client {

class NodeStates {
 public:
  explicit NodeStates(int nodes) : quorum_(core::quorum_of(nodes)) {}

  // ---- events
  void on_up(core::Node node) {
    up_.add(node);
    down_.remove(node);
  }
  void on_down(core::Node node) {
    up_.remove(node);
    down_.add(node);
    voting_.remove(node);
  }
  // A node that has yet to begin settling may be refusing writes. Only a real attempt shows its error.
  void on_verdict(core::Node node, const core::NodeVerdict& verdict, const core::Reading& check) {
    voting_.set(node, verdict.cause == Cause::none);
    have_voted_ = have_voted_ || voting_.has(node);
    settling_.set(node, verdict.cause == Cause::settling && check.settling);
    if (settling_.has(node)) settles_until_[node] = check.sent + verdict.time_left;
    if (check.failed == Cause::none) clocks_[node] = {check.sent, check.received, check.node_time};
  }
  void on_verified(core::Node node, Cause verdict, const core::Verification& found) {
    const core::Reading& reading = found.reading;
    on_refusal(node, verdict);
    strangers_.set(node, found.may_be_stranger());
    if (reading.failed != Cause::none) return;
    masters_.set(node, reading.master);
    with_replicas_.set(node, reading.replicas > 0);
    promoted_.set(node, reading.was_replica && !reading.from_snapshot);
  }
  void on_reply(core::Node node, const core::Reply& reply) {
    reply.is_vote() && reply.counted() ? former_masters_.remove(node) : on_refusal(node, reply.cause);
  }

  [[nodiscard]] core::NodeSet connected() const { return up_; }
  [[nodiscard]] bool majority_votes() const { return voting_.count() >= quorum_; }
  // If this is false, settling() is empty at any time, so the caller need not read the clock.
  [[nodiscard]] bool may_be_settling() const { return !settling_.empty(); }
  // Attempts set no keys on these nodes. Such a key is no vote. But until it is removed, it keeps a holder
  // from restoring its own, and the keys of overlapping attempts would never leave a gap (L7).
  [[nodiscard]] core::NodeSet settling(core::Instant now) const {
    return settling_.where([&](core::Node node) { return !core::passed(settles_until_[node], now); });
  }
  // The nodes that a new attempt would ask in vain.
  [[nodiscard]] core::NodeSet absent(core::Instant now) const {
    return down_ | former_masters_ | settling(now);
  }
  // From the node's latest check or verification. Its node_time is 0 before the first.
  [[nodiscard]] const core::ClockSample& clock(core::Node node) const { return clocks_[node]; }

  // ---- for the advice in errors
  [[nodiscard]] bool lacks_sentinels() const { return !strangers_.empty(); }
  // Until a node has voted, a quarantine probably means that the nodes are new.
  [[nodiscard]] bool may_all_be_new() const { return !have_voted_; }
  // Whether the nodes that are not known to be masters are needed, and may be replicas of the others.
  [[nodiscard]] bool may_list_replicas() const {
    return !with_replicas_.empty() && masters_.count() < quorum_;
  }
  [[nodiscard]] bool may_have_failed_over() const { return !(with_replicas_ | promoted_).empty(); }

 private:
  void on_refusal(core::Node node, Cause cause) {
    if (RoleWatch::suggests_failover(cause)) former_masters_.add(node);
  }

  int quorum_;
  core::NodeSet up_;
  core::NodeSet down_;  // a node is neither up nor down until its first connection has succeeded or failed
  core::NodeSet voting_;
  bool have_voted_ = false;
  core::NodeSet settling_;
  core::PerNode<core::Instant> settles_until_{};
  core::PerNode<core::ClockSample> clocks_{};
  core::NodeSet former_masters_;  // since their last vote, so a new connection probably does not help
  core::NodeSet masters_;
  core::NodeSet with_replicas_;
  core::NodeSet promoted_;   // their server has received data from a master since it started
  core::NodeSet strangers_;  // empty servers that too few Sentinels name (S19)
};

}  // namespace redlock::client
