// Limits how many clients do something at the same time, like std::counting_semaphore:
//
//   redlock::Semaphore imports(manager, "imports", 3);  // at most three imports at once, on all hosts
//   imports.acquire();
//   ... import; stop when imports.lost() fires ...
//   imports.release();
//
// Waiting clients get permits in order of arrival. All clients should use the same number of permits. If the
// numbers differ, each client applies its own: with 3, it gets a permit only while fewer than 3 are held.
//
// Unlike std::counting_semaphore, release() cannot add permits. If a client dies, its permit becomes free
// after the ttl. A Mutex with the same name gets the lock only while nobody holds a permit.
//
// Errors and fork work as in mutex.h.
//
// Threads: any thread may call every member, and may release a permit that another thread has acquired. On a
// thread without a permit, lost() fires when any permit of this object is lost. To tell permits apart across
// threads, give each task its own lease: LockManager::acquire_permit().
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "redlock/export.h"
#include "redlock/lock_manager.h"
#include "redlock/mutex.h"

namespace redlock {

class REDLOCK_API Semaphore {
 public:
  // `permits` may be 1 to 999. Only stores the arguments. So an invalid name or an invalid option causes no
  // error here, but in the first attempt to get a permit.
  Semaphore(const LockManager& manager, std::string name, int permits, MutexOptions options = {});
  // Releases all permits that this object still holds, without waiting for the nodes.
  ~Semaphore();
  Semaphore(const Semaphore&) = delete;
  Semaphore& operator=(const Semaphore&) = delete;

  // Waits as long as all permits are taken. Throws the errors of Mutex::lock().
  void acquire();
  // These return false if all permits are taken, or if other clients wait for one. They throw the errors of
  // Mutex::try_lock().
  bool try_acquire();
  template <class Rep, class Period>
  bool try_acquire_for(const std::chrono::duration<Rep, Period>& limit) {
    return try_acquire_within(detail::in_millis(limit));
  }
  template <class Clock, class Duration>
  bool try_acquire_until(const std::chrono::time_point<Clock, Duration>& limit) {
    return try_acquire_within(detail::in_millis(limit - Clock::now()));
  }
  // Releases the permit that the calling thread acquired last. If it has none, releases one of another
  // thread. Does nothing if this object holds no permit.
  void release() noexcept;

  // The number of permits that this object holds. Some of them may be lost.
  [[nodiscard]] std::size_t held() const;
  // The functions below describe the permit that the calling thread acquired last. If it has none, they work
  // like those of Mutex.
  [[nodiscard]] std::stop_token lost() const;
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  // Clients that hold permits at the same time get fencing tokens in no particular order. So a resource
  // cannot tell from the tokens whose lease is over.
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;

 private:
  bool try_acquire_within(std::chrono::milliseconds wait);

  const std::unique_ptr<detail::ThreadLeases> permits_;
};

}  // namespace redlock
