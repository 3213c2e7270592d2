// The data of one request for a lock, and of the lease that it won: the state machine (lock/core/session.h),
// the holder's callbacks, and the error messages of the nodes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lock/client/calls/call.h"
#include "lock/client/flow/backlog.h"
#include "lock/client/interface/reports.h"
#include "lock/client/interface/types.h"
#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/session.h"
#include "lock/core/vote/validity.h"

namespace redlock::client {

struct SessionSlot {
  core::Session session;
  std::string key;  // the prefix and the lock's name
  // The generation in the tags of the session's requests. That of the slot grows whenever the lease passes to
  // another caller, so that the former holder's id finds nothing.
  std::uint32_t tag_generation = 0;
  Messages messages;
  std::unique_ptr<const Error> fault;  // set if a fault ended the attempt before the current one
  bool awaits_hand_over = false;       // the request waits in the nodes' queues
  KeySpec keys;
  Backlog::Item item;           // throttled if its next attempt or heartbeat waits for the send window
  Call* call = nullptr;         // whom the request serves; null once it has been answered
  LocalQueue* queue = nullptr;  // set while no other session of this client may ask for the lock

  struct Holder {
    std::uint64_t order = 0;  // of its call, like `part`
    PartId part;
    // The id under which the holder knows the lease. None for a part, until its call has all its locks.
    std::optional<CallId> known_as;
    LeaseEvents events;
    ExtendCallback extended;
    ReleaseCallback released;
    ReleaseWait release_wait = ReleaseWait::result;
    // The holder has called detach(), so the keys must stay on the nodes. The slot is freed at the end of the
    // loop iteration.
    bool detached = false;
    std::optional<core::Instant> removes_until;  // if the lease ends later, its keys are left to expire
    bool clock_failed = false;       // the lease was given up because this machine's clock fell behind
    core::Round failed_extension{};  // the last extension whose failure was reported; avoids a second report
  };
  Holder holder;

  // What the nodes are told about the holder (holder_notes.h).
  struct Note {
    std::string text;            // AcquireOptions::note
    std::string value;           // AcquireOptions::value
    std::string identity;        // empty: ClientConfig::holder
    core::Micros granted_at{0};  // on CLOCK_BOOTTIME
    core::Micros stored_at{0};   // on the same clock; 0: never
    core::NodeSet stored_on{};
    core::Fencing stored_fencing = core::kNoFencing;
  };
  Note note;

  [[nodiscard]] std::string_view prefix(const ClientConfig& config) const {
    return keys.is_own ? core::kOwnKeys : config.prefix;
  }
  [[nodiscard]] bool holds() const { return session.phase() == core::Session::Phase::held; }

  // Call this when a lease ends, before removing its keys. Returns false if the keys must stay, because the
  // holder has detached the lease. After it has returned true, a detach on another thread reports no validity
  // (KeyFate).
  [[nodiscard]] bool begin_removal() const {
    return !holder.detached && (!holder.events.keys || holder.events.keys->begin_removal());
  }

  // Whether the holder of a lost lease may still rely on its keys (lost_keys.h). Not if somebody has deleted
  // them, as `break --now` does: the extension that noticed it has set them again, but the lock must be free.
  [[nodiscard]] bool is_still_promised(core::Instant now) const {
    return holder.known_as && core::remaining(session.valid_until(), now) > core::kSignalMargin &&
           !session.has_vanished();
  }

  // Resets what the next session may not set. Keeps the memory that the texts have allocated.
  void recycle() {
    messages.clear();
    fault.reset();
    awaits_hand_over = false;
    queue = nullptr;
    holder = {};
    note.identity.clear();
    note.stored_at = core::Micros{0};
  }
};

}  // namespace redlock::client
