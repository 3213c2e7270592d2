// A Mutex that the thread which holds it may lock again, like std::recursive_timed_mutex. Use it if functions
// that lock the same name call each other:
//
//   redlock::RecursiveMutex stock(manager, "stock:42");
//
//   void take(int pieces) {
//     const std::lock_guard guard(stock);
//     ...
//   }
//   void move_all() {
//     const std::lock_guard guard(stock);  // waits for other threads and processes
//     take(10);                            // locks again at once, without contacting the nodes
//   }
//
// The lock is released when the thread has unlocked the mutex as often as it locked it. Everything else, such
// as options and errors, works as in mutex.h.
//
// Lost lease: if the lease is lost while a thread has the mutex locked, that thread cannot lock it again.
// lock() and the try functions throw `lost` until the thread has unlocked the mutex as often as it locked it.
// A new lease for the inner scope would be unsafe, since another client may have changed the data in between.
// The outer scope would see a valid lease again, and rely on data that it read before.
//
// Threads: any thread may call every member. A thread must unlock the mutex before it ends, since a later
// thread may get the same std::thread::id. The count belongs to this object: a second RecursiveMutex with the
// same name waits for the first one, even in the same thread. Callbacks and coroutines that share a thread
// would all count as the holder; use copyable_lease.h for them.
//
// fork: a child process does not hold what its parent locked. If the thread that called fork() had locked the
// mutex, lock() throws `lost` in the child until the child has unlocked the mutex. After that, lock() throws
// `closed`.
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "redlock/export.h"
#include "redlock/lock_manager.h"
#include "redlock/mutex.h"

namespace redlock {

class REDLOCK_API RecursiveMutex {
 public:
  // Only stores the arguments. So an invalid name or an invalid option causes no error here, but in the first
  // attempt to lock.
  RecursiveMutex(const LockManager& manager, std::string name, MutexOptions options = {});
  // Releases the lock if it is still held, without waiting for the nodes.
  ~RecursiveMutex();
  RecursiveMutex(const RecursiveMutex&) = delete;
  RecursiveMutex& operator=(const RecursiveMutex&) = delete;

  // Waits as long as another client or thread holds the lock. Throws the errors of Mutex::lock(), except
  // resource_deadlock_would_occur. Also throws `lost` if the calling thread has the mutex locked and its
  // lease was lost; see the top of this file.
  void lock();
  // These return false if another client or thread holds the lock. They throw the same errors as lock().
  bool try_lock();
  template <class Rep, class Period>
  bool try_lock_for(const std::chrono::duration<Rep, Period>& limit) {
    return lock_again() || mutex_.try_lock_for(limit);
  }
  template <class Clock, class Duration>
  bool try_lock_until(const std::chrono::time_point<Clock, Duration>& limit) {
    return lock_again() || mutex_.try_lock_until(limit);
  }
  // The last unlock() of the thread releases the lock, and waits as Mutex::unlock() does. Does nothing if the
  // calling thread has not locked the mutex.
  void unlock() noexcept;

  // These work like the functions of Mutex, and return the same in inner and outer scopes.
  [[nodiscard]] std::stop_token lost() const;
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;

 private:
  // If the calling thread has the mutex locked, counts one more lock() and returns true. Otherwise returns
  // false. Throws `lost` if the thread's lease is over.
  bool lock_again();
  // Takes back one lock_again() of the calling thread, and returns true. If there is none, returns false:
  // then unlock() must release the lock itself.
  bool unlock_inner() noexcept;

  Mutex mutex_;  // a thread locks it with its first lock(), and unlocks it with its last unlock()
  std::mutex guard_;
  // One entry for each lock() by a thread that had already locked the mutex: the id of that thread. Usually
  // all entries are of one thread. After a lease was lost, a second thread can lock the mutex before the
  // first one has unlocked it.
  std::vector<std::thread::id> inner_;
};

}  // namespace redlock
