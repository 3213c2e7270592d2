// Reads texts that consist of space-separated fields, as clients store them in databases.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "lock/core/base/fields.h"

namespace redlock::sql {

// Returns nothing if the text has more than `count` fields. If it has fewer, the last ones are empty.
template <std::size_t count>
std::optional<std::array<std::string_view, count>> split_fields(std::string_view text) {
  std::array<std::string_view, count> fields;
  for (auto& field : fields) field = core::take_field(text);
  return text.empty() ? std::optional(fields) : std::nullopt;
}

}  // namespace redlock::sql
