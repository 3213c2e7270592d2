// Extends locks for callers that know only the token. Either another process holds the lock, or this client
// has just detached the lease. Each extension sends one request to every node. It does not restore keys that
// a node has lost, and does not create a lease.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "lock/client/interface/host.h"
#include "lock/client/interface/types.h"
#include "lock/client/loop/scheduler.h"
#include "lock/client/loop/slots.h"
#include "lock/client/nodes/reporter.h"
#include "lock/client/nodes/request_sender.h"
#include "lock/core/lease/extend.h"
#include "lock/core/messages/action.h"

namespace redlock::client {

class TokenExtensions {
 public:
  TokenExtensions(Scheduler& scheduler, const RequestSender& requests, const Reporter& reporter)
      : scheduler_(scheduler), requests_(requests), reporter_(reporter) {}

  // Extends the lock once. The callback may be empty.
  void start(const std::string& key, Token token, core::Millis ttl, TokenExtendCallback done);

  void on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text);
  void on_timer(std::uint32_t slot);

  [[nodiscard]] bool empty() const { return slots_.size() == 0; }

 private:
  struct Slot {
    core::Extend extend;
    TokenExtendCallback done;
    Messages messages;
  };
  using Entry = Slots<Slot>::Entry;

  void end_if_decided(Entry& entry);

  Scheduler& scheduler_;
  const RequestSender& requests_;
  const Reporter& reporter_;
  Slots<Slot> slots_;
  core::Actions actions_;  // the actions of the current step
};

}  // namespace redlock::client
