// Checks the arguments of commands. The library takes any bytes for a lock's name. The CLI takes only UTF-8
// without control characters, so that terminals, logs and shells can show the name without harm.
#include "cli/settings/arguments.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "cli/settings/databases.h"
#include "cli/system/text.h"
#include "lock/core/base/fields.h"
#include "lock/settings/client_settings.h"
#include "redlock/duration.h"

namespace redlock::cli {

using std::chrono::milliseconds;

LockName Input::lock_name() const {
  return or_reject(parse_name(line.arguments.at("NAME")));
}

milliseconds Input::ttl(milliseconds otherwise) const {
  return checked_ttl(settings, client, otherwise);
}

std::optional<ListenAddress> Input::address(OptionName option) const {
  const auto given = settings.find(option);
  if (!given) return std::nullopt;
  return or_reject(parse_listen(given->where, given->text));
}

milliseconds Input::interval(OptionName option, milliseconds min) const {
  if (line.text(option).value_or("").empty()) return milliseconds{2000};
  const milliseconds time = *settings.duration(option);
  if (time < min)
    reject(fmt::format("--{}: {} is too short; the minimum is {}", option->name, format_duration(time),
                       format_duration(min)));
  return time;
}

void Input::require_terminal_or_yes() const {
  if (!line.has("yes") && (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0))
    reject(line.command + ": cannot ask for confirmation without a terminal; pass --yes");
}

void Input::reject_session_locks() const {
  if (has_session_locks(client.nodes))
    reject(
        fmt::format("'redlock {}' does not support lock=session, which releases the lock when the process "
                    "exits; use 'redlock run' or lock=table",
                    line.command));
}

expected<LockName, std::string> parse_name(std::string text) {
  if (text.empty())
    return unexpected<std::string>("NAME is empty; expected 1 to 1024 bytes of printable UTF-8");
  if (text.size() > LockName::kMaxBytes)
    return unexpected<std::string>(
        fmt::format("NAME is {} bytes long; the maximum is {}", text.size(), LockName::kMaxBytes));
  if (const auto at = first_unprintable(text))
    return unexpected<std::string>(fmt::format(
        "NAME '{}' is not printable UTF-8; remove the byte at position {}", printable(text), *at + 1));
  auto name = LockName::make(std::move(text));
  if (!name) return unexpected<std::string>(name.error().message());
  return std::move(*name);
}

std::optional<int> parse_number(std::string_view text, int min, int max) {
  const auto value = core::parse_number<int>(text);
  return value >= min && value <= max ? value : std::nullopt;
}

}  // namespace redlock::cli
