#include "lock/client/calls/adoptions.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "lock/core/base/ttl.h"
#include "lock/core/vote/grant.h"
#include "lock/core/vote/validity.h"

namespace redlock::client {
namespace {

// A detached lease may overtake the requests with which its last adopter frees the adoption lock. So the next
// one waits this long, plus a few round trips.
constexpr core::Millis kDetachDelay{250};
constexpr int kDetachRoundTrips = 4;

// All versions must compute the same name. It may appear in logs, so it must not reveal the token.
LockName adoption_lock_of(Token token) {
  return *LockName::make("adoption:" + std::to_string(token.high * 0x9E3779B97F4A7C15U + token.low));
}

// Redis names the key or "keys" in its error, but not if the user lacks a command.
bool lacks_key_permission(const Error& why) {
  return why.code == ErrorCode::denied && std::ranges::any_of(why.nodes, [](const NodeReport& node) {
           return node.cause == Cause::permission && node.text.find(" key") != std::string::npos;
         });
}

}  // namespace

Adoptions::Adoption* Adoptions::find(CallId id) {
  auto* entry = adoptions_.find(id.slot ^ kAdoption, id.generation);
  return entry != nullptr ? &entry->value : nullptr;
}

LeaseEvents Adoptions::events_for(CallId id) {
  return {[this, id](core::Instant) { on_new_end(id); },
          [this, id](Error why) { on_lost(id, std::move(why)); }};
}

void Adoptions::allow_removal(CallId session, std::optional<core::Instant> until) {
  if (SessionEntry* entry = sessions_.find(session)) entry->value.holder.removes_until = until;
}

// ---- until the lease is granted --------------------------------------------------------------------------

expected<CallId, Error> Adoptions::adopt(const core::LockRequest& request, AcquireCallback done,
                                         LeaseEvents events) {
  scheduler_.begin_later([this, token = request.adopted->token] { extensions_.stop_restoring(token); });
  auto& entry = adoptions_.add();
  const CallId id{entry.slot | kAdoption, entry.generation};
  Adoption& adoption = entry.value;
  adoption.request = request;
  adoption.done = std::move(done);
  adoption.events = std::move(events);
  adoption.began = scheduler_.now();
  const auto asked = ask_for_lock(id, core::Millis{0});
  REDLOCK_ASSERT(asked.has_value());  // a try has no other refusals
  return id;
}

expected<void, Error> Adoptions::ask_for_lock(CallId id, core::Millis wait) {
  Adoption& adoption = *find(id);
  core::LockRequest request{adoption_lock_of(adoption.request->adopted->token)};
  AcquireOptions& options = request.options;
  options.ttl = core::ttl_of(adoption.request->options);
  options.watchdog = adoption.request->options.watchdog;
  options.try_timeout = std::chrono::ceil<core::Millis>(core::wait_basis(core::ttl_of(options)) / 2);
  options.wait = std::min(wait, *options.try_timeout);
  // The keys of the adoption lock must outlast those of the lease.
  const KeySpec keys{.is_own = true, .extra_ttl = core::max_key_lifetime(context_.config.max_ttl)};
  if (auto why = admission_.refusal(request)) return unexpected<Error>(std::move(*why));
  auto call = admission_.acquire(
      request, [this, id](expected<Granted, Error> result) { on_lock(id, std::move(result)); },
      events_for(id), {.order = admission_.next_order(), .is_urgent = true, .keys = keys});
  if (!call) return unexpected<Error>(std::move(call.error()));
  adoption.lock = *call;
  return {};
}

// The adoption lock is extended along with the lease's first round, which gives its keys their longer TTL.
void Adoptions::on_lock(CallId id, expected<Granted, Error> result) {
  Adoption* const adoption = find(id);
  if (adoption == nullptr) return result ? admission_.give_up(result->call) : void();
  if (!result) return on_lock_refused(id, std::move(result.error()));
  adoption->lock = result->call;
  adoption->rounds = 2;
  LeaseEvents events = events_for(id);
  events.watchdog = adoption->events.watchdog;
  events.keys = adoption->events.keys;
  auto call = admission_.adopt(
      *adoption->request, [this, id](expected<Granted, Error> lease) { on_lease(id, std::move(lease)); },
      std::move(events));
  if (!call) return fail(id, std::move(call.error()));
  adoption->lease = *call;
  const auto begun =
      sessions_.extend(adoption->lock, std::nullopt, [this, id](expected<core::Instant, Error> end) {
        if (has(id)) end ? conclude(id) : on_lost(id, std::move(end.error()));
      });
  REDLOCK_ASSERT(begun.has_value());  // a closed client would have refused the call
}

void Adoptions::on_lock_refused(CallId id, Error why) {
  Adoption& adoption = *find(id);
  if (lacks_key_permission(why))
    why.detail = "adopting a lease needs an adoption lock; add ~redlock:adoption:* to the user's permissions";
  if (why.code != ErrorCode::contended) return fail(id, std::move(why));
  if (std::exchange(adoption.has_waited, true))
    return fail(id, core::error(ErrorCode::lost, "another caller has already adopted this lease"));
  const auto round_trip = std::chrono::ceil<core::Millis>(core::elapsed(adoption.began, scheduler_.now()));
  if (auto asked = ask_for_lock(id, kDetachDelay + kDetachRoundTrips * round_trip); !asked)
    fail(id, std::move(asked.error()));
}

// An adoption that fails leaves the lease to the next one, so its keys must stay until the grant.
void Adoptions::on_lease(CallId id, expected<Granted, Error> result) {
  if (result) allow_removal(result->call, scheduler_.now());
  Adoption* const adoption = find(id);
  if (adoption == nullptr) return result ? admission_.give_up(result->call) : void();
  if (!result) return fail(id, std::move(result.error()));
  adoption->lease = result->call;
  adoption->grant = std::move(*result);
  conclude(id);
}

void Adoptions::conclude(CallId id) {
  Adoption& adoption = *find(id);
  if (--adoption.rounds > 0) return;
  const core::Instant now = scheduler_.now();
  const core::Millis least = adoption.request->options.min_validity;
  if (!update_end(adoption) || !core::lasts_long_enough(adoption.grant.valid_until, least, now))
    return fail(id, core::error(ErrorCode::too_slow));
  allow_removal(adoption.lock, now);
  sessions_.find(adoption.lease)->value.holder.known_as = id;
  adoption.grant.call = id;
  adoption.grant.is_adopted = true;
  std::exchange(adoption.done, nullptr)(adoption.grant);
}

void Adoptions::cancel(CallId id) {
  scheduler_.begin_later([this, id] {
    if (has(id) && find(id)->done) fail(id, core::error(ErrorCode::cancelled));
  });
}

void Adoptions::fail(CallId id, Error why) {
  Adoption& adoption = *find(id);
  admission_.cancel(adoption.lock);
  admission_.cancel(adoption.lease);
  allow_removal(adoption.lease, scheduler_.now());
  scheduler_.answer(adoption.done, unexpected<Error>(std::move(why)));
  admission_.give_up(end(id));
}

// ---- while the lease is held -----------------------------------------------------------------------------

// Returns false if one of the sessions has ended. The keys of the adoption lock outlast its validity by
// max_ttl, half of which is left for a removal to arrive.
bool Adoptions::update_end(Adoption& adoption) {
  const SessionSlot* const lock = sessions_.held(adoption.lock);
  const SessionSlot* const lease = sessions_.held(adoption.lease);
  if (lock == nullptr || lease == nullptr) return false;
  const core::Instant locked_until = lock->session.valid_until();
  adoption.grant.valid_until = core::within_both(locked_until, lease->session.valid_until());
  allow_removal(adoption.lease, locked_until + core::Micros{context_.config.max_ttl} / 2);
  return true;
}

void Adoptions::on_new_end(CallId id) {
  Adoption* const adoption = find(id);
  if (adoption == nullptr || adoption->done) return;
  const core::Instant before = adoption->grant.valid_until;
  if (update_end(*adoption) && adoption->grant.valid_until != before && adoption->events.extended)
    adoption->events.extended(adoption->grant.valid_until);
}

expected<void, Error> Adoptions::extend(CallId id, std::optional<core::Millis> ttl, ExtendCallback done) {
  Adoption& adoption = *find(id);
  if (adoption.rounds > 0)
    return core::failure(ErrorCode::overloaded, "this lease is already being extended");
  for (const CallId session : {adoption.lease, adoption.lock}) {
    auto begun = sessions_.extend(session, ttl, [this, id](expected<core::Instant, Error> result) {
      on_extended(id, std::move(result));
    });
    if (!begun) return begun;
  }
  adoption.rounds = 2;
  adoption.extended = std::move(done);
  return {};
}

void Adoptions::on_extended(CallId id, expected<core::Instant, Error> result) {
  on_new_end(id);
  Adoption* const adoption = find(id);
  if (adoption == nullptr) return;
  if (!result) adoption->error = std::move(result.error());
  if (--adoption->rounds > 0) return;
  result = adoption->grant.valid_until;
  if (auto error = std::exchange(adoption->error, std::nullopt))
    result = unexpected<Error>(std::move(*error));
  std::exchange(adoption->extended, nullptr)(std::move(result));
}

void Adoptions::on_lost(CallId id, Error why) {
  Adoption* const adoption = find(id);
  if (adoption == nullptr) return;
  if (adoption->done) {
    if (why.code == ErrorCode::lost) why.code = ErrorCode::too_slow;  // the lease may still be valid
    return fail(id, std::move(why));
  }
  // If the holder has just detached the lease on another thread, detach() follows.
  if (adoption->events.keys && !adoption->events.keys->begin_removal()) return;
  const auto lost = std::move(adoption->events.lost);
  sessions_.lose(end(id));
  if (lost) lost(std::move(why));
}

CallId Adoptions::detach(CallId id, ReleaseCallback done) {
  const Adoption& adoption = *find(id);
  if (sessions_.held(adoption.lease) != nullptr) allow_removal(adoption.lock, std::nullopt);
  sessions_.release(adoption.lock, std::move(done), true, TokenIs::revealed, ReleaseWait::node_timeout);
  return end(id);
}

CallId Adoptions::end(CallId id) {
  Adoption& adoption = *find(id);
  const CallId lease = adoption.lease;
  sessions_.release(adoption.lock, nullptr, true);
  scheduler_.answer(adoption.extended, core::failure(ErrorCode::lost));
  adoptions_.remove(adoptions_.at(id.slot ^ kAdoption));
  return lease;
}

void Adoptions::close() {
  scheduler_.begin_later([this] {
    adoptions_.each([this](const auto& entry) {
      const CallId id{entry.slot | kAdoption, entry.generation};
      entry.value.done ? fail(id, core::error(ErrorCode::closed)) : admission_.give_up(end(id));
    });
  });
}

}  // namespace redlock::client
