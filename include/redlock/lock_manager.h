// The blocking API. Start here. A manager has one thread for its event loop, and one connection per
// node. All threads of the program can share one manager.
//
//   auto manager = redlock::LockManager::create(
//       {.nodes = {"redis://10.0.0.1", "redis://10.0.0.2", "redis://10.0.0.3"}});
//   auto lease = manager->acquire("stock:42", {.wait = 5s});  // without `wait`: waits until it gets the lock
//   if (!lease) return log(lease.error().message());
//   ... work; stop when lease->lost() fires ...
//   lease->release();  // waits for the nodes, unlike the destructor
//
// Always store the result of an acquisition. A temporary releases its lock at the end of the expression, so
// testing one does not compile (lease_result.h).
//
// Algorithm: Redlock (https://redis.io/docs/latest/develop/use/patterns/distributed-locks/), with the changes
// that docs/internals/protocol.md lists.
//
// Threads: any thread may call every member. Callbacks of `Lease::lost()` and the log function run on the
// manager's own loop thread. A blocking call inside such a callback fails with `wrong_thread`.
//
// Unit tests get a manager that needs no servers from testing::World (testing.h).
#pragma once

#include <chrono>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "redlock/detached.h"
#include "redlock/error.h"
#include "redlock/export.h"
#include "redlock/lease.h"
#include "redlock/multi_lease.h"
#include "redlock/options.h"
#include "redlock/result.h"
#include "redlock/token.h"

namespace redlock {

namespace detail {
struct LockMode;
class ManagerCore;
class Simulation;
}  // namespace detail

class REDLOCK_API LockManager {
 public:
  // Checks the options, starts the loop thread and begins to connect. Does not wait for the nodes. Errors:
  // invalid (lists all mistakes), overloaded (the process has no file descriptor or thread left).
  static expected<LockManager, Error> create(ClientOptions options);

  LockManager(LockManager&&) noexcept;
  LockManager& operator=(LockManager&&) noexcept;
  // Calls that wait in other threads return `closed`. Leases that are still held become lost, and the manager
  // releases their locks. The destructor waits until the nodes have confirmed the releases. It gives up
  // when the nodes have confirmed nothing for twice min_node_timeout, or for 1 s, and after 10 s in any case.
  // For a release that has already begun, it waits as long as release() would.
  // On the manager's own loop thread it does not wait. A Lease may exist longer than its manager.
  ~LockManager();

  // Like acquire() with options.wait = 0. Errors: invalid, contended, settling, denied, too_slow, no_quorum,
  // overloaded, closed, wrong_thread.
  [[nodiscard]] expected<Lease, Error> try_acquire(std::string_view name, AcquireOptions options = {});

  // Waits for the lock as long as options.wait allows. Waiters are served roughly in order of arrival; see
  // ClientOptions::strict_order. Without options.wait, the call also outwaits an outage of the nodes, and
  // reports that (see ClientOptions::log). Errors: those of try_acquire, and cancelled.
  [[nodiscard]] expected<Lease, Error> acquire(std::string_view name, AcquireOptions options = {});

  // Acquires several locks together: all of them or none. If all are free, that takes one round trip, unless
  // other calls of this manager want them too; multi_lease.h has the details. The order of the names does not
  // matter, and a name that occurs twice counts once. There is one lease, and the options apply to it.
  //
  // Each name counts as a waiting call for ClientOptions::max_pending_calls. max_waiters_per_name does not
  // limit these calls.
  //
  // Errors: those of acquire(). `detail` names the lock that could not be had. Also `invalid` for an empty
  // list, and for more than 1000 names.
  [[nodiscard]] expected<MultiLease, Error> acquire_all(const std::vector<std::string>& names,
                                                        AcquireOptions options = {});

  // Acquires the lock as a reader. Other readers may hold it at the same time, but nobody who used acquire().
  // See shared_mutex.h.
  [[nodiscard]] expected<Lease, Error> acquire_shared(std::string_view name, AcquireOptions options = {});
  // Acquires one of several permits, so that at most `permits` clients hold the lock at the same time.
  // `permits` may be 1 to 999. See semaphore.h.
  [[nodiscard]] expected<Lease, Error> acquire_permit(std::string_view name, int permits,
                                                      AcquireOptions options = {});

  // Takes over a lease that another process detached. The manager extends the lease to options.ttl, in two
  // round trips. The lease is valid only once a majority has confirmed this extension, even if
  // Detached::validity has not passed yet. options.wait is ignored.
  //
  // Errors:
  // - lost: the lease was over, or another caller has adopted it and has not detached it again
  // - denied, too_slow, no_quorum, cancelled: the lease may still be valid. You may try again. The keys stay
  //   until they expire, and this attempt may have extended some of them.
  // - invalid, overloaded, closed, wrong_thread
  [[nodiscard]] expected<Lease, Error> adopt(std::string_view name, const Token& token,
                                             AcquireOptions options = {});
  // Like adopt() with name and token, but the lease also keeps its fencing token. Both functions ignore
  // options.fencing.
  [[nodiscard]] expected<Lease, Error> adopt(const Detached& lease, AcquireOptions options = {});

