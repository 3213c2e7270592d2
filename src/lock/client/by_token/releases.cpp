// Removes keys in the background. A session is the state machine of a call and its lease.
#include "lock/client/by_token/releases.h"

#include <utility>

namespace redlock::client {

using core::ActionKind;

void Releases::start(const Origin& origin, const std::string& key, const core::Action& clean,
                     core::Waiter waiter, ReleaseCallback done, ReleaseWait wait) {
  Entry& entry = slots_.add();
  entry.value.key = key;
  entry.value.origin = origin;
  entry.value.done = std::move(done);
  entry.value.wait = wait;
  entry.value.waiter = waiter;
  entry.value.is_awaited = !is_closed_;
  if (entry.value.is_awaited) ++awaited_;
  const std::uint32_t session = origin.acquired.slot;
  if (session >= successors_.size()) successors_.resize(session + 1);
  successors_[session] = {entry.slot, entry.generation};
  const core::Instant now = scheduler_.now();
  entry.value.release = core::Release(context_.nodes, clean.token, clean.hand_over, clean.ttl,
                                      clean.write_set, now, actions_, clean.end, clean.share);
  run(entry, now);
}

void Releases::start(const std::string& key, Token token, ReleaseCallback done) {
  Entry& entry = slots_.add();
  entry.value.key = key;
  entry.value.done = std::move(done);
  const core::Instant now = scheduler_.now();
  entry.value.release = core::Release(context_.nodes, token, now, actions_);
  run(entry, now);
}

void Releases::on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text) {
  Entry* entry = slots_.find(tag.slot, tag.generation);
  if (entry == nullptr) return;
  if (reply.kind != core::ReplyKind::unknown && reply.kind != core::ReplyKind::failed) ++confirmed_;
  note(entry->value.messages, node, reply, text);
  const core::Instant now = scheduler_.now();
  entry->value.release.on_reply(node, tag.round, reply, now, actions_);
  run(*entry, now);
}

// Handles a late reply to a request of a session whose keys are being removed. If the request was never sent,
// it left no key on that node, and the removal skips the node. A session may have used several tokens, and
// each has a removal of its own. Only the removal for the latest token handles such replies. The others then
// ask nodes that have no key, which takes longer but is safe.
void Releases::on_reply_to_origin(core::Node node, RequestTag tag, const core::Reply& reply) {
  if (!reply.never_sent() || tag.slot >= successors_.size()) return;
  const Successor successor = successors_[tag.slot];
  Entry* entry = slots_.find(successor.slot, successor.generation);
  if (entry == nullptr) return;
  const Origin& origin = entry->value.origin;
  if (origin.acquired.generation != tag.generation || tag.round < origin.acquired.round) return;
  if (tag.round == origin.raised) return;
  const bool acquiring = tag.round == origin.acquired.round;
  entry->value.release.on_earlier_reply(
      node, acquiring ? core::KeyRequest::acquire : core::KeyRequest::extend, reply);
  run(*entry, scheduler_.now());
}

// After a broken connection, these removals and the requests that they undo are a whole send window of work.
// If they took no room in it, each new connection would add as much.
void Releases::on_node_up(core::Node node) {
  slots_.each([&](Entry& entry) {
    const core::Instant now = scheduler_.now();
    entry.value.release.on_node_up(node, now, actions_);
    run(entry, now, true);
  });
}

// The timer of a decided release repeats removals, in case a lost request has arrived late after all.
void Releases::on_timer(std::uint32_t slot) {
  slots_.each_at(slot, [&](Entry& entry) {
    Backlog::Item& item = entry.value.item;
    if (item.is_throttled()) return;
    if (entry.value.release.decided() && !context_.backlog.may_send(Send::follow_up)) {
      item = {Backlog::Item::Kind::release, slot};
      return context_.backlog.add(item);
    }
    const core::Instant now = scheduler_.now();
    entry.value.release.on_wake(now, actions_);
    run(entry, now, true);
  });
}

void Releases::answer(Slot& slot, Released result) {
  if (slot.done)
    scheduler_.answer(slot.done, result, context_.reporter.reports(slot.release.votes(), slot.messages));
}

void Releases::run(Entry& entry, core::Instant now, bool takes_room) {
  Slot& slot = entry.value;
  for (const core::Action& action : actions_) {
    if (action.kind == ActionKind::send) {
      if (takes_room) context_.window.on_sent(action.nodes, now);
      const RequestTag tag{entry.slot, entry.generation, {}, Machine::release, takes_room};
      send(context_, action, slot.key, tag, slot.waiter);
    } else if (action.kind == ActionKind::released) {
      answer(slot, action.result);
    }
  }
  actions_.clear();
  if (slot.wait == ReleaseWait::node_timeout && slot.release.votes().tally().verdict() == core::Verdict::lost)
    answer(slot, Released::unknown);
  if (slot.release.decided() && std::exchange(slot.is_awaited, false)) --awaited_;
  const TimerKey timer{Machine::release, entry.slot};
  if (slot.release.done()) {
    scheduler_.clear_timer(timer);
    context_.backlog.remove(slot.item);
    slots_.remove(entry);
  } else {
    scheduler_.set_timer(timer, slot.release.deadline(now));
  }
}

}  // namespace redlock::client
