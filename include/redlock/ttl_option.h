// The type of AcquireOptions::ttl.
#pragma once

#include <algorithm>
#include <chrono>
#include <concepts>
#include <initializer_list>
#include <type_traits>
#include <version>

#include "redlock/fallback.h"

namespace redlock {

// A std::chrono::milliseconds that remembers whether it was set, so that an explicit 10 s differs from the
// default. Where a template needs the exact type, pass `+ttl`.
class TtlOption : public std::chrono::milliseconds {
 public:
  static constexpr std::chrono::milliseconds kUnsetValue{10000};

  constexpr TtlOption() : TtlOption(0) {}
  template <class From>
  requires std::is_constructible_v<std::chrono::milliseconds, const From&>
  constexpr explicit(!std::is_convertible_v<const From&, std::chrono::milliseconds>)
      TtlOption(const From& ttl)  // NOLINT(google-explicit-constructor)
      : std::chrono::milliseconds(ttl) {}

  [[nodiscard]] static constexpr TtlOption unset() {
    TtlOption ttl(kUnsetValue);
    ttl.assigned_ = false;
    return ttl;
  }
  // A write through a reference to the base class shows only in the value.
  [[nodiscard]] constexpr bool is_set() const { return assigned_ || count() != kUnsetValue.count(); }

  // For fmt 10 and later.
  friend constexpr std::chrono::milliseconds format_as(const TtlOption& ttl) { return +ttl; }
  // For nlohmann::json, if the application has a serializer for milliseconds, but none for this type.
  template <class Json>
  requires std::is_constructible_v<Json, std::chrono::milliseconds>
  friend void to_json(Json& json, const detail::Fallback<TtlOption>& ttl) { json = +ttl.value; }
  template <class Json>
  friend auto from_json(const Json& json, const detail::Fallback<TtlOption&>& ttl)
      -> decltype(void(json.template get<std::chrono::milliseconds>())) {
    ttl.value = json.template get<std::chrono::milliseconds>();
  }

 private:
  bool assigned_ = true;
};

namespace detail {
template <class... Types>
concept MixesTtlOption = (std::derived_from<Types, std::chrono::milliseconds> && ...) &&
                         (std::same_as<Types, TtlOption> || ...) && !(std::same_as<Types, TtlOption> && ...);
}  // namespace detail

}  // namespace redlock

// Programs call std::min(options.ttl, limit), which deduces a single type from both arguments. The standard
// has no customization point for that, so these overloads are the only way to keep such programs compiling.
// They change no call that is valid without TtlOption. The parentheses defeat the macros of <windows.h>.
// NOLINTBEGIN(cert-dcl58-cpp)
namespace std {

template <class A, class B>
requires redlock::detail::MixesTtlOption<A, B>
constexpr const chrono::milliseconds&(min)(const A& a, const B& b) {
  if (b < a) return b;
  return a;
}

template <class A, class B>
requires redlock::detail::MixesTtlOption<A, B>
constexpr const chrono::milliseconds&(max)(const A& a, const B& b) {
  if (a < b) return b;
  return a;
}

constexpr chrono::milliseconds(min)(initializer_list<redlock::TtlOption> values) {
  return +*std::min_element(values.begin(), values.end());
}

constexpr chrono::milliseconds(max)(initializer_list<redlock::TtlOption> values) {
  return +*std::max_element(values.begin(), values.end());
}

template <class Value, class Low, class High>
requires redlock::detail::MixesTtlOption<Value, Low, High>
constexpr const chrono::milliseconds& clamp(const Value& value, const Low& low, const High& high) {
  return (std::min)((std::max)(value, low), high);
}

template <class A, class B>
requires redlock::detail::MixesTtlOption<A, B>
constexpr void swap(A& a, B& b) noexcept {
  const auto first = +a;
  a = +b;
  b = first;
}

namespace chrono {
template <same_as<redlock::TtlOption> To, class Rep, class Period>
constexpr milliseconds duration_cast(const duration<Rep, Period>& value) {
  return chrono::duration_cast<milliseconds>(value);
}
}  // namespace chrono

#ifdef __cpp_lib_format
template <class Char>
struct formatter<redlock::TtlOption, Char> : formatter<chrono::milliseconds, Char> {};
#endif

}  // namespace std
// NOLINTEND(cert-dcl58-cpp)

// Older versions of fmt have only this customization point, which needs their header to be included first.
// The build flags of fmt and spdlog show that the program uses the installed fmt, and no bundled copy.
#if !defined(FMT_VERSION) && (defined(SPDLOG_FMT_EXTERNAL) || defined(FMT_SHARED)) && __has_include(<fmt/core.h>)
#include <fmt/core.h>
#endif
#if defined(FMT_VERSION) && FMT_VERSION < 100000
// Every argument is a parameter, so that an application's own formatter is more specialized.
template <std::same_as<redlock::TtlOption> Ttl, class Char, class Enable>
struct fmt::formatter<Ttl, Char, Enable> : fmt::formatter<std::chrono::milliseconds, Char> {};
#endif
