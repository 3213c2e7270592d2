// Explains why evictions keep a node from voting (rule S13). Errors, the agent and the administrative
// commands all use these texts.
#pragma once

#include <string>
#include <string_view>

#include "lock/core/guard/guard_facts.h"

namespace redlock::core {

struct EvictionAdvice {
  std::string_view problem;
  std::string_view remedy;

  [[nodiscard]] std::string text() const { return std::string(problem).append("; ").append(remedy); }
};

inline constexpr EvictionAdvice kUnsafePolicy{
    "the node may silently evict locks (maxmemory-policy is allkeys-*, or volatile-* on a server older than "
    "Redis 7)",
    "set maxmemory-policy noeviction"};
inline constexpr EvictionAdvice kErrorLimit{
    "INFO errorstats has reached its limit of 128 error codes, so evictions could go undetected",
    "set maxmemory-policy noeviction, or fix the scripts that return so many codes and run CONFIG RESETSTAT"};
// On a full cache, noeviction alone would only replace the quarantine with OOM errors.
inline constexpr EvictionAdvice kEvicted{
    "the node has evicted keys, and every further eviction restarts its quarantine",
    "raise maxmemory until nothing is evicted, or keep the locks on a separate server with maxmemory-policy "
    "noeviction"};

// For a node with Verification::evicts.
inline const EvictionAdvice& why_evicting(const Verification& found) {
  return found.at_error_limit ? kErrorLimit : kUnsafePolicy;
}

// Whether kEvicted applies if the node settles. The count covers the server's whole uptime, so the current
// quarantine may have another cause.
inline bool has_evicted(const Verification& found) {
  return found.eviction != Eviction::none && found.receipt.evicted > 0;
}

}  // namespace redlock::core
