// Asynchronous operations for Asio, on top of a LockManager. Requires Asio 1.19 or Boost 1.77.
//
//   redlock::AsioLocks locks(io.get_executor(), manager);
//   auto sold = co_await locks.with_lock("stock:42", {.wait = 5s}, sell);  // asio::awaitable<int> sell();
//   if (!sold) log(sold.error().message());
//
// The async_ operations accept any completion token, and count as outstanding work. A handler runs on its
// associated executor, and never inside the initiating call. Its associated allocator provides the memory for
// the handler and its result, and is never used on the manager's thread. Destroying the execution context
// cancels its operations and destroys their handlers.
//
// This header uses Boost.Asio if you have already included it, or if standalone Asio is not installed. To
// choose explicitly, define REDLOCK_BOOST_ASIO as 1 or 0.
#pragma once

#include "redlock/export.h"  // must come first: checks for C++20

#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "redlock/asio_operation.h"
#include "redlock/lock_manager.h"

namespace redlock {

#if REDLOCK_ASIO_COROUTINES
namespace detail::REDLOCK_ASIO_NAMESPACE {

template <class Fn, class Held>
auto call_work(Fn& fn, const Held& lease) {
  if constexpr (std::is_invocable_v<Fn&, const Held&>)
    return fn(lease);
  else
    return fn();
}

template <class Fn, class Held>
using WorkResult =
    expected<typename decltype(call_work(std::declval<Fn&>(), std::declval<const Held&>()))::value_type,
             Error>;

// g++ 12 destroys the captures of a lambda twice if the lambda is written inside co_await (GCC bug 99576).
// This refuses every temporary or moved lambda for which that is possible, since nothing else distinguishes
// them. The function is instantiated late, when the name of a lambda in a coroutine mentions the coroutine's
// frame.
template <class Fn>
void refuse_miscompiled_lambda() {
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13 && !defined(REDLOCK_ALLOW_MOVED_LAMBDAS)
  constexpr std::string_view kName = __PRETTY_FUNCTION__;
  constexpr bool kIsFromCoroutine = kName.find("Frame*)") != std::string_view::npos;
  constexpr bool kIsLambda = !std::is_move_assignable_v<Fn>;
  static_assert(
      std::is_reference_v<Fn> || std::is_trivially_destructible_v<Fn> || !kIsLambda || !kIsFromCoroutine,
      "g++ 12 destroys the captures of a lambda twice if it is written inside co_await. Store the "
      "lambda in a variable, and pass that to with_lock() without std::move(), or with std::ref(). If no "
      "lambda is written inside co_await, define REDLOCK_ALLOW_MOVED_LAMBDAS to lift this check.");
#endif
}

// Asio's cancellation is not thread-safe, so the work and its signal share a strand.
struct WorkControl {
  explicit WorkControl(const net::any_io_executor& executor) : strand(net::make_strand(executor)) {}
  net::any_io_executor strand;
  net::cancellation_signal signal;
};

// Takes a weak pointer, because the caller's cancellation slot may outlive the execution context.
inline void cancel_work(const std::weak_ptr<WorkControl>& weak, net::cancellation_type_t type) {
  if (const auto control = weak.lock())
    net::post(control->strand, [control, type] { control->signal.emit(type); });
}

inline bool is_abort(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const SystemException& error) {
    return error.code() == net::error::operation_aborted;
  } catch (...) {
    return false;
  }
}

}  // namespace detail::REDLOCK_ASIO_NAMESPACE
#endif

