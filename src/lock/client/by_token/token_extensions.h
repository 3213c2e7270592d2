// Extends locks for callers that know only the token. Either another process holds the lock, or this client
// has just detached the lease. Each extension sends one request to every node, and does not create a lease.
//
// That request sets no missing key, because the lease may be over. Once a majority has confirmed the lease, a
// second request restores the key on each node that has reported none (docs/internals/protocol.md, "Hold").
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "lock/client/context/context.h"
#include "lock/client/loop/slots.h"
#include "lock/core/lease/extend.h"
#include "lock/core/messages/action.h"

namespace redlock::client {

class TokenExtensions {
 public:
  explicit TokenExtensions(Context& context) : context_(context) {}

  // Extends the lock once. The callback may be empty.
  void start(const std::string& key, Token token, core::Millis ttl, TokenExtendCallback done);
  // Call this before the token is adopted or released. A key that was restored later could outlast its
  // removal.
  void stop_restoring(Token token);

  void on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text);
  void on_timer(std::uint32_t slot);

  [[nodiscard]] bool awaits(RequestTag tag) { return slots_.find(tag.slot, tag.generation) != nullptr; }
  [[nodiscard]] bool empty() const { return slots_.size() == 0; }

 private:
  struct Slot {
    std::string key;
    Token token;
    core::Extend extend;
    core::NodeSet unanswered;
    core::NodeSet restorable;  // the nodes whose key may still be restored
    bool is_detached = false;
    TokenExtendCallback done;
    Messages messages;
  };
  using Entry = Slots<Slot>::Entry;

  void send_actions(const Entry& entry);
  void advance(Entry& entry);
  void answer(Slot& slot);
  void restore(Entry& entry);

  Context& context_;
  Scheduler& scheduler_ = context_.scheduler;
  Slots<Slot> slots_;
  core::Actions actions_;  // the actions of the current step
};

}  // namespace redlock::client
