// Converts the arguments and options that several commands have.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "cli/settings/settings.h"
#include "cli/system/listen.h"
#include "redlock/name.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::cli {

// What a command is prepared from. The member functions throw UsageError.
struct Input {
  const CommandLine& line;
  const Settings& settings;  // for options that can also come from the environment or the configuration file
  const ClientOptions& client;  // already checked

  [[nodiscard]] LockName lock_name() const;
  // Returns the TTL for new locks. `otherwise` applies if the user has set none.
  [[nodiscard]] std::chrono::milliseconds ttl(
      std::chrono::milliseconds otherwise = AcquireOptions::kDefaultTtl) const;
  [[nodiscard]] std::optional<ListenAddress> address(OptionName option) const;
  // Returns the time between two updates, which is 2 s unless the user says otherwise.
  [[nodiscard]] std::chrono::milliseconds interval(OptionName option, std::chrono::milliseconds min) const;
  // For a command that asks a question, unless --yes is given.
  void require_terminal_or_yes() const;
  // For a command whose lock must outlive this process.
  void reject_session_locks() const;
};

// The error is one line that says what is wrong and what to write instead.
expected<LockName, std::string> parse_name(std::string text);
// Returns nothing unless `text` is a decimal integer from `min` to `max`.
std::optional<int> parse_number(std::string_view text, int min, int max);

}  // namespace redlock::cli
