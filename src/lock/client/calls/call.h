// A caller that waits for a lock: what it wants, until when, and its callbacks.
#pragma once

#include <cstdint>
#include <string>

#include "lock/client/calls/call_spec.h"
#include "lock/client/flow/backlog.h"
#include "lock/client/interface/types.h"
#include "lock/client/loop/slots.h"

namespace redlock::client {

class LocalQueue;
struct SessionSlot;
using SessionEntry = Slots<SessionSlot>::Entry;

struct Call {
  std::uint32_t slot = 0;
  CallSpec spec;
  core::SessionSetup setup;
  core::Deadline deadline;           // that of `spec` at first
  core::Micros try_timeout{0};       // only for a try: how long it waits for late nodes
  bool may_wait_for_itself = false;  // it has no deadline, and its timer only causes a warning
  bool is_admitted = false;          // only if it does not wait: Admission::admit_tries() has seen it
  bool is_cancelled = false;         // by cancel(), which takes effect at the end of the loop iteration
  std::string note;                  // AcquireOptions::note
  std::string value;                 // AcquireOptions::value
  AcquireCallback done;
  LeaseEvents events;

  SessionEntry* session = nullptr;  // the session that asks the nodes for this call, if any
  LocalQueue* queue = nullptr;      // null for an adoption, and for a try that shares the lock
  Call* previous = nullptr;         // in that queue
  Call* following = nullptr;
  Backlog::Item item{Backlog::Item::Kind::call};  // only a try for a share is ever throttled by itself

  [[nodiscard]] bool may_be_passed_over() const { return spec.time_needed > core::Micros{0}; }
  [[nodiscard]] bool waits() const { return setup.mode == core::CallMode::wait; }
  [[nodiscard]] bool tries_for_share() const { return !waits() && setup.sharing != core::Sharing::exclusive; }

  // Resets what the next call may not set. Keeps the memory that the texts have allocated.
  void recycle() {
    is_admitted = is_cancelled = may_wait_for_itself = false;
    events = {};
    session = nullptr;
    queue = nullptr;
  }
};

}  // namespace redlock::client
