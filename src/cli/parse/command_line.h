// Reads the command line. CLI11 splits it into options and arguments; the program checks every value itself.
// Each mistake becomes one line and exit code 64.
#pragma once

#include <string>
#include <vector>

#include "cli/output/output.h"
#include "cli/settings/arguments.h"
#include "redlock/result.h"

namespace redlock::cli {

// Why no command runs. Either the user asked for a text, such as that of --help: the program prints it and
// exits with code 0. Or the command line has a mistake, which `failure` describes.
struct Stop {
  std::string text;  // the text that the user asked for; empty for a mistake
  Failure failure;
  std::vector<std::string> warnings{};  // about the settings; they may explain the mistake
};

// `words` is argv without the program's name. Sets `output` from --json, -q and --color, even if it fails.
// Reads the environment, the settings file and the password file.
expected<Arguments, Stop> parse_command_line(const std::vector<std::string>& words, Output& output);

}  // namespace redlock::cli