  // Calls fn(const Lease&) while it holds the lock, and then releases the lock as Lease::release() does. If
  // fn throws, the lock is released in the same way, and the exception propagates.
  //
  // Returns an `expected` of what fn returned. Errors: those of acquire, and `lost` if the lease ended before
  // fn returned. After `lost`, another client may have held the lock while fn was still running. fn has
  // returned then, and may have committed its work. To keep its result, let it assign that to a variable that
  // it captures.
  template <class Fn>
  auto with_lock(std::string_view name, AcquireOptions options, Fn&& fn) {
    return run_under(acquire(name, std::move(options)), std::forward<Fn>(fn));
  }
  // The same for several locks, as with acquire_all(). Calls fn(const MultiLease&).
  template <class Fn>
  auto with_lock(const std::vector<std::string>& names, AcquireOptions options, Fn&& fn) {
    return run_under(acquire_all(names, std::move(options)), std::forward<Fn>(fn));
  }
  // Without this overload, {"a", "b"} would also match the two iterators of a std::string_view.
  template <class Fn>
  auto with_lock(std::initializer_list<std::string_view> names, AcquireOptions options, Fn&& fn) {
    return with_lock(std::vector<std::string>(names.begin(), names.end()), std::move(options),
                     std::forward<Fn>(fn));
  }

  // Leader election. Waits for the lock, and calls `work` on this thread while it holds it. The stop token of
  // `work` fires when the lease is lost or options.stop fires, and `work` should then return soon. Its
  // callbacks must not block. After a loss, the call campaigns again. Like any stored token, this one fires
  // late after a pause, so also check the lease's lost() before each write.
  //
  // The lock is released only after `work` has returned or thrown, and is extended until then. Do not destroy
  // the manager earlier, since that releases all locks. An exception propagates. options.wait is ignored.
  //
  // Succeeds when options.stop has fired, or when `work` has returned by itself while the lease was valid.
  // Errors: closed, wrong_thread, and `invalid` at the first attempt. Other failures are retried once a
  // second, and appear in the log or on stderr.
  [[nodiscard]] expected<void, Error> campaign(
      std::string_view name, AcquireOptions options,
      const std::function<void(const Lease&, std::stop_token)>& work);

  using AcquireCallback = std::function<void(expected<Lease, Error>)>;
  using AcquireAllCallback = std::function<void(expected<MultiLease, Error>)>;

  // Non-blocking forms of the calls above, for thread pools and event loops; Lease::release_async() is their
  // counterpart. Any thread may call them, even from a callback, and may cancel them through options.stop.
  //
  // `done` runs exactly once on the manager's loop thread, possibly before the call has returned. It must not
  // block, because that thread extends all leases. If it throws an exception, the process terminates.
  // Destroying the manager completes pending calls with `closed`.
  //
  // Errors returned immediately, without a callback: invalid, cancelled, closed.
  [[nodiscard]] expected<void, Error> acquire_async(std::string_view name, AcquireOptions options,
                                                    AcquireCallback done);
  [[nodiscard]] expected<void, Error> acquire_shared_async(std::string_view name, AcquireOptions options,
                                                           AcquireCallback done);
  [[nodiscard]] expected<void, Error> acquire_permit_async(std::string_view name, int permits,
                                                           AcquireOptions options, AcquireCallback done);
  [[nodiscard]] expected<void, Error> acquire_all_async(const std::vector<std::string>& names,
                                                        AcquireOptions options, AcquireAllCallback done);

  [[nodiscard]] std::size_t nodes() const;

 private:
  friend class Mutex;
  friend class Semaphore;
  friend class SharedMutex;
  friend class detail::Simulation;
  static expected<Lease, Error> acquire_from(const std::shared_ptr<detail::ManagerCore>& core,
                                             std::string_view name, AcquireOptions&& options,
                                             const detail::LockMode& mode);
  template <class Held, class Fn>
  static auto run_under(expected<Held, Error> lease, Fn&& fn)
      -> expected<std::invoke_result_t<Fn, const Held&>, Error>;
  expected<void, Error> start_acquire(std::string_view name, AcquireOptions&& options,
                                      const detail::LockMode& mode, AcquireCallback done);
  // Returns a function for Mutex, SharedMutex and Semaphore. Each call of it tries to acquire the lock. Its
  // two arguments are used as options.wait and mode.patient.
  [[nodiscard]] std::function<expected<Lease, Error>(std::chrono::milliseconds, bool)> acquirer(
      std::string name, AcquireOptions options, const detail::LockMode& mode) const;
  explicit LockManager(std::shared_ptr<detail::ManagerCore> core);
  std::shared_ptr<detail::ManagerCore> core_;
};

template <class Held, class Fn>
auto LockManager::run_under(expected<Held, Error> lease, Fn&& fn)
    -> expected<std::invoke_result_t<Fn, const Held&>, Error> {
  using Value = std::invoke_result_t<Fn, const Held&>;
  if (!lease) return unexpected<Error>(std::move(lease.error()));
  struct Release {
    Held& held;
    ~Release() {
      if (held.valid_for().count() > 0) held.release();
    }
  } const at_exit{*lease};
  if constexpr (std::is_void_v<Value>) {
    std::forward<Fn>(fn)(std::as_const(*lease));
    if (auto why = lease->why_lost()) return unexpected<Error>(std::move(*why));
    return {};
  } else {
    Value value = std::forward<Fn>(fn)(std::as_const(*lease));
    if (auto why = lease->why_lost()) return unexpected<Error>(std::move(*why));
    return value;
  }
}

}  // namespace redlock
