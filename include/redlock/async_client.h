// The lock for programs with an event loop: a client that runs on your uv_loop_t, with callbacks or C++20
// coroutines. It never blocks: only look-ups of names and some work of databases run in other threads.
// docs/use/async.md has examples. For Asio, use asio.h instead.
//
//   auto client = redlock::AsyncClient::create(loop, {.nodes = {...}});
//   client->acquire("stock:42", {},
//                   [](redlock::expected<redlock::AsyncLease, redlock::Error> lease) { ... });
//   auto lease = co_await client->acquire("stock:42");
//
// Most calls exist twice: one function takes a callback, and the other returns an AsyncWait for `co_await`.
//
// Threads: use everything in this file, including stop tokens, only on the loop's thread.
//
// Callbacks: each runs exactly once, after the call has returned. If the call itself returns an error, its
// callback does not run. No callback runs inside another call or a destructor, except those that you register
// on AsyncLease::lost(). If a callback throws an exception, the process ends. If you make a call in a
// callback, its requests are sent at the end of the loop iteration.
//
// fork: in a child process, calls return `closed`, and destructors leave the parent's locks and connections
// alone. The child must not run its copy of the loop.
#pragma once

#include <uv.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redlock/async_wait.h"
#include "redlock/detached.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lease.h"
#include "redlock/options.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock {

namespace detail {
class AsyncCore;
struct AsyncLeaseState;
}  // namespace detail

// A lock that is held. Destroying an AsyncLease releases the lock without waiting. It can be moved but not
// copied; several callbacks or coroutines can share it as a CopyableLease (copyable_lease.h). The object may
// exist longer than its client, but its lease is lost when the client is destroyed.
class REDLOCK_API AsyncLease {
 public:
  using ExtendCallback = std::function<void(expected<std::chrono::milliseconds, Error>)>;
  using ReleaseCallback = std::function<void(Released)>;

  AsyncLease() = default;  // an empty lease, which holds nothing
  AsyncLease(AsyncLease&&) noexcept = default;
  AsyncLease& operator=(AsyncLease&&) noexcept;
  AsyncLease(const AsyncLease&) = delete;
  AsyncLease& operator=(const AsyncLease&) = delete;
  ~AsyncLease();

  // False if the lease is empty, released, detached or moved from. True does not mean that the lease is still
  // valid: see valid_for().
  [[nodiscard]] explicit operator bool() const { return state_ != nullptr; }

  // On an empty lease, the getters below return empty values or 0.
  [[nodiscard]] const std::string& name() const;
  [[nodiscard]] Token token() const;                                 // see Lease::token()
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;  // see Lease::fencing_token()
  [[nodiscard]] std::chrono::milliseconds valid_for() const;         // 0 once the lease is over or lost
  [[nodiscard]] const std::vector<NodeReport>& nodes() const;

  // Returns a stop token that fires when the lease is lost or expires, before anybody else gets the lock. It
  // does not fire if you end the lease yourself, by release(), detach() or the destructor. Callbacks that you
  // register on the token run on the loop. If the client is destroyed, they run inside its destructor,
  // because that ends all leases.
  [[nodiscard]] std::stop_token lost() const;
  [[nodiscard]] std::optional<Error> why_lost() const;  // see Lease::why_lost()

  // Extends the lease to `ttl` from now, and never shortens it. If `ttl` is empty, the ttl with which the
  // lease was acquired is used. The result is the remaining validity or one of these errors:
  // - lost: the lease is over
  // - no_quorum, too_slow, denied: the extension is not confirmed, and the lease is still valid
  //
  // Errors returned at once: invalid, closed, lost (the lease is empty), overloaded (another extension is in
  // progress).
  expected<void, Error> extend(std::optional<std::chrono::milliseconds> ttl, ExtendCallback done);
  [[nodiscard]] AsyncWait<std::chrono::milliseconds> extend(
      std::optional<std::chrono::milliseconds> ttl = std::nullopt);

