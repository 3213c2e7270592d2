// The implementation of the operations in asio.h, which is the header to include. It selects Boost.Asio or
// standalone Asio, and carries results from the manager's thread to completion handlers.
#pragma once

#include "redlock/export.h"  // must come first: checks for C++20

#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <unordered_set>
#include <utility>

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

#if REDLOCK_ASIO_VERSION >= 102200 && defined(__cpp_exceptions) && \
    (REDLOCK_BOOST_ASIO ? defined(BOOST_ASIO_HAS_CO_AWAIT) : defined(ASIO_HAS_CO_AWAIT))
#define REDLOCK_ASIO_COROUTINES 1
#else
#define REDLOCK_ASIO_COROUTINES 0
#endif

namespace redlock {
// Each variant has its own namespace, so that one program can contain both.
namespace detail::REDLOCK_ASIO_NAMESPACE {

#if REDLOCK_BOOST_ASIO
namespace net = ::boost::asio;
using SystemError = ::boost::system::error_code;
using SystemException = ::boost::system::system_error;
#else
namespace net = ::asio;
using SystemError = ::asio::error_code;
using SystemException = ::asio::system_error;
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

// Carries one result from any thread to a handler. The manager's thread may keep this object after the
// handler has run, so only the Waiter in it uses the handler's allocator.
template <class Result, class Handler>
class Operation final : public PendingOperation,
                        public std::enable_shared_from_this<Operation<Result, Handler>> {
 public:
  Operation(const net::any_io_executor& executor, Handler& handler)
      : service_(net::use_service<OperationService>(net::query(executor, net::execution::context))),
        waiter_(make_waiter(executor, handler)) {}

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
  using Allocator = net::associated_allocator_t<Handler>;

  // Everything that must not outlive the execution context.
  struct Waiter {
    Waiter(const net::any_io_executor& executor, Handler& given)
        : allocator(net::get_associated_allocator(given)),
          io_work(executor),
          handler_work(net::get_associated_executor(given, executor)),
          handler(std::move(given)) {}
    Allocator allocator;
    net::executor_work_guard<net::any_io_executor> io_work;
    net::executor_work_guard<net::associated_executor_t<Handler, net::any_io_executor>> handler_work;
    Handler handler;
    std::optional<Result> result;
  };
  using WaiterAllocator = typename std::allocator_traits<Allocator>::template rebind_alloc<Waiter>;
  struct FreeWaiter {
    void operator()(Waiter* waiter) const {
      [[maybe_unused]] const Handler owner(std::move(waiter->handler));  // it may own the allocator's memory
      WaiterAllocator allocator(waiter->allocator);
      std::destroy_at(waiter);
      allocator.deallocate(waiter, 1);
    }
  };
  using WaiterPtr = std::unique_ptr<Waiter, FreeWaiter>;

  static WaiterPtr make_waiter(const net::any_io_executor& executor, Handler& handler) {
    WaiterAllocator allocator(net::get_associated_allocator(handler));
    const auto deallocate = [&allocator](Waiter* unused) { allocator.deallocate(unused, 1); };
    std::unique_ptr<Waiter, decltype(deallocate)> memory(allocator.allocate(1), deallocate);
    std::construct_at(memory.get(), executor, handler);
    return WaiterPtr(memory.release());
  }

  // Calls the handler. It names the allocator, with which the handler's executor may queue it.
  struct Completion {
    using allocator_type = Allocator;
    [[nodiscard]] allocator_type get_allocator() const noexcept { return allocator; }
    void operator()() { std::move(handler)(std::move(result)); }

    Handler handler;
    Allocator allocator;
    Result result;
  };

  WaiterPtr take_waiter() {
    const std::lock_guard lock(mutex_);
    return std::move(waiter_);
  }

  void deliver() {
    auto waiter = take_waiter();
    if (!waiter) return;
    service_.remove_operation(this->shared_from_this());
    const auto work = std::move(waiter->handler_work);
    Completion completion{std::move(waiter->handler), waiter->allocator, std::move(*waiter->result)};
    waiter.reset();  // Asio requires that the handler can reuse this memory
    net::dispatch(work.get_executor(), std::move(completion));
  }

  OperationService& service_;
  std::mutex mutex_;  // protects waiter_
  WaiterPtr waiter_;
  std::stop_source stop_;
  std::list<std::stop_callback<std::function<void()>>> callbacks_;
};

// Calls start(operation) when the completion token launches the operation. Tokens such as cancel_after create
// their timers on its executor.
template <class Result>
struct Initiation {
  using executor_type = net::any_io_executor;
  [[nodiscard]] executor_type get_executor() const noexcept { return executor; }

  // The parameters are values, because another thread may run the handler and free the originals, and this
  // object, before the call returns.
  template <class Handler, class Start>
  void operator()(Handler handler, Start start) const {
    const auto operation = std::make_shared<Operation<Result, Handler>>(executor, handler);
    if (operation->try_register()) start(operation);
  }

  executor_type executor;
};

template <class Result, class CompletionToken, class Start>
auto initiate(const net::any_io_executor& io, CompletionToken&& token, Start start) {
  return net::async_initiate<CompletionToken, void(Result)>(Initiation<Result>{io}, token, std::move(start));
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

}  // namespace redlock
