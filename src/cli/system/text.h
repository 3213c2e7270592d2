// Checks and converts text from outside: names, configuration files, environment.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ctime>
#include <string>
#include <string_view>
#include <vector>

#include "lock/config/text/visible_text.h"
#include "lock/config/text_file.h"

namespace redlock::cli {

using options::first_unprintable;
using options::trimmed;
using options::visible;

// Returns the parts between the separators, including empty ones. A separator at the very end begins no
// further part.
std::vector<std::string_view> split(std::string_view text, char separator);

template <class Strings>
std::string joined(const Strings& parts, std::string_view separator) {
  return fmt::format("{}", fmt::join(parts, separator));
}

// Returns the local time as 22:14:03.
std::string time_of_day(std::time_t time = std::time(nullptr));

}  // namespace redlock::cli
