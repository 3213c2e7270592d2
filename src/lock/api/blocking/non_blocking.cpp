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

// `make` turns the lease into what `done` gets.
template <class Done, class Make>
struct PendingAcquire final : detail::QueuedAcquire {
  PendingAcquire(core::LockRequest&& request, Done&& callback, Make&& maker)
      : QueuedAcquire(std::move(request)), done(std::move(callback)), make(std::move(maker)) {}

  static void* operator new(std::size_t size) { return pool.allocate(size); }
  static void operator delete(void* block) { pool.deallocate(block); }

  void finish(std::optional<Error>&& error) noexcept override {
    error ? done(unexpected<Error>(core::about(lock_name().text, std::move(*error)))) : done(make(lease));
  }

  static inline constinit detail::BlockPool pool;
  Done done;
  [[no_unique_address]] Make make;
};

template <class Done, class Make>
expected<void, Error> submit_acquire(detail::ManagerCore& manager, core::LockRequest&& request, Done done,
                                     Make make) {
  const os::NotCancelled here;
  auto call =
      std::make_unique<PendingAcquire<Done, Make>>(std::move(request), std::move(done), std::move(make));
  if (manager.submit(std::move(call))) return {};
  return unexpected<Error>(detail::closed_error());
}

struct PendingRelease : detail::ThreadCall {
  PendingRelease() : ThreadCall(detail::Command::Kind::release) {}
  ~PendingRelease() { os::happens_after(this); }

  static void complete(ThreadCall& answered) noexcept {
    const auto call = std::move(static_cast<PendingRelease&>(answered).self);
    if (const auto done = std::exchange(call->done, nullptr)) done(call->released);
    os::happens_before(call.get());
  }

  std::shared_ptr<PendingRelease> self;  // until the call is answered
  std::function<void(Released)> done;
};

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
  return submit_acquire(*core_, std::move(*request), std::move(done),
                        [](const auto& lease) { return Lease(lease); });
}

expected<void, Error> LockManager::acquire_all_async(const std::vector<std::string>& names,
                                                     AcquireOptions options, AcquireAllCallback done) {
  auto request = make_request(core_, names, std::move(options), {}, done != nullptr);
  if (!request) return unexpected<Error>(std::move(request.error()));
  auto make = [names = detail::names_of(*request)](const auto& lease) mutable {
    return MultiLease(Lease(lease), std::move(names), detail::tokens_of(*lease));
  };
  return submit_acquire(*core_, std::move(*request), std::move(done), std::move(make));
}

expected<void, Error> Lease::release_async(std::function<void(Released)> done) {
  if (!state_) return detail::empty_lease();
  if (!state_->core->in_own_process()) {
    *this = Lease();
    return unexpected<Error>(detail::closed_error());
  }
  const auto state = std::exchange(state_, nullptr);
  state->give_up();
  const os::NotCancelled here;
  const auto call = detail::make_pooled<PendingRelease>();
  call->done = std::move(done);
  call->command.lease = state;
  call->on_answer = PendingRelease::complete;
  call->self = call;
  const bool is_submitted = state->core->submit_release(call);
  if (!is_submitted) call->self.reset();
  os::happens_before(call.get());
  return is_submitted ? expected<void, Error>() : unexpected<Error>(detail::closed_error());
}

expected<void, Error> MultiLease::release_async(std::function<void(Released)> done) {
  names_.clear();
  tokens_.clear();
  return lease_.release_async(std::move(done));
}

}  // namespace redlock
