// The public class RecursiveMutex. A Mutex does the locking. This class only counts how often a thread has
// locked it again.
#include "redlock/recursive_mutex.h"

#include <algorithm>
#include <utility>

#include "lock/api/blocking/raise.h"
#include "lock/api/blocking/thread_leases.h"
#include "lock/core/base/failure.h"
#include "redlock/error.h"

namespace redlock {

RecursiveMutex::RecursiveMutex(const LockManager& manager, std::string name, MutexOptions options)
    : mutex_(manager, std::move(name), std::move(options)) {}

RecursiveMutex::~RecursiveMutex() = default;

void RecursiveMutex::lock() {
  if (!lock_again()) mutex_.lock();
}

bool RecursiveMutex::try_lock() {
  return lock_again() || mutex_.try_lock();
}

void RecursiveMutex::unlock() noexcept {
  if (!unlock_inner()) mutex_.unlock();
}

std::stop_token RecursiveMutex::lost() const {
  return mutex_.lost();
}

std::chrono::milliseconds RecursiveMutex::valid_for() const {
  return mutex_.valid_for();
}

std::optional<std::uint64_t> RecursiveMutex::fencing_token() const {
  return mutex_.fencing_token();
}

bool RecursiveMutex::lock_again() {
  if (!mutex_.leases_->held_here()) return false;
  if (mutex_.valid_for() == std::chrono::milliseconds{0})
    detail::raise(
        core::error(ErrorCode::lost, "unlock the mutex as many times as it was locked, then lock it again"));
  const std::lock_guard lock(guard_);
  inner_.push_back(std::this_thread::get_id());
  return true;
}

bool RecursiveMutex::unlock_inner() noexcept {
  const std::lock_guard lock(guard_);
  const auto own = std::find(inner_.rbegin(), inner_.rend(), std::this_thread::get_id());
  if (own == inner_.rend()) return false;
  *own = inner_.back();
  inner_.pop_back();
  return true;
}

}  // namespace redlock
