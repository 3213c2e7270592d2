// Stores the notes that tell other people who holds a lock (lock/core/messages/holder_note.h). It sends them
// only to nodes that are connected, and ignores the answers.
#pragma once

#include <string>

#include "lock/client/calls/session_slot.h"
#include "lock/client/context/context.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/holder_note.h"

namespace redlock::client {

class HolderNotes {
 public:
  explicit HolderNotes(const Context& context) : context_(context) {}

  // If the call has a value (AcquireOptions::value), stores the note together with the request for the lock.
  // So the value can be read as soon as the lock is held.
  void on_attempt(SessionSlot& slot, core::Instant now);
  // Stores the note if a connected node lacks it, and the call has a value or is within
  // ClientConfig::early_notes. The note is missing after a hand-over, because the call made no attempt, and
  // on nodes that connected after the attempt.
  void on_granted(SessionSlot& slot, core::Instant now);
  // Stores the note again if it was stored before the lease had its final fencing token.
  void on_fenced(SessionSlot& slot, core::Instant now);
  // Call this when a lease was extended. Stores the note of the lease, unless the stored one still lasts long
  // enough. A note with a value is stored each time: programs look for it, and a node may have lost it.
  void on_extended(SessionSlot& slot, core::Instant now);
  // Stores the note of a lease, so that it lasts for `ttl`. Call this when the holder gives up the lease, but
  // its lock stays on the nodes.
  void store(SessionSlot& slot, core::Instant now, core::Millis ttl);
  // Replaces the holder, also in a note that is stored already.
  void name_holder(SessionSlot& slot, core::Instant now, const std::string& identity);
  // Deletes the note of a lease that ends, if it has one.
  void on_ended(SessionSlot& slot);
  // Whether what the nodes store about the lease of `slot` is also right for `next`.
  [[nodiscard]] static bool also_describe(const SessionSlot& slot, const Call& next) {
    return slot.note.value == next.value &&
           (slot.note.stored_at == core::Micros{0} || slot.note.text == next.note);
  }

  // For callers that know only the token of a lock.
  void prolong(Token token, core::Millis ttl);
  void remove(Token token);

 private:
  [[nodiscard]] bool is_everywhere(const SessionSlot& slot) const;
  void send(const core::HolderNote& note);

  const Context& context_;
  const ClientConfig& config_ = context_.config;
  int early_ = 0;  // how many of ClientConfig::early_notes are used up
};

}  // namespace redlock::client
