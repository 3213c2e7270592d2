#include "lock/client/calls/token_extensions.h"

#include <optional>
#include <utility>

namespace redlock::client {

void TokenExtensions::start(const std::string& key, Token token, core::Millis ttl, TokenExtendCallback done) {
  Entry& entry = slots_.add();
  entry.value.key = key;
  entry.value.done = std::move(done);
  entry.value.extend = core::Extend(context_.nodes, token, ttl, std::nullopt, core::Round{1},
                                    scheduler_.now(), actions_, {.share = core::Share::any});
  send_actions(entry);
  end_if_decided(entry);
}

void TokenExtensions::send_actions(Entry& entry) {
  for (const core::Action& action : actions_)
    send(context_, action, entry.value.key, {entry.slot, entry.generation, {}, Machine::extension});
  actions_.clear();
}

void TokenExtensions::on_reply(core::Node node, RequestTag tag, const core::Reply& reply,
                               std::string_view text) {
  Entry* entry = slots_.find(tag.slot, tag.generation);
  if (entry == nullptr) return;
  note(entry->value.messages, node, text);
  entry->value.extend.on_reply(node, tag.round, reply, scheduler_.now());
  end_if_decided(*entry);
}

void TokenExtensions::on_timer(std::uint32_t slot) {
  slots_.each_at(slot, [&](Entry& entry) {
    entry.value.extend.on_wake(scheduler_.now());
    entry.value.extend.ask_again(scheduler_.now(), actions_);
    send_actions(entry);
    end_if_decided(entry);
  });
}

void TokenExtensions::end_if_decided(Entry& entry) {
  Slot& slot = entry.value;
  if (slot.extend.outcome() == core::Extend::Outcome::pending) {
    // Without a callback, the lease was detached. Its next holder may release it at any time, so nothing is
    // repeated.
    const core::Instant now = scheduler_.now();
    return scheduler_.set_timer({Machine::extension, entry.slot},
                                slot.done ? slot.extend.next_wake(now) : slot.extend.deadline(now));
  }
  if (slot.done) {
    auto nodes = context_.reporter.reports(slot.extend.votes(), slot.messages);
    expected<core::Instant, Error> result = slot.extend.valid_until();
    if (slot.extend.outcome() != core::Extend::Outcome::extended)
      result = unexpected<Error>(
          context_.reporter.error(slot.extend.reason(), slot.extend.votes(), slot.messages));
    scheduler_.call_back([done = std::move(slot.done), result = std::move(result), nodes = std::move(nodes)] {
      done(result, nodes.list());
    });
  }
  scheduler_.clear_timer({Machine::extension, entry.slot});
  slots_.remove(entry);
}

}  // namespace redlock::client
