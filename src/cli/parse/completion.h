// `redlock completion SHELL` prints a script for the shell to source. The script is made from the parser's
// options.
#pragma once

#include <string>
#include <string_view>

#include "redlock/result.h"

namespace redlock::cli {

class Grammar;

// Returns the script for `shell`, which is bash, zsh or fish. The error is one line.
expected<std::string, std::string> completion(const Grammar& grammar, std::string_view shell);

}  // namespace redlock::cli
