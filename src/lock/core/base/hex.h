// Bytes as hexadecimal digits, for texts that may only have printable characters.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace redlock::core {

std::string hex(std::string_view bytes);
// Returns nothing if `digits` is not what hex() returns.
std::optional<std::string> unhex(std::string_view digits);

}  // namespace redlock::core
