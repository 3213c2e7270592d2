// For lists of records that another thread has written, or that have waited for long. Loading the next one
// while the current one is handled hides most cache misses.
#pragma once

#include <cstddef>
#include <cstdint>

namespace redlock::core {

// The range need not be valid memory.
inline void prefetch(const void* at, std::ptrdiff_t from, std::ptrdiff_t to) {
  constexpr std::ptrdiff_t kCacheLine = 64;
  for (; from < to; from += kCacheLine)  // NOLINTNEXTLINE(performance-no-int-to-ptr)
    __builtin_prefetch(reinterpret_cast<const void*>(reinterpret_cast<std::intptr_t>(at) + from), 1);
}

}  // namespace redlock::core
