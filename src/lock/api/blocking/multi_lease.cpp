// The public class MultiLease, and the call that takes several locks. Inside is a single Lease: the client
// treats the common lease of several locks like any other.
#include "redlock/multi_lease.h"

#include <utility>

#include "lock/api/blocking/lease_state.h"
#include "lock/api/blocking/manager_core.h"
#include "lock/core/api/adapt_options.h"
#include "lock/core/api/lock_names.h"
#include "redlock/lock_manager.h"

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
  const Detached all = lease_.detach();
  std::vector<Detached> each;
  for (std::size_t i = 0; i < names_.size(); ++i)
    each.push_back({std::move(names_[i]), tokens_[i], all.validity, all.fencing_token});
  names_.clear();
  tokens_.clear();
  return each;
}

expected<MultiLease, Error> LockManager::acquire_all(const std::vector<std::string>& names,
                                                     AcquireOptions options) {
  const std::shared_ptr<detail::ManagerCore> core = core_;  // the manager may be destroyed during this call
  if (!core) return unexpected<Error>(Error{ErrorCode::closed, "the lock manager was moved from", {}, {}});
  const auto distinct = core::distinct_names(names);
  if (!distinct) return unexpected<Error>(distinct.error());
  std::vector<std::string> kept;
  for (const LockName& name : *distinct) kept.push_back(name.str());
  if (kept.size() == 1) {
    auto one = acquire_from(core, kept.front(), std::move(options), {});
    if (!one) return unexpected<Error>(std::move(one.error()));
    return MultiLease(std::move(*one));
  }
  core::adapt_options(options, core->options());
  if (auto fault = validate(options, core->options())) return unexpected<Error>(std::move(*fault));
  if (options.stop.stop_requested())
    return unexpected<Error>(
        Error{ErrorCode::cancelled, "a stop was requested before the call started", {}, {}});

  const auto lease = std::make_shared<detail::LeaseState>(core, distinct->front());
  detail::Call call(detail::Command::Kind::acquire);
  call.options = &options;
  call.names = &*distinct;
  call.command.lease = lease;
  if (auto refused = core->ask(call, options.stop)) return unexpected<Error>(std::move(*refused));
  if (call.error) return unexpected<Error>(std::move(*call.error));
  return MultiLease(Lease(lease), std::move(kept), std::move(call.tokens));
}

}  // namespace redlock
