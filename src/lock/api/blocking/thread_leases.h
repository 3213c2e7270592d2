// The leases of Mutex, SharedMutex and Semaphore, each with the thread that acquired it. Several leases may
// be held at the same time, by one thread or by many.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>
#include <utility>

#include "redlock/error.h"
#include "redlock/lease.h"
#include "redlock/result.h"

namespace redlock::detail {

// Acquires the lock. The first argument limits how long the call waits. If the second one is true, the limit
// does not include the time in which another client has the lock.
using AcquireWithin = std::function<expected<Lease, Error>(std::chrono::milliseconds, bool)>;

class ThreadLeases {
 public:
  // `reader` is only for a SharedMutex, and needs `acquire_as_reader`.
  enum class Role : std::uint8_t { holder, reader };

  ThreadLeases(AcquireWithin acquire, std::chrono::milliseconds outage_timeout,
               AcquireWithin acquire_as_reader = {})
      : acquire_(std::move(acquire)),
        acquire_as_reader_(std::move(acquire_as_reader)),
        outage_timeout_(outage_timeout) {}

  // Waits without limit while another client has the lock. Throws std::system_error after `outage_timeout` if
  // nodes are missing or too slow, and at once for other errors.
  void acquire(Role role = Role::holder);
  // Waits for the lock for at most `wait`. Returns false if another client has it. Throws std::system_error
  // for other errors.
  bool try_acquire(std::chrono::milliseconds wait, Role role = Role::holder);
  // Releases the lease that the calling thread acquired last. If this thread has no lease and `of_any_thread`
  // is true, releases the lease of another thread.
  void release(bool of_any_thread, Role role = Role::holder) noexcept;

  [[nodiscard]] bool held_here() const;
  [[nodiscard]] std::size_t size() const;
  // lost(), valid_for() and fencing_token() of the lease that the calling thread acquired last. If it has
  // none, lost() stands for the leases of all other threads.
  [[nodiscard]] std::stop_token lost() const;
  [[nodiscard]] std::chrono::milliseconds valid_for() const;
  [[nodiscard]] std::optional<std::uint64_t> fencing_token() const;

 private:
  struct ReportLoss {
    ThreadLeases& leases;
    void operator()() const;
  };
  // Create and destroy it only while guard_ is unlocked: both may run or wait for `on_lost`.
  struct Held {
    Held(ThreadLeases& leases, Lease granted, Role as)
        : role(as), lease(std::move(granted)), on_lost(lease.lost(), ReportLoss{leases}) {}
    const std::thread::id owner = std::this_thread::get_id();
    const Role role;
    Lease lease;
    std::stop_callback<ReportLoss> on_lost;
  };
  [[nodiscard]] const AcquireWithin& acquirer(Role role) const {
    return role == Role::reader ? acquire_as_reader_ : acquire_;
  }
  void keep(Lease lease, Role role);
  // For these two, guard_ must be locked.
  [[nodiscard]] const Lease* find() const;
  void report_foreign_unlock();

  const AcquireWithin acquire_;
  const AcquireWithin acquire_as_reader_;
  const std::chrono::milliseconds outage_timeout_;
  mutable std::mutex guard_;
  bool has_reported_foreign_unlock_ = false;
  // For threads without a lease. It is created on demand, and dropped when it fires or no lease is left.
  mutable std::optional<std::stop_source> any_lost_;
  std::list<Held> held_;  // last, because its callbacks use the members above
};

}  // namespace redlock::detail
