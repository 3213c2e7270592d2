// The texts of --help, made from the tables of commands and options.
#pragma once

#include <string>
#include <string_view>

namespace redlock::cli {

// Returns the help of this command. If `command` is not the name of a command, returns the help of the
// program.
std::string help(std::string_view command);

}  // namespace redlock::cli
