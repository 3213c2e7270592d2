// Converts the texts of values, and keeps the first error for the user.
#pragma once

#include <fmt/format.h>

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cli/settings/settings.h"
#include "redlock/duration.h"
#include "redlock/result.h"

namespace redlock::cli {

// After an error, the caller may go on to convert texts, but must not use any of the results.
class Values {
 public:
  std::optional<std::chrono::milliseconds> duration(std::string_view where,
                                                    const std::optional<std::string>& text) {
    if (!text) return std::nullopt;
    return take(parse_duration(*text), fmt::format("{}: ", where));
  }
  std::optional<std::chrono::milliseconds> duration(const std::optional<Given>& given) {
    if (!given) return std::nullopt;
    return duration(given->where, given->text);
  }
  template <class T>
  std::optional<T> take(expected<T, std::string> value, std::string_view where = {}) {
    if (value) return std::move(*value);
    if (!fault_) fault_ = fmt::format("{}{}", where, value.error());
    return std::nullopt;
  }
  void reject(std::string line) {
    if (!fault_) fault_ = std::move(line);
  }
  [[nodiscard]] const std::optional<std::string>& fault() const { return fault_; }

 private:
  std::optional<std::string> fault_;
};

}  // namespace redlock::cli
