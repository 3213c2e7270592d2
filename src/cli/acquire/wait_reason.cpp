#include "cli/acquire/wait_reason.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/display/holder.h"
#include "cli/display/lock_table.h"
#include "cli/display/status_table.h"
#include "cli/display/table.h"
#include "cli/settings/databases.h"
#include "cli/system/advice.h"
#include "cli/system/name_text.h"
#include "redlock/admin.h"
#include "redlock/guard_admin.h"

namespace redlock::cli {

namespace {

WaitReason why_held(const admin::Inspection& lock, bool alone) {
  constexpr std::size_t kMaxNameWidth = 24;
  const std::string held =
      alone ? "held" : fmt::format("'{}' is held", shortened(lock.name, kMaxNameWidth, false));
  if (!lock.holders.empty()) return {fmt::format("{} by {}", held, holders_text(lock.holders)), {}};
  if (lock.info)
    return {fmt::format("{} by {}", held, holder_text(*lock.info)),
            fmt::format(", which acquired it {} ago", time_text(age(*lock.info)))};
  const auto left = std::chrono::ceil<std::chrono::seconds>(*lock.time_left);
  return {held + " by another client",
          fmt::format(" (time left: {}, unless extended); for details, run: {}",
                      left < std::chrono::minutes{1} ? long_time(left) : ttl_text(left),
                      advised_redlock(about_locks("inspect", {lock.name})))};
}

WaitReason why_not_ready(const admin::Status& status) {
  const auto count = [&](auto&& fits) { return std::ranges::count_if(status.nodes, fits); };
  const std::string advice = "; see " + mentioned_redlock({"status"});
  if (status.ready_in) {
    // A settling node has a text only if it has evicted keys, which may keep it from ever becoming ready.
    const bool evicts =
        count([](const admin::NodeStatus& node) { return node.settling_left && !node.text.empty(); }) > 0;
    return {evicts ? "unless they evict more keys, the nodes will be ready" : "the nodes will be ready",
            evicts ? advice : "", std::chrono::steady_clock::now() + *status.ready_in};
  }
  // The call itself waits longer for a node than this survey does, so slow nodes may still vote.
  const auto slow = count([](const admin::NodeStatus& node) {
    return node.cause == Cause::timed_out || node.cause == Cause::connecting;
  });
  if (status.voting + slow >= status.quorum && slow > 0)
    return {fmt::format("{} of {} nodes are slow or unresponsive", slow, status.nodes.size()), advice};
  return {fmt::format("{} of {} nodes vote, {} needed", status.voting, status.nodes.size(), status.quorum),
          advice};
}

}  // namespace

std::string WaitReason::now() const {
  if (!ready_at) return brief;
  const auto left = std::chrono::ceil<std::chrono::seconds>(*ready_at - std::chrono::steady_clock::now());
  return left.count() > 0 ? brief + " in " + long_time(left) : brief + " shortly";
}

WaitReason reason_to_wait(ClientOptions client, const std::vector<LockName>& locks) {
  client.log = nullptr;  // the manager already logs the errors of these nodes
  const auto status = admin::status(client, {.count_locks = false});
  if (status && !status->ready) return why_not_ready(*status);
  if (has_session_locks(client.nodes)) return {"held by another session", {}};  // it cannot be inspected
  for (const admin::Inspection& lock :
       admin::inspect(client, locks).value_or(std::vector<admin::Inspection>()))
    if (lock.time_left) return why_held(lock, locks.size() == 1);
  return {{}, mentioned_redlock({"list"}) + " shows which locks are held"};
}

}  // namespace redlock::cli
