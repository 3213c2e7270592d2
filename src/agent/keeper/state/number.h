// Reads the fractions in clients' commands.
#pragma once

#include <cerrno>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

namespace redlock::keeper {

// libc++ 19 has no std::from_chars() for fractions. Unlike that, strtod() would accept a space, a '+' and
// hexadecimal.
inline std::optional<double> parse_fraction(std::string_view text) {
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
