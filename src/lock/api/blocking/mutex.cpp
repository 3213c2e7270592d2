// The public class Mutex. ThreadLeases acquires the lease, and remembers which thread holds it.
#include "redlock/mutex.h"

#include <system_error>
#include <utility>

#include "lock/api/blocking/thread_leases.h"
#include "lock/core/api/lock_request.h"

namespace redlock {

using std::chrono::milliseconds;

Mutex::Mutex(const LockManager& manager, std::string name, MutexOptions options)
    : leases_(std::make_unique<detail::ThreadLeases>(
          manager.acquirer(std::move(name), std::move(options.acquire), {}), options.patience)) {}

Mutex::~Mutex() = default;

void Mutex::lock() {
  if (leases_->held_here())
    throw std::system_error(std::make_error_code(std::errc::resource_deadlock_would_occur),
                            "this thread already holds the mutex");
  leases_->acquire();
}

bool Mutex::try_lock() {
  return try_lock_within(milliseconds{0});
}

bool Mutex::try_lock_within(milliseconds wait) {
  return !leases_->held_here() && leases_->try_acquire(wait);
}

void Mutex::unlock() noexcept {
  leases_->release(false);
}

std::stop_token Mutex::lost() const {
  return leases_->lost();
}

milliseconds Mutex::valid_for() const {
  return leases_->valid_for();
}

std::optional<std::uint64_t> Mutex::fencing_token() const {
  return leases_->fencing_token();
}

}  // namespace redlock
