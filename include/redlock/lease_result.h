// The result of an acquisition is an expected<Lease, Error>, or the same with another kind of lease. It owns
// the lock, so a temporary result releases it at the end of the expression. Testing one does not compile:
//
//   if (auto lease = manager->try_acquire("report")) run_report();  // runs under the lock
//   if (manager->try_acquire("report")) run_report();               // compile error
//
// In every other respect, it works like any tl::expected. It is a specialization, because a derived class
// would be another type: one that std::future<expected<Lease, Error>> does not accept, for instance.
#pragma once

#include "redlock/export.h"  // must come first: checks for C++20

#include <concepts>
#include <optional>
#include <type_traits>
#include <utility>

#include "redlock/error.h"
#include "redlock/result.h"

namespace redlock {

class AsyncLease;
class AsyncMultiLease;
class Lease;
class MultiLease;

namespace detail {

template <class L>
concept AnyLease = std::same_as<L, Lease> || std::same_as<L, MultiLease> || std::same_as<L, AsyncLease> ||
    std::same_as<L, AsyncMultiLease>;

// What has_value() returns for a temporary result. It can be stored in a bool or printed, by a program that
// only asks whether the lock was free. It cannot be a condition.
struct WasGranted {
  explicit operator bool() const = delete;  // store the result in a variable: a temporary releases its lock
  template <std::same_as<bool> Bool>
  operator Bool() const {
    return granted;
  }
  bool granted;
};

}  // namespace detail

}  // namespace redlock

#ifndef DOXYGEN
template <redlock::detail::AnyLease L>
class tl::expected<L, redlock::Error> {
  using Error = redlock::Error;

 public:
  using value_type = L;
  using error_type = Error;
  using unexpected_type = tl::unexpected<Error>;

  // Compilers print the line of a deleted function, so its comment is part of the error message.
  explicit operator bool() const&& = delete;  // store the result in a variable: a temporary releases its lock
  [[deprecated("store the result in a variable: a temporary releases its lock")]] redlock::detail::WasGranted
  has_value() const&& noexcept {
    return {!error_};
  }
  [[nodiscard]] explicit operator bool() const& noexcept { return !error_; }
  [[nodiscard]] bool has_value() const& noexcept { return !error_; }

  expected() = default;
  expected(L&& lease) noexcept : lease_(std::move(lease)) {}
  template <class U,
            std::enable_if_t<std::conjunction_v<std::negation<std::is_same<std::decay_t<U>, expected>>,
                                                std::is_constructible<L, U>>,
                             int> = 0>
  explicit(!std::is_convertible_v<U, L>) expected(U&& from) : lease_(std::forward<U>(from)) {}
  template <class... Args>
  expected(tl::in_place_t /*tag*/, Args&&... args) : lease_(std::forward<Args>(args)...) {}
  template <class... Args>
  explicit expected(tl::unexpect_t /*tag*/, Args&&... args)
      : error_(std::in_place, std::forward<Args>(args)...) {}
  template <class G, std::enable_if_t<std::is_constructible_v<Error, G>, int> = 0>
  explicit(!std::is_convertible_v<G, Error>) expected(tl::unexpected<G> failure)
      : error_(std::in_place, std::move(failure.value())) {}
  template <class U, class G,
            std::enable_if_t<std::is_constructible_v<L, U> && std::is_constructible_v<Error, G>, int> = 0>
  explicit(!std::is_convertible_v<U, L> || !std::is_convertible_v<G, Error>)
      expected(expected<U, G>&& other) {
    if (other.has_value())
      lease_ = L(std::move(*other));
    else
      error_.emplace(std::move(other.error()));
  }

  const L* operator->() const { return &lease_; }
  L* operator->() { return &lease_; }
  const L& operator*() const& { return lease_; }
  L& operator*() & { return lease_; }
  const L&& operator*() const&& { return std::move(lease_); }
  L&& operator*() && { return std::move(lease_); }

  const L& value() const& { return throw_if_failed(), lease_; }
  L& value() & { return throw_if_failed(), lease_; }
  const L&& value() const&& { return throw_if_failed(), std::move(lease_); }
  L&& value() && { return throw_if_failed(), std::move(lease_); }
  template <class U>
  L value_or(U&& other) && {
    return error_ ? static_cast<L>(std::forward<U>(other)) : std::move(lease_);
  }

  const Error& error() const& { return *error_; }
  Error& error() & { return *error_; }
  const Error&& error() const&& { return std::move(*error_); }
  Error&& error() && { return std::move(*error_); }

  template <class... Args>
  void emplace(Args&&... args) {
    *this = expected(tl::in_place, std::forward<Args>(args)...);
  }
  void swap(expected& other) noexcept {
    std::swap(lease_, other.lease_);
    error_.swap(other.error_);
  }

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are names of functions
#define REDLOCK_MONADIC(name, implementation)                                \
  template <class F>                                                         \
  auto name(F&& f)& {                                                        \
    return tl::detail::implementation(*this, std::forward<F>(f));            \
  }                                                                          \
  template <class F>                                                         \
  auto name(F&& f) const& {                                                  \
    return tl::detail::implementation(*this, std::forward<F>(f));            \
  }                                                                          \
  template <class F>                                                         \
  auto name(F&& f)&& {                                                       \
    return tl::detail::implementation(std::move(*this), std::forward<F>(f)); \
  }
  // NOLINTEND(bugprone-macro-parentheses)
  REDLOCK_MONADIC(and_then, and_then_impl)
  REDLOCK_MONADIC(map, expected_map_impl)
  REDLOCK_MONADIC(transform, expected_map_impl)
  REDLOCK_MONADIC(map_error, map_error_impl)
  REDLOCK_MONADIC(transform_error, map_error_impl)
#undef REDLOCK_MONADIC
  template <class F>
  expected or_else(F&& f) && {
    return tl::detail::or_else_impl(std::move(*this), std::forward<F>(f));
  }

 private:
  // Leaves the throwing to tl::expected, which also knows what to do without exceptions.
  void throw_if_failed() const {
    if (error_) static_cast<void>(tl::expected<L*, Error>(tl::unexpect, *error_).value());
  }

  L lease_;  // empty after a failure
  std::optional<Error> error_;
};
#endif
