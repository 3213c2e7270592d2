// Owns the question whether a vote counts. Every reply of a node passes through here, and leaves with its
// standing. The gate knows no calls and no leases.
//
// core::judge_vote() decides by the evidence of NodeGuard and UnprovenVotes. While some of that is missing,
// the gate holds the vote back: first until the replicas have confirmed their master, and then until enough
// nodes have reported the list of voting nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/client/votes/node_guard.h"
#include "lock/client/votes/node_states.h"
#include "lock/client/votes/unproven_votes.h"

namespace redlock::client {

class VoteGate {
 public:
  class Listener {
   public:
    // The reply no longer waits for its node, so it frees its room in the send window.
    virtual void on_arrived(core::Node node, RequestTag& tag, const core::Reply& reply) = 0;
    virtual void on_judged(core::Node node, RequestTag tag, const core::Reply& reply,
                           std::string_view text) = 0;
    // This machine's clock stood still, as in a paused virtual machine. Every lease may be over.
    virtual void invalidate_leases() = 0;
    // These two follow each change of NodeStates by a check or a verification.
    virtual void note_check(core::Node node, const core::Reading& reading) = 0;
    virtual void note_verification(core::Node node, const core::Verification* found) = 0;

    [[nodiscard]] virtual bool is_extension(RequestTag tag) = 0;
    // When the lease would end if that extension succeeded.
    [[nodiscard]] virtual std::optional<core::Instant> end_of_extension(RequestTag tag) = 0;
    [[nodiscard]] virtual bool is_awaited(const HeldVote& vote) = 0;
    [[nodiscard]] virtual bool is_in_use(core::Instant now) const = 0;

   protected:
    ~Listener() = default;
  };

  VoteGate(Host& host, Scheduler& scheduler, const ClientConfig& config, NodeStates& states,
           Listener& listener)
      : scheduler_(scheduler),
        states_(states),
        listener_(listener),
        guard_(host, scheduler, config),
        unproven_(host, scheduler, config) {}

  // ---- as in NodeEvents
  void on_identified(core::Node node, core::ServerId server) { guard_.on_identified(node, server); }
  void on_node_down(core::Node node);
  [[nodiscard]] std::optional<core::Reply> withheld(core::Node node) const { return guard_.withheld(node); }
  void before_votes(core::Node node) {
    if (unproven_.needs_proof(node)) unproven_.before_votes(node);
  }
  void after_votes(core::Node node) {
    if (unproven_.needs_proof(node)) unproven_.after_votes(node);
  }
  void on_check(core::Node node, const core::Reading& reading);
  void on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text);
  void on_verified(core::Node node, const core::Verification* found);
  void on_order_result(core::Node node, core::OrderResult result);
  void on_order_refused(core::Node node, std::string_view why) { order_refusals_[node] = why; }
  void on_voters(core::Node node, const std::string* stored) { guard_.on_voters(node, stored); }
  void on_clock_read(core::Node node, const core::Reading* reading);
  void on_prompt_answer(core::Node node, const core::PromptAnswer& answer);
  [[nodiscard]] std::optional<std::string> awaited_replicas(core::Node node) const {
    return unproven_.explain_delay(node);
  }

  // Passes the vote that a hand-over message stands for to `deliver`. The message names the last heartbeat
  // that the node got from the call. `t0` is when the call sent it, or none if that is no longer known.
  template <class Deliver>
  void on_hand_over(core::Node node, const core::HandOverMessage& message, const core::Reading* reading,
                    std::optional<core::Instant> t0, Deliver&& deliver) {
    const core::Proof proof =
        reading != nullptr ? unproven_.proof_of_hand_over(node, *reading) : core::Proof::missing();
    deliver(guard_.check_hand_over(node, message, reading, t0, proof));
    // The commands end all leases if our clock stood still, including one that this message has just won.
    if (guard_.has_commands()) run_commands();
  }

  // ---- for the client
  void set_hooks(GuardHooks hooks) { guard_.set_hooks(std::move(hooks)); }
  void on_timer(std::uint32_t slot, core::Instant now);
  void end_rest() { guard_.end_rest(); }
  void close();
  [[nodiscard]] bool votes(core::Node node, const core::Reading& reading) const {
    return guard_.votes(node, reading);
  }
  void trim(core::Node node, const std::string& key, const core::Reply& reply) {
    guard_.trim(node, key, reply);
  }

 private:
  // Which of the early votes that are still undecided are delivered as not counted.
  enum class Discard : std::uint8_t { none, stale, all };

  // `earlier` is the proof of a vote that is judged again.
  void judge(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text,
             std::optional<core::Proof> earlier);
  void deliver(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text,
               core::Proof proof);
  void deliver_proven_votes();
  void deliver_early_votes(Discard discard);
  void run_commands();

  Scheduler& scheduler_;
  NodeStates& states_;
  Listener& listener_;
  NodeGuard guard_;
  UnprovenVotes unproven_;
  core::PerNode<std::string> order_refusals_{};  // why a quarantine cannot begin; only explains errors
  std::vector<HeldVote> early_votes_;            // held back until the list of voting nodes is known
};

}  // namespace redlock::client
