// Accepts the calls for locks, and starts them. While the send window is full, a call stays a ticket
// (calls/ticket.h) in the backlog. A second call for the same name starts that ticket, so the calls for
// one lock keep their order. Their local queue then waits in the backlog instead.
#pragma once

#include <memory>
#include <optional>

#include "lock/client/calls/adoptions.h"
#include "lock/client/calls/ticket.h"
#include "lock/client/loop/name_index.h"
#include "lock/client/multi/multi_calls.h"
#include "lock/client/observe/observed_calls.h"

namespace redlock::client {

class Entrance {
 public:
  Entrance(Context& context, Admission& admission, Adoptions& adoptions, MultiCalls& multi,
           std::optional<ObservedCalls>& observed)
      : context_(context), admission_(admission), adoptions_(adoptions), multi_(multi), observed_(observed) {}

  // ---- calls; client.h describes them
  expected<CallId, Error> acquire(const core::LockRequest& request, AcquireCallback done, LeaseEvents events);
  expected<CallId, Error> submit(std::unique_ptr<Ticket>& ticket);
  void cancel(CallId call);
  void close();

  // ---- a ticket has left the backlog
  void resume(std::uint32_t slot);
  // Returns false if the call goes on.
  bool expire(std::uint32_t slot);

  [[nodiscard]] bool empty() const { return tickets_.size() == 0; }

 private:
  [[nodiscard]] expected<Receipt, Error> accept(const core::LockRequest& request);
  [[nodiscard]] bool must_wait(const core::LockRequest& request);
  [[nodiscard]] bool is_new(HashedName name) const {
    return by_name_.find(name) == nullptr && !admission_.has_queue(name);
  }
  [[nodiscard]] CallId keep(std::unique_ptr<Ticket> ticket);
  [[nodiscard]] CallId throttle(std::unique_ptr<Ticket> ticket);
  void unthrottle(Ticket& ticket);
  expected<CallId, Error> start(const core::LockRequest& request, Receipt receipt, AcquireCallback done,
                                LeaseEvents events);
  expected<CallId, Error> start(Ticket& ticket, const core::LockRequest& request);
  void refuse(Ticket& ticket, Error why);
  void finish(Ticket& ticket, expected<Granted, Error>&& result);

  Context& context_;
  Admission& admission_;
  Adoptions& adoptions_;
  MultiCalls& multi_;
  std::optional<ObservedCalls>& observed_;
  Slots<std::unique_ptr<Ticket>> tickets_;  // until they are answered
  NameIndex<Ticket> by_name_;               // the throttled ones that are for one lock
};

}  // namespace redlock::client
