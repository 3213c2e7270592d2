// Finds out whether a node grants locks, by asking for one. A *trial* acquires, extends and releases a
// reserved key on one node. The guard and the replica proof judge its vote like any other, so it fails for
// every reason for which a lock would.
//
// The three requests are sent together, so the key is gone even if this process dies before the replies.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "admin/access/node_probe.h"
#include "lock/client/interface/guest.h"
#include "lock/net/uv_host.h"

namespace redlock::admin {

class TrialVotes final : public client::Guest {
 public:
  // A client waits long for the votes that it needs, so a slow node fails only after this time.
  static constexpr core::Millis kTimeout{5000};

  // This object must be the client's guest, or get the replies to trials from that guest. `id` names the key.
  // Keep it across connections: a database that commits nothing then has one stuck statement, not one for
  // each trial.
  TrialVotes(net::UvHost& host, Token id);

  // Starts a trial, unless the node's last one is still running.
  void ask(core::Node node);
  [[nodiscard]] bool is_running(core::Node node) const { return trials_[node].open_requests > 0; }
  // The result of the latest trial that had one, with Cause::none if the node voted. Empty before the first.
  [[nodiscard]] std::optional<WriteError> result(core::Node node) const;
  // Whether result() already reflects the latest call of ask().
  [[nodiscard]] bool is_decided(core::Node node) const;

  void on_reply(core::Node node, client::RequestTag tag, const core::Reply& reply,
                std::string_view text) override;
  void on_timer(std::uint32_t /*slot*/) override {}
  void on_clock_stopped() override {}

  std::function<void()> on_result;  // may be empty; it must not call the client

 private:
  using Clock = std::chrono::steady_clock;

  struct Trial {
    int open_requests = 0;
    WriteError refusal;  // the first error reply of the running trial
    WriteError vote;     // why its vote has not counted so far
    // Since when trials have had no result, as while they wait for a replica.
    std::optional<Clock::time_point> undecided_since;
    std::optional<WriteError> result;
  };

  [[nodiscard]] static bool is_overdue(const Trial& trial);
  void conclude(Trial& trial) const;

  net::UvHost& host_;
  const Token token_;
  const std::string key_;
  core::PerNode<Trial> trials_{};
};

}  // namespace redlock::admin
