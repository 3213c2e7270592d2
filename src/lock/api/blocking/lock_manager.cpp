// The public class LockManager. Arguments are checked on the caller's thread. The event loop does everything
// else.
#include "redlock/lock_manager.h"

#include <stop_token>
#include <string>
#include <utility>

#include "lock/api/blocking/loop_core.h"
#include "lock/api/blocking/manager_core.h"
#include "lock/config/node_url_list.h"
#include "lock/core/base/failure.h"

namespace redlock {
namespace {

// Waits for the answer to a request that make_request() has checked. The lease keeps the manager's state
// alive, since the manager may be destroyed during this call.
expected<std::shared_ptr<detail::LeaseState>, Error> await_lease(
    std::shared_ptr<detail::ManagerCore> core, expected<core::LockRequest, Error>& request) {
  if (!request) return unexpected<Error>(std::move(request.error()));
  auto lease = std::make_shared<detail::LeaseState>(std::move(core), request->name);
  detail::ThreadCall call(detail::Command::Kind::acquire);
  detail::LatestLease& latest = detail::latest_lease();
  const std::size_t name_hash = std::hash<std::string>()(request->name.str());
  request->may_be_reentrant = latest.name_hash == name_hash;
  call.request = &*request;
  call.command.lease = lease;
  if (auto refused = lease->core->ask(call, request->options.stop)) call.error = std::move(refused);
  if (call.error) return unexpected<Error>(core::about(lease->name.str(), std::move(*call.error)));
  latest = {lease.get(), name_hash};
  return lease;
}

unexpected<Error> moved_from() {
  return core::failure(ErrorCode::closed, "this LockManager was used after being moved");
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
  auto core = detail::LoopCore::start(options::with_split_nodes(std::move(options)));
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
  return acquire_from(core_, name, std::move(options), {});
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
  return acquire_from(core_, lease.name, std::move(options), {.adopted = &lease});
}

expected<Lease, Error> LockManager::acquire_from(const std::shared_ptr<detail::ManagerCore>& core,
                                                 std::string_view name, AcquireOptions&& options,
                                                 const detail::LockMode& mode) {
  if (!core) return moved_from();
  auto request = core::make_request(name, std::move(options), mode, core->options());
  auto lease = await_lease(core, request);
  if (!lease) return unexpected<Error>(std::move(lease.error()));
  return Lease(std::move(*lease));
}

expected<MultiLease, Error> LockManager::acquire_all(const std::vector<std::string>& names,
                                                     AcquireOptions options) {
  if (!core_) return moved_from();
  auto request = core::make_request(names, std::move(options), {}, core_->options());
  auto lease = await_lease(core_, request);
  if (!lease) return unexpected<Error>(std::move(lease.error()));
  return MultiLease(Lease(*lease), detail::names_of(*request), detail::tokens_of(**lease));
}

std::function<expected<Lease, Error>(std::chrono::milliseconds, bool)> LockManager::acquirer(
    std::string name, AcquireOptions options, const detail::LockMode& mode) const {
  return [core = core_, name = std::move(name), options = std::move(options), mode](
             std::chrono::milliseconds wait, bool patient) {
    AcquireOptions now = options;
    now.wait = wait;
    return acquire_from(core, name, std::move(now),
                        {.shared = mode.shared, .permits = mode.permits, .patient = patient});
  };
}

std::size_t LockManager::nodes() const {
  return core_ ? core_->options().nodes.size() : 0;
}

}  // namespace redlock
