// Workers of the benchmark that use the library's AsyncClient. A worker takes and releases one lock at a
// time, with callbacks or with coroutines. All workers share one client.
#pragma once

#include <uv.h>

#include <chrono>
#include <coroutine>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "arguments.h"
#include "client_options.h"
#include "loop.h"
#include "redlock/async_client.h"

namespace redlock::bench {

class AsyncSide {
 public:
  explicit AsyncSide(const Arguments& a) : client_(create(a)) { wait_until_ready(a); }
  AsyncSide(const AsyncSide&) = delete;
  AsyncSide& operator=(const AsyncSide&) = delete;
  // The client closes its handles on the loop, so run the loop until that is done.
  ~AsyncSide() {
    client_.reset();
    uv_run(loop(), UV_RUN_DEFAULT);
  }
  AsyncClient& client() { return *client_; }

 private:
  static AsyncClient create(const Arguments& a) {
    auto client = AsyncClient::create(loop(), client_options(a));
    if (!client) give_up(client.error());
    return std::move(*client);
  }
  // Waits for the first lock, so that connecting is never timed.
  void wait_until_ready(const Arguments& a) {
    bool ready = false;
    auto call =
        client_->acquire(a.prefix + "ready", acquire_options(a, {}), [&](expected<AsyncLease, Error> lease) {
          if (!lease) give_up(lease.error());
          (void)lease->release([&](Released) { ready = true; });
        });
    if (!call) give_up(call.error());
    run_until(ready);
  }

  std::optional<AsyncClient> client_;
};

// A worker that takes one lock at a time, with callbacks.
class AsyncWorker {
 public:
  using Side = AsyncSide;

  AsyncWorker(Side& side, const Arguments& a, std::optional<std::chrono::milliseconds> wait)
      : client_(side.client()), options_(acquire_options(a, wait)) {}

  // Calls done(error text) when the call for the lock has ended. The text is empty if the lock was acquired.
  void acquire(const std::string& name, std::function<void(const std::string&)> done) {
    done_ = std::move(done);
    auto call = client_.acquire(name, options_, [this](expected<AsyncLease, Error> lease) {
      if (lease) lease_ = std::move(*lease);
      const auto told = std::move(done_);  // told() may begin the next acquire, which sets done_
      told(lease ? std::string{} : lease.error().message());
    });
    if (!call) give_up(call.error());
  }
  void release(std::function<void(bool)> done) {
    released_ = std::move(done);
    auto call = lease_.release([this](Released released) {
      const auto told = std::move(released_);
      told(released == Released::released);
    });
    if (!call) give_up(call.error());
  }

 private:
  AsyncClient& client_;
  AcquireOptions options_;
  AsyncLease lease_;
  std::function<void(const std::string&)> done_;
  std::function<void(bool)> released_;
};

// A worker that takes one lock at a time, with `co_await`. Each coroutine awaits a single call of the
// library, so no other coroutine adds to the measured time.
class CoroutineWorker {
 public:
  using Side = AsyncSide;

  CoroutineWorker(Side& side, const Arguments& a, std::optional<std::chrono::milliseconds> wait)
      : client_(side.client()), options_(acquire_options(a, wait)) {}

  void acquire(const std::string& name, std::function<void(const std::string&)> done) {
    await_lease(name, std::move(done));
  }
  void release(std::function<void(bool)> done) { await_release(std::move(done)); }

 private:
  struct Detached {
    struct promise_type {
      Detached get_return_object() { return {}; }
      std::suspend_never initial_suspend() noexcept { return {}; }
      std::suspend_never final_suspend() noexcept { return {}; }
      void return_void() {}
      void unhandled_exception() { std::terminate(); }
    };
  };

  Detached await_lease(std::string name, std::function<void(const std::string&)> done) {
    auto lease = co_await client_.acquire(name, options_);
    if (lease) lease_ = std::move(*lease);
    done(lease ? std::string{} : lease.error().message());
  }
  Detached await_release(std::function<void(bool)> done) {
    const auto released = co_await lease_.release();
    done(released && *released == Released::released);
  }

  AsyncClient& client_;
  AcquireOptions options_;
  AsyncLease lease_;
};

}  // namespace redlock::bench
