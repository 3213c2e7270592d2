// Wikis, word processors and chat programs replace dashes and quotes with typographic ones. A shell passes
// those on as ordinary characters, so an option would silently become the name of a lock.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "cli/parse/grammar.h"

namespace redlock::cli {

// Returns an error if one of `arguments`, which are those before "--", was meant to be an option or "--".
// Values of options, and names that merely begin with such a dash, are valid.
std::optional<std::string> pasted_option_error(std::span<const std::string> arguments,
                                               const ParseResult& parsed);

// Returns a warning if `run` takes several locks, and one name looks like a pasted option or half of a
// quotation.
std::optional<std::string> pasted_name_warning(const CommandLine& line);

}  // namespace redlock::cli
