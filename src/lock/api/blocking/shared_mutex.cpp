// The public class SharedMutex. ThreadLeases keeps the leases of the writer and the readers.
#include "redlock/shared_mutex.h"

#include <system_error>
#include <utility>

#include "lock/api/blocking/thread_leases.h"
#include "lock/core/api/lock_request.h"

namespace redlock {

using std::chrono::milliseconds;

SharedMutex::SharedMutex(const LockManager& manager, std::string name, MutexOptions options)
    : leases_(std::make_unique<detail::ThreadLeases>(
          manager.acquirer(name, options.acquire, {}), options.patience,
          manager.acquirer(name, options.acquire, {.shared = true}))) {}

SharedMutex::~SharedMutex() = default;

void SharedMutex::lock() {
  if (leases_->held_here())
    throw std::system_error(std::make_error_code(std::errc::resource_deadlock_would_occur),
                            "this thread already holds the mutex");
  leases_->acquire();
}

bool SharedMutex::try_lock() {
  return try_lock_within(milliseconds{0});
}

bool SharedMutex::try_lock_within(milliseconds wait) {
  return !leases_->held_here() && leases_->try_acquire(wait);
}

void SharedMutex::unlock() noexcept {
  leases_->release(false);
}

void SharedMutex::lock_shared() {
  if (leases_->held_here())
    throw std::system_error(std::make_error_code(std::errc::resource_deadlock_would_occur),
                            "this thread already holds the mutex");
  leases_->acquire(detail::ThreadLeases::Role::reader);
}

bool SharedMutex::try_lock_shared() {
  return try_lock_shared_within(milliseconds{0});
}

bool SharedMutex::try_lock_shared_within(milliseconds wait) {
  return !leases_->held_here() && leases_->try_acquire(wait, detail::ThreadLeases::Role::reader);
}

void SharedMutex::unlock_shared() noexcept {
  leases_->release(false, detail::ThreadLeases::Role::reader);
}

std::stop_token SharedMutex::lost() const {
  return leases_->lost();
}

milliseconds SharedMutex::valid_for() const {
  return leases_->valid_for();
}

std::optional<std::uint64_t> SharedMutex::fencing_token() const {
  return leases_->fencing_token();
}

}  // namespace redlock
