// Protects applications that send the agent more than their locks. The agent treats every key as a lock, so a
// cache or a rate limiter gets wrong results. With --keys, other keys are refused. Without it, such traffic
// is logged.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/server/base/journal.h"
#include "agent/server/base/names.h"

namespace redlock::agent {

class KeyPolicy {
 public:
  // The patterns are Redis globs. Without any, all keys are allowed.
  KeyPolicy(std::vector<std::string> patterns, Journal& journal)
      : patterns_(std::move(patterns)), journal_(journal) {}

  // Returns the error for a command that names a key outside the patterns. A script is checked call by call,
  // because it may use keys that it does not declare, and declare channels as keys.
  [[nodiscard]] std::optional<std::string> refusal(const Arguments& args) const;
  // Logs a warning if the command is typical of a cache or a counter. `name` is in upper case.
  void warn_of_misuse(const std::string& name, const Arguments& args);

 private:
  std::vector<std::string> patterns_;
  Journal& journal_;
};

}  // namespace redlock::agent
