// Reads the numbers in clients' commands.
#pragma once

#include <cerrno>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "lock/core/base/fields.h"

namespace redlock::keeper {

// Returns nothing if `text` is anything but a number that fits into the type.
template <class Number>
std::optional<Number> read_number(std::string_view text) {
  return core::parse_number<Number>(text);
}

// libc++ 19 has no std::from_chars() for fractions. Unlike that, strtod() would accept a space, a '+' and
// hexadecimal.
template <>
inline std::optional<double> read_number(std::string_view text) {
  if (text.empty() || text.front() == '+' || text.find_first_of(" \t\n\v\f\rxX") != std::string_view::npos)
    return std::nullopt;
  const std::string copy(text);
  char* stopped = nullptr;
  errno = 0;
  const double value = std::strtod(copy.c_str(), &stopped);
  if (errno != 0 || stopped != copy.data() + copy.size()) return std::nullopt;
  return value;
}

}  // namespace redlock::keeper
