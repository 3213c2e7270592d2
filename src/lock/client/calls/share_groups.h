// Lets the readers or permit callers of a local queue ask for their shares together, once one of them has got
// its own (docs/internals/waiting.md, "The local queue"). The others are *joiners*: each makes one attempt
// with a session of its own, and waits on in the queue if that is refused.
#pragma once

#include <cstdint>

#include "lock/client/calls/local_queues.h"
#include "lock/client/calls/sessions.h"
#include "lock/client/context/context.h"

namespace redlock::client {

class ShareGroups {
 public:
  ShareGroups(Context& context, Sessions& sessions, LocalQueues& queues)
      : context_(context), sessions_(sessions), queues_(queues) {}

  // Call this when a joiner has won, before its call is answered.
  static void keep_order_of_permits(SessionEntry& won);
  // Call this after a call of the queue has got a share. Calls up to `last_order` may follow it.
  void on_granted(LocalQueue& queue, const SessionSlot& share, std::uint64_t last_order, core::Instant now);
  static void on_joiner_failed(SessionSlot& joiner, core::Instant now);

 private:
  void gather_readers(LocalQueue& queue, const SessionSlot& first, std::uint64_t last_order);
  void gather_permits(LocalQueue& queue, const SessionSlot& first, std::uint64_t last_order);
  void admit_joiners(CallId id);

  Context& context_;
  Sessions& sessions_;
  LocalQueues& queues_;
};

}  // namespace redlock::client
