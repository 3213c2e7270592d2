// The program's names for the fields of the library's options (lock/config/text/setting_name.h).
#pragma once

#include <string>
#include <string_view>

#include "cli/settings/settings.h"

namespace redlock::cli {

// Returns --max-ttl for max_ttl.
std::string option_for(std::string_view field);
// Returns where the value came from: --max-ttl, REDLOCK_MAX_TTL, or /etc/redlock/redlock.conf:3: max-ttl.
std::string origin_of(const Settings& settings, std::string_view field);

}  // namespace redlock::cli
