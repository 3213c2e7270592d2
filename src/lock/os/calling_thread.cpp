#include "lock/os/calling_thread.h"

#include <cstddef>
#include <cstdint>

namespace redlock::os {
namespace {

// libuv alone needs 12 kB in each iteration. The rest is a reserve.
constexpr std::uintptr_t kStackOfLoop = std::uintptr_t{256} << 10U;

struct Stack {
  std::uintptr_t lowest = 0;
  std::uintptr_t end = 0;  // 0 if it is not known
};

Stack stack_of_thread() noexcept {
  pthread_attr_t attributes;
  if (::pthread_getattr_np(::pthread_self(), &attributes) != 0) return {};
  void* lowest = nullptr;
  std::size_t size = 0;
  const bool known = ::pthread_attr_getstack(&attributes, &lowest, &size) == 0;
  ::pthread_attr_destroy(&attributes);
  if (!known) return {};
  const auto begin = reinterpret_cast<std::uintptr_t>(lowest);
  return {begin, begin + size};
}

}  // namespace

bool has_stack_for_loop() noexcept {
  thread_local const Stack stack = stack_of_thread();
  const auto here = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
  return here < stack.end && here >= stack.lowest + kStackOfLoop;
}

}  // namespace redlock::os
