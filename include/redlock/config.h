// Reads the configuration file and the REDLOCK_ environment variables; see docs/reference/settings.md.
#pragma once

#include "redlock/options.h"

namespace redlock {

// Returns the options that the CLI would use, or `invalid` with the CLI's message. Without `file`, it reads
// the one that REDLOCK_CONFIG names, else ~/.config/redlock/redlock.conf, else /etc/redlock/redlock.conf, if
// any. Variables override the file. Do not call it while another thread changes the environment.
//
// Members that neither of them sets keep their values from `defaults`. However, a password or credentials
// provider there replaces the password settings; `password-command` requires one. Warnings go to
// `defaults.log` on the calling thread, or else to stderr.
REDLOCK_API expected<ClientOptions, Error> load_config(const std::optional<std::string>& file = std::nullopt,
                                                       ClientOptions defaults = {});

}  // namespace redlock
