// Detects a key prefix that was probably damaged by copy and paste. It is never corrected, since other
// clients may already use it as it is.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace redlock::options {

// Says what is suspicious about the prefix, if anything.
std::optional<std::string> prefix_problem(std::string_view prefix);
inline constexpr std::string_view kPrefixRemedy =
    "retype the prefix without these characters, unless all clients already use this exact prefix";

// Whether it has a problem other than the invisible characters that emoji and some scripts are spelled with.
bool prefix_looks_pasted(std::string_view prefix);

// The problem and its remedy in one line.
std::optional<std::string> prefix_warning(std::string_view prefix);

// Returns the error if the prefix and the name form a key that is reserved for internal data.
std::optional<std::string_view> reserved_key_error(std::string_view prefix, std::string_view name);

}  // namespace redlock::options
