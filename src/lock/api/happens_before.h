// Tells ThreadSanitizer about synchronization by atomics, which it cannot see if only the application is
// instrumented. Without these hints, it reports a race for everything that one thread hands to another.
#pragma once

// Null unless the process contains the sanitizer's runtime.
extern "C" [[gnu::weak, gnu::visibility("default")]] void __tsan_release(void* address);
extern "C" [[gnu::weak, gnu::visibility("default")]] void __tsan_acquire(void* address);

namespace redlock::detail {

// In an instrumented library, the hints would only hide our own bugs.
#ifdef __SANITIZE_THREAD__
inline constexpr bool kNeedsSanitizerHints = false;
#else
inline constexpr bool kNeedsSanitizerHints = true;
#endif

// Call this before the operation that publishes data.
inline void happens_before(const void* object) noexcept {
  if (kNeedsSanitizerHints && __tsan_release != nullptr) __tsan_release(const_cast<void*>(object));
}

// Call this after the operation that receives the data.
inline void happens_after(const void* object) noexcept {
  if (kNeedsSanitizerHints && __tsan_acquire != nullptr) __tsan_acquire(const_cast<void*>(object));
}

}  // namespace redlock::detail
