// The public class SharedMutex. It keeps the writer's lease and the readers' leases apart.
#include "redlock/shared_mutex.h"

#include <system_error>
#include <utility>

#include "lock/api/blocking/thread_leases.h"
#include "lock/core/api/lock_request.h"

namespace redlock {

using std::chrono::milliseconds;

SharedMutex::SharedMutex(const LockManager& manager, std::string name, MutexOptions options)
    : writer_(std::make_unique<detail::ThreadLeases>(manager.acquirer(name, options.acquire, {}),
                                                     options.patience)),
      readers_(std::make_unique<detail::ThreadLeases>(
          manager.acquirer(name, options.acquire, {.shared = true}), options.patience)) {}

SharedMutex::~SharedMutex() = default;

void SharedMutex::lock() {
  if (writer_->held_here() || readers_->held_here())
    throw std::system_error(std::make_error_code(std::errc::resource_deadlock_would_occur),
                            "this thread already holds the mutex");
  writer_->acquire();
}

bool SharedMutex::try_lock() {
  return try_lock_within(milliseconds{0});
}

bool SharedMutex::try_lock_within(milliseconds wait) {
  return !writer_->held_here() && !readers_->held_here() && writer_->try_acquire(wait);
}

void SharedMutex::unlock() noexcept {
  writer_->release(false);
}

void SharedMutex::lock_shared() {
  if (writer_->held_here() || readers_->held_here())
    throw std::system_error(std::make_error_code(std::errc::resource_deadlock_would_occur),
                            "this thread already holds the mutex");
  readers_->acquire();
}

bool SharedMutex::try_lock_shared() {
  return try_lock_shared_within(milliseconds{0});
}

bool SharedMutex::try_lock_shared_within(milliseconds wait) {
  return !writer_->held_here() && !readers_->held_here() && readers_->try_acquire(wait);
}

void SharedMutex::unlock_shared() noexcept {
  readers_->release(false);
}

std::stop_token SharedMutex::lost() const {
  return writer_->held_here() ? writer_->lost() : readers_->lost();
}

milliseconds SharedMutex::valid_for() const {
  return writer_->held_here() ? writer_->valid_for() : readers_->valid_for();
}

std::optional<std::uint64_t> SharedMutex::fencing_token() const {
  return writer_->held_here() ? writer_->fencing_token() : readers_->fencing_token();
}

}  // namespace redlock
