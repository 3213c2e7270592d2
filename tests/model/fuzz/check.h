// FUZZ_CHECK, which is active in every build, and functions that treat a fuzzer's bytes as text.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#define FUZZ_CHECK(expression)                                                                   \
  do {                                                                                           \
    if (!(expression)) {                                                                         \
      std::fprintf(stderr, "fuzz: %s does not hold (%s:%d)\n", #expression, __FILE__, __LINE__); \
      std::abort();                                                                              \
    }                                                                                            \
  } while (false)

namespace redlock::fuzz {

inline std::string_view text_of(const std::uint8_t* data, std::size_t size) {
  return {reinterpret_cast<const char*>(data), size};
}

// Whether the text is one line of printable ASCII, and not longer than the library's messages may be.
inline bool is_clean_line(std::string_view text, std::size_t longest = 400) {
  return text.size() <= longest &&
         std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c <= '~'; });
}

}  // namespace redlock::fuzz
