// The data of one call for a lock, and of the lease that it won: the state machine (lock/core/session.h), the
// user's callbacks, and the error messages of the nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "lock/client/interface/reports.h"
#include "lock/client/interface/types.h"
#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
#include "lock/core/session.h"

namespace redlock::client {

// Identifies a *part*: one of several locks that a call takes together (multi_calls.h).
struct PartId {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;  // 0: identifies nothing
};

struct SessionSlot {
  core::Session session;
  std::string key;  // the prefix and the lock's name
  // The generation in the tags of the session's requests. That of the slot grows whenever the lease passes to
  // another caller, so that the former holder's id finds nothing.
  std::uint32_t tag_generation = 0;
  AcquireCallback acquired;
  LeaseEvents events;
  ExtendCallback extended;
  ReleaseCallback released;
  Messages messages;
  std::optional<core::Instant> give_up_at;
  bool awaits_hand_over = false;  // the call waits in the nodes' queues
  // Only for a `patient` call (Client::acquire()): nodes were missing or too slow when its deadline last
  // passed.
  bool nodes_failed = false;
  bool is_cancelled = false;  // by a call of cancel(), which takes effect at the end of the loop iteration
  std::uint64_t order = 0;    // calls that began earlier have smaller numbers
  // The lease is being released so that an earlier call of this client gets the lock (Admission::hand_on()).
  bool hands_on = false;
  // The holder has called detach(), so the keys must stay on the nodes. The slot is freed at the end of the
  // loop iteration.
  bool detached = false;
  // For the guest's cohorts (admission_guest.cpp): the call is first in the local queue but has not started,
  // and the cohort of the lease before it.
  bool is_held_back = false;
  std::optional<core::Cohort> guest_cohort;
  std::uint32_t token_prefix = 0;  // see Client::set_token_prefix()
  bool clock_failed = false;       // the lease was given up because this machine's clock fell behind
  PartId part;                     // set if this is one of several locks that a call takes together
  std::string note;                // AcquireOptions::note
  std::string value;               // AcquireOptions::value
  core::Micros granted_at{0};      // when the lock was granted, on CLOCK_BOOTTIME
  core::Micros noted_at{0};        // when the holder note was last stored, on the same clock; 0: never
  core::NodeSet noted_on{};        // the nodes to which that note was sent
  core::Round failed_extension{};  // the last extension whose failure was reported; avoids a second report

  [[nodiscard]] bool is_part() const { return part.generation != 0; }

  // Call this when a lease ends, before removing its keys. Returns false if the keys must stay, because the
  // holder has detached the lease. After it has returned true, a detach on another thread reports no validity
  // (KeyFate).
  [[nodiscard]] bool begin_removal() const {
    return !detached && (!events.keys || events.keys->begin_removal());
  }

  // Resets the slot for the next call, which sets `session` and `key` again. Keeps the memory that the texts
  // have allocated.
  void recycle() {
    acquired = nullptr;
    clock_failed = false;
    events = {};
    extended = nullptr;
    released = nullptr;
    messages.clear();
    give_up_at.reset();
    awaits_hand_over = false;
    nodes_failed = false;
    is_cancelled = false;
    hands_on = false;
    detached = false;
    is_held_back = false;
    guest_cohort.reset();
    token_prefix = 0;
    part = {};
    note.clear();
    value.clear();
    noted_at = core::Micros{0};
    failed_extension = {};
  }
};

}  // namespace redlock::client
