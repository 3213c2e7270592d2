#include "lock/client/entrance.h"

#include <string>
#include <utility>

#include "lock/client/calls/wait_errors.h"

namespace redlock::client {
namespace {

// Returns an error if the call needs something that a database with lock=session cannot do.
std::optional<Error> refusal_of_session_locks(const core::LockRequest& request) {
  const char* const why =
      request.adopted ? "with lock=session, a lock cannot be transferred to another process"
      : request.sharing != core::Sharing::exclusive ? "lock=session does not support shared locks or permits"
      : request.options.min_hold > core::Millis{0}
          ? "lock=session releases locks when this process exits, so it cannot honor min_hold"
          : nullptr;
  if (why == nullptr) return std::nullopt;
  return core::error(ErrorCode::invalid, std::string(why) + "; use lock=table");
}

// For a caller that has already prepared its lease.
struct PlainTicket final : Ticket {
  using Ticket::Ticket;
  LeaseEvents start(const core::LockRequest& /*request*/) override { return std::move(events); }
  void answer(std::unique_ptr<Ticket> /*self*/, expected<Granted, Error>&& result) override {
    done(std::move(result));
  }

  AcquireCallback done;
  LeaseEvents events;
};

}  // namespace

expected<CallId, Error> Entrance::acquire(const core::LockRequest& request, AcquireCallback done,
                                          LeaseEvents events) {
  auto receipt = accept(request);
  if (!receipt) return unexpected<Error>(std::move(receipt.error()));
  if (!must_wait(request)) return start(request, *receipt, std::move(done), std::move(events));
  auto ticket = std::make_unique<PlainTicket>(core::LockRequest(request));
  ticket->receipt = *receipt;
  ticket->done = std::move(done);
  ticket->events = std::move(events);
  return throttle(std::move(ticket));
}

expected<CallId, Error> Entrance::submit(std::unique_ptr<Ticket>& ticket) {
  // Under overload, most calls only wait and time out. They need not even be unpacked.
  if (ticket->is_simple() && !observed_ && !context_.config.session_locks && !admission_.has_room()) {
    if (auto why = admission_.refusal(ticket->lock_name().text, ticket->is_excess))
      return unexpected<Error>(std::move(*why));
    ticket->receipt.order = admission_.next_order();
    if (is_new(ticket->lock_name())) return throttle(std::move(ticket));
  }
  const core::LockRequest request = ticket->request();
  auto receipt = accept(request);
  if (!receipt) return unexpected<Error>(std::move(receipt.error()));
  ticket->receipt = *receipt;
  if (must_wait(request)) return throttle(std::move(ticket));
  auto call = start(*ticket, request);
  return call ? keep(std::move(ticket)) : std::move(call);
}

expected<Receipt, Error> Entrance::accept(const core::LockRequest& request) {
  if (context_.config.session_locks)
    if (auto why = refusal_of_session_locks(request)) return unexpected<Error>(std::move(*why));
  const CallId record = observed_ ? observed_->begin(request.names(), request.options) : CallId{};
  auto why = admission_.refusal(request);
  if (!why) return Receipt{admission_.next_order(), record};
  if (observed_) observed_->refused(record, *why);
  return unexpected<Error>(std::move(*why));
}

// An adoption has no deadline but that of its adoption lock. A try may have to fail at once on silent nodes.
bool Entrance::must_wait(const core::LockRequest& request) {
  if (admission_.has_room() || request.adopted) return false;
  if (request.options.wait == core::Millis{0} && !context_.silent.empty()) return false;
  return !request.all.empty() || is_new(HashedName(request.name.str()));
}

CallId Entrance::keep(std::unique_ptr<Ticket> ticket) {
  auto& entry = tickets_.add();
  ticket->item.slot = entry.slot;
  entry.value = std::move(ticket);
  return {entry.slot | Ticket::kBit, entry.generation};
}

CallId Entrance::throttle(std::unique_ptr<Ticket> ticket) {
  if (!ticket->called_at) ticket->called_at = context_.scheduler.now();
  context_.backlog.add(ticket->item, ticket->fix_deadline(), ticket->receipt.order);
  if (!ticket->is_for_several()) by_name_.add(*ticket);
  context_.unstarted_calls += ticket->name_count();
  return keep(std::move(ticket));
}

void Entrance::unthrottle(Ticket& ticket) {
  context_.backlog.remove(ticket.item);
  if (!ticket.is_for_several()) by_name_.remove(ticket);
  context_.unstarted_calls -= ticket.name_count();
}

void Entrance::resume(std::uint32_t slot) {
  Ticket& ticket = *tickets_.at(slot).value;
  unthrottle(ticket);
  auto call = start(ticket, ticket.request());
  if (call) return;
  ticket.receipt.record = {};  // the observer knows
  refuse(ticket, std::move(call.error()));
}

bool Entrance::expire(std::uint32_t slot) {
  Ticket& ticket = *tickets_.at(slot).value;
  if (ticket.is_patient()) return resume(slot), false;
  unthrottle(ticket);
  Error why = never_sent();
  if (ticket.is_for_several())
    why.detail = core::detail_for_lock(std::string(ticket.lock_name().text), why.detail);
  refuse(ticket, std::move(why));
  return true;
}

expected<CallId, Error> Entrance::start(Ticket& ticket, const core::LockRequest& request) {
  const auto done = [this, &ticket](expected<Granted, Error> result) { finish(ticket, std::move(result)); };
  auto call = start(request, ticket.receipt, done, ticket.start(request));
  if (call) ticket.call = *call;
  return call;
}

expected<CallId, Error> Entrance::start(const core::LockRequest& request, Receipt receipt,
                                        AcquireCallback done, LeaseEvents events) {
  for (const LockName& name : request.names())
    if (const Ticket* earlier = by_name_.empty() ? nullptr : by_name_.find(HashedName(name.str())))
      resume(earlier->item.slot);
  if (observed_) {  // the callbacks report to it first
    done = observed_->watch(receipt.record, std::move(done));
    events = observed_->watch(receipt.record, std::move(events));
  }
  const CallSpec spec{.order = receipt.order, .keys = {.token_prefix = request.token_prefix}};
  auto call = request.adopted       ? adoptions_.adopt(request, std::move(done), std::move(events))
              : request.all.empty() ? admission_.acquire(request, std::move(done), std::move(events), spec)
                                    : multi_.acquire(request, std::move(done), std::move(events), spec.order);
  if (observed_ && !call) observed_->refused(receipt.record, call.error());
  return call;
}

void Entrance::cancel(CallId call) {
  if (const auto* entry = tickets_.find(call.slot ^ Ticket::kBit, call.generation)) {
    Ticket& ticket = *entry->value;
    if (!ticket.item.is_throttled()) return cancel(ticket.call);
    unthrottle(ticket);
    return refuse(ticket, core::error(ErrorCode::cancelled));
  }
  if (MultiCalls::is_multi(call)) return multi_.cancel(call);
  adoptions_.has(call) ? adoptions_.cancel(call) : admission_.cancel(call);
}

void Entrance::close() {
  tickets_.each([this](const auto& entry) {
    if (!entry.value->item.is_throttled()) return;
    unthrottle(*entry.value);
    refuse(*entry.value, core::error(ErrorCode::closed));
  });
}

void Entrance::refuse(Ticket& ticket, Error why) {
  context_.scheduler.wake_at_iteration_end();  // there may be no current event
  context_.scheduler.call_back([this, &ticket, why = std::move(why)]() mutable {
    if (ticket.receipt.record != CallId{}) observed_->refused(ticket.receipt.record, why);
    finish(ticket, unexpected<Error>(std::move(why)));
  });
}

void Entrance::finish(Ticket& ticket, expected<Granted, Error>&& result) {
  auto& entry = tickets_.at(ticket.item.slot);
  std::unique_ptr<Ticket> owned = std::move(entry.value);
  tickets_.remove(entry);
  ticket.ignore_stop();
  ticket.answer(std::move(owned), std::move(result));
}

}  // namespace redlock::client
