// Which nodes can fail over, and when the client has found that one may have. The agent uses this to replay
// lost writes, and to hold back failed releases until then (rule A8 in docs/internals/agent-protocol.md).
#pragma once

#include <string>
#include <utility>

#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard.h"

namespace redlock::client {

class FailoverHistory {
 public:
  // ---- events
  void on_down(core::Node node) { quarantined_.remove(node); }
  void on_check(core::Node node, const core::Reading& check) {
    if (check.failed != Cause::none || !check.master) return;
    const bool can_fail_over = replicated_.has(node) || may_have_replicas(check) || is_promoted(check);
    unverified_.set(node, can_fail_over && check.history != masters_[node].history);
  }
  void on_verified(core::Node node, Cause verdict, const core::Verification& found) {
    const core::Reading& reading = found.reading;
    quarantined_.set(node, reading.settling && (verdict == Cause::settling || verdict == Cause::own_clock));
    if (reading.failed != Cause::none) return;
    if (may_have_replicas(reading) || !found.named_address.empty()) replicated_.add(node);
    promoted_.set(node, is_promoted(reading));
    if (reading.master) on_master(node, verdict, found);
  }

  // The nodes that may have replicas, so that a failover can lose their latest writes.
  [[nodiscard]] core::NodeSet replicated() const { return replicated_; }
  // The nodes whose server has received data from a master since it started.
  [[nodiscard]] core::NodeSet promoted() const { return promoted_; }
  // The nodes with replicas whose master has a history that this client has first seen since that time.
  [[nodiscard]] core::NodeSet changed_since(core::Instant at) const {
    return replicated_.where([&](core::Node node) { return core::passed(at, masters_[node].found_at); });
  }
  // The nodes on which another server may have taken over since that time, as far as this client knows.
  [[nodiscard]] core::NodeSet failed_over_since(core::Instant at) const {
    const auto is_recent = [&](core::Node node) { return core::passed(at, failed_over_at_[node]); };
    return failed_over_.where(is_recent) | unverified_;
  }
  // The nodes that may have failed over, are connected, and settle under our mark. That includes restarted
  // masters, since a needless replay does no harm if they have kept their data.
  [[nodiscard]] core::NodeSet successors() const { return replicated_ & quarantined_; }

 private:
  struct Master {
    core::ServerId history{};
    std::string address;  // as Sentinels or a cluster name it
    core::Instant found_at{};
  };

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
    Master& master = masters_[node];
    unverified_.remove(node);
    const std::string former = std::exchange(master.address, found.named_address);
    if (std::exchange(master.history, reading.history) == reading.history) return;
    master.found_at = reading.received;
    const bool is_same_server = !former.empty() && former == found.named_address;
    const bool may_be_successor = promoted_.has(node) || (replicated_.has(node) && !is_same_server);
    if (!may_be_successor || verdict == Cause::none) return;  // a node that votes accepts no replays
    failed_over_.add(node);
    failed_over_at_[node] = reading.received;
  }

  core::NodeSet replicated_;
  core::NodeSet promoted_;
  core::NodeSet quarantined_;        // by the latest verification, even if our clock is in doubt
  core::PerNode<Master> masters_{};  // the latest that was verified
  // A check suggests a failover that no verification has shown yet. A promotion does not end a connection.
  core::NodeSet unverified_;
  core::NodeSet failed_over_;
  core::PerNode<core::Instant> failed_over_at_{};
};

}  // namespace redlock::client
