// Lets the library offer an overload without replacing one that the application has.
#pragma once

#include <concepts>
#include <utility>

namespace redlock::detail {

// A parameter that accepts a T only through a user-defined conversion. In overload resolution it therefore
// loses to every parameter that accepts the T itself or a base class, even in a template. It rejects
// what converts to `Except`, so that it is not ambiguous with an overload for that.
template <class T, class Except = void>
struct Fallback {
  template <std::convertible_to<T> From>
  // NOLINTNEXTLINE(google-explicit-constructor, bugprone-forwarding-reference-overload)
  Fallback(From&& from) requires(!std::convertible_to<From, Except>) : value(std::forward<From>(from)) {}

  T value;
};

}  // namespace redlock::detail
