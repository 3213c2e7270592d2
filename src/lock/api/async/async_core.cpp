// Implements AsyncClient and AsyncLease with the internal client of lock/client/client.h. Stores the state of the
// leases, and cancels a call when the caller's stop token requests that. Each callback runs exactly once, and
// never before the call has returned.
#include "lock/api/async/async_core.h"

#include <string>

#include "lock/core/api/adapt_options.h"
#include "lock/core/api/lock_names.h"
#include "lock/core/base/sharing.h"

namespace redlock::detail {
namespace {

Error client_closed() {
  return Error{ErrorCode::closed,
               "it was destroyed, or was inherited through fork() and cannot be used in the child process",
               {},
               {}};
}

}  // namespace

// A call that will return a lease, and is not answered yet.
struct AsyncCore::Waiting {
  Waiting(std::shared_ptr<AsyncLeaseState> lease, AsyncClient::AcquireCallback done)
      : lease(std::move(lease)), done(std::move(done)) {}
  std::shared_ptr<AsyncLeaseState> lease;
  AsyncClient::AcquireCallback done;
  std::optional<std::stop_callback<std::function<void()>>> on_stop;
};

AsyncCore::AsyncCore(uv_loop_t* loop, ClientOptions options, net::Configuration configuration)
    : process_(net::process_id()), options_(std::move(options)), hosted_(loop, std::move(configuration)) {}

std::shared_ptr<AsyncCore> AsyncCore::start(uv_loop_t* loop, ClientOptions options,
                                            net::Configuration configuration) {
  const auto log = configuration.host.log;
  auto core = std::make_shared<AsyncCore>(loop, std::move(options), std::move(configuration));
  core->self_ = core;
  if (log) {
    for (const auto& line : warnings(core->options_)) log(LogLevel::warning, line);
  }
  core->hosted_.host().start();
  return core;
}

// ---- calls

expected<AsyncCall, Error> AsyncCore::acquire(std::string_view name, const Wanted& wanted,
                                              AcquireOptions options, AsyncClient::AcquireCallback done) {
  if (closing()) return unexpected<Error>(client_closed());
  auto lock_name = LockName::make(std::string(name));
  if (!lock_name) return unexpected<Error>(std::move(lock_name.error()));
  core::adapt_options(options, options_);
  if (auto why = refusal(options)) return unexpected<Error>(std::move(*why));
  auto sharing = core::sharing_of(wanted.shared, wanted.permits);
  if (!sharing) return unexpected<Error>(std::move(sharing.error()));

  auto lease = std::make_shared<AsyncLeaseState>(shared_from_this(), *lock_name);
  const auto waiting = std::make_shared<Waiting>(lease, std::move(done));
  client::LeaseEvents events = events_of(lease);
  auto answer = [this, waiting](expected<client::Granted, Error> result) {
    granted(waiting, std::move(result));
  };
  const auto& adopted = wanted.adopted;
  auto call = adopted ? client().adopt(*lock_name, adopted->token, client::to_fencing(adopted->fencing_token),
                                       options, std::move(answer), std::move(events))
                      : client().acquire(*lock_name, options, std::move(answer), std::move(events), *sharing);
  return begun(waiting, options.stop, std::move(call));
}

expected<AsyncCall, Error> AsyncCore::acquire_all(const std::vector<std::string>& names,
                                                  AcquireOptions options,
                                                  AsyncClient::AcquireAllCallback done) {
  if (closing()) return unexpected<Error>(client_closed());
  auto distinct = core::distinct_names(names);
  if (!distinct) return unexpected<Error>(std::move(distinct.error()));
  std::vector<std::string> kept;
  for (const LockName& name : *distinct) kept.push_back(name.str());
  const std::string first = kept.front();
  const bool one = kept.size() == 1;
  const auto tokens = std::make_shared<std::vector<Token>>();
  auto wrapped = [kept = std::move(kept), tokens,
                  done = std::move(done)](expected<AsyncLease, Error> lease) mutable {
    if (!lease) return done(unexpected<Error>(std::move(lease.error())));
    if (tokens->empty()) tokens->push_back(lease->token());
    done(AsyncMultiLease(std::move(*lease), std::move(kept), std::move(*tokens)));
  };
  if (one) return acquire(first, {}, std::move(options), std::move(wrapped));
  core::adapt_options(options, options_);
  if (auto why = refusal(options)) return unexpected<Error>(std::move(*why));

  auto lease = std::make_shared<AsyncLeaseState>(shared_from_this(), distinct->front());
  const auto waiting = std::make_shared<Waiting>(lease, std::move(wrapped));
  auto answer = [this, waiting, tokens](expected<client::MultiGranted, Error> result) {
    if (!result) return granted(waiting, unexpected<Error>(std::move(result.error())));
    *tokens = std::move(result->tokens);
    granted(waiting, client::Granted{result->call, tokens->front(), result->valid_until, result->fencing,
                                     std::move(result->nodes)});
  };
  return begun(waiting, options.stop,
               client().acquire_all(std::move(*distinct), options, std::move(answer), events_of(lease)));
}

std::optional<Error> AsyncCore::refusal(const AcquireOptions& options) const {
  if (auto fault = validate(options, options_)) return fault;
  if (options.stop.stop_requested())
    return Error{ErrorCode::cancelled, "a stop was requested before the call started", {}, {}};
  return std::nullopt;
}

client::LeaseEvents AsyncCore::events_of(const std::shared_ptr<AsyncLeaseState>& lease) {
  client::LeaseEvents events;
  events.keys = {lease, &lease->keys};
  events.extended = [lease](core::Instant until) { lease->valid_until = until; };
  events.lost = [this, lease](const Error&) {
    // The holder may have released the lease earlier in this loop iteration. Then do not report the loss.
    if (held_.erase(lease.get()) != 0) lease->end();
  };
  return events;
}

expected<AsyncCall, Error> AsyncCore::begun(const std::shared_ptr<Waiting>& waiting,
                                            const std::stop_token& stop,
                                            expected<client::CallId, Error> call) {
  if (!call) return unexpected<Error>(std::move(call.error()));
  const AsyncCall id{call->slot, call->generation};
  if (stop.stop_possible()) waiting->on_stop.emplace(stop, [this, id] { cancel(id); });
  return id;
}

void AsyncCore::granted(const std::shared_ptr<Waiting>& waiting, expected<client::Granted, Error> result) {
  waiting->on_stop.reset();
  const auto done = std::exchange(waiting->done, nullptr);
  const auto lease = std::exchange(waiting->lease, nullptr);
  if (!result) return done(unexpected<Error>(std::move(result.error())));
  lease->call = result->call;
  lease->token = result->token;
  lease->fencing = client::from_fencing(result->fencing);
  lease->reports = std::move(result->nodes);
  lease->valid_until = result->valid_until;
  // If another callback in this loop iteration has closed the client, the new lease ends at once.
  if (closing_) {
    lease->end();
  } else {
    held_.insert(lease.get());
  }
  done(AsyncLease(lease));
}

void AsyncCore::cancel(AsyncCall call) {
  if (!closing()) client().cancel({call.slot, call.generation});
}

expected<void, Error> AsyncCore::extend(const std::shared_ptr<AsyncLeaseState>& lease,
                                        std::optional<std::chrono::milliseconds> ttl,
                                        AsyncLease::ExtendCallback done) {
  if (closing()) return unexpected<Error>(client_closed());
  if (ttl) {
    AcquireOptions options;
    options.ttl = *ttl;
    if (auto fault = validate(options, options_)) return unexpected<Error>(std::move(*fault));
  }
  return client().extend(
      lease->call, ttl, [lease, done = std::move(done)](expected<core::Instant, Error> until) {
        // The nodes have extended the lease, but the client may have been closed since.
        // Then the lease is lost.
        if (until && lease->over) until = unexpected<Error>(Error{ErrorCode::lost, "", {}, {}});
        if (!until) return done(unexpected<Error>(std::move(until.error())));
        lease->valid_until = *until;
        done(std::chrono::floor<core::Millis>(core::remaining(*until, net::read_clocks())));
      });
}

void AsyncCore::release(AsyncLeaseState& lease, AsyncLease::ReleaseCallback done) {
  held_.erase(&lease);
  client().release(lease.call, until_released(std::move(done)), lease.frees_at_once);
}

expected<void, Error> AsyncCore::release(std::string_view name, Token token,
                                         AsyncLease::ReleaseCallback done) {
  if (closing()) return unexpected<Error>(client_closed());
  auto lock_name = LockName::make(std::string(name));
  if (!lock_name) return unexpected<Error>(std::move(lock_name.error()));
  client().release_by_token(std::move(*lock_name), token, until_released(std::move(done)));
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
  held_.erase(&lease);
  client().detach(lease.call);
}

// ---- the end

// Ends all leases first, so that their holders learn of the loss. Then ends the client, in the steps that
// lock/net/hosted_client.h lists.
void AsyncCore::shut_down() {
  if (closing()) return;
  closing_ = true;
  while (!held_.empty()) {
    AsyncLeaseState* const lease = *held_.begin();
    held_.erase(held_.begin());
    lease->end();
  }
  hosted_.drain({.unanswered =
                     [this] {
                       for (const auto& [number, done] : std::exchange(releasing_, {}))
                         done(Released::unknown);
                     },
                 .closed = [this] { self_.reset(); }});
}

}  // namespace redlock::detail
