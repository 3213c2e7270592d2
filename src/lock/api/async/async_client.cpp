// The public classes AsyncClient and AsyncLease. They pass their calls on to AsyncCore.
#include "redlock/async_client.h"

#include "lock/api/async/async_core.h"
#include "lock/config/node_url_list.h"
#include "lock/core/base/failure.h"

namespace redlock {
namespace {

unexpected<Error> client_moved_from() {
  return core::failure(ErrorCode::closed, "the client was moved from");
}

using Ended = expected<std::function<void()>, Error>;

// AsyncWait expects a function that cancels the call. Extensions and releases cannot be cancelled, so this
// returns an empty function.
Ended begun(const expected<void, Error>& call) {
  if (!call) return unexpected<Error>(call.error());
  return std::function<void()>();
}

// Returns an awaitable that begins its call with `begin(core, callback)`.
template <class Lease, class Begin>
AsyncWait<Lease> wait_for(const std::shared_ptr<detail::AsyncCore>& core, Begin begin) {
  return AsyncWait<Lease>(
      [core, begin = std::move(begin)](typename AsyncWait<Lease>::Callback done) -> Ended {
        if (!core) return client_moved_from();
        const auto call = begin(*core, std::move(done));
        if (!call) return unexpected<Error>(call.error());
        return std::function<void()>([core, call = *call] { core->cancel(call); });
      });
}

AsyncWait<AsyncLease> wait_for_lease(const std::shared_ptr<detail::AsyncCore>& core, std::string_view name,
                                     detail::LockMode mode, AcquireOptionsView options) {
  return wait_for<AsyncLease>(
      core, [name = std::string(name), mode, options = options.copy()](auto& client, auto done) {
        return client.acquire(name, AcquireOptions(options), mode, std::move(done));
      });
}

}  // namespace

// ---- lease

void AsyncLease::part() noexcept {
  const auto state = std::exchange(state_, nullptr);
  if (state && !state->core->closing()) (void)state->core->release(*state, {});
}

AsyncLease& AsyncLease::operator=(AsyncLease&& other) noexcept {
  if (this == &other) return *this;
  part();
  state_ = std::move(other.state_);
  return *this;
}

AsyncLease::~AsyncLease() {
  part();
}

const std::string& AsyncLease::name() const {
  return detail::LeaseRecord::name_of(state_.get());
}

Token AsyncLease::token() const {
  return state_ ? state_->reveal_token() : Token{};
}

std::optional<std::uint64_t> AsyncLease::fencing_token() const {
  return state_ ? client::from_fencing(state_->grant.fencing) : std::nullopt;
}

std::chrono::milliseconds AsyncLease::valid_for() const {
  // A child after fork does not hold its parent's locks, so it gets 0, too: closing() is true there.
  return state_ && !state_->core->closing() ? state_->valid_for() : std::chrono::milliseconds{0};
}

const std::vector<NodeReport>& AsyncLease::nodes() const {
  return detail::LeaseRecord::nodes_of(state_.get());
}

std::stop_token AsyncLease::lost() const {
  return state_ ? state_->lost_token(valid_for(), !state_->core->closing()) : std::stop_token{};
}

std::optional<Error> AsyncLease::why_lost() const {
  if (!lost().stop_requested()) return std::nullopt;
  return state_->why_lost(state_->core->in_own_process());
}

expected<void, Error> AsyncLease::extend(std::optional<std::chrono::milliseconds> ttl, ExtendCallback done) {
  if (!state_) return detail::empty_lease();
  return state_->core->extend(state_, ttl, std::move(done));
}

AsyncWait<std::chrono::milliseconds> AsyncLease::extend(std::optional<std::chrono::milliseconds> ttl) {
  return AsyncWait<std::chrono::milliseconds>([state = state_, ttl](ExtendCallback done) -> Ended {
    if (!state) return detail::empty_lease();
    return begun(state->core->extend(state, ttl, std::move(done)));
  });
}

expected<void, Error> AsyncLease::release(ReleaseCallback done) {
  const auto state = std::exchange(state_, nullptr);
  if (!state) return detail::empty_lease();
  return state->core->release(*state, std::move(done));
}

// The returned object owns the lease. If nobody awaits that object, its destructor destroys the lease, and
// this releases the lock.
AsyncWait<Released> AsyncLease::release() {
  auto lease = std::make_shared<AsyncLease>(std::move(*this));
  return AsyncWait<Released>([lease](AsyncWait<Released>::Callback done) -> Ended {
    return begun(lease->release([done = std::move(done)](Released result) { done(result); }));
  });
}

expected<void, Error> AsyncLease::release_now(ReleaseCallback done) {
  if (state_) state_->frees_at_once = true;
  return release(std::move(done));
}

AsyncWait<Released> AsyncLease::release_now() {
  if (state_) state_->frees_at_once = true;
  return release();
}

Detached AsyncLease::detach() {
  if (!state_) return {};
  Detached given{name(), token(), state_->keys.detach(valid_for()), fencing_token()};
  const auto state = std::exchange(state_, nullptr);
  state->core->detach(*state);
  return given;
}

std::vector<Detached> AsyncMultiLease::detach() {
  return detail::detach_each(lease_.detach(), names_, tokens_);
}

// ---- client

expected<AsyncClient, Error> AsyncClient::create(uv_loop_t* loop, ClientOptions options) {
  options = options::with_split_nodes(std::move(options));
  auto configuration = net::configure(options);
  if (!configuration) return unexpected<Error>(std::move(configuration.error()));
  return AsyncClient(detail::AsyncCore::start(loop, std::move(options), std::move(*configuration)));
}

void AsyncClient::finish() noexcept {
  if (const auto core = std::exchange(core_, nullptr)) core->shut_down();
}

AsyncClient& AsyncClient::operator=(AsyncClient&& other) noexcept {
  if (this == &other) return *this;
  finish();
  core_ = std::move(other.core_);
  return *this;
}

AsyncClient::~AsyncClient() {
  finish();
}

expected<AsyncCall, Error> AsyncClient::acquire(std::string_view name, AcquireOptions options,
                                                AcquireCallback done) {
  if (!core_) return client_moved_from();
  return core_->acquire(name, std::move(options), {}, std::move(done));
}

AsyncWait<AsyncLease> AsyncClient::acquire(std::string_view name, AcquireOptionsView options) {
  return wait_for_lease(core_, name, {}, options);
}

expected<AsyncCall, Error> AsyncClient::acquire_shared(std::string_view name, AcquireOptions options,
                                                       AcquireCallback done) {
  if (!core_) return client_moved_from();
  return core_->acquire(name, std::move(options), {.shared = true}, std::move(done));
}

AsyncWait<AsyncLease> AsyncClient::acquire_shared(std::string_view name, AcquireOptionsView options) {
  return wait_for_lease(core_, name, {.shared = true}, options);
}

expected<AsyncCall, Error> AsyncClient::acquire_permit(std::string_view name, int permits,
                                                       AcquireOptions options, AcquireCallback done) {
  if (!core_) return client_moved_from();
  return core_->acquire(name, std::move(options), {.permits = permits}, std::move(done));
}

AsyncWait<AsyncLease> AsyncClient::acquire_permit(std::string_view name, int permits,
                                                  AcquireOptionsView options) {
  return wait_for_lease(core_, name, {.permits = permits}, options);
}

expected<AsyncCall, Error> AsyncClient::acquire_all(std::vector<std::string> names, AcquireOptions options,
                                                    AcquireAllCallback done) {
  if (!core_) return client_moved_from();
  return core_->acquire_all(names, std::move(options), std::move(done));
}

AsyncWait<AsyncMultiLease> AsyncClient::acquire_all(std::vector<std::string> names,
                                                    AcquireOptionsView options) {
  return wait_for<AsyncMultiLease>(
      core_, [names = std::move(names), options = options.copy()](auto& client, auto done) {
        return client.acquire_all(names, AcquireOptions(options), std::move(done));
      });
}

expected<AsyncCall, Error> AsyncClient::adopt(std::string_view name, const Token& token,
                                              AcquireOptions options, AcquireCallback done) {
  return adopt(Detached{std::string(name), token}, std::move(options), std::move(done));
}

expected<AsyncCall, Error> AsyncClient::adopt(const Detached& lease, AcquireOptions options,
                                              AcquireCallback done) {
  if (!core_) return client_moved_from();
  return core_->acquire(lease.name, std::move(options), {.adopted = &lease}, std::move(done));
}

AsyncWait<AsyncLease> AsyncClient::adopt(std::string_view name, const Token& token,
                                         AcquireOptionsView options) {
  return adopt(Detached{std::string(name), token}, options);
}

AsyncWait<AsyncLease> AsyncClient::adopt(const Detached& lease, AcquireOptionsView options) {
  return wait_for<AsyncLease>(core_, [lease, options = options.copy()](auto& client, auto done) {
    return client.acquire(lease.name, AcquireOptions(options), {.adopted = &lease}, std::move(done));
  });
}

expected<void, Error> AsyncClient::release(std::string_view name, const Token& token,
                                           AsyncLease::ReleaseCallback done) {
  if (!core_) return client_moved_from();
  return core_->release(name, token, std::move(done));
}

void AsyncClient::cancel(AsyncCall call) {
  if (core_) core_->cancel(call);
}

std::size_t AsyncClient::nodes() const {
  return core_ ? core_->options().nodes.size() : 0;
}

}  // namespace redlock
