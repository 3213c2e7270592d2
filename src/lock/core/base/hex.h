// Bytes and numbers as hexadecimal digits, for texts that may only have printable characters.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace redlock::core {

std::string hex(std::string_view bytes);
// Returns nothing if `digits` is not what hex() returns.
std::optional<std::string> unhex(std::string_view digits);

// Writes 16 digits in lower case, with leading zeros.
void write_hex(std::uint64_t value, char* out);

enum class Letters { lower, upper };

// Writes %xx for each byte that is not plain. '%' must not be plain.
std::string percent_encoded(std::string_view bytes, bool (*is_plain)(char), Letters letters = Letters::lower);
// Returns nothing if a '%' is not followed by two digits, which may be in either case.
std::optional<std::string> percent_decoded(std::string_view text);

}  // namespace redlock::core