inline namespace REDLOCK_ASIO_NAMESPACE {

// The I/O object for locks. It is cheap to copy, and any thread may use it. The manager must exist whenever
// an acquisition starts; destroying the manager completes the pending ones with `closed`.
class AsioLocks {
 public:
  using executor_type = detail::REDLOCK_ASIO_NAMESPACE::net::any_io_executor;

  AsioLocks(executor_type executor, LockManager& manager)
      : executor_(std::move(executor)), manager_(&manager) {}
  [[nodiscard]] executor_type get_executor() const { return executor_; }

  // These work like the calls of LockManager. Completion signature: `void(expected<Lease, Error>)`, with a
  // MultiLease for async_acquire_all(). Every type of cancellation yields `cancelled`, unless the lock was
  // already granted.
  template <class CompletionToken>
  auto async_acquire(std::string_view name, AcquireOptionsView options, CompletionToken&& token) const {
    auto call = [manager = manager_, name = std::string(name)](AcquireOptions how, auto done) {
      return manager->acquire_async(name, std::move(how), std::move(done));
    };
    return detail::REDLOCK_ASIO_NAMESPACE::initiate_acquire<Lease>(
        executor_, options, std::forward<CompletionToken>(token), std::move(call));
  }
  template <class CompletionToken>
  auto async_acquire_shared(std::string_view name, AcquireOptionsView options,
                            CompletionToken&& token) const {
    auto call = [manager = manager_, name = std::string(name)](AcquireOptions how, auto done) {
      return manager->acquire_shared_async(name, std::move(how), std::move(done));
    };
    return detail::REDLOCK_ASIO_NAMESPACE::initiate_acquire<Lease>(
        executor_, options, std::forward<CompletionToken>(token), std::move(call));
  }
  template <class CompletionToken>
  auto async_acquire_permit(std::string_view name, int permits, AcquireOptionsView options,
                            CompletionToken&& token) const {
    auto call = [manager = manager_, name = std::string(name), permits](AcquireOptions how, auto done) {
      return manager->acquire_permit_async(name, permits, std::move(how), std::move(done));
    };
    return detail::REDLOCK_ASIO_NAMESPACE::initiate_acquire<Lease>(
        executor_, options, std::forward<CompletionToken>(token), std::move(call));
  }
  template <class CompletionToken>
  auto async_acquire_all(std::vector<std::string> names, AcquireOptionsView options,
                         CompletionToken&& token) const {
    auto call = [manager = manager_, names = std::move(names)](AcquireOptions how, auto done) {
      return manager->acquire_all_async(names, std::move(how), std::move(done));
    };
    return detail::REDLOCK_ASIO_NAMESPACE::initiate_acquire<MultiLease>(
        executor_, options, std::forward<CompletionToken>(token), std::move(call));
  }

  // Releases a Lease or a MultiLease. Completion signature: `void(Released)`. A release cannot be cancelled.
  template <class Held, class CompletionToken>
  auto async_release(Held lease, CompletionToken&& token) const {
    auto start = [lease = std::move(lease)](const auto& operation) mutable {
      if (!lease) return operation->complete(Released::already_gone);
      if (!lease.release_async([operation](Released result) { operation->complete(result); }))
        operation->complete(Released::unknown);
    };
    return detail::REDLOCK_ASIO_NAMESPACE::initiate<Released>(executor_, std::forward<CompletionToken>(token),
                                                              std::move(start));
  }

  // Waits until a Lease or a MultiLease is lost; an empty one counts as lost. Completion signature:
  // `void(error_code)`. The code is operation_aborted if you cancel the wait, or release, detach or destroy
  // the lease. Do not combine it with your work through Asio's operator||, which keeps waiting, and holding
  // the lock, if the work throws. Use with_lock() instead.
  template <class Held, class CompletionToken>
  auto async_wait_lost(const Held& lease, CompletionToken&& token) const {
    namespace impl = detail::REDLOCK_ASIO_NAMESPACE;
    auto start = [empty = !lease, lost = lease.lost(), given_up = lease.given_up()](const auto& operation) {
      if (empty) return operation->complete({});
      operation->complete_on(lost, {});
      operation->complete_on(given_up, impl::net::error::operation_aborted);
      operation->complete_on(operation->cancelled(), impl::net::error::operation_aborted);
    };
    return impl::initiate<impl::SystemError>(executor_, std::forward<CompletionToken>(token),
                                             std::move(start));
  }

#if REDLOCK_ASIO_COROUTINES
  // Acquires the lock, awaits fn(const Lease&) or fn(), which returns an awaitable<T>, and releases the lock.
  // Returns an awaitable<expected<T, Error>>; co_spawn() adapts it to any completion token. Requires
  // Asio 1.22 or Boost 1.78.
  //
  // `fn` runs on a strand of the awaiting coroutine's executor. It is cancelled if the lease is lost or the
  // caller is cancelled, and the lock is not released before it has finished. Its exceptions propagate after
  // the release, except the operation_aborted that results from such a cancellation.
  //
  // Errors: those of async_acquire(), `cancelled`, and `lost` if the lease ended before `fn` did. After
  // `lost`, another client may have held the lock while `fn` was still running, and `fn` may have committed
  // its work. To keep its result, let it assign that to a variable that it captures.
  //
  // With g++ 12, a coroutine must pass a lambda that owns its captures by name, or it does not compile.
  template <class Fn>
  [[nodiscard]] auto with_lock(std::string_view name, AcquireOptionsView options, Fn&& fn) const {
    return with_lock(async_acquire(name, options, detail::REDLOCK_ASIO_NAMESPACE::net::use_awaitable),
                     std::forward<Fn>(fn));
  }
  // The same for any kind of lock: `with_lock(async_acquire_all(names, {}, asio::use_awaitable), fn)`.
  template <class Held, class Fn>
  [[nodiscard]] auto with_lock(
      detail::REDLOCK_ASIO_NAMESPACE::net::awaitable<expected<Held, Error>> acquisition, Fn&& fn) const {
    detail::REDLOCK_ASIO_NAMESPACE::refuse_miscompiled_lambda<Fn>();
    return hold(*this, std::move(acquisition), std::decay_t<Fn>(std::forward<Fn>(fn)));
  }
#endif

 private:
#if REDLOCK_ASIO_COROUTINES
  template <class T>
  using Awaitable = detail::REDLOCK_ASIO_NAMESPACE::net::awaitable<T>;
  using WorkControl = detail::REDLOCK_ASIO_NAMESPACE::WorkControl;

// g++ 12 warns if a coroutine frame contains a local lambda, and misjudges Asio's allocator for frames.
#if defined(__GNUC__) && !defined(__clang__)
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsubobject-linkage"
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"
#endif
  template <class Held, class Fn, class Result>
  static Awaitable<void> work(AsioLocks locks, std::weak_ptr<WorkControl> control, const Held& lease, Fn& fn,
                              std::optional<Result>& result) {
    namespace impl = detail::REDLOCK_ASIO_NAMESPACE;
    locks.async_wait_lost(lease, [control](const impl::SystemError& aborted) {
      if (!aborted) impl::cancel_work(control, impl::net::cancellation_type::terminal);
    });
    if constexpr (std::is_void_v<typename Result::value_type>) {
      co_await impl::call_work(fn, lease);
      result.emplace();
    } else {
      auto value = co_await impl::call_work(fn, lease);
      result.emplace(tl::in_place, std::move(value));
    }
  }

  template <class Held, class Fn, class Result = detail::REDLOCK_ASIO_NAMESPACE::WorkResult<Fn, Held>>
  static Awaitable<Result> hold(AsioLocks locks, Awaitable<expected<Held, Error>> acquisition, Fn fn) {
    namespace impl = detail::REDLOCK_ASIO_NAMESPACE;
    namespace net = impl::net;
    auto lease = co_await std::move(acquisition);
    if (!lease) co_return Result(tl::unexpect, std::move(lease.error()));
    // From here on, a cancellation must not skip the release.
    const bool throws_if_cancelled = co_await net::this_coro::throw_if_cancelled();
    co_await net::this_coro::throw_if_cancelled(false);
    const net::cancellation_state caller = co_await net::this_coro::cancellation_state;
    locks.executor_ = co_await net::this_coro::executor;
    const auto control = std::make_shared<WorkControl>(locks.executor_);
    std::optional<Result> result;
    std::exception_ptr thrown;
    if (caller.cancelled() == net::cancellation_type::none && lease->valid_for().count() > 0) {
      if (auto slot = caller.slot(); slot.is_connected())
        slot.assign([weak = std::weak_ptr(control)](net::cancellation_type_t type) {
          impl::cancel_work(weak, type);
        });
      auto running = net::co_spawn(control->strand, work(locks, control, *lease, fn, result),
                                   net::bind_cancellation_slot(control->signal.slot(), net::use_awaitable));
      try {
        co_await std::move(running);
      } catch (...) {
        thrown = std::current_exception();
      }
    }
    const bool lost = lease->valid_for().count() == 0;
    const bool cancelled = caller.cancelled() != net::cancellation_type::none;
    auto release = locks.async_release(std::move(*lease), net::use_awaitable);
    co_await std::move(release);
    co_await net::this_coro::throw_if_cancelled(throws_if_cancelled);
    if (thrown && !((lost || cancelled) && impl::is_abort(thrown))) std::rethrow_exception(thrown);
    if (result && !lost) co_return std::move(*result);
    Error error{
        lost ? ErrorCode::lost : ErrorCode::cancelled, "the work did not finish under the lock", {}, {}};
    co_return Result(tl::unexpect, std::move(error));
  }
#if defined(__GNUC__) && !defined(__clang__)
#pragma GCC diagnostic pop
#endif
#endif

  executor_type executor_;
  LockManager* manager_;
};

}  // namespace REDLOCK_ASIO_NAMESPACE
}  // namespace redlock

#undef REDLOCK_ASIO_COROUTINES
#undef REDLOCK_ASIO_NAMESPACE
#undef REDLOCK_ASIO_VERSION
