// Remembers that a majority is out of reach because nodes hang. Otherwise each try would wait for them again,
// and a service that keeps getting requests would soon have no thread left (rule L10 in
// docs/internals/protocol.md).
//
// A silent node either owes a reply or is not connected. So the client hears when it recovers, without
// asking.
#pragma once

#include <optional>

#include "lock/core/vote/votes.h"
#include "redlock/error.h"

namespace redlock::client {

class SilentNodes {
 public:
  void on_reply(core::Node node, const core::Reply& reply) {
    if (reply.final() && overdue_.empty()) return;
    if (reply.never_sent()) return;
    overdue_.set(node, !reply.final());
    if (reply.final()) on_heard(node);
  }
  void on_node_up(core::Node node) {
    connected_.add(node);
    on_heard(node);
  }
  void on_node_down(core::Node node) { connected_.remove(node); }

  // Call this while a request waits for late nodes. `describe` returns the error that it would end with.
  template <class Describe>
  void on_stall(const core::Votes& votes, Describe&& describe) {
    if (outage_ || !votes.awaits_late_nodes()) return;
    const core::NodeSet failed = votes.late() | votes.with(Cause::not_connected);
    const core::NodeSet silent = (failed & overdue_) | (failed - connected_);
    const int tolerated = votes.tally().nodes() - votes.tally().quorum();
    if (silent.count() <= tolerated) return;
    outage_ = {silent, tolerated, votes.t0(), describe()};
    outage_->why.detail = "the nodes have been silent for as long as a try waits";
  }

  [[nodiscard]] bool empty() const { return !outage_; }
  // Returns the error for a try that would wait for `timeout`, if the nodes have been silent for that long.
  [[nodiscard]] std::optional<Error> refusal(core::Micros timeout, core::Instant now) const {
    return outage_ && core::passed(outage_->since + timeout, now) ? std::optional(outage_->why)
                                                                  : std::nullopt;
  }

 private:
  struct Outage {
    core::NodeSet nodes;
    int tolerated = 0;
    core::Instant since;
    Error why;
  };

  void on_heard(core::Node node) {
    if (!outage_) return;
    outage_->nodes.remove(node);
    if (outage_->nodes.count() <= outage_->tolerated) outage_.reset();
  }

  core::NodeSet connected_;
  core::NodeSet overdue_;  // a request has timed out, and no reply has come since
  std::optional<Outage> outage_;
};

}  // namespace redlock::client
