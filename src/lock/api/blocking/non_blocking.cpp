// The non-blocking calls of LockManager and its leases. They send the same commands to the event loop as the
// blocking ones, but keep their state on the heap and receive the answer in a callback.
#include <functional>
#include <memory>
#include <utility>

#include "lock/api/blocking/block_pool.h"
#include "lock/api/blocking/manager_core.h"
#include "lock/os/system.h"
#include "redlock/lock_manager.h"

namespace redlock {
namespace {

// The submitting thread shares ownership, because it may still be registering `on_stop` when the answer
// arrives.
struct PendingCall : detail::Call {
  using Call::Call;
  ~PendingCall() { os::happens_after(this); }

  std::shared_ptr<PendingCall> self;  // until the call is answered
  std::optional<core::LockRequest> own_request;
  std::function<void(Call&)> done;
  std::optional<std::stop_callback<std::function<void()>>> on_stop;
};

void complete(detail::Call& answered) noexcept {
  const auto call = std::move(static_cast<PendingCall&>(answered).self);
  std::exchange(call->done, nullptr)(*call);
  os::happens_before(call.get());
}

expected<void, Error> submit(const std::shared_ptr<PendingCall>& call,
                             const std::shared_ptr<detail::LeaseState>& lease) {
  const os::NotCancelled here;
  call->command.lease = lease;
  call->on_answer = complete;
  call->self = call;
  if (!lease->core->submit(call)) {
    call->self.reset();
    return unexpected<Error>(detail::closed_error());
  }
  // Registered only now, so that the loop gets the acquire before its cancel.
  if (call->own_request && call->own_request->options.stop.stop_possible())
    call->on_stop.emplace(call->own_request->options.stop,
                          [&lease = call->command.lease] { lease->core->cancel(lease); });
  os::happens_before(call.get());
  return {};
}

// `names` is one name or a list. `make` turns the answered call into what `done` gets.
template <class Names, class Done, class Make>
expected<void, Error> submit_acquire(const std::shared_ptr<detail::ManagerCore>& manager, const Names& names,
                                     AcquireOptions&& options, const detail::LockMode& mode, Done done,
                                     Make make) {
  if (!done) return unexpected<Error>(Error{ErrorCode::invalid, "the callback is empty", {}, {}});
  if (!manager || !manager->in_own_process()) return unexpected<Error>(detail::closed_error());
  auto request = core::make_request(names, std::move(options), mode, manager->options());
  if (!request) return unexpected<Error>(std::move(request.error()));
  const auto call = detail::make_pooled<PendingCall>(detail::Command::Kind::acquire);
  call->request = &call->own_request.emplace(std::move(*request));
  call->done = [done = std::move(done), make](detail::Call& answered) {
    if (answered.error) return done(unexpected<Error>(std::move(*answered.error)));
    done(make(answered));
  };
  return submit(call, detail::make_pooled<detail::LeaseState>(manager, call->request->name));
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

expected<void, Error> LockManager::start_acquire(std::string_view name, AcquireOptions&& options,
                                                 const detail::LockMode& mode, AcquireCallback done) {
  return submit_acquire(core_, name, std::move(options), mode, std::move(done),
                        [](const detail::Call& call) { return Lease(call.command.lease); });
}

expected<void, Error> LockManager::acquire_all_async(const std::vector<std::string>& names,
                                                     AcquireOptions options, AcquireAllCallback done) {
  return submit_acquire(core_, names, std::move(options), {}, std::move(done), [](const detail::Call& call) {
    const auto& lease = call.command.lease;
    return MultiLease(Lease(lease), detail::names_of(*call.request), detail::tokens_of(*lease));
  });
}

expected<void, Error> Lease::release_async(std::function<void(Released)> done) {
  if (!state_) return detail::empty_lease();
  if (!state_->core->in_own_process()) {
    *this = Lease();
    return unexpected<Error>(detail::closed_error());
  }
  const auto call = detail::make_pooled<PendingCall>(detail::Command::Kind::release);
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
