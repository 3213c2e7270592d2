// Repeats parts of the command line in advised commands, without passwords.
#pragma once

#include <string>
#include <vector>

#include "cli/settings/parsed_options.h"
#include "cli/system/advice.h"

namespace redlock::cli {

// Returns the options that select the deployment or the login, or otherwise configure the client.
CommandWords typed_client_options(const CommandLine& line);

// Returns the command that the user probably meant with `arguments`, which lack the "--" before a program.
std::string with_missing_dashes(const std::vector<std::string>& arguments, const CommandLine& line);

// Appends the options of `command` that the line has, without passwords.
void add_typed_options(CommandWords& words, std::string_view command, const CommandLine& line);

}  // namespace redlock::cli
