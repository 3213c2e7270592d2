// Several locks at once in the lock manager for unit tests (redlock/testing.h). Each lock has a lease of its
// own, and all of them end together.
#include <algorithm>
#include <utility>

#include "lock/core/api/lock_request.h"
#include "redlock/testing.h"
#include "testing/testing.h"

namespace redlock::testing {

std::optional<std::uint64_t> MultiLease::fencing_token() const {
  return leases_.empty() ? std::nullopt : leases_.front().fencing_token();
}

std::chrono::milliseconds MultiLease::valid_for() const {
  if (leases_.empty()) return std::chrono::milliseconds{0};
  auto least = leases_.front().valid_for();
  for (const Lease& lease : leases_) least = std::min(least, lease.valid_for());
  return least;
}

std::stop_token MultiLease::lost() const {
  return leases_.empty() ? std::stop_token{} : leases_.front().lost();
}

const std::vector<NodeReport>& MultiLease::nodes() const {
  static const Lease none;
  return none.nodes();
}

expected<std::chrono::milliseconds, Error> MultiLease::extend(std::optional<std::chrono::milliseconds> ttl) {
  if (leases_.empty()) return Lease().extend(ttl);
  for (Lease& lease : leases_)
    if (auto extended = lease.extend(ttl); !extended) return extended;
  return valid_for();
}

Released MultiLease::end(Released (Lease::*how)()) {
  if (leases_.empty()) return Released::already_gone;
  Released worst = Released::released;
  for (Lease& lease : leases_) worst = std::max(worst, (lease.*how)());
  *this = MultiLease();
  return worst;
}

Released MultiLease::release() {
  return end(&Lease::release);
}

Released MultiLease::release_now() {
  return end(&Lease::release_now);
}

std::vector<Detached> MultiLease::detach() {
  std::vector<Detached> each;
  for (Lease& lease : leases_) each.push_back(lease.detach());
  *this = MultiLease();
  return each;
}

expected<MultiLease, Error> LockManager::acquire_all(const std::vector<std::string>& names,
                                                     AcquireOptions options) {
  auto lease = acquire_as(names, std::move(options), {});
  if (!lease) return unexpected<Error>(std::move(lease.error()));
  const detail::HeldPtr first = lease->held_;
  MultiLease all;
  all.leases_.push_back(std::move(*lease));
  for (const auto& other : first->others) all.leases_.push_back(Lease(other));
  for (const Lease& lease : all.leases_) {
    all.names_.push_back(lease.name());
    all.tokens_.push_back(lease.token());
  }
  return all;
}

}  // namespace redlock::testing
