// Asynchronous operations for Asio, on top of a LockManager. Requires Asio 1.19 or Boost 1.77.
//
//   redlock::AsioLocks locks(io.get_executor(), manager);
//   auto lease = co_await locks.async_acquire("stock:42", {.wait = 5s}, asio::use_awaitable);
//   if (lease) co_await locks.async_release(std::move(*lease), asio::use_awaitable);
//
// Operations accept any completion token, and count as outstanding work. A handler runs on its associated
// executor, and never inside the initiating call. Destroying the execution context cancels its operations and
// destroys their handlers.
//
// This header uses Boost.Asio if you have already included it, or if standalone Asio is not installed. To
// choose explicitly, define REDLOCK_BOOST_ASIO as 1 or 0.
#pragma once

#include "redlock/export.h"  // must come first: checks for C++20

#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "redlock/lock_manager.h"

#ifndef REDLOCK_BOOST_ASIO
#if defined(BOOST_ASIO_DECL) || !__has_include(<asio.hpp>)
#define REDLOCK_BOOST_ASIO 1
#else
#define REDLOCK_BOOST_ASIO 0
#endif
#endif

#if REDLOCK_BOOST_ASIO
#include <boost/asio.hpp>
#define REDLOCK_ASIO_NAMESPACE boost_asio
#define REDLOCK_ASIO_VERSION BOOST_ASIO_VERSION
#else
#include <asio.hpp>
#define REDLOCK_ASIO_NAMESPACE standalone_asio
#define REDLOCK_ASIO_VERSION ASIO_VERSION
#endif

#if REDLOCK_ASIO_VERSION < 101900
#error "redlock/asio.h needs cancellation slots: use Asio 1.19, Boost 1.77 or later"
#endif

namespace redlock {
// Each variant has its own namespace, so that one program can contain both.
namespace detail::REDLOCK_ASIO_NAMESPACE {

#if REDLOCK_BOOST_ASIO
namespace net = ::boost::asio;
using SystemError = ::boost::system::error_code;
#else
namespace net = ::asio;
using SystemError = ::asio::error_code;
#endif

class PendingOperation {
 public:
  virtual ~PendingOperation() = default;
  virtual void abandon() = 0;
};

// Owns the pending operations of an execution context, so that the manager's thread never posts to a
// destroyed one.
class OperationService : public net::execution_context::service {
 public:
  static inline net::execution_context::id id;
  explicit OperationService(net::execution_context& context) : service(context) {}

  // Returns false if the context is shutting down.
  bool add_operation(std::shared_ptr<PendingOperation> operation) {
    const std::lock_guard lock(mutex_);
    return !closed_ && pending_.insert(std::move(operation)).second;
  }
  void remove_operation(const std::shared_ptr<PendingOperation>& operation) {
    const std::lock_guard lock(mutex_);
    pending_.erase(operation);
  }

 private:
  void shutdown() override {
    std::unique_lock lock(mutex_);
    closed_ = true;
    const auto pending = std::exchange(pending_, {});
    lock.unlock();
    for (const auto& operation : pending) operation->abandon();
  }