  // Releases the lock. This object is an empty lease at once. `done` is called when a majority of the nodes
  // has answered, or after ttl/4 (at most 7.5 s). If you do not need the result, pass an empty function.
  //
  // Errors returned at once, without a callback: closed, lost (the lease is empty).
  expected<void, Error> release(ReleaseCallback done);
  [[nodiscard]] AsyncWait<Released> release();
  // Like release(), but the lock is free at once, even if AcquireOptions::min_hold is not over.
  expected<void, Error> release_now(ReleaseCallback done);
  [[nodiscard]] AsyncWait<Released> release_now();

  // Gives up the lease without releasing the lock, so that another process can adopt it; see detached.h.
  Detached detach();

 private:
  friend class detail::AsyncCore;
  explicit AsyncLease(std::shared_ptr<detail::AsyncLeaseState> state) : state_(std::move(state)) {}
  void part() noexcept;
  std::shared_ptr<detail::AsyncLeaseState> state_;
};

// A lease of several locks, which AsyncClient::acquire_all() takes together. If one lock is lost, all are,
// and lost() fires. The other functions work like those of AsyncLease.
class REDLOCK_API AsyncMultiLease {
 public:
  AsyncMultiLease() = default;  // an empty lease, which holds nothing
  [[nodiscard]] explicit operator bool() const { return static_cast<bool>(lease_); }

  // The functions below return the same as those of MultiLease (multi_lease.h).
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }
  [[nodiscard]] const std::vector<Token>& tokens() const {
    static_cast<void>(lease_.token());  // tells the client that the tokens are no longer secret
    return tokens_;
  }
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const { return lease_.fencing_token(); }
  [[nodiscard]] std::chrono::milliseconds valid_for() const { return lease_.valid_for(); }
  [[nodiscard]] std::stop_token lost() const { return lease_.lost(); }
  [[nodiscard]] std::optional<Error> why_lost() const { return lease_.why_lost(); }

  expected<void, Error> extend(std::optional<std::chrono::milliseconds> ttl,
                               AsyncLease::ExtendCallback done) {
    return lease_.extend(ttl, std::move(done));
  }
  [[nodiscard]] AsyncWait<std::chrono::milliseconds> extend(
      std::optional<std::chrono::milliseconds> ttl = std::nullopt) {
    return lease_.extend(ttl);
  }
  expected<void, Error> release(AsyncLease::ReleaseCallback done) {
    forget();
    return lease_.release(std::move(done));
  }
  [[nodiscard]] AsyncWait<Released> release() {
    forget();
    return lease_.release();
  }
  expected<void, Error> release_now(AsyncLease::ReleaseCallback done) {
    forget();
    return lease_.release_now(std::move(done));
  }
  [[nodiscard]] AsyncWait<Released> release_now() {
    forget();
    return lease_.release_now();
  }
  std::vector<Detached> detach();

 private:
  friend class detail::AsyncCore;
  AsyncMultiLease(AsyncLease lease, std::vector<std::string> names, std::vector<Token> tokens)
      : lease_(std::move(lease)), names_(std::move(names)), tokens_(std::move(tokens)) {}

  void forget() {
    names_.clear();
    tokens_.clear();
  }

  AsyncLease lease_;  // the common lease of all locks
  std::vector<std::string> names_;
  std::vector<Token> tokens_;
};

class REDLOCK_API AsyncClient {
 public:
  using AcquireCallback = std::function<void(expected<AsyncLease, Error>)>;
  using AcquireAllCallback = std::function<void(expected<AsyncMultiLease, Error>)>;

  // Checks the options and begins to connect. Error: invalid (lists all mistakes).
  //
  // `loop` must exist until the client's shutdown is complete; see the destructor. While a client exists,
  // uv_run(UV_RUN_DEFAULT) does not return.
  static expected<AsyncClient, Error> create(uv_loop_t* loop, ClientOptions options);

