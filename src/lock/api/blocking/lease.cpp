// The public class Lease. It ends a lease by a command to the event loop, which talks to the nodes. The command is a
// part of the lease's state, so ending a lease allocates no memory. A child after fork does not touch its copies of
// leases, since the event loop belongs to its parent.
#include "redlock/lease.h"

#include <algorithm>
#include <string>
#include <utility>

#include "lock/api/blocking/lease_state.h"
#include "lock/api/blocking/manager_core.h"
#include "lock/net/uv_host.h"
#include "redlock/options.h"

namespace redlock {
namespace {

using detail::Call;
using detail::Command;
using detail::LeaseState;
using detail::ManagerCore;

// Rounds down, so that the lock is held for at least the returned time.
std::chrono::milliseconds whole_millis_left(core::Micros left) {
  return std::max(std::chrono::floor<core::Millis>(left), core::Millis{0});
}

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

void detail::LeaseState::give_up() noexcept {
  given_up_ = true;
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
  static const std::string& none = *new std::string;  // never freed: static leases may use it at exit
  return state_ ? state_->name.str() : none;
}

Token Lease::token() const {
  return state_ ? state_->token : Token{};
}

std::optional<std::uint64_t> Lease::fencing_token() const {
  return state_ ? state_->fencing : std::nullopt;
}

std::chrono::milliseconds Lease::valid_for() const {
  // A child after fork does not hold its parent's locks, so it gets 0.
  if (!state_ || !state_->core->in_own_process()) return std::chrono::milliseconds{0};
  return whole_millis_left(state_->left(net::read_clocks()));
}

std::stop_token Lease::lost() const {
  return state_ ? state_->lost.get_token() : std::stop_token{};
}

// With -Os, g++ 12 warns about the constructor of libstdc++'s own stop_source.
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif
std::stop_token Lease::given_up() const {
  if (!state_) return {};
  if (!state_->on_give_up.stop_possible()) state_->on_give_up = std::stop_source();
  return state_->on_give_up.get_token();
}
#pragma GCC diagnostic pop

expected<std::chrono::milliseconds, Error> Lease::extend(std::optional<std::chrono::milliseconds> ttl) {
  if (!state_) return unexpected<Error>(Error{ErrorCode::lost, "the lease is empty", {}, {}});
  if (ttl) {
    AcquireOptions options;
    options.ttl = *ttl;
    if (auto fault = validate(options, state_->core->options())) return unexpected<Error>(std::move(*fault));
  }
  Call call(Command::Kind::extend);
  call.command.lease = state_;
  call.ttl = ttl;
  if (auto refused = state_->core->ask(call)) return unexpected<Error>(std::move(*refused));
  if (call.error) return unexpected<Error>(std::move(*call.error));
  return whole_millis_left(core::remaining(call.valid_until, net::read_clocks()));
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
  Call call(Command::Kind::release);
  call.command.lease = state;
  if (state->core->ask(call)) return Released::unknown;
  return call.released;
}

Released Lease::release_now() {
  if (state_) state_->frees_at_once = true;
  return release();
}

Detached Lease::detach() {
  if (!state_) return {};
  Detached given{name(), token(), state_->keys.detach(valid_for()), fencing_token()};
  end_lease(state_, Command::Kind::detach);
  return given;
}

const std::vector<NodeReport>& Lease::nodes() const {
  static const auto& none = *new std::vector<NodeReport>;
  if (!state_) return none;
  if (state_->reports_listed.empty()) state_->reports_listed = state_->reports.list();
  return state_->reports_listed;
}

}  // namespace redlock
