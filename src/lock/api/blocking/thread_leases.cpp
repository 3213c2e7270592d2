#include "lock/api/blocking/thread_leases.h"

#include <algorithm>
#include <utility>

#include "lock/api/blocking/raise.h"

namespace redlock::detail {

using std::chrono::milliseconds;

void ThreadLeases::acquire() {
  // If nodes are missing at the end of the given time, acquire_() tries for the same time again, and then
  // fails. So the given time is half of `outage_timeout_`.
  auto lease = acquire_(std::max(outage_timeout_ / 2, milliseconds{1}), true);
  if (!lease) raise(lease.error());
  keep(std::move(*lease));
}

bool ThreadLeases::try_acquire(milliseconds wait) {
  auto lease = acquire_(wait, false);
  if (lease) {
    keep(std::move(*lease));
    return true;
  }
  if (lease.error().code != ErrorCode::contended) raise(lease.error());
  return false;
}

void ThreadLeases::release(bool of_any_thread) noexcept {
  Lease released;
  {
    const std::lock_guard lock(guard_);
    auto found = std::find_if(held_.rbegin(), held_.rend(),
                              [](const Held& held) { return held.owner == std::this_thread::get_id(); });
    if (found == held_.rend() && of_any_thread) {
      // The calling thread has no lease, so release one of another thread. Take an expired lease if there is
      // one, so that the valid leases stay.
      found = std::find_if(held_.rbegin(), held_.rend(),
                           [](const Held& held) { return held.lease.valid_for() == milliseconds{0}; });
      if (found == held_.rend()) found = held_.rbegin();
    }
    if (found == held_.rend()) return;
    released = std::move(found->lease);
    held_.erase(std::next(found).base());
  }
  released.release();
}

void ThreadLeases::keep(Lease lease) {
  const std::lock_guard lock(guard_);
  held_.push_back({std::this_thread::get_id(), std::move(lease)});
}

const Lease* ThreadLeases::find() const {
  const auto found = std::find_if(held_.rbegin(), held_.rend(),
                                  [](const Held& held) { return held.owner == std::this_thread::get_id(); });
  return found == held_.rend() ? nullptr : &found->lease;
}

bool ThreadLeases::held_here() const {
  const std::lock_guard lock(guard_);
  return find() != nullptr;
}

std::size_t ThreadLeases::size() const {
  const std::lock_guard lock(guard_);
  return held_.size();
}

std::stop_token ThreadLeases::lost() const {
  const std::lock_guard lock(guard_);
  const Lease* lease = find();
  return lease != nullptr ? lease->lost() : std::stop_token{};
}

milliseconds ThreadLeases::valid_for() const {
  const std::lock_guard lock(guard_);
  const Lease* lease = find();
  return lease != nullptr ? lease->valid_for() : milliseconds{0};
}

std::optional<std::uint64_t> ThreadLeases::fencing_token() const {
  const std::lock_guard lock(guard_);
  const Lease* lease = find();
  return lease != nullptr ? lease->fencing_token() : std::nullopt;
}

}  // namespace redlock::detail
