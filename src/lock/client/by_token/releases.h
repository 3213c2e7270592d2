// Removes the keys of tokens that are no longer needed, after a lease was released or an attempt failed. Each
// removal continues in the background until no node can have a key (lock/core/lease/release.h), even if the
// call that used the token has ended.
//
// Replies to earlier requests of that call may still arrive. They are passed to the removal, because they may
// show that there is nothing to remove on a node.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lock/client/context/context.h"
#include "lock/client/loop/slots.h"
#include "lock/core/lease/release.h"
#include "lock/core/messages/action.h"

namespace redlock::client {

class Releases {
 public:
  // The requests that may have left keys of the token. `acquired` names the session (the state machine of the
  // call), and its first round with this token.
  struct Origin {
    RequestTag acquired;
    std::optional<core::Round> raised;  // the round that raised fencing counters, if any; it left no key
  };

  explicit Releases(Context& context) : context_(context) {}

  // Removes the keys of a token. `clean` is the action by which the session asks for this. The nodes may then
  // hand the lock to any waiting client except `waiter`. `done` may be empty.
  void start(const Origin& origin, const std::string& key, const core::Action& clean, core::Waiter waiter,
             ReleaseCallback done, ReleaseWait wait);
  // Releases a lock for a caller that knows only the token.
  void start(const std::string& key, Token token, ReleaseCallback done);

  void on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text);
  // Handles a late reply to a request that was sent for a token before its removal began. The reply may show
  // that the node has no key to remove.
  void on_reply_to_origin(core::Node node, RequestTag tag, const core::Reply& reply);
  void on_node_up(core::Node node);
  void on_timer(std::uint32_t slot);

  [[nodiscard]] bool empty() const { return slots_.size() == 0; }
  // Whether a holder has released a lease before close(), and a blocking release would still be waiting.
  [[nodiscard]] bool awaits_results() const { return awaited_ > 0; }
  void close() { is_closed_ = true; }
  // How often a node has confirmed a removal.
  [[nodiscard]] std::uint64_t confirmed() const { return confirmed_; }

 private:
  struct Slot {
    core::Release release;
    Backlog::Item item;
    Origin origin;
    std::string key;
    ReleaseCallback done;
    ReleaseWait wait = ReleaseWait::result;
    core::Waiter waiter = core::kNobody;
    Messages messages;
    bool is_awaited = false;

    // Resets the slot for the next release. Keeps the memory that `key` and `messages` have allocated.
    void recycle() {
      origin = {};
      waiter = core::kNobody;
      done = nullptr;
      wait = ReleaseWait::result;
      messages.clear();
    }
  };
  using Entry = Slots<Slot>::Entry;
  // Identifies the release in `slots_` that removes the keys of a session.
  struct Successor {
    std::uint32_t slot = 0;
    std::uint32_t generation = 0;
  };

  void run(Entry& entry, core::Instant now, bool takes_room = false);
  void answer(Slot& slot, Released result);

  Context& context_;
  Scheduler& scheduler_ = context_.scheduler;
  Slots<Slot> slots_;
  std::vector<Successor> successors_;  // the latest release from each session, by the session's slot
  core::Actions actions_;              // the actions of the current step
  std::uint64_t confirmed_ = 0;
  std::size_t awaited_ = 0;
  bool is_closed_ = false;
};

}  // namespace redlock::client
