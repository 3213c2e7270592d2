#include "lock/client/calls/holder_notes.h"

namespace redlock::client {

void HolderNotes::on_attempt(SessionSlot& slot, core::Instant now) {
  if (slot.note.value.empty()) return;
  slot.note.granted_at = now.boot;
  store(slot, now, core::holder_note_ttl(slot.session.setup().ttl));
}

void HolderNotes::on_granted(SessionSlot& slot, core::Instant now) {
  if (is_everywhere(slot) || slot.keys.is_own) return;
  // A note with a value uses up no early note. Without either, on_attempt() stores nothing.
  if (!slot.note.value.empty() || early_ == config_.early_notes) return on_attempt(slot, now);
  ++early_;
  store(slot, now, core::holder_note_ttl(slot.session.setup().ttl));
}

void HolderNotes::on_fenced(SessionSlot& slot, core::Instant now) {
  if (slot.note.stored_at == core::Micros{0} || slot.note.stored_fencing == slot.session.fencing()) return;
  store(slot, now, core::holder_note_ttl(slot.session.setup().ttl));
}

void HolderNotes::on_extended(SessionSlot& slot, core::Instant now) {
  const core::Millis ttl = core::holder_note_ttl(slot.session.setup().ttl);
  // `ttl` is at least twice the lease's TTL, so two thirds of it outlast this extension.
  const bool lasts = is_everywhere(slot) && now.boot - slot.note.stored_at < ttl / 3;
  if (lasts && slot.note.value.empty()) return on_fenced(slot, now);
  store(slot, now, ttl);
}

void HolderNotes::name_holder(SessionSlot& slot, core::Instant now, const std::string& identity) {
  slot.note.identity = identity;
  if (slot.note.stored_at != core::Micros{0})
    store(slot, now, core::holder_note_ttl(slot.session.setup().ttl));
}

void HolderNotes::on_ended(SessionSlot& slot) {
  if (slot.note.stored_at == core::Micros{0}) return;
  slot.note.stored_at = core::Micros{0};
  remove(slot.session.token());
}

void HolderNotes::prolong(Token token, core::Millis ttl) {
  send({token, {}, core::holder_note_ttl(ttl)});  // without a text, only the TTL changes
}

void HolderNotes::remove(Token token) {
  send({token, {}, core::Millis{0}});  // a TTL of 0 deletes the note
}

void HolderNotes::store(SessionSlot& slot, core::Instant now, core::Millis ttl) {
  if (config_.holder.empty() || slot.keys.is_own) return;
  slot.note.stored_at = now.boot;
  slot.note.stored_on = context_.states.connected();
  slot.note.stored_fencing = slot.holds() ? slot.session.fencing() : core::kNoFencing;
  // Readers need the time of the grant on the wall clock, but the slot has it on CLOCK_BOOTTIME.
  const core::Micros since = context_.host.wall() - (now.boot - slot.note.granted_at);
  const std::string& holder = slot.note.identity.empty() ? config_.holder : slot.note.identity;
  const std::string text =
      core::holder_text(holder, since, slot.note.text, slot.note.value, slot.note.stored_fencing);
  send({slot.session.token(), text, ttl});
}

// Whether the note was sent to every node that is connected now. It may still have been lost.
bool HolderNotes::is_everywhere(const SessionSlot& slot) const {
  return slot.note.stored_at != core::Micros{0} &&
         (context_.states.connected() - slot.note.stored_on).empty();
}

void HolderNotes::send(const core::HolderNote& note) {
  if (config_.holder.empty()) return;
  context_.states.connected().each([&](core::Node node) { context_.host.link(node).note_holder(note); });
}

}  // namespace redlock::client
