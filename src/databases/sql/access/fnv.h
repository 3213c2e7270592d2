// FNV-1a, a simple hash that is the same in every build. Databases store its results.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace redlock::sql {

inline std::uint64_t fnv1a(std::string_view text, std::uint64_t hash = 0xcbf29ce484222325U) {
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  return hash;
}

inline std::array<std::uint64_t, 2> wide_fnv1a(std::string_view text) {
  return {fnv1a(text), fnv1a(text, 0x84222325cbf29ce4U)};
}

}  // namespace redlock::sql
