// The leases of Mutex, SharedMutex and Semaphore, each with the thread that acquired it. Several leases may
// be held at the same time, by one thread or by many.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>
#include <vector>

#include "redlock/error.h"
#include "redlock/lease.h"
#include "redlock/result.h"

namespace redlock::detail {

// Acquires the lock. The first argument limits how long the call waits. If the second one is true, the limit
// does not include the time in which another client has the lock.
using AcquireWithin = std::function<expected<Lease, Error>(std::chrono::milliseconds, bool)>;

class ThreadLeases {
 public:
  ThreadLeases(AcquireWithin acquire, std::chrono::milliseconds outage_timeout)
      : acquire_(std::move(acquire)), outage_timeout_(outage_timeout) {}

  // Waits without limit while another client has the lock. Throws std::system_error after `outage_timeout` if
  // nodes are missing or too slow, and at once for other errors.
  void acquire();
  // Waits for the lock for at most `wait`. Returns false if another client has it. Throws std::system_error
  // for other errors.
  bool try_acquire(std::chrono::milliseconds wait);
  // Releases the lease that the calling thread acquired last. If this thread has no lease and `of_any_thread`
  // is true, releases the lease of another thread.
  void release(bool of_any_thread) noexcept;

  [[nodiscard]] bool held_here() const;
  [[nodiscard]] std::size_t size() const;
  // lost(), valid_for() and fencing_token() of the lease that the calling thread acquired last.
  [[nodiscard]] std::stop_token lost() const;
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;

 private:
  struct Held {
    std::thread::id owner;
    Lease lease;
  };
  void keep(Lease lease);
  [[nodiscard]] const Lease* find() const;  // guard_ must be locked

  const AcquireWithin acquire_;
  const std::chrono::milliseconds outage_timeout_;
  mutable std::mutex guard_;
  std::vector<Held> held_;
};

}  // namespace redlock::detail
