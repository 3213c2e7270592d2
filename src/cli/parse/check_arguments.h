// Converts the words and options of one command into its arguments, and checks them.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/settings/arguments.h"
#include "cli/settings/parsed_options.h"
#include "cli/settings/settings.h"
#include "cli/settings/values.h"
#include "redlock/options.h"

namespace redlock::cli {

// `after_dashes` are the words behind "--", which `run` starts as a command. Check `values` afterwards: it
// may have an error even if a command is returned.
std::optional<Command> command_arguments(const std::string& name, const Raw& raw,
                                         const std::vector<std::string>& after_dashes,
                                         const Settings& settings, const ClientOptions& client,
                                         Values& values);

// Returns the ttl for new locks, by the settings.
std::chrono::milliseconds lock_ttl(const Settings& settings, const ClientOptions& client, Values& values);

}  // namespace redlock::cli
