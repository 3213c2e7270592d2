// The lock as a standard TimedLockable, for std::unique_lock, std::lock_guard and std::scoped_lock.
//
//   redlock::Mutex stock(manager, "stock:42");
//   const std::lock_guard guard(stock);
//   ... work; stop when stock.lost() fires ...
//
// With one std::scoped_lock you can lock several mutexes without a deadlock, even if other processes lock
// them in another order.
//
// A standard guard cannot return an Error, so these functions throw std::system_error. Its code is from
// redlock::error_category(), and what() contains Error::message(). It is not an error if another client holds
// the lock: lock() then waits, and the try functions return false.
//
// A thread that holds a Mutex cannot lock it again. Use a RecursiveMutex for that (recursive_mutex.h).
//
// Threads: any thread may call every member. As with std::mutex, the thread that locked a Mutex must unlock
// it. The waiting threads of a process get the lock in order of arrival. fork: a child process does not hold
// what its parent locked, and its unlock() does nothing.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/export.h"
#include "redlock/lease.h"
#include "redlock/lock_manager.h"
#include "redlock/options.h"

namespace redlock {

// The options of a Mutex.
struct MutexOptions {
  // Used for each attempt to lock, except for `wait`, which is ignored.
  AcquireOptions acquire{};
  // How long lock() keeps trying if too few nodes answer in time. After that, it throws an exception. The
  // time during which another client holds the lock does not count. Nor does a quarantine, unless this is
  // shorter than the default, or the quarantine keeps starting over.
  std::chrono::milliseconds patience{10000};
};

namespace detail {

class ThreadLeases;

// Converts a timeout to milliseconds, rounded up, so that a timeout never ends early. Limits the result,
// since hours::max() would overflow.
template <class Rep, class Period>
std::chrono::milliseconds in_millis(const std::chrono::duration<Rep, Period>& limit) {
  using Wide = std::chrono::duration<long double, std::milli>;
  constexpr std::chrono::milliseconds longest = std::chrono::hours(10000);
  if (Wide(limit) <= Wide(0)) return std::chrono::milliseconds{0};
  if (Wide(limit) >= Wide(longest)) return longest;
  return std::chrono::ceil<std::chrono::milliseconds>(limit);
}

}  // namespace detail

class REDLOCK_API Mutex {
 public:
  // Only stores the arguments. So an invalid name or an invalid option causes no error here, but in the first
  // attempt to lock. If the manager is destroyed before the mutex, locking throws `closed`.
  Mutex(const LockManager& manager, std::string name, MutexOptions options = {});
  // Releases the lock if it is still held, without waiting for the nodes.
  ~Mutex();
  Mutex(const Mutex&) = delete;
  Mutex& operator=(const Mutex&) = delete;

  // Waits as long as another client holds the lock. Throws std::system_error with one of these codes:
  // invalid, denied, too_slow, settling, no_quorum, overloaded, closed, cancelled (by options.acquire.stop),
  // wrong_thread. If the calling thread already holds the lock, the code is
  // std::errc::resource_deadlock_would_occur.
  void lock();
  // Returns false if another client, another thread or the calling thread holds the lock. Throws the errors
  // of lock(). If too few nodes answer, it throws, at the latest after options.acquire.try_timeout.
  bool try_lock();
  // These work like try_lock(), but wait for the lock until the time limit.
  template <class Rep, class Period>
  bool try_lock_for(const std::chrono::duration<Rep, Period>& limit) {
    return try_lock_within(detail::in_millis(limit));
  }
  template <class Clock, class Duration>
  bool try_lock_until(const std::chrono::time_point<Clock, Duration>& limit) {
    return try_lock_within(detail::in_millis(limit - Clock::now()));
  }
  // Releases the lock. Waits for a majority only until the node timeout (ClientOptions::min_node_timeout);
  // after that, the release goes on in the background. Does nothing if the lease was already lost, or if the
  // calling thread does not hold the lock. If another thread does, this is reported once on stderr.
  void unlock() noexcept;

  // Fires when the calling thread's lease is lost. A thread that holds none, such as a worker of the holder,
  // gets a token that fires when any other thread loses its lease of this object. Call this after locking:
  // while no thread has locked the mutex, the token is empty and never fires.
  [[nodiscard]] std::stop_token lost() const;
  // The functions below describe the lock that the calling thread holds. If it holds none, valid_for() is 0,
  // and fencing_token() has no value.
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  // Has a value only if options.acquire.fencing is set; see lease.h.
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;

 private:
  friend class RecursiveMutex;
  bool try_lock_within(std::chrono::milliseconds wait);

  // There can be several leases: after one is lost, a second thread may lock the mutex before the first
  // thread has called unlock().
  const std::unique_ptr<detail::ThreadLeases> leases_;
};

}  // namespace redlock
