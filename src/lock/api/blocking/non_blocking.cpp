// The non-blocking calls of LockManager and its leases. They send the same commands to the event loop as the
// blocking ones, but keep their state on the heap and receive the answer in a callback.
#include <functional>
#include <memory>
#include <utility>

#include "lock/api/blocking/block_pool.h"
#include "lock/api/blocking/manager_core.h"
#include "lock/core/base/failure.h"
#include "lock/os/system.h"
#include "redlock/lock_manager.h"

namespace redlock {
namespace {

// The submitting thread shares ownership, because it may still be registering `on_stop` when the answer
// arrives.
template <class Done>
struct PendingCall : detail::ThreadCall {
  PendingCall(detail::Command::Kind kind, Done&& callback) : ThreadCall(kind), done(std::move(callback)) {}
  ~PendingCall() { os::happens_after(this); }

  static void complete(ThreadCall& answered) noexcept {
    const auto call = std::move(static_cast<PendingCall&>(answered).self);
    (*call->done)(*call);
    call->done.reset();
    os::happens_before(call.get());
  }

  std::shared_ptr<PendingCall> self;  // until the call is answered
  std::optional<Done> done;
  std::optional<std::stop_callback<std::function<void()>>> on_stop;
};

// `request` is null for a release.
template <class Done>
expected<void, Error> submit(const std::shared_ptr<detail::LeaseState>& lease,
                             std::shared_ptr<core::LockRequest> request, Done done) {
  using Kind = detail::Command::Kind;
  const os::NotCancelled here;
  const auto call =
      detail::make_pooled<PendingCall<Done>>(request ? Kind::acquire : Kind::release, std::move(done));
  const std::stop_token stop = request ? request->options.stop : std::stop_token();
  call->request = request.get();
  call->own_request = std::move(request);
  call->command.lease = lease;
  call->on_answer = PendingCall<Done>::complete;
  call->self = call;
  if (!lease->core->submit(call)) {
    call->self.reset();
    return unexpected<Error>(detail::closed_error());
  }
  // Registered only now, so that the loop gets the acquire before its cancel.
  if (stop.stop_possible())
    call->on_stop.emplace(stop, [&lease = call->command.lease] { lease->core->cancel(lease); });
  os::happens_before(call.get());
  return {};
}

// `make` turns the lease into what `done` gets.
template <class Done, class Make>
expected<void, Error> submit_acquire(const std::shared_ptr<detail::ManagerCore>& manager,
                                     core::LockRequest&& request, Done done, Make make) {
  const auto lease = detail::make_pooled<detail::LeaseState>(manager, request.name);
  return submit(lease, detail::make_pooled<core::LockRequest>(std::move(request)),
                [done = std::move(done), make = std::move(make)](detail::ThreadCall& answered) mutable {
                  if (answered.error) return done(unexpected<Error>(std::move(*answered.error)));
                  done(make(answered.command.lease));
                });
}

// `names` is one name or a list.
template <class Names>
expected<core::LockRequest, Error> make_request(const std::shared_ptr<detail::ManagerCore>& manager,
                                                const Names& names, AcquireOptions&& options,
                                                const detail::LockMode& mode, bool has_callback) {
  if (!has_callback) return core::failure(ErrorCode::invalid, "the callback is empty");
  if (!manager || !manager->in_own_process()) return unexpected<Error>(detail::closed_error());
  return core::make_request(names, std::move(options), mode, manager->options());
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
  auto request = make_request(core_, name, std::move(options), mode, done != nullptr);
  if (!request) return unexpected<Error>(std::move(request.error()));
  return submit_acquire(core_, std::move(*request), std::move(done),
                        [](const auto& lease) { return Lease(lease); });
}

expected<void, Error> LockManager::acquire_all_async(const std::vector<std::string>& names,
                                                     AcquireOptions options, AcquireAllCallback done) {
  auto request = make_request(core_, names, std::move(options), {}, done != nullptr);
  if (!request) return unexpected<Error>(std::move(request.error()));
  auto make = [names = detail::names_of(*request)](const auto& lease) mutable {
    return MultiLease(Lease(lease), std::move(names), detail::tokens_of(*lease));
  };
  return submit_acquire(core_, std::move(*request), std::move(done), std::move(make));
}

expected<void, Error> Lease::release_async(std::function<void(Released)> done) {
  if (!state_) return detail::empty_lease();
  if (!state_->core->in_own_process()) {
    *this = Lease();
    return unexpected<Error>(detail::closed_error());
  }
  const auto state = std::exchange(state_, nullptr);
  state->give_up();
  return submit(state, nullptr, [done = std::move(done)](const detail::ThreadCall& answered) {
    if (done) done(answered.released);
  });
}

expected<void, Error> MultiLease::release_async(std::function<void(Released)> done) {
  names_.clear();
  tokens_.clear();
  return lease_.release_async(std::move(done));
}

}  // namespace redlock
