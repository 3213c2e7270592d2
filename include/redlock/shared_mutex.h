// A lock for readers and writers, like std::shared_timed_mutex. Any number of clients read at the same time,
// or one writes:
//
//   redlock::SharedMutex prices(manager, "prices");
//
//   { const std::shared_lock reading(prices);  ... read; other readers may be here, too ... }
//   { const std::unique_lock writing(prices);  ... write; nobody else is here ... }
//
// Use it if reading takes long, such as an export of an hour. For short work a Mutex is as good, and cheaper.
//
// Readers and writers wait in one queue, in order of arrival, so neither can starve. A reader that arrives
// while a writer waits goes behind it, unless it joins waiting readers of its own manager. A Mutex or a lease
// with the same name counts as a writer.
//
// Errors, threads and fork work as in mutex.h. A thread cannot turn its reader's lock into a writer's: lock()
// then throws std::errc::resource_deadlock_would_occur.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "redlock/export.h"
#include "redlock/lock_manager.h"
#include "redlock/mutex.h"

namespace redlock {

class REDLOCK_API SharedMutex {
 public:
  // Only stores the arguments. So an invalid name or an invalid option causes no error here, but in the first
  // attempt to lock.
  SharedMutex(const LockManager& manager, std::string name, MutexOptions options = {});
  // Releases the lock if it is still held, without waiting for the nodes.
  ~SharedMutex();
  SharedMutex(const SharedMutex&) = delete;
  SharedMutex& operator=(const SharedMutex&) = delete;

  // ---- for writers; these work like the functions of Mutex
  void lock();
  bool try_lock();
  template <class Rep, class Period>
  bool try_lock_for(const std::chrono::duration<Rep, Period>& limit) {
    return try_lock_within(detail::in_millis(limit));
  }
  template <class Clock, class Duration>
  bool try_lock_until(const std::chrono::time_point<Clock, Duration>& limit) {
    return try_lock_within(detail::in_millis(limit - Clock::now()));
  }
  void unlock() noexcept;

  // ---- for readers; these work in the same way, and other readers may hold the lock, too
  void lock_shared();
  bool try_lock_shared();
  template <class Rep, class Period>
  bool try_lock_shared_for(const std::chrono::duration<Rep, Period>& limit) {
    return try_lock_shared_within(detail::in_millis(limit));
  }
  template <class Clock, class Duration>
  bool try_lock_shared_until(const std::chrono::time_point<Clock, Duration>& limit) {
    return try_lock_shared_within(detail::in_millis(limit - Clock::now()));
  }
  void unlock_shared() noexcept;

  // These work like the functions of Mutex, for writers and readers alike.
  [[nodiscard]] std::stop_token lost() const;
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  // A writer's fencing token is larger than those of all readers and writers before it. Tokens of readers
  // that hold the lock at the same time have no order.
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;

 private:
  bool try_lock_within(std::chrono::milliseconds wait);
  bool try_lock_shared_within(std::chrono::milliseconds wait);

  const std::unique_ptr<detail::ThreadLeases> leases_;
};

}  // namespace redlock
