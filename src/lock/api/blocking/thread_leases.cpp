#include "lock/api/blocking/thread_leases.h"

#include <algorithm>
#include <utility>

#include "lock/api/blocking/manager_core.h"
#include "lock/api/blocking/raise.h"
#include "lock/os/descriptors.h"
#include "redlock/name.h"

namespace redlock::detail {

using std::chrono::milliseconds;

void ThreadLeases::acquire(Role role) {
  // If nodes are missing at the end of the given time, acquire_() tries for the same time again, and then
  // fails. So the given time is half of `outage_timeout_`.
  auto lease = acquirer(role)(std::max(outage_timeout_ / 2, milliseconds{1}), true);
  if (!lease) raise(lease.error());
  keep(std::move(*lease), role);
}

bool ThreadLeases::try_acquire(milliseconds wait, Role role) {
  auto lease = acquirer(role)(wait, false);
  if (lease) {
    keep(std::move(*lease), role);
    return true;
  }
  if (lease.error().code != ErrorCode::contended) raise(lease.error());
  return false;
}

void ThreadLeases::release(bool of_any_thread, Role role) noexcept {
  std::list<Held> released;
  {
    const std::lock_guard lock(guard_);
    auto found = std::find_if(held_.rbegin(), held_.rend(), [role](const Held& held) {
      return held.owner == std::this_thread::get_id() && held.role == role;
    });
    if (found == held_.rend() && of_any_thread) {
      // The calling thread has no lease, so release one of another thread. Take an expired lease if there is
      // one, so that the valid leases stay.
      found = std::find_if(held_.rbegin(), held_.rend(),
                           [](const Held& held) { return held.lease.valid_for() == milliseconds{0}; });
      if (found == held_.rend()) found = held_.rbegin();
    }
    if (found == held_.rend()) return report_foreign_unlock();
    released.splice(released.end(), held_, std::next(found).base());
    if (held_.empty()) any_lost_.reset();
  }
  Lease& lease = released.front().lease;
  lease.state_->is_unlocked = true;
  lease.release();
}

// This goes to stderr, because the program's log function may run only on the loop thread.
void ThreadLeases::report_foreign_unlock() {
  if (held_.empty() || std::exchange(has_reported_foreign_unlock_, true)) return;
  os::print_in_background("redlock: the mutex " + printable(held_.front().lease.name()) +
                          " stays locked, because it was unlocked by a thread that does not hold it; if your "
                          "code changes threads, as after co_await, keep a Lease instead\n");
}

void ThreadLeases::keep(Lease lease, Role role) {
  std::list<Held> added;
  added.emplace_back(*this, std::move(lease), role);
  const std::lock_guard lock(guard_);
  held_.splice(held_.end(), added);
}

void ThreadLeases::ReportLoss::operator()() const {
  std::unique_lock lock(leases.guard_);
  auto source = std::exchange(leases.any_lost_, std::nullopt);
  lock.unlock();  // the program's callbacks may use the mutex
  if (source) source->request_stop();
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
  if (const Lease* own = find()) return own->lost();
  if (held_.empty()) return {};
  for (const Held& held : held_)
    if (held.lease.lost().stop_requested()) return held.lease.lost();
  if (!any_lost_) any_lost_.emplace();
  return any_lost_->get_token();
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
