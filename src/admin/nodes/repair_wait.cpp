#include "admin/nodes/repair_wait.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace redlock::admin {
namespace {

// An agent audits all locks five times per max_ttl, but only 500 in a second. The wait allows for two such
// passes.
constexpr core::Millis kTimePerLock{4};
constexpr core::Millis kMinRepairTimeout{5000};

}  // namespace

bool RepairWait::is_over(OneShot& shot, const core::NodeChange& change) {
  const auto began = Clock::now();
  if (began < next_scan_) return false;
  EndangeredLocks now = find_endangered_locks(shot, change, options_.max_ttl);
  // A scan is much work for nodes with many locks, so scans take a quarter of the time at most.
  next_scan_ = began + 4 * (Clock::now() - began);
  if (now.is_complete) {
    if (found_.is_complete)
      std::erase_if(now.keys, [this](const auto& lock) { return !found_.keys.contains(lock.first); });
    if (!found_.is_complete || now.keys.size() < pending()) last_progress_ = Clock::now();
    found_ = now;
    if (now.keys.empty()) return true;
  }
  const auto timeout = std::max(options_.max_ttl, kMinRepairTimeout) +
                       kTimePerLock * static_cast<std::int64_t>(found_.scan.locks);
  const bool is_unattended = now.is_complete && now.scan.failure.empty() && !now.scan.has_agent;
  if (is_unattended || began - last_progress_ > timeout) refusal_ = now.refusal(options_.prefix, remedy());
  return false;
}

std::string RepairWait::remedy() const {
  if (!old_votes_) return "restart any other node that is down, or ";
  if (!found_.scan.failure.empty()) return "fix node " + found_.scan.failure + ", or ";
  const std::string agent = "an agent whose node list is " + voters_ + " and retry, or ";
  return (found_.scan.has_agent ? "no repair is progressing, so run " : "no agent is running, so start ") +
         agent;
}

}  // namespace redlock::admin
