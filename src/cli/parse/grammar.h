// Splits a command line into a command, its options and its arguments, according to their tables.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "cli/parse/command.h"
#include "cli/settings/parsed_options.h"

namespace redlock::cli {

// Even after a mistake, this has what was understood.
struct ParseResult {
  CommandLine line;
  const Command* command = nullptr;
  std::string text;   // what --help or --version prints, if one of them was given
  std::string error;  // one line about the mistake, with what to write instead; empty if there is none

  [[nodiscard]] bool starts_program() const { return command != nullptr && command->starts_program(); }
};

ParseResult parse_arguments(const std::vector<std::string>& arguments);

// Returns the error message for a name that is no command.
std::string unknown_command(const std::string& name);

// If the first argument is an option of flock(1), returns an error with our equivalent of it and of the later
// ones. Otherwise an empty text.
std::string flock_option_error(std::span<const std::string> arguments, const CommandLine& line);

}  // namespace redlock::cli
