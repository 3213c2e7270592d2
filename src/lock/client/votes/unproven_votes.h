// Holds back the grants of masters with replicas until core::ReplicaProof accepts them, and prompts the
// replicas meanwhile (rule S18 in docs/internals/protocol.md). To the machine that asked for it, such a vote
// looks like that of a slow node: it times out, and may still count later.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "lock/client/interface/types.h"
#include "lock/client/loop/scheduler.h"
#include "lock/client/votes/held_vote.h"
#include "lock/core/guard/replica_proof.h"

namespace redlock::client {

class UnprovenVotes {
 public:
  static constexpr TimerKey kTimer{Machine::guard, 1};

  UnprovenVotes(Host& host, Scheduler& scheduler, const ClientConfig& config);

  // ---- events from the host; see client.h. Call take_decided() after the last three.
  void before_votes(core::Node node);
  void after_votes(core::Node node);
  void on_check(core::Node node, const core::Reading& reading) {
    if (reading.shows_group() || needing_.has(node)) add(node, reading);
  }
  void on_clock_stopped();
  void on_verified(core::Node node, const core::Verification& found);
  void on_prompt_answer(core::Node node, const core::PromptAnswer& answer);
  void on_node_down(core::Node node);

  // As of the node's latest reading.
  [[nodiscard]] core::GroupReport report(core::Node node) const { return proofs_[node].report(); }
  // Empty unless the node's grants are refused until its servers change.
  [[nodiscard]] std::string refusal(core::Node node) const {
    return report(node).is_refused ? proofs_[node].group().describe() : std::string();
  }

  // ---- votes
  // For the votes that came with the node's latest check. Pass those that lack it to hold().
  [[nodiscard]] core::Proof proof(core::Node node, bool starts_lease) const {
    return proofs_[node].proof_of_latest(starts_lease);
  }
  [[nodiscard]] bool needs_proof(core::Node node) const { return needing_.has(node); }
  // Returns the vote instead if waiting cannot help it.
  [[nodiscard]] std::optional<HeldVote> hold(HeldVote vote, bool starts_lease);
  [[nodiscard]] std::optional<std::string> explain_delay(core::Node node) const;
  [[nodiscard]] core::Proof proof_of_hand_over(core::Node node, const core::Reading& check) const {
    return proofs_[node].proof_of_hand_over(check);
  }
  // Returns the replies to deliver now, and prompts the replicas for the other votes. A vote that has timed
  // out is soon given up unless `is_awaited` is true for it.
  [[nodiscard]] std::vector<HeldVote> take_decided(const std::function<bool(const HeldVote&)>& is_awaited);

 private:
  struct Waiting {
    HeldVote vote;
    core::ReplicaProof::Grant grant;
    core::Instant review_at;
    bool is_late = false;
    bool is_disconnected = false;
  };

  [[nodiscard]] HeldVote without_proof(HeldVote vote, const core::Reply& reply) const;
  [[nodiscard]] HeldVote given_up(const HeldVote& vote) const;
  void add(core::Node node, const core::Reading& reading);
  void prompt(core::Node node, bool is_repeated);
  void wake_by(core::Instant at, core::Instant now);

  Host& host_;
  Scheduler& scheduler_;
  const bool is_guarded_;
  core::PerNode<core::ReplicaProof> proofs_{};
  core::NodeSet needing_;    // by their latest readings; other nodes cost no work
  core::NodeSet sampling_;   // the sample before the next votes is on its way
  core::NodeSet prompting_;  // WAIT blocks the connection, so each node gets only one at a time
  core::NodeSet failing_;    // the last prompt failed at once, so the next one waits for a verification
  core::PerNode<std::optional<core::Instant>> urged_at_{};  // the latest prompt after a verification
  std::vector<Waiting> waiting_;
  std::optional<core::Instant> wake_at_;
};

}  // namespace redlock::client
