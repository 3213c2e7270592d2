#include "lock/client/context/reporter.h"

#include <chrono>

#include "lock/core/api/lease_survival.h"
#include "lock/core/api/loss_cause.h"
#include "lock/core/base/duration_text.h"

namespace redlock::client {

std::string Reporter::advice(ErrorCode code, const core::Votes& votes) const {
  constexpr const char* kReplicaAdvice =
      "each listed server counts as an independent node, and replicas cannot vote; list a master without its "
      "replicas";
  if (code == ErrorCode::settling && states_.lacks_sentinels())
    return std::string(core::kUnconfirmedServer) + "; " + std::string(core::kUnconfirmedRemedy);
  if (code == ErrorCode::settling && states_.may_all_be_new() && votes.count(Cause::own_clock) == 0) {
    if (states_.may_list_replicas()) return kReplicaAdvice;
    return states_.may_have_failed_over() ? "" : config_.first_contact_advice;
  }
  const int nodes = votes.tally().nodes();
  const bool suggests_replica = nodes == 2 || votes.count(Cause::read_only) > 0;
  if (code == ErrorCode::invalid && suggests_replica && states_.may_list_replicas()) return kReplicaAdvice;
  if (code != ErrorCode::no_quorum && code != ErrorCode::too_slow) return {};

  if (nodes > 1 && nodes - votes.count(Cause::read_only) < core::quorum_of(nodes)) return kReplicaAdvice;
  return config_.guessed_server.empty() || host_.link(core::Node{}).has_shown_type() ? ""
                                                                                     : config_.guessed_server;
}

Error Reporter::error(ErrorCode code, const core::Votes& votes, const Messages& messages) const {
  Error error;
  error.code = code;
  error.detail = advice(code, votes);
  if (votes.tally().nodes() == 0) return error;
  error.nodes = reports(votes, messages).list();
  for (int i = 0; NodeReport & report : error.nodes) {
    const core::Node node = core::node_at(i++);
    if (report.vote == Vote::pending && report.text.empty()) report.text = host_.link(node).delay();
  }
  if (code == ErrorCode::contended && votes.time_left() >= core::Millis{0})
    error.time_left = votes.time_left();
  if (code == ErrorCode::settling && votes.settles_in() >= core::Millis{0})
    error.time_left = votes.settles_in();
  return error;
}

Error Reporter::clock_loss() const {
  Error error = core::error(ErrorCode::lost);
  for (const std::string& label : *labels_)
    error.nodes.push_back({label, Vote::unknown, Cause::own_clock, {}, {}, {}});
  return error;
}

// Lists the nodes' answers to the last extension only if they are the reason.
Error Reporter::loss(const core::Session& session, const Messages& messages, core::Instant now) const {
  if (session.has_vanished())
    return core::error(
        ErrorCode::lost,
        "its keys were deleted from a majority of the nodes, for example by a cache cleanup, so another "
        "client may have held the lock");
  const core::Micros slept = session.suspended(now);
  if (slept != core::Micros{0})
    return core::error(ErrorCode::lost, "this machine was suspended for " +
                                            core::duration_text(std::chrono::floor<core::Millis>(slept)) +
                                            ", and the lock expired during that time");
  const bool has_expired = core::remaining(session.valid_until(), now) <= core::kSignalMargin;
  if (has_expired && session.ends_at_max_hold() && session.setup().max_hold)
    return core::error(ErrorCode::lost, "it reached its maximum hold time (max_hold) of " +
                                            core::duration_text(*session.setup().max_hold));
  if (!has_expired && config_.session_locks && !messages.empty())
    return core::error(ErrorCode::lost, "the database session that held the lock was closed (" +
                                            labels_->front() + ": " + messages.front().second +
                                            "); unlike a session lock, lock=table survives that");
  const core::Votes& votes = session.extension().votes();
  Error lost = error(ErrorCode::lost, votes, messages);
  const int in_maintenance =
      votes.count(Cause::settling) + votes.count(Cause::read_only) + votes.count(Cause::no_owner);
  if (in_maintenance > 0 && votes.count(Cause::held) == 0 &&
      core::longer_ttl_survives(lost.nodes, config_.session_locks))
    lost.detail = core::survival_advice(session.setup().ttl, config_.guard.grace);
  return lost;
}

}  // namespace redlock::client
