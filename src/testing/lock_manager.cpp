// The public classes of redlock/testing.h, a lock manager in memory for unit tests. They pass their calls on
// to the simulated nodes in testing/testing.h.
#include "redlock/testing.h"

#include "lock/core/api/lock_request.h"
#include "testing/testing.h"

namespace redlock::testing {
namespace {

Error wrong_thread() {
  return Error{ErrorCode::wrong_thread, "called from a lost() callback", {}, {}};
}

}  // namespace

// ---- world

World::World() : model_(std::make_shared<detail::Model>()) {}

void World::advance(std::chrono::milliseconds by) {
  model_->advance(by);
}

std::chrono::milliseconds World::now() const {
  return model_->now();
}

void World::cut_off(ErrorCode why) {
  model_->cut_off(why);
}

void World::restore() {
  model_->cut_off(std::nullopt);
}

void World::forget(std::string_view name) {
  model_->forget(std::string(name));
}

std::optional<Token> World::owner(std::string_view name) const {
  return model_->owner(std::string(name));
}

std::size_t World::waiting(std::string_view name) const {
  return model_->waiting(std::string(name));
}

// ---- lease

Lease& Lease::operator=(Lease&& other) noexcept {
  if (this == &other) return *this;
  release();
  held_ = std::move(other.held_);
  return *this;
}

Lease::~Lease() {
  release();
}

const std::string& Lease::name() const {
  static const std::string& none = *new std::string;  // never destroyed: a static lease may outlive it
  return held_ ? held_->name : none;
}

Token Lease::token() const {
  return held_ ? held_->token : Token{};
}

std::optional<std::uint64_t> Lease::fencing_token() const {
  return held_ ? held_->fencing : std::nullopt;
}

std::chrono::milliseconds Lease::valid_for() const {
  return held_ ? held_->model->left(*held_) : std::chrono::milliseconds{0};
}

std::stop_token Lease::lost() const {
  return held_ ? held_->lost.get_token() : std::stop_token{};
}

expected<std::chrono::milliseconds, Error> Lease::extend(std::optional<std::chrono::milliseconds> ttl) {
  if (!held_) return unexpected<Error>(Error{ErrorCode::lost, "the lease is empty", {}, {}});
  if (detail::in_callback()) return unexpected<Error>(wrong_thread());
  ClientOptions client;
  client.max_ttl = held_->max_ttl;
  if (auto error = core::validate_ttl(ttl, client)) return unexpected<Error>(std::move(*error));
  return held_->model->extend(*held_, ttl.value_or(held_->options.ttl));
}

namespace {

Released end(const std::shared_ptr<detail::Held>& held, bool at_once) {
  if (!held) return Released::already_gone;
  const Released result = held->model->release(*held, at_once);
  return detail::in_callback() ? Released::unknown : result;
}

}  // namespace

Released Lease::release() {
  return end(std::exchange(held_, nullptr), false);
}

Released Lease::release_now() {
  return end(std::exchange(held_, nullptr), true);
}

Detached Lease::detach() {
  if (!held_) return {};
  Detached given{name(), token(), valid_for(), fencing_token()};
  const auto held = std::exchange(held_, nullptr);
  held->model->detach(*held);
  return given;
}

const std::vector<NodeReport>& Lease::nodes() const {
  static const auto& none = *new std::vector<NodeReport>;
  return none;
}

// ---- manager

LockManager::LockManager(const World& world, ClientOptions options)
    : model_(world.model_), identity_(std::make_shared<const int>(0)), options_(std::move(options)) {}

LockManager::LockManager(LockManager&&) noexcept = default;

LockManager& LockManager::operator=(LockManager&& other) noexcept {
  if (this == &other) return *this;
  finish();
  model_ = std::move(other.model_);
  identity_ = std::move(other.identity_);
  options_ = std::move(other.options_);
  return *this;
}

LockManager::~LockManager() {
  finish();
}

void LockManager::finish() noexcept {
  if (const auto model = std::exchange(model_, nullptr)) model->close(identity_);
}

expected<Lease, Error> LockManager::acquire_as(const std::vector<std::string>& names,
                                               AcquireOptions&& options,
                                               const redlock::detail::LockMode& mode) {
  if (!model_) return unexpected<Error>(Error{ErrorCode::closed, "the lock manager was moved from", {}, {}});
  auto request = core::make_request(names, std::move(options), mode, options_);
  if (!request) return unexpected<Error>(std::move(request.error()));
  if (detail::in_callback()) return unexpected<Error>(wrong_thread());
  detail::HeldPtr first;
  for (const LockName& name : request->names()) {
    const auto lease = std::make_shared<detail::Held>();
    lease->model = model_;
    lease->manager = identity_;
    lease->name = name.str();
    lease->options = request->options;
    lease->sharing = request->sharing;
    lease->max_ttl = options_.max_ttl;
    if (first) {
      lease->lost = first->lost;
      lease->first = first;
      first->others.push_back(lease);
    } else {
      first = lease;
    }
  }
  if (request->adopted) {
    first->token = request->adopted->token;
    first->fencing = request->adopted->fencing;
  }
  const auto model = model_;  // the manager may be destroyed while this call waits
  auto granted =
      request->adopted ? model->adopt(first) : model->acquire(first, options_.max_waiters_per_name);
  if (!granted) return unexpected<Error>(std::move(granted.error()));
  return Lease(std::move(*granted));
}

expected<Lease, Error> LockManager::try_acquire(std::string_view name, AcquireOptions options) {
  options.wait = std::chrono::milliseconds{0};
  return acquire(name, std::move(options));
}

expected<Lease, Error> LockManager::acquire(std::string_view name, AcquireOptions options) {
  return acquire_as({std::string(name)}, std::move(options), {});
}

expected<Lease, Error> LockManager::acquire_shared(std::string_view name, AcquireOptions options) {
  return acquire_as({std::string(name)}, std::move(options), {.shared = true});
}

expected<Lease, Error> LockManager::acquire_permit(std::string_view name, int permits,
                                                   AcquireOptions options) {
  return acquire_as({std::string(name)}, std::move(options), {.permits = permits});
}

expected<Lease, Error> LockManager::adopt(std::string_view name, const Token& token, AcquireOptions options) {
  return adopt(Detached{std::string(name), token}, std::move(options));
}

expected<Lease, Error> LockManager::adopt(const Detached& from, AcquireOptions options) {
  return acquire_as({from.name}, std::move(options), {.adopted = &from});
}

}  // namespace redlock::testing
