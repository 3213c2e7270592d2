#include "lock/client/by_token/token_extensions.h"

#include <optional>
#include <utility>

namespace redlock::client {

void TokenExtensions::start(const std::string& key, Token token, core::Millis ttl, TokenExtendCallback done) {
  Entry& entry = slots_.add();
  Slot& slot = entry.value;
  slot.key = key;
  slot.token = token;
  slot.is_detached = !done;
  slot.done = std::move(done);
  slot.unanswered = slot.restorable = core::NodeSet::first(context_.nodes);
  slot.extend = core::Extend(context_.nodes, token, ttl, std::nullopt, core::Round{1}, scheduler_.now(),
                             actions_, {.share = core::Share::any});
  send_actions(entry);
  advance(entry);
}

void TokenExtensions::stop_restoring(Token token) {
  slots_.each([token](Entry& entry) {
    if (entry.value.token == token) entry.value.restorable = {};
  });
}

void TokenExtensions::send_actions(const Entry& entry) {
  for (const core::Action& action : actions_)
    send(context_, action, entry.value.key, {entry.slot, entry.generation, {}, Machine::extension});
  actions_.clear();
}

void TokenExtensions::on_reply(core::Node node, RequestTag tag, const core::Reply& reply,
                               std::string_view text) {
  Entry* entry = slots_.find(tag.slot, tag.generation);
  if (entry == nullptr) return;
  note(entry->value.messages, node, reply, text);
  entry->value.unanswered.remove(node);
  // A voting node without the key may have seen the release by the next holder (L3).
  if (entry->value.is_detached && reply.cause == Cause::missing) entry->value.restorable.remove(node);
  entry->value.extend.on_reply(node, tag.round, reply, scheduler_.now());
  advance(*entry);
}

void TokenExtensions::on_timer(std::uint32_t slot) {
  slots_.each_at(slot, [&](Entry& entry) {
    entry.value.extend.on_wake(scheduler_.now());
    entry.value.extend.ask_again(scheduler_.now(), actions_);
    send_actions(entry);
    advance(entry);
  });
}

// The caller does not wait for the nodes outside the majority, but their replies may still show a missing
// key.
void TokenExtensions::advance(Entry& entry) {
  Slot& slot = entry.value;
  const core::Instant now = scheduler_.now();
  const auto wake_at = [&](core::Instant at) { scheduler_.set_timer({Machine::extension, entry.slot}, at); };
  // Without a callback, the lease was detached. Its next holder may release it at any time, so nothing is
  // repeated.
  if (slot.extend.outcome() == core::Extend::Outcome::pending)
    return wake_at(slot.done ? slot.extend.next_wake(now) : slot.extend.deadline(now));
  if (slot.done) answer(slot);
  const bool is_confirmed = slot.extend.outcome() == core::Extend::Outcome::extended;
  if (is_confirmed && !core::passed(slot.extend.valid_until(), now)) {
    restore(entry);
    if (!slot.unanswered.empty()) return wake_at(slot.extend.valid_until());
  }
  scheduler_.clear_timer({Machine::extension, entry.slot});
  slots_.remove(entry);
}

void TokenExtensions::answer(Slot& slot) {
  auto nodes = context_.reporter.reports(slot.extend.votes(), slot.messages);
  expected<core::Instant, Error> result = slot.extend.valid_until();
  if (slot.extend.outcome() != core::Extend::Outcome::extended)
    result =
        unexpected<Error>(context_.reporter.error(slot.extend.reason(), slot.extend.votes(), slot.messages));
  scheduler_.call_back([done = std::exchange(slot.done, nullptr), result = std::move(result),
                        nodes = std::move(nodes)] { done(result, nodes.list()); });
}

// The replies are no votes, so they are ignored.
void TokenExtensions::restore(Entry& entry) {
  Slot& slot = entry.value;
  const core::NodeSet nodes = slot.extend.missing() & slot.restorable;
  if (nodes.empty()) return;
  slot.restorable = slot.restorable - nodes;
  const core::ExtendRequest request{
      .token = slot.token, .ttl = slot.extend.ttl(), .heal = true, .share = slot.extend.share()};
  actions_.push_back(core::send_action(nodes, core::next(slot.extend.round()), request, request.ttl));
  send_actions(entry);
}

}  // namespace redlock::client
