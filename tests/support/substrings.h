// Checks that a text has, or lacks, an exact substring. For the facts in a message, prefer mentions.h.
#pragma once

#include <gmock/gmock.h>

#include <string_view>

namespace redlock {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

// For conditions that are no assertion, such as those of eventually().
inline bool has_substr(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

}  // namespace redlock
