// The public class MultiLease. Inside is a single Lease: the client
// treats the common lease of several locks like any other.
#include "redlock/multi_lease.h"

#include <utility>

#include "lock/api/leases.h"

namespace redlock {

MultiLease::MultiLease(Lease lease) : lease_(std::move(lease)) {
  if (!lease_) return;
  names_.push_back(lease_.name());
  tokens_.push_back(lease_.token());
}

Released MultiLease::release() {
  names_.clear();
  tokens_.clear();
  return lease_.release();
}

Released MultiLease::release_now() {
  names_.clear();
  tokens_.clear();
  return lease_.release_now();
}

std::vector<Detached> MultiLease::detach() {
  return detail::detach_each(lease_.detach(), names_, tokens_);
}

}  // namespace redlock
