// Checks and converts text from outside: names, settings files, environment.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "options/text_file.h"

namespace redlock::cli {

using options::decoded;
using options::trimmed;

// Returns the position of the first byte that is not UTF-8, or is a control character or a line break;
// nothing if all of `text` is printable.
std::optional<std::size_t> first_unprintable(std::string_view text);

// Makes `text` safe to show in a message. An invisible character, or a blank other than the ordinary one,
// becomes its number, such as <U+00A0>. A byte that is not printable UTF-8 becomes \xNN.
std::string visible(std::string_view text);

// Returns the local time as 22:14:03.
std::string clock_of_wall();

}  // namespace redlock::cli
