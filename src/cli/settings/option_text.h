// Writes options for people to read. The help, the manual and the other pages under docs/ share these
// functions, so that they agree.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "cli/settings/options_table.h"

namespace redlock::cli {

// Returns the option as the help shows it: "-v, --verbose", "--ttl D", "--watch[=D]".
std::string usage_of(const Option& option);

// Returns the default as text, such as "10s, or --max-ttl if that is shorter". Empty if there is none, as
// for flags.
std::string_view default_of(const Option& option);

// Returns "run, acquire" for "run acquire".
std::string commas(std::string_view list);

// Returns the text with a capital letter at the beginning.
std::string capitalised(std::string_view text);

// Whether this is an option of `command`, and not one that all commands have. If `command` is empty: whether
// all commands have this option.
bool belongs_to(const Option& option, std::string_view command);

// Returns the options for which belongs_to() is true, in the order of kOptions.
std::vector<const Option*> options_of(std::string_view command);

// Breaks each line of `text` at spaces, so that it takes at most `width` columns. Empty lines, and those
// that begin with a space, stay as they are.
std::vector<std::string> lines_of(std::string_view text, std::size_t width);

// Returns the options of `command` as --help lists them, at most 80 columns wide.
std::string options_help(std::string_view command);

}  // namespace redlock::cli
