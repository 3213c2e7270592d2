// Collects the evidence by which core::judge_vote() decides whether a vote counts: the guard's check of the
// node (lock/core/guard/guard.h), the list of voting nodes (voters.h) and the settings on all nodes
// (marks.h). It passes the host's events to these three, and carries out their commands, such as making a
// node settle. It knows nothing about calls and leases.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "lock/client/interface/guard_hooks.h"
#include "lock/client/interface/host.h"
#include "lock/client/interface/types.h"
#include "lock/client/loop/scheduler.h"
#include "lock/client/votes/guard_log.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/development.h"
#include "lock/core/guard/guard.h"
#include "lock/core/guard/marks.h"
#include "lock/core/guard/voters.h"
#include "lock/core/messages/request.h"

namespace redlock::client {

class NodeGuard {
 public:
  // `config` must outlive this object. Its guard settings must include the number of nodes and max_ttl.
  NodeGuard(Host& host, Scheduler& scheduler, const ClientConfig& config)
      : host_(host),
        scheduler_(scheduler),
        config_(config),
        guard_(config.guard),
        marks_(config.guard.settings),
        log_(config) {
    if (config.development) development_.emplace(config.guard.settings);
    if (config.guard.on)
      voters_ = core::Voters(
          {config.guard.settings.deployment, core::names_on_list(config.node_labels, config.machine)});
  }

  void set_hooks(GuardHooks hooks) { hooks_ = std::move(hooks); }

  // ---- events from the host; see client.h
  // After on_verified(), on_order_result(), on_check(), on_sample(), on_clock_read() and on_timer(), call
  // run_commands().
  void on_identified(core::Node node, core::ServerId server);
  void on_node_down(core::Node node);
  void on_verified(core::Node node, const core::Verification* found, const core::GroupReport& group = {});
  void on_order_result(core::Node node, core::OrderResult result);
  void on_check(core::Node node, const core::Reading& reading, const core::GroupReport& group = {});
  // For the check of a prompt, which covers no votes.
  void on_sample(core::Node node, const core::Reading& reading, const core::GroupReport& group);
  // `reading` has only times, or is null if the node did not answer.
  void on_clock_read(core::Node node, const core::Reading* reading);
  // `stored` is the list of nodes that the node has now, or null if it did not answer.
  void on_voters(core::Node node, const std::string* stored);
  void on_timer(core::Instant now, bool in_use);
  // Call this when the client may be in use again. If the guard rests, it resumes verifying the nodes.
  void end_rest() {
    if (!guard_.rests()) return;
    guard_.end_rest(scheduler_.now());
    set_timer();
  }

  // ---- verdicts
  [[nodiscard]] core::NodeVerdict verdict(core::Node node, const core::Reading& reading) const;
  [[nodiscard]] const core::NodeVerdict& latest_verdict(core::Node node) const {
    return checks_[node].verdict;
  }
  // Whether the node's votes would count if they had been requested together with this reading.
  [[nodiscard]] bool votes(core::Node node, const core::Reading& reading) const {
    return verdict(node, reading).cause == Cause::none;
  }
  // True if it is not known yet whether this reply counts, because too few nodes have reported the list of
  // voting nodes, or because a node is being reclaimed.
  [[nodiscard]] static bool must_wait(const core::Reply& reply) {
    return reply.is_vote() && reply.is_unjudged();
  }
  [[nodiscard]] bool undecided() const;
  [[nodiscard]] bool lacks_lists() const;  // the first of those two reasons
  // Prepares the verdicts on votes that were requested at `as_of`. on_check() does this for the votes that
  // follow it. To judge them again later, pass what lists_as_of() returned then.
  void age_lists(core::Instant as_of);
  [[nodiscard]] core::Instant lists_as_of() const { return lists_as_of_; }
  enum class Asker : std::uint8_t { contender, holder, agent };
  // Returns `reply`, judged by the latest check of the node.
  [[nodiscard]] core::Reply check_vote(core::Node node, const core::Reply& reply, core::Proof proof,
                                       Asker asker = Asker::contender) const;
  // For the reply of a slot that has redirected a holder's extension or the check behind it. Returns a
  // renewal if the slot is migrating, and no other client can get its vote before `end` (C8).
  [[nodiscard]] core::Reply check_redirected(core::Node node, const core::Reply& reply,
                                             core::Instant end) const;
  // See NodeEvents::withheld().
  [[nodiscard]] std::optional<core::Reply> withheld(core::Node node) const;
  // Returns the vote that a hand-over message stands for: the node gave its key to a waiting call. `reading`
  // is the check that came with the message, or null. The message names the last heartbeat that the node got
  // from the call. `t0` is when the call sent this heartbeat, or none if that is no longer known.
  [[nodiscard]] core::Reply check_hand_over(core::Node node, const core::HandOverMessage& message,
                                            const core::Reading* reading, std::optional<core::Instant> t0,
                                            core::Proof proof);
  // Returns a text for error messages that says why a vote does not count. Empty if `cause` says enough.
  [[nodiscard]] std::string why_uncounted(core::Node node, Cause cause) const;
  // Shortens the TTL of a key if it is longer than any client requests.
  void trim(core::Node node, const std::string& key, const core::Reply& reply);

