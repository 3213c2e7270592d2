// What the client knows about each node: its connection, the guard's latest verdict, and its role. Only the
// nodes' events change it. It yields hints and advice, and tells the agent of failovers. Whether a vote
// counts is decided by the check that follows that vote.
#pragma once

#include <string>
#include <utility>

#include "lock/client/nodes/role_watch.h"
#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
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
    quarantined_.remove(node);
  }
  // A node that has yet to begin settling may be refusing writes. Only a real attempt shows its error.
  void on_verdict(core::Node node, const core::NodeVerdict& verdict, const core::Reading& check) {
    voting_.set(node, verdict.cause == Cause::none);
    have_voted_ = have_voted_ || voting_.has(node);
    settling_.set(node, verdict.cause == Cause::settling && check.settling);
    if (settling_.has(node)) settles_until_[node] = check.sent + verdict.time_left;
    if (check.failed != Cause::none || !check.master) return;
    const bool can_fail_over = replicated_.has(node) || may_have_replicas(check) || is_promoted(check);
    unverified_.set(node, can_fail_over && check.history != history_[node]);
  }
  void on_verified(core::Node node, Cause verdict, const core::Verification& found) {
    const core::Reading& reading = found.reading;
    on_refusal(node, verdict);
    strangers_.set(node, found.may_be_stranger());
    quarantined_.set(node, reading.settling && (verdict == Cause::settling || verdict == Cause::own_clock));
    if (reading.failed != Cause::none) return;
    masters_.set(node, reading.master);
    with_replicas_.set(node, reading.replicas > 0);
    if (may_have_replicas(reading) || !found.named_address.empty()) replicated_.add(node);
    promoted_.set(node, is_promoted(reading));
    if (reading.master) on_master(node, verdict, found);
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

  // ---- failovers
  // The nodes that may have replicas, so that a failover can lose their latest writes.
  [[nodiscard]] core::NodeSet replicated() const { return replicated_; }
  // The nodes with replicas whose master has a history that this client has first seen since that time.
  [[nodiscard]] core::NodeSet changed_since(core::Instant at) const {
    return replicated_.where([&](core::Node node) { return core::passed(at, changed_at_[node]); });
  }
  // The nodes on which another server may have taken over since that time, as far as this client knows.
  [[nodiscard]] core::NodeSet failed_over_since(core::Instant at) const {
    const auto is_recent = [&](core::Node node) { return core::passed(at, failed_over_at_[node]); };
    return failed_over_.where(is_recent) | unverified_;
  }
  // The nodes that may have failed over, are connected, and settle under our mark. That includes restarted
  // masters, since a needless replay does no harm if they have kept their data.
  [[nodiscard]] core::NodeSet successors() const { return replicated_ & quarantined_; }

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
  static bool is_promoted(const core::Reading& reading) {
    return reading.was_replica && !reading.from_snapshot;
  }
  // A master does not list a replica whose link is down, although that replica can still be promoted.
  static bool may_have_replicas(const core::Reading& reading) {
    const bool is_in_cluster = reading.ownership.has_value();
    return reading.replicas > 0 || reading.replication.has_minimum || is_in_cluster;
  }
  // A replica that was promoted right after its own restart differs from a restarted master only in its
  // address. So the change counts as a failover unless Sentinels or a cluster name the same address again.
  void on_master(core::Node node, Cause verdict, const core::Verification& found) {
    const core::Reading& reading = found.reading;
    unverified_.remove(node);
    const std::string former = std::exchange(address_[node], found.named_address);
    if (std::exchange(history_[node], reading.history) == reading.history) return;
    changed_at_[node] = reading.received;
    const bool is_same_server = !former.empty() && former == found.named_address;
    const bool may_be_successor = promoted_.has(node) || (replicated_.has(node) && !is_same_server);
    if (!may_be_successor || verdict == Cause::none) return;  // a node that votes accepts no replays
    failed_over_.add(node);
    failed_over_at_[node] = reading.received;
  }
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
  core::NodeSet
      quarantined_;  // by the latest verification; unlike `settling_`, even if our clock is in doubt
  core::NodeSet former_masters_;  // since their last vote, so a new connection probably does not help
  core::NodeSet masters_;
  core::NodeSet with_replicas_;
  core::NodeSet replicated_;
  core::NodeSet promoted_;
  core::PerNode<core::ServerId> history_{};  // of the latest master
  core::PerNode<std::string> address_{};     // of the same
  core::PerNode<core::Instant> changed_at_{};
  // A check suggests a failover that no verification has shown yet. A promotion does not end a connection.
  core::NodeSet unverified_;
  core::NodeSet failed_over_;
  core::PerNode<core::Instant> failed_over_at_{};
  core::NodeSet strangers_;  // empty servers that too few Sentinels name (S19)
};

}  // namespace redlock::client
