// The texts of --help, made from the tables of commands and options.
#pragma once

#include <string>
#include <string_view>

namespace redlock::cli {

// Returns the help for a command, or for the topic "options" or "exit-codes". For anything else, returns the
// overview.
std::string help(std::string_view command);

}  // namespace redlock::cli
