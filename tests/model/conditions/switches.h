// The calls that scripts/conditions inserts into a copy of the sources. CONDITIONS_MUTANT is the number of
// the active mutant. The file named by CONDITIONS_TRACE receives the number of each mutant that would have
// made a difference.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <initializer_list>
#include <type_traits>

namespace switches {

using Number = unsigned long long;

// It allocates nothing and keeps no file open, because it also runs between fork and exec.
inline bool is_active(Number number) {
  static const char* const trace = std::getenv("CONDITIONS_TRACE");
  static const char* const mutant = std::getenv("CONDITIONS_MUTANT");
  static const Number active = mutant != nullptr ? std::strtoull(mutant, nullptr, 10) : 0;
  if (trace == nullptr) return number == active;
  constexpr Number kSlots = 65521;
  static Number seen[kSlots];
  Number slot = number % kSlots;
  while (seen[slot] != 0 && seen[slot] != number) slot = (slot + 1) % kSlots;
  if (seen[slot] == number) return false;
  seen[slot] = number;
  const int saved = errno;
  const int file = ::open(trace, O_WRONLY | O_APPEND | O_CLOEXEC);
  [[maybe_unused]] const auto written = ::write(file, &number, sizeof number);
  ::close(file);
  errno = saved;
  return false;
}

constexpr bool chosen(Number number) {
  return !std::is_constant_evaluated() && is_active(number);
}

// The mutant `number` makes the condition true, and the next one makes it false.
constexpr bool test(Number number, bool value) {
  return value != chosen(value ? number + 1 : number);
}

constexpr bool less(Number number, const auto& a, const auto& b) {
  return a < b || (a <= b && chosen(number));
}
constexpr bool at_most(Number number, const auto& a, const auto& b) {
  return a < b || (a <= b && !chosen(number));
}
constexpr bool greater(Number number, const auto& a, const auto& b) {
  return less(number, b, a);
}
constexpr bool at_least(Number number, const auto& a, const auto& b) {
  return at_most(number, b, a);
}

template <class T>
constexpr const T& min(Number number, const T& a, const T& b) {
  return (a < b || b < a) && chosen(number) ? std::max(a, b) : std::min(a, b);
}
template <class T>
constexpr const T& max(Number number, const T& a, const T& b) {
  return (a < b || b < a) && chosen(number) ? std::min(a, b) : std::max(a, b);
}
template <class T>
constexpr T min(Number number, std::initializer_list<T> values) {
  return switches::min(number, std::min(values), std::max(values));
}
template <class T>
constexpr T max(Number number, std::initializer_list<T> values) {
  return switches::max(number, std::min(values), std::max(values));
}

// The right operand of +, - or |.
template <class T>
constexpr T term(Number number, T value) {
  return chosen(number) ? T{} : value;
}

}  // namespace switches
