// Remembers that a majority is out of reach because nodes hang. Otherwise each try would wait for them again,
// and a service that keeps getting requests would soon have no thread left (rule L10 in
// docs/internals/protocol.md).
//
// A silent node either owes a reply or is not connected. So the client hears when it recovers;
// net/redis/recovery_probe.h speeds that up.
#pragma once

#include <optional>

#include "lock/client/loop/scheduler.h"
#include "lock/client/votes/node_states.h"
#include "lock/core/vote/votes.h"
#include "redlock/error.h"

namespace redlock::client {

class SilentNodes {
 public:
  SilentNodes(const Scheduler& scheduler, const NodeStates& states)
      : scheduler_(scheduler), states_(states) {}

  void on_reply(core::Node node, const core::Reply& reply) {
    if (reply.final() && overdue_.empty() && !outage_) return;
    if (reply.never_sent()) return;
    overdue_.set(node, !reply.final());
    if (reply.final()) on_heard(node);
  }
  // on_reply() does not read the clock for a prompt reply. A session has read it anyway.
  void on_answer(core::Node node, core::Instant now) { heard_at(node) = now; }
  void on_node_up(core::Node node) { on_heard(node); }

  // Call this while a request waits for late nodes. `describe` returns the error that it would end with.
  template <class Describe>
  void on_stall(const core::Votes& votes, Describe&& describe) {
    if (votes.awaits_late_nodes()) suspect(silent_among(failed_in(votes)), votes, describe);
  }
  // Call this if a call gives up before its request has timed out. The nodes count as silent once it has.
  template <class Describe>
  void on_unanswered(const core::Votes& votes, Describe&& describe) {
    suspect(silent_among(failed_in(votes)) | votes.tally().pending(), votes, describe);
  }

  [[nodiscard]] bool empty() const { return !outage_; }
  // Returns the error for a try that would wait for `timeout`, if the nodes have been silent for that long.
  [[nodiscard]] std::optional<Error> refusal(core::Micros timeout) {
    if (!outage_ || silent_among(outage_->nodes).count() <= outage_->tolerated) return std::nullopt;
    if (!core::passed(outage_->since + timeout, scheduler_.now())) return std::nullopt;
    outage_->has_refused = true;
    return outage_->why;
  }
  // Also true shortly before a try with the default TTL would be refused.
  [[nodiscard]] bool is_refusing() const {
    return outage_ &&
           (outage_->has_refused || core::passed(outage_->since + core::Millis{6000}, scheduler_.now()));
  }

 private:
  struct Outage {
    core::NodeSet nodes;
    int tolerated = 0;
    core::Instant since;
    Error why;
    bool has_refused = false;
  };

  static core::NodeSet failed_in(const core::Votes& votes) {
    return votes.late() | votes.with(Cause::not_connected);
  }
  [[nodiscard]] core::NodeSet silent_among(core::NodeSet nodes) const {
    return (nodes & overdue_) | (nodes - states_.connected());
  }
  template <class Describe>
  void suspect(core::NodeSet silent, const core::Votes& votes, Describe& describe) {
    const int tolerated = votes.tally().nodes() - votes.tally().quorum();
    if (outage_ || silent.empty() || silent.count() <= tolerated) return;
    core::Instant since = votes.t0();  // of the attempt, even if the nodes have answered its first round
    const core::Instant now = scheduler_.now();
    silent.each([&](core::Node node) { since = core::later(since, heard_at(node).value_or(since), now); });
    outage_ = {silent, tolerated, since, describe()};
    outage_->why.detail = "the nodes have been silent for as long as a try waits";
  }
  std::optional<core::Instant>& heard_at(core::Node node) { return heard_at_[node]; }
  void on_heard(core::Node node) {
    heard_at(node) = scheduler_.now();
    if (!outage_) return;
    outage_->nodes.remove(node);
    if (outage_->nodes.count() <= outage_->tolerated) outage_.reset();
  }

  const Scheduler& scheduler_;
  const NodeStates& states_;
  // When each node last replied. While all nodes are prompt, only answers to sessions count.
  core::PerNode<std::optional<core::Instant>> heard_at_{};
  core::NodeSet overdue_;  // a request has timed out, and no reply has come since
  std::optional<Outage> outage_;
};

}  // namespace redlock::client
