// Turns --password-command into the library's credentials provider.
#pragma once

#include <string>
#include <string_view>

#include "cli/settings/settings.h"
#include "redlock/credentials.h"
#include "redlock/error.h"

namespace redlock::cli {

// Returns no provider if there is no command, or if a password comes from a stronger source: the command line
// is the strongest, the configuration file the weakest. Rejects a command and a password from the same
// source.
CredentialsProvider password_command(const Settings& settings);

// Returns the command's program alone, since its arguments may contain a secret.
std::string shown_command(std::string_view command);

// Returns whether some node in `error` lacks the command's answer.
bool blames_password_command(const Error& error);

}  // namespace redlock::cli