  AsyncClient(AsyncClient&&) noexcept = default;
  AsyncClient& operator=(AsyncClient&&) noexcept;
  // Ends all leases, so their lost() fires, and returns without waiting. The loop completes the shutdown in
  // its next iterations: waiting calls get `closed`, locks are released, and the libuv handles are closed.
  // That goes on while the nodes confirm releases, for 10 s at most. It ends when they have confirmed nothing
  // for twice min_node_timeout.
  //
  // You may destroy the client in one of its own callbacks. If the loop is not running, call uv_run(loop,
  // UV_RUN_DEFAULT) once more before uv_loop_close(), which otherwise returns UV_EBUSY.
  ~AsyncClient();

  // Acquires a lock. Waits for it as long as options.wait allows, or until options.stop fires. Callers that
  // wait for the same name get the lock roughly in order of arrival. Value: a handle for cancel().
  //
  // Errors passed to the callback: contended, settling, denied, too_slow, no_quorum, cancelled, closed.
  // Errors returned at once: invalid, overloaded (max_waiters_per_name, max_pending_calls), cancelled
  // (options.stop had already fired), closed (the client was moved from).
  expected<AsyncCall, Error> acquire(std::string_view name, AcquireOptions options, AcquireCallback done);
  [[nodiscard]] AsyncWait<AsyncLease> acquire(std::string_view name, AcquireOptionsView options = {});
  // Acquires the lock as a reader: other readers may hold it at the same time. See
  // LockManager::acquire_shared.
  expected<AsyncCall, Error> acquire_shared(std::string_view name, AcquireOptions options,
                                            AcquireCallback done);
  [[nodiscard]] AsyncWait<AsyncLease> acquire_shared(std::string_view name, AcquireOptionsView options = {});
  // Acquires one of several permits for the lock; see LockManager::acquire_permit.
  expected<AsyncCall, Error> acquire_permit(std::string_view name, int permits, AcquireOptions options,
                                            AcquireCallback done);
  [[nodiscard]] AsyncWait<AsyncLease> acquire_permit(std::string_view name, int permits,
                                                     AcquireOptionsView options = {});

  // Acquires several locks together: all of them or none. See LockManager::acquire_all; the errors are
  // reported like those of acquire().
  expected<AsyncCall, Error> acquire_all(std::vector<std::string> names, AcquireOptions options,
                                         AcquireAllCallback done);
  // With g++ 12, `co_await client.acquire_all({"a", "b"})` does not compile. Put the names into a variable
  // first.
  [[nodiscard]] AsyncWait<AsyncMultiLease> acquire_all(std::vector<std::string> names,
                                                       AcquireOptionsView options = {});

  // Takes over a lease that another process detached; see LockManager::adopt.
  expected<AsyncCall, Error> adopt(std::string_view name, const Token& token, AcquireOptions options,
                                   AcquireCallback done);
  expected<AsyncCall, Error> adopt(const Detached& lease, AcquireOptions options, AcquireCallback done);
  [[nodiscard]] AsyncWait<AsyncLease> adopt(std::string_view name, const Token& token,
                                            AcquireOptionsView options = {});
  [[nodiscard]] AsyncWait<AsyncLease> adopt(const Detached& lease, AcquireOptionsView options = {});

  // Deletes the lock on every node where `token` holds it, for a caller that has no lease of it. Errors
  // returned at once: invalid, closed.
  expected<void, Error> release(std::string_view name, const Token& token, AsyncLease::ReleaseCallback done);

  // Ends a waiting call with `cancelled`. Has no effect if the result of the call is already known, even if
  // its callback has not run yet.
  void cancel(AsyncCall call);

  [[nodiscard]] std::size_t nodes() const;

 private:
  explicit AsyncClient(std::shared_ptr<detail::AsyncCore> core) : core_(std::move(core)) {}
  void finish() noexcept;
  std::shared_ptr<detail::AsyncCore> core_;
};

}  // namespace redlock
