#include "agent/keeper/commands/limits.h"

#include "agent/keeper/commands/lock_place.h"
#include "agent/keeper/state/drift.h"
#include "agent/keeper/state/value.h"
#include "lock/core/acquire/own_keys.h"
#include "lock/core/api/lock_request.h"
#include "lock/core/guard/guard_facts.h"
#include "redlock/duration.h"

namespace redlock::keeper {
namespace {

constexpr Millis kStrictMargin{50};
// Keys may contain an Authorization header. Common web servers accept at most so many bytes of headers.
constexpr std::size_t kMaxKeyBytes = 32U << 10U;

}  // namespace

std::optional<std::string> refusal_of_size(const std::string& name) {
  if (name.size() <= kMaxKeyBytes) return std::nullopt;
  return "ERR a key is limited to " + std::to_string(kMaxKeyBytes) + " bytes; this one has " +
         std::to_string(name.size());
}

std::optional<std::string> refusal_of(const client::ClientConfig& config, const std::string& name) {
  if (name.empty()) return error_text(LockName::make(name).error());
  if (core::is_own_key(config.prefix, name)) return "ERR " + std::string(core::kOwnKeyRefusal);
  return refusal_of_size(LockPlace::of(name).key);
}

std::optional<std::string> refusal_of(const client::ClientConfig& config, const std::vector<Change>& changes,
                                      bool strict_ttl) {
  const Millis max_ttl = config.max_ttl;
  if (changes.size() > core::kMaxNames)
    return "ERR a script can change at most " + std::to_string(core::kMaxNames) + " keys";
  for (const Change& change : changes) {
    if (auto why = refusal_of(config, change.name)) return why;
    if (!strict_ttl || change.keeps_ttl || change.is_counter) continue;
    if (change.ttl == kEndless)
      return "ERR the agent is running with --strict-ttl, so every lock must have a TTL; add PX "
             "<milliseconds> to SET";
    Value value;
    value.plan(change.ttl, kStrictMargin, max_ttl);
    if (value.is_long())
      return "ERR " + quoted_key(change.name) + " has a TTL of " + format_duration(change.ttl) + ", but " +
             format_duration(without_drift(max_ttl - kStrictMargin - drift_allowance({}))) +
             " is the maximum that --strict-ttl allows; use a shorter TTL, or raise max_ttl for the whole "
             "deployment";
  }
  return std::nullopt;
}

}  // namespace redlock::keeper
