// The public class Lease. It ends a lease by a command to the event loop, which talks to the nodes. The
// command is a part of the lease's state, so ending a lease allocates no memory. A child after fork does not
// touch its copies of leases, since the event loop belongs to its parent.
#include "redlock/lease.h"

#include <string>
#include <utility>

#include "lock/api/blocking/manager_core.h"

namespace redlock {
namespace {

using detail::Command;
using detail::LeaseState;
using detail::ManagerCore;
using detail::ThreadCall;

void end_lease(std::shared_ptr<LeaseState>& state, Command::Kind how) noexcept {
  const std::shared_ptr<ManagerCore> core = state->core;
  state->give_up();
  Command& ending = state->ending;
  ending.kind = how;
  ending.lease = std::move(state);
  state.reset();
  // A child after fork has no loop thread, so it sends no command. `ending` then keeps the lease's state, of
  // which it is a part, so the state is never freed. Freeing it could destroy the std::thread of the parent's
  // manager, which a child cannot do.
  if (core->in_own_process() && !core->post(ending)) {
    const auto last = std::move(ending.lease);
  }
}

}  // namespace

detail::LatestLease& detail::latest_lease() noexcept {
  thread_local LatestLease latest;
  return latest;
}

void detail::LeaseState::give_up() noexcept {
  if (LatestLease& latest = latest_lease(); latest.state == this) latest = {};
  given_up = true;
  if (on_give_up.stop_possible() && core->in_own_process()) on_give_up.request_stop();
}

Lease& Lease::operator=(Lease&& other) noexcept {
  if (this == &other) return *this;
  if (state_) end_lease(state_, Command::Kind::release);
  state_ = std::move(other.state_);
  return *this;
}

Lease::~Lease() {
  if (state_) end_lease(state_, Command::Kind::release);
}

const std::string& Lease::name() const {
  return LeaseState::name_of(state_.get());
}

Token Lease::token() const {
  return state_ ? state_->reveal_token() : Token{};
}

std::optional<std::uint64_t> Lease::fencing_token() const {
  return state_ ? client::from_fencing(state_->grant.fencing) : std::nullopt;
}

std::chrono::milliseconds Lease::valid_for() const {
  return state_ ? state_->core->valid_for(*state_) : std::chrono::milliseconds{0};
}

std::stop_token Lease::lost() const {
  return state_ ? state_->lost_token(valid_for(), state_->core->in_own_process()) : std::stop_token{};
}

std::optional<Error> Lease::why_lost() const {
  if (valid_for().count() > 0 || !lost().stop_requested()) return std::nullopt;
  return state_->why_lost(state_->core->in_own_process());
}

std::stop_token Lease::given_up() const {
  if (!state_) return {};
  if (!state_->on_give_up.stop_possible()) state_->on_give_up = std::stop_source();
  return state_->on_give_up.get_token();
}

expected<std::chrono::milliseconds, Error> Lease::extend(std::optional<std::chrono::milliseconds> ttl) {
  if (!state_) return detail::empty_lease();
  if (auto error = core::validate_ttl(ttl, state_->core->options()))
    return unexpected<Error>(std::move(*error));
  ThreadCall call(Command::Kind::extend);
  call.command.lease = state_;
  call.ttl = ttl;
  if (auto refused = state_->core->ask(call, {})) return unexpected<Error>(std::move(*refused));
  if (call.error) return unexpected<Error>(std::move(*call.error));
  return valid_for();
}

Released Lease::release() {
  if (!state_) return Released::already_gone;
  if (!state_->core->in_own_process() || state_->core->on_loop_thread()) {
    end_lease(state_, Command::Kind::release);
    return Released::unknown;
  }
  const auto state = std::move(state_);
  state_.reset();
  state->give_up();
  ThreadCall call(Command::Kind::release);
  call.command.lease = state;
  if (state->core->ask(call, {})) return Released::unknown;
  return call.released;
}

Released Lease::release_now() {
  if (state_) state_->frees_at_once = true;
  return release();
}

Detached Lease::detach() {
  if (!state_) return {};
  Detached given{name(), token(), state_->keys.detach(valid_for()), fencing_token()};
  if (!state_->grant.is_adopted || !state_->core->in_own_process() || state_->core->on_loop_thread()) {
    end_lease(state_, Command::Kind::detach);
    return given;
  }
  // The process may exit next, and nobody could adopt the lease unless its adoption lock is freed first.
  const auto state = std::exchange(state_, nullptr);
  state->give_up();
  ThreadCall call(Command::Kind::detach);
  call.command.lease = state;
  state->core->ask(call, {});
  return given;
}

const std::vector<NodeReport>& Lease::nodes() const {
  return LeaseState::nodes_of(state_.get());
}

}  // namespace redlock
