#include "lock/client/by_token/lost_keys.h"

namespace redlock::client {

void LostKeys::keep(CallId lease, Removal removal) {
  if (removals_.size() >= purge_at_) {
    const core::Instant now = scheduler_.now();
    std::erase_if(removals_, [&](const auto& one) { return core::passed(one.second.until, now); });
    purge_at_ = 2 * removals_.size() + 1;
  }
  removals_.emplace(id_of(lease), std::move(removal));
}

void LostKeys::release(CallId lease) {
  const auto [first, last] = removals_.equal_range(id_of(lease));
  for (auto one = first; one != last; ++one) start(one->second);
  removals_.erase(first, last);
}

void LostKeys::release_all() {
  for (const auto& [lease, removal] : std::exchange(removals_, {})) start(removal);
}

// The next caller of this client may wait on the nodes by now, so they may hand the lock to any client.
void LostKeys::start(const Removal& removal) {
  if (core::passed(removal.until, scheduler_.now())) return;
  releases_.start(removal.origin, removal.key, removal.clean, core::kNobody, nullptr, ReleaseWait::result);
}

}  // namespace redlock::client