  std::mutex mutex_;
  std::unordered_set<std::shared_ptr<PendingOperation>> pending_;
  bool closed_ = false;
};

// Carries one result from any thread to a handler.
template <class Result, class Handler>
class Operation final : public PendingOperation,
                        public std::enable_shared_from_this<Operation<Result, Handler>> {
 public:
  Operation(const net::any_io_executor& executor, Handler handler)
      : service_(net::use_service<OperationService>(net::query(executor, net::execution::context))),
        waiter_(std::make_unique<Waiter>(executor, std::move(handler))) {}

  // Returns false if the operation must not start.
  bool try_register() {
    if (!service_.add_operation(this->shared_from_this())) return false;
    if (auto slot = net::get_associated_cancellation_slot(waiter_->handler); slot.is_connected())
      slot.assign([stop = stop_](net::cancellation_type_t type) {
        // Uses a copy, because the handler may reuse the slot, which destroys this function.
        if (type != net::cancellation_type::none) std::stop_source(stop).request_stop();
      });
    return true;
  }

  [[nodiscard]] std::stop_token cancelled() const { return stop_.get_token(); }
  void cancel_on(const std::stop_token& token) {
    if (token.stop_possible())
      callbacks_.emplace_back(token, [stop = stop_] { std::stop_source(stop).request_stop(); });
  }
  void complete_on(const std::stop_token& token, Result result) {
    callbacks_.emplace_back(token, [weak = this->weak_from_this(), result] {
      if (const auto self = weak.lock()) self->complete(result);
    });
  }

  // Only the first result counts. Dropping a result releases its lease.
  void complete(Result result) {
    const std::lock_guard lock(mutex_);  // also keeps the context alive until post() has returned
    if (!waiter_ || waiter_->result) return;
    waiter_->result.emplace(std::move(result));
    net::post(waiter_->io_work.get_executor(), [self = this->shared_from_this()] { self->deliver(); });
  }

  void abandon() override {
    const auto waiter = take_waiter();
    stop_.request_stop();
  }

 private:
  // Everything that must not outlive the execution context.
  struct Waiter {
    Waiter(const net::any_io_executor& executor, Handler&& given)
        : io_work(executor),
          handler_work(net::get_associated_executor(given, executor)),
          handler(std::move(given)) {}
    net::executor_work_guard<net::any_io_executor> io_work;
    net::executor_work_guard<net::associated_executor_t<Handler, net::any_io_executor>> handler_work;
    Handler handler;
    std::optional<Result> result;
  };

  std::unique_ptr<Waiter> take_waiter() {
    const std::lock_guard lock(mutex_);
    return std::move(waiter_);
  }

  void deliver() {
    const auto waiter = take_waiter();
    if (!waiter) return;
    service_.remove_operation(this->shared_from_this());
    net::dispatch(waiter->handler_work.get_executor(),
                  [handler = std::move(waiter->handler), result = std::move(*waiter->result)]() mutable {
                    std::move(handler)(std::move(result));
                  });
  }

  OperationService& service_;
  std::mutex mutex_;  // protects waiter_
  std::unique_ptr<Waiter> waiter_;
  std::stop_source stop_;
  std::list<std::stop_callback<std::function<void()>>> callbacks_;
};

// Calls start(operation) when the completion token launches the operation.
template <class Result, class CompletionToken, class Start>
auto initiate(const net::any_io_executor& io, CompletionToken&& token, Start start) {
  // The parameters are values, because another thread may run the handler and free the originals before this
  // returns.
  auto initiation = [](auto handler, net::any_io_executor executor, Start own_start) {
    const auto operation =
        std::make_shared<Operation<Result, decltype(handler)>>(executor, std::move(handler));
    if (operation->try_register()) own_start(operation);
  };
  return net::async_initiate<CompletionToken, void(Result)>(initiation, token, io, std::move(start));
}

// `call` is one of LockManager's non-blocking calls, which still lacks its options and its callback.
template <class Held, class CompletionToken, class Call>
auto initiate_acquire(const net::any_io_executor& io, const AcquireOptionsView& view, CompletionToken&& token,
                      Call call) {
  using Result = expected<Held, Error>;
  auto start = [options = view.copy(), call = std::move(call)](const auto& operation) mutable {
    operation->cancel_on(std::exchange(options.stop, operation->cancelled()));
    auto started =
        call(std::move(options), [operation](Result result) { operation->complete(std::move(result)); });
    if (!started) operation->complete(unexpected<Error>(std::move(started.error())));
  };
  return initiate<Result>(io, std::forward<CompletionToken>(token), std::move(start));
}

}  // namespace detail::REDLOCK_ASIO_NAMESPACE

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
  // the lease.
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

 private:
  executor_type executor_;
  LockManager* manager_;
};

}  // namespace REDLOCK_ASIO_NAMESPACE
}  // namespace redlock

#undef REDLOCK_ASIO_NAMESPACE
#undef REDLOCK_ASIO_VERSION
