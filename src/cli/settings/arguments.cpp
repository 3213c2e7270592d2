// Checks the arguments of commands. The library takes any bytes for a lock's name. The program takes only UTF-8 without
// control characters, so that terminals, logs and shells can show the name without harm.
#include "cli/settings/arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "cli/system/text.h"

namespace redlock::cli {

std::string AcquireArguments::title() const {
  std::string all;
  for (const LockName& name : names) all += (all.empty() ? "" : ", ") + name.str();
  return all;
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

expected<int, std::string> parse_exit_code(std::string_view option, std::string_view text) {
  int code = -1;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), code);
  if (error != std::errc() || end != text.data() + text.size() || code < 0 || code > 255)
    return unexpected<std::string>(
        fmt::format("{}: invalid exit code '{}'; expected a number from 0 to 255", option, printable(text)));
  return code;
}

expected<int, std::string> parse_permits(std::string_view option, std::string_view text) {
  constexpr int kMax = 999;
  int permits = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), permits);
  if (error != std::errc() || end != text.data() + text.size() || permits < 1 || permits > kMax)
    return unexpected<std::string>(
        fmt::format("{}: invalid number of permits '{}'; expected an integer from 1 to {}", option,
                    printable(text), kMax));
  return permits;
}

expected<HealthArguments, std::string> parse_health_address(std::string_view text) {
  constexpr std::string_view kScheme = "http://";
  const std::string_view rest = text.substr(text.starts_with(kScheme) ? kScheme.size() : 0);
  const auto slash = std::min(rest.find('/'), rest.size());
  const auto server = split_address(rest.substr(0, slash));
  const bool plain = std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
  if (!server || server->port == 0 || !plain)
    return unexpected<std::string>(fmt::format(
        "health: invalid address '{}'; use 127.0.0.1:PORT or 127.0.0.1:PORT/alive", printable(text)));
  return HealthArguments{*server, slash + 1 < rest.size() ? std::string(rest.substr(slash)) : "/ready"};
}

}  // namespace redlock::cli