  // ---- commands
  [[nodiscard]] bool has_commands() const { return !commands_.empty(); }
  // Carries out the guard's commands. Calls `invalidate_leases` if this machine's clock stood still, as in a
  // paused virtual machine. Every lease may then be over.
  template <class Fn>
  void run_commands(Fn&& invalidate_leases) {
    for (const core::GuardCommand& command : commands_) {
      run(command);
      if (command.kind == core::GuardCommand::Kind::clock_stopped) invalidate_leases();
    }
    commands_.clear();
    set_timer();
  }
  // Stops the regular verification of nodes, so that a closed client can finish.
  void close() { closed_ = true; }

 private:
  [[nodiscard]] bool may_write(core::Node node, core::ServerId server) const {
    return !hooks_.may_write || hooks_.may_write(node, server);
  }
  [[nodiscard]] core::NodeSet all_nodes() const {
    return core::NodeSet::first(static_cast<int>(config_.node_labels.size()));
  }
  void write_lists();
  void log_unlisted();
  void run(const core::GuardCommand& command);
  void send_order(const core::GuardCommand& command);
  void drop_order(core::Node node);
  void act_on_marks(core::Instant now);
  [[nodiscard]] core::Guarded evidence(core::Node node, const core::CheckResult& check,
                                       bool is_extension) const;
  [[nodiscard]] core::Guarded::Settings settings(core::Node node, bool is_extension) const;
  [[nodiscard]] std::optional<core::NodeVerdict> reject_duplicate_vote(core::Node node) const;
  [[nodiscard]] core::Reply check_unguarded_vote(core::Node node, core::Reply vote) const;
  void check_for_mark(core::Node node, const core::Reading& reading);
  void set_timer();

  Host& host_;
  Scheduler& scheduler_;
  const ClientConfig& config_;
  GuardHooks hooks_;
  core::Guard guard_;
  core::Marks marks_;
  std::optional<core::DevelopmentGuard> development_;
  core::Instant reread_marks_at_;  // while they stop a development client
  GuardLog log_;
  core::GuardCommands
      deferred_;               // orders to mark empty nodes; they wait until other nodes confirm our settings
  core::NodeSet strangers_;    // servers with foreign marks: their lists of nodes say nothing about this node
  core::NodeSet unconfirmed_;  // empty servers that too few Sentinels name (S19)
  core::PerNode<core::CheckResult> checks_{};  // the result of each node's latest check
  core::NodeSet list_follows_vote_;  // nodes whose list was read with that check, unless there is none
  core::GuardCommands commands_;
  core::Voters voters_;
  // For each node, the list that was sent to it and is not confirmed yet.
  core::PerNode<std::optional<std::string>> writing_;
  core::PerNode<core::Instant> read_at_{};  // when each node's list was asked for
  // When each node last answered a check or a verification.
  core::PerNode<core::Instant> answered_at_{};
  core::Instant lists_as_of_;
  core::NodeSet unfollowed_;  // by their latest readings, they can get no replica proof
  core::NodeSet emptied_;     // settling nodes without a list; another client may still restore it
  core::NodeSet rereads_;     // those of them whose settling is over, and whose list is being read again
  core::NodeSet reported_;    // nodes that were already logged as not being on the list
  core::NodeSet evicted_;     // this and the next only explain errors
  core::NodeSet at_error_limit_;
  bool closed_ = false;
};

}  // namespace redlock::client
