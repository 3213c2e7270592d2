#include "lock/client/votes/guard_log.h"

#include <chrono>

#include "lock/core/base/duration_text.h"
#include "redlock/duration.h"

namespace redlock::client {
namespace {

// Returns true, and notes the time, unless the message was logged within the last minute.
bool claim_log_turn(std::optional<core::Instant>& logged_at, core::Instant now) {
  if (logged_at && core::elapsed(*logged_at, now) < std::chrono::minutes{1}) return false;
  logged_at = now;
  return true;
}

std::string why_it_settles(const core::GuardOrder& order) {
  if (order.why == core::Why::reclaim)
    return "the node is being repaired because another client initialized it with different settings (" +
           text_of(order.expected.settings) + ")";
  if (order.why == core::Why::endless)
    return "the node had its quarantine shortened by this client because the remaining time was far longer "
           "than max_ttl requires";
  if (order.expected == core::Mark{})
    return "the node has no redlock state, so it is new or has lost its data";
  using Reason = core::RecordChange::Reason;
  const Reason reason = order.record ? order.record->reason : Reason::update;
  if (reason == Reason::new_links)
    return "the node's replicas have reconnected, so it may have been replaced meanwhile";
  if (reason == Reason::unknown_ages)
    return "a replica or a backup has connected to the node, and this user may not run CLIENT LIST "
           "(+client|list), which would show whether the other replicas have stayed";
  if (order.of_slot) return "the slot has a new owner, or its master restarted or took part in resharding";
  if (order.why == core::Why::again && reason != Reason::new_master)
    return "the node evicted keys, or its clock jumped or ran at the wrong rate";
  if (order.expected.server == order.mark.server) return "the node was temporarily a replica";
  return order.grace > core::Millis{0} ? "the node failed over or was restarted" : "the node was restarted";
}

}  // namespace

void GuardLog::write(LogLevel level, core::Node node, const std::string& text) const {
  if (config_.log) config_.log(level, "node " + config_.node_labels[core::position(node)] + ": " + text);
}

void GuardLog::order(core::Node node, const core::GuardOrder& order, core::Instant now) {
  if (!order.settle && order.record && order.record->next)
    return write(
        LogLevel::info, node,
        "recorded the links of its replicas (" + std::to_string(order.record->next->replicas) + " in all)");
  if (!order.settle)
    return write(LogLevel::info, node,
                 order.of_slot ? "the slot's master received another slot, gained a replica or had its "
                                 "statistics reset; no data was lost"
                               : "the node gained a replica or had its statistics reset; no data was lost");
  auto& logged_at = node_logged_at_[node];
  if (order.why == core::Why::again && !claim_log_turn(logged_at, now)) return;
  write(LogLevel::warning, node,
        why_it_settles(order) + "; it will not vote for " +
            core::duration_text(core::settle_time(config_.max_ttl, order.grace)));
}

void GuardLog::own_clock(bool is_fast, core::Instant now) {
  if (!config_.log || !claim_log_turn(clock_logged_at_, now)) return;
  config_.log(
      LogLevel::warning,
      std::string("this machine's clock ") +
          (is_fast ? "is running more than 1% faster" : "has stopped or is running more than 1% slower") +
          " than the nodes' clocks; this client will lose its leases and will be unable to acquire locks "
          "until the clocks have run at the same rate for " +
          core::duration_text(core::max_key_lifetime(config_.max_ttl)));
}

void GuardLog::unusable(core::NodeSet aliases, core::NodeSet corrupt) {
  (aliases - unusable_).each([&](core::Node node) {
    write(LogLevel::warning, node,
          "this address points to the same server as another node, so it gets no vote; check the address");
  });
  (corrupt - unusable_).each([&](core::Node node) {
    write(
        LogLevel::warning, node,
        "the node's stored state is corrupt, so the node cannot vote; repair it with 'redlock init --heal'");
  });
  unusable_ = aliases | corrupt;
}

std::string explain_mismatch(const ClientConfig& config, const core::Marks& marks, core::Node node) {
  if (marks.conflicts().has(node))
    return "the node has " + text_of(marks.found(node).reading.mark.settings) + "; this client has " +
           text_of(config.guard.settings);
  std::string others;
  (marks.conflicts() | marks.corrupt()).each([&](core::Node other) {
    (others += others.empty() ? "" : ", ") += config.node_labels[core::position(other)];
  });
  return "this node's settings match the client's, but another deployment's settings were found on " +
         (others.empty() ? "another node" : others);
}

}  // namespace redlock::client
