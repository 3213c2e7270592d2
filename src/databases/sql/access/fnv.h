// FNV-1a, a simple hash that is the same in every build. Databases store its results.
#pragma once

#include <cstdint>
#include <string_view>

namespace redlock::sql {

inline std::uint64_t fnv1a(std::string_view text, std::uint64_t hash = 0xcbf29ce484222325U) {
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  return hash;
}

}  // namespace redlock::sql
