// `redlock config` shows the settings in effect, and where each comes from.
#pragma once

#include "cli/settings/arguments.h"
#include "cli/settings/settings.h"

namespace redlock::cli {

// Collects the settings that `redlock config` shows. `ttl` is the ttl in effect. `settings` has a ttl only if
// the user has set one, because the default depends on max-ttl.
ConfigArguments effective(const Settings& settings, const std::optional<ConfigFile>& file,
                          std::chrono::milliseconds ttl);

}  // namespace redlock::cli
