// Turns the settings into ClientOptions, for load_config() and for the CLI. The functions throw UsageError.
#pragma once

#include "lock/settings/settings.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::settings {

// Rejects a setting whose value is invalid in itself.
void check_values(const Sources& settings);
// Copies all settings but the nodes, the password and the TTL. Other members keep their values.
void take_settings(const Sources& settings, ClientOptions& client);

// Returns whether the command is used instead of REDLOCK_PASSWORD and --password-file.
bool uses_password_command(const Sources& settings);
// Takes the password from one of the latter. Returns the error of a file that may become readable later.
std::optional<std::string> take_password(const Sources& settings, ClientOptions& client);

// These validate. An error names the place that the bad value came from. `otherwise` is the default TTL.
std::vector<NodeUrl> checked_urls(const Sources& settings, const ClientOptions& client);
std::chrono::milliseconds checked_ttl(const Sources& settings, const ClientOptions& client,
                                      std::chrono::milliseconds otherwise);
[[noreturn]] void reject_nodes(const Sources& settings, const std::string& why);

// Returns the CLI's name for a field of the library's options: --max-ttl for max_ttl.
std::string option_for(std::string_view field);

}  // namespace redlock::settings
