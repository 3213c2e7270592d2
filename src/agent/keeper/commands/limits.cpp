#include "agent/keeper/commands/limits.h"

#include "agent/keeper/commands/lock_place.h"
#include "lock/core/acquire/own_keys.h"
#include "lock/core/api/lock_request.h"
#include "lock/core/guard/guard_facts.h"
#include "redlock/duration.h"

namespace redlock::keeper {
namespace {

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

std::optional<std::string> refusal_of_ttl(const client::ClientConfig& config, const std::string& name,
                                          Millis ttl) {
  if (ttl <= config.max_ttl) return std::nullopt;
  const std::string asked = ttl == kEndless ? "no TTL" : "a TTL of " + format_duration(ttl);
  const char* const cure = ttl == kEndless ? "set a TTL in the same command or script. For a longer one,"
                                           : "use a shorter TTL, or";
  return "MAXTTL " + quoted_key(name) + " would have " + asked + ", but max_ttl limits every lock to " +
         format_duration(config.max_ttl) + "; " + cure +
         " raise max_ttl on all agents and clients and run 'redlock init --reconfigure', which also "
         "lengthens "
         "the quarantine";
}

std::optional<std::string> refusal_of(const client::ClientConfig& config,
                                      const std::vector<Change>& changes) {
  if (changes.size() > core::kMaxNames)
    return "ERR a script can change at most " + std::to_string(core::kMaxNames) + " keys";
  for (const Change& change : changes) {
    if (auto why = refusal_of(config, change.name)) return why;
    if (change.is_counter || (change.kind == Change::Kind::extend && change.keeps_ttl)) continue;
    if (auto why = refusal_of_ttl(config, change.name, change.ttl)) return why;
  }
  return std::nullopt;
}

}  // namespace redlock::keeper
