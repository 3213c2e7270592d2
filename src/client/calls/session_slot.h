// The data of one call for a lock, and of the lease that it won: the state machine (core/session.h), the
// user's callbacks, and the error messages of the nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/interface/reports.h"
#include "client/interface/types.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/session.h"

namespace redlock::client {

// Identifies a *part*: one of several locks that a call takes together (multi_calls.h).
struct PartId {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;  // 0: identifies nothing
};

struct SessionSlot {
  core::Session session;
  std::string key;  // the prefix and the lock's name
  AcquireCallback acquired;
  LeaseEvents events;
  ExtendCallback extended;
  Messages messages;
  std::optional<core::Instant> give_up_at;
  bool awaits_hand_over = false;   // the call has entries in the nodes' wait queues
  bool nodes_failed = false;       // for a `patient` call (client.h): nodes were missing at its last deadline
  std::uint64_t order = 0;         // calls that began earlier have smaller numbers
  bool hands_on = false;           // the release may hand the lock to another call of this client
  bool detached = false;           // the holder has called detach(), which runs at the end of the iteration
  bool for_poller = false;         // its tokens are marked; see core/messages/value.h
  PartId part;                     // set if this is one of several locks that a call takes together
  std::string note;                // AcquireOptions::note
  std::string value;               // AcquireOptions::value
  core::Micros granted_at{0};      // on CLOCK_BOOTTIME
  core::Micros noted_at{0};        // when holder_notes.h last stored the note about the holder; 0: never
  core::NodeSet noted_on{};        // the nodes that were connected then
  core::Round failed_extension{};  // the latest extension whose failure was reported

  // Call this when a lease ends. Returns false if its holder has detached it, and so relies on the keys.
  [[nodiscard]] bool begin_removal() const {
    return !detached && (!events.keys || events.keys->begin_removal());
  }

  // Resets the slot for the next call, which sets `session` and `key` again. Keeps the memory that the texts have
  // allocated.
  void recycle() {
    acquired = nullptr;
    events = {};
    extended = nullptr;
    messages.clear();
    give_up_at.reset();
    awaits_hand_over = false;
    nodes_failed = false;
    hands_on = false;
    detached = false;
    for_poller = false;
    part = {};
    note.clear();
    value.clear();
    noted_at = core::Micros{0};
    failed_extension = {};
  }
};

}  // namespace redlock::client
