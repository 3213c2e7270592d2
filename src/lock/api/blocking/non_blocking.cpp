// The non-blocking calls of LockManager and its leases. They send the same commands to the event loop as the blocking
// ones, but keep their state on the heap and receive the answer in a callback.
#include <functional>
#include <memory>
#include <utility>

#include "lock/api/blocking/happens_before.h"
#include "lock/api/blocking/loop_side.h"
#include "lock/core/api/adapt_options.h"
#include "lock/core/api/lock_names.h"
#include "lock/core/base/sharing.h"
#include "redlock/lock_manager.h"

namespace redlock {
namespace {

// The submitting thread shares ownership, because it may still be registering `on_stop` when the answer arrives.
struct PendingCall : detail::Call {
  using Call::Call;
  ~PendingCall() { detail::happens_after(this); }

  std::shared_ptr<PendingCall> self;  // until the call is answered
  AcquireOptions own_options;
  std::vector<LockName> own_names;
  std::function<void(Call&)> done;
  std::optional<std::stop_callback<std::function<void()>>> on_stop;
};

void complete(detail::Call& answered) noexcept {
  const auto call = std::move(static_cast<PendingCall&>(answered).self);
  std::exchange(call->done, nullptr)(*call);
  detail::happens_before(call.get());
}

expected<void, Error> submit(const std::shared_ptr<PendingCall>& call,
                             const std::shared_ptr<detail::LeaseState>& lease) {
  const detail::NotCancelled here;
  call->command.lease = lease;
  call->on_answer = complete;
  call->self = call;
  if (!lease->core->push(call->command)) {
    call->self.reset();
    return unexpected<Error>(detail::closed_error());
  }
  // Registered only now, so that the loop gets the acquire before its cancel.
  if (call->own_options.stop.stop_possible())
    call->on_stop.emplace(call->own_options.stop, [state = call.get()] {
      const auto& wanted = state->command.lease;
      wanted->cancel.lease = wanted;
      if (!wanted->core->push(wanted->cancel)) wanted->cancel.lease.reset();
    });
  detail::happens_before(call.get());
  return {};
}

expected<void, Error> submit_acquire(const std::shared_ptr<detail::ManagerCore>& manager,
                                     std::vector<LockName> names, core::Sharing sharing,
                                     AcquireOptions options, std::function<void(detail::Call&)> done) {
  if (!manager || !manager->in_own_process()) return unexpected<Error>(detail::closed_error());
  core::adapt_options(options, manager->options());
  if (auto error = validate(options, manager->options())) return unexpected<Error>(std::move(*error));
  if (options.stop.stop_requested())
    return unexpected<Error>(
        Error{ErrorCode::cancelled, "a stop was requested before the call started", {}, {}});
  const auto call = std::make_shared<PendingCall>(detail::Command::Kind::acquire);
  call->own_options = std::move(options);
  call->own_names = std::move(names);
  call->options = &call->own_options;
  if (call->own_names.size() > 1) call->names = &call->own_names;
  call->sharing = sharing;
  call->done = std::move(done);
  return submit(call, std::make_shared<detail::LeaseState>(manager, call->own_names.front()));
}

unexpected<Error> empty_callback() {
  return unexpected<Error>(Error{ErrorCode::invalid, "the callback is empty", {}, {}});
}

}  // namespace

expected<void, Error> LockManager::acquire_async(std::string_view name, AcquireOptions options,
                                                 AcquireCallback done) {
  return start_acquire(name, std::move(options), {}, std::move(done));
}

expected<void, Error> LockManager::acquire_shared_async(std::string_view name, AcquireOptions options,
                                                        AcquireCallback done) {
  return start_acquire(name, std::move(options), {.shared = true}, std::move(done));
}

expected<void, Error> LockManager::acquire_permit_async(std::string_view name, int permits,
                                                        AcquireOptions options, AcquireCallback done) {
  return start_acquire(name, std::move(options), {.permits = permits}, std::move(done));
}

expected<void, Error> LockManager::start_acquire(std::string_view name, AcquireOptions options,
                                                 const Wanted& wanted, AcquireCallback done) {
  if (!done) return empty_callback();
  auto lock_name = LockName::make(std::string(name));
  if (!lock_name) return unexpected<Error>(std::move(lock_name.error()));
  auto sharing = core::sharing_of(wanted.shared, wanted.permits);
  if (!sharing) return unexpected<Error>(std::move(sharing.error()));
  auto answered = [done = std::move(done)](detail::Call& call) {
    if (call.error) return done(unexpected<Error>(std::move(*call.error)));
    done(Lease(call.command.lease));
  };
  return submit_acquire(core_, {std::move(*lock_name)}, *sharing, std::move(options), std::move(answered));
}

expected<void, Error> LockManager::acquire_all_async(const std::vector<std::string>& names,
                                                     AcquireOptions options, AcquireAllCallback done) {
  if (!done) return empty_callback();
  auto distinct = core::distinct_names(names);
  if (!distinct) return unexpected<Error>(std::move(distinct.error()));
  auto answered = [done = std::move(done)](detail::Call& call) {
    if (call.error) return done(unexpected<Error>(std::move(*call.error)));
    Lease lease(call.command.lease);
    if (call.names == nullptr) return done(MultiLease(std::move(lease)));
    std::vector<std::string> held;
    for (const LockName& name : *call.names) held.push_back(name.str());
    done(MultiLease(std::move(lease), std::move(held), std::move(call.tokens)));
  };
  return submit_acquire(core_, std::move(*distinct), core::Sharing::exclusive, std::move(options),
                        std::move(answered));
}

expected<void, Error> Lease::release_async(std::function<void(Released)> done) {
  if (!state_) return unexpected<Error>(Error{ErrorCode::lost, "the lease is empty", {}, {}});
  if (!state_->core->in_own_process()) {
    *this = Lease();
    return unexpected<Error>(detail::closed_error());
  }
  const auto call = std::make_shared<PendingCall>(detail::Command::Kind::release);
  call->done = [done = std::move(done)](const detail::Call& answered) {
    if (done) done(answered.released);
  };
  const auto state = std::exchange(state_, nullptr);
  state->give_up();
  return submit(call, state);
}

expected<void, Error> MultiLease::release_async(std::function<void(Released)> done) {
  names_.clear();
  tokens_.clear();
  return lease_.release_async(std::move(done));
}

}  // namespace redlock
