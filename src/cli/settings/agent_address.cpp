#include "cli/settings/agent_address.h"

#include <fmt/format.h>

#include "redlock/name.h"

namespace redlock::cli {

expected<AgentAddress, std::string> parse_agent_address(std::string_view where, std::string_view text) {
  constexpr std::string_view kUnix = "unix:";
  constexpr std::size_t kMax = 107;  // the kernel's limit
  constexpr std::string_view kUnavailable = "?errors=unavailable";
  if (text.ends_with(kUnavailable)) {
    auto address = parse_agent_address(where, text.substr(0, text.size() - kUnavailable.size()));
    if (address) address->says_unavailable = true;
    return address;
  }
  if (text.find(text.starts_with(kUnix) ? "?errors" : "?") != std::string_view::npos)
    return unexpected<std::string>(fmt::format("{}: unknown parameter in '{}'; only {} is supported", where,
                                               printable(text), kUnavailable));
  if (text.starts_with('/'))
    return unexpected<std::string>(
        fmt::format("{}: a socket path must start with 'unix:', as in unix:{}", where, printable(text)));
  if (!text.starts_with(kUnix)) {
    auto network = parse_listen(where, text);
    if (!network) return unexpected<std::string>(std::move(network.error()));
    return AgentAddress{{}, std::move(*network)};
  }
  std::string_view path = text.substr(kUnix.size());
  if (path.starts_with("//")) path.remove_prefix(2);  // unix:///path, as in the URL of a node
  if (path.starts_with('/') && path.size() <= kMax) return AgentAddress{std::string(path)};
  return unexpected<std::string>(fmt::format(
      "{}: '{}' must be an absolute socket path of at most {} bytes, such as unix:/run/redlock/agent.sock",
      where, printable(text), kMax));
}

}  // namespace redlock::cli
