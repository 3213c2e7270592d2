// Reads the addresses of `redlock agent --listen`: unix:PATH, or an IP address and a port, and perhaps an option.
#pragma once

#include <string>
#include <string_view>

#include "cli/settings/arguments.h"
#include "redlock/result.h"

namespace redlock::cli {

// An error message starts with `where`, the name of the option.
expected<AgentAddress, std::string> parse_agent_address(std::string_view where, std::string_view text);

}  // namespace redlock::cli
