// Implements AsyncClient and AsyncLease with the internal client of lock/client/client.h. It cancels a call
// when the caller's stop token requests that. Each callback runs exactly once, and never before the call has
// returned.
#include "lock/api/async/async_core.h"

#include <string>

#include "lock/config/default_ttl.h"
#include "lock/core/base/failure.h"

namespace redlock::detail {
namespace {

unexpected<Error> client_closed() {
  return core::failure(
      ErrorCode::closed,
      "it was destroyed, or was inherited through fork() and cannot be used in the child process");
}

}  // namespace

// A call that will return a lease, and is not answered yet.
struct AsyncCore::Waiting final : client::Ticket {
  Waiting(core::LockRequest&& request, AsyncCore& core, AsyncClient::AcquireCallback done)
      : Ticket(std::move(request)), core(core), done(std::move(done)) {}

  client::LeaseEvents start(const core::LockRequest& request) override {
    lease = std::make_shared<AsyncLeaseState>(core.shared_from_this(), request.name);
    return core.leases_.events_for(lease, [](const auto& lost) { lost->tell_holder(); });
  }
  void answer(std::unique_ptr<Ticket> /*self*/, expected<client::Granted, Error>&& result) override {
    if (!result) return done(unexpected<Error>(core::about(lock_name().text, std::move(result.error()))));
    core.leases_.add(*lease, std::move(*result));
    done(make_lease(std::move(lease)));
  }

  AsyncCore& core;
  AsyncClient::AcquireCallback done;
  std::shared_ptr<AsyncLeaseState> lease;
};

AsyncCore::AsyncCore(uv_loop_t* loop, ClientOptions options, net::Configuration configuration)
    : process_(os::process_id()),
      options_(options::with_default_ttl(std::move(options))),
      host_(loop, std::move(configuration)),
      leases_(options_) {}

std::shared_ptr<AsyncCore> AsyncCore::start(uv_loop_t* loop, ClientOptions options,
                                            net::Configuration configuration) {
  auto core = std::make_shared<AsyncCore>(loop, std::move(options), std::move(configuration));
  core->self_ = core;
  core->host_.start(warnings(core->options_));
  return core;
}

// ---- calls

expected<AsyncCall, Error> AsyncCore::acquire(std::string_view name, AcquireOptions&& options,
                                              const LockMode& mode, AsyncClient::AcquireCallback done) {
  if (closing()) return client_closed();
  auto request = core::make_request(name, std::move(options), mode, options_);
  if (!request) return unexpected<Error>(std::move(request.error()));
  return begin(std::move(*request), std::move(done));
}

expected<AsyncCall, Error> AsyncCore::acquire_all(const std::vector<std::string>& names,
                                                  AcquireOptions&& options,
                                                  AsyncClient::AcquireAllCallback done) {
  if (closing()) return client_closed();
  auto request = core::make_request(names, std::move(options), {}, options_);
  if (!request) return unexpected<Error>(std::move(request.error()));
  std::vector<std::string> held = names_of(*request);
  return begin(std::move(*request),
               [held = std::move(held), done = std::move(done)](expected<AsyncLease, Error> lease) mutable {
                 if (!lease) return done(unexpected<Error>(std::move(lease.error())));
                 auto tokens = tokens_of(*lease->state_);
                 done(AsyncMultiLease(std::move(*lease), std::move(held), std::move(tokens)));
               });
}

expected<AsyncCall, Error> AsyncCore::begin(core::LockRequest&& request, AsyncClient::AcquireCallback done) {
  std::unique_ptr<client::Ticket> owned =
      std::make_unique<Waiting>(std::move(request), *this, std::move(done));
  client::Ticket& ticket = *owned;
  auto call = host_.client().submit(owned);
  if (!call) return unexpected<Error>(core::about(ticket.lock_name().text, std::move(call.error())));
  const AsyncCall id{call->slot, call->generation};
  ticket.on_stop([this, id] { cancel(id); });
  return id;
}

void AsyncCore::cancel(AsyncCall call) {
  if (!closing()) host_.client().cancel({call.slot, call.generation});
}

expected<void, Error> AsyncCore::extend(const std::shared_ptr<AsyncLeaseState>& lease,
                                        std::optional<std::chrono::milliseconds> ttl,
                                        AsyncLease::ExtendCallback done) {
  if (closing()) return client_closed();
  if (auto error = core::validate_ttl(ttl, options_)) return unexpected<Error>(std::move(*error));
  return host_.client().extend(lease->call, ttl,
                               [lease, done = std::move(done)](expected<core::Instant, Error> until) {
                                 done(HeldLeases::extend(*lease, std::move(until)).map(time_until));
                               });
}

expected<void, Error> AsyncCore::release(AsyncLeaseState& lease, AsyncLease::ReleaseCallback done) {
  if (closing()) return client_closed();
  lease.given_up = true;
  leases_.remove(lease);
  host_.client().release(lease.call, until_released(std::move(done)), lease.frees_at_once, lease.token_is());
  return {};
}

expected<void, Error> AsyncCore::release(std::string_view name, Token token,
                                         AsyncLease::ReleaseCallback done) {
  if (closing()) return client_closed();
  auto lock_name = LockName::make(std::string(name));
  if (!lock_name) return unexpected<Error>(std::move(lock_name.error()));
  host_.client().release_by_token(std::move(*lock_name), token, until_released(std::move(done)));
  return {};
}

client::ReleaseCallback AsyncCore::until_released(AsyncLease::ReleaseCallback done) {
  if (!done) return {};
  const std::uint64_t number = next_release_++;
  releasing_.emplace(number, std::move(done));
  return [this, number](Released result, const client::Reports&) {
    auto answered = releasing_.extract(number);
    if (answered) answered.mapped()(result);
  };
}

void AsyncCore::detach(AsyncLeaseState& lease) {
  if (closing()) return;
  lease.given_up = true;
  leases_.remove(lease);
  host_.client().detach(lease.call);
}

// ---- the end

// The steps are listed in lock/net/uv_host.h.
void AsyncCore::shut_down() {
  if (closing()) return;
  leases_.close();
  const auto answer_all = [this] {
    for (const auto& [number, done] : std::exchange(releasing_, {})) done(Released::unknown);
  };
  host_.drain({.unanswered = answer_all, .closed = [this] { self_.reset(); }});
}

}  // namespace redlock::detail
