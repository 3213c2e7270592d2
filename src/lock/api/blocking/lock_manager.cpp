// The public class LockManager. Arguments are checked on the caller's thread. The event loop does everything else.
#include "redlock/lock_manager.h"

#include <stop_token>
#include <string>
#include <utility>

#include "lock/api/blocking/lease_state.h"
#include "lock/api/blocking/manager_core.h"
#include "lock/core/api/adapt_options.h"
#include "lock/core/base/sharing.h"
#include "redlock/name.h"

namespace redlock {
namespace {

Error moved_from() {
  return Error{ErrorCode::closed, "this LockManager was used after being moved", {}, {}};
}

// Ends the manager. In a child after fork, its state is never freed: the std::thread in it belongs to a
// thread that does not exist in the child, so it can be neither joined nor destroyed.
void finish(std::shared_ptr<detail::ManagerCore>& core) {
  if (!core) return;
  core->shut_down();
  if (core->in_own_process()) {
    core.reset();
  } else {
    auto& abandoned = *core;
    abandoned.abandon(std::move(core));
  }
}

}  // namespace

expected<LockManager, Error> LockManager::create(ClientOptions options) {
  auto core = detail::ManagerCore::start(std::move(options));
  if (!core) return unexpected<Error>(std::move(core.error()));
  return LockManager(std::move(*core));
}

LockManager::LockManager(std::shared_ptr<detail::ManagerCore> core) : core_(std::move(core)) {}

LockManager::LockManager(LockManager&&) noexcept = default;

LockManager& LockManager::operator=(LockManager&& other) noexcept {
  if (this == &other) return *this;
  finish(core_);
  core_ = std::move(other.core_);
  return *this;
}

LockManager::~LockManager() {
  finish(core_);
}

expected<Lease, Error> LockManager::try_acquire(std::string_view name, AcquireOptions options) {
  options.wait = std::chrono::milliseconds{0};
  return acquire(name, std::move(options));
}

expected<Lease, Error> LockManager::acquire(std::string_view name, AcquireOptions options) {
  return acquire_from(core_, name, std::move(options), {});
}

expected<Lease, Error> LockManager::acquire_shared(std::string_view name, AcquireOptions options) {
  return acquire_from(core_, name, std::move(options), {.shared = true});
}

expected<Lease, Error> LockManager::acquire_permit(std::string_view name, int permits,
                                                   AcquireOptions options) {
  return acquire_from(core_, name, std::move(options), {.permits = permits});
}

expected<Lease, Error> LockManager::adopt(std::string_view name, const Token& token, AcquireOptions options) {
  return adopt(Detached{std::string(name), token}, std::move(options));
}

expected<Lease, Error> LockManager::adopt(const Detached& lease, AcquireOptions options) {
  options.wait.reset();
  return acquire_from(core_, lease.name, std::move(options), {.adopted = lease});
}

// Takes `core` by value, since the manager may be destroyed while this call waits.
expected<Lease, Error> LockManager::acquire_from(std::shared_ptr<detail::ManagerCore> core,
                                                 std::string_view name, AcquireOptions options,
                                                 Wanted wanted) {
  if (!core) return unexpected<Error>(moved_from());
  auto lock_name = LockName::make(std::string(name));
  if (!lock_name) return unexpected<Error>(std::move(lock_name.error()));
  core::adapt_options(options, core->options());
  if (auto fault = validate(options, core->options())) return unexpected<Error>(std::move(*fault));
  auto sharing = core::sharing_of(wanted.shared, wanted.permits);
  if (!sharing) return unexpected<Error>(std::move(sharing.error()));
  if (options.stop.stop_requested())
    return unexpected<Error>(
        Error{ErrorCode::cancelled, "a stop was requested before the call started", {}, {}});

  const auto lease = std::make_shared<detail::LeaseState>(core, std::move(*lock_name));
  detail::Call call(detail::Command::Kind::acquire);
  call.options = &options;
  if (wanted.adopted) call.adopted = &*wanted.adopted;
  call.sharing = *sharing;
  call.patient = wanted.patient;
  call.command.lease = lease;
  if (auto refused = core->ask(call, options.stop)) return unexpected<Error>(std::move(*refused));
  if (call.error) return unexpected<Error>(std::move(*call.error));
  return Lease(lease);
}

std::function<expected<Lease, Error>(std::chrono::milliseconds, bool)> LockManager::acquirer(
    std::string name, AcquireOptions options, Wanted wanted) const {
  return [core = core_, name = std::move(name), options = std::move(options), wanted = std::move(wanted)](
             std::chrono::milliseconds wait, bool patient) {
    AcquireOptions now = options;
    now.wait = wait;
    Wanted all = wanted;
    all.patient = patient;
    return acquire_from(core, name, std::move(now), std::move(all));
  };
}

std::size_t LockManager::nodes() const {
  return core_ ? core_->options().nodes.size() : 0;
}

}  // namespace redlock
