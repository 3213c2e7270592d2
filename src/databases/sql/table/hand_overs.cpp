#include "databases/sql/table/hand_overs.h"

#include <variant>

#include "databases/sql/table/hand_over_text.h"
#include "lock/os/clocks.h"

namespace redlock::sql {

using core::ReplyKind;
using End = Outcome::End;

void HandOvers::subscribe(core::Waiter waiter) {
  waiter_ = waiter;
  listen();
}

void HandOvers::listen() {
  Connection* const connection = link_.connection();
  if (waiter_ == core::kNobody || connection == nullptr || subscribed_) return;
  const bool sends = connection->listen(channel_of(waiter_), [this](const Outcome& outcome) {
    if (outcome.end != End::unknown) begin(outcome.end == End::done);
  });
  if (!sends) begin(false);
}

void HandOvers::begin(bool listens) {
  if (subscribed_ || link_.connection() == nullptr) return;
  listens_ = listens;
  asks_ = !(listens && link_.connection()->hears_all());
  subscribed_ = true;
  events_.subscribed(true);
}

void HandOvers::on_down() {
  inquiries_.clear();
  if (std::exchange(subscribed_, false)) events_.subscribed(false);
}

// Another client reports that it has handed a lock to this one. Reads the lock's row to confirm that, and to
// get the facts for the guard's check.
void HandOvers::on_message(std::string_view payload) {
  const auto heard = read_hand_over_text(payload);
  if (!heard || link_.connection() == nullptr) return;
  locks_.read_hand_over(*link_.connection(), heard->key, heard->message,
                        [this, heard = *heard](const LockReply& found) {
                          if (found.reply.kind != ReplyKind::granted || !found.facts) return;
                          inquiries_.end(heard.key, heard.message.token);
                          events_.found(heard.key, heard.message, found.facts->reading);
                        });
}

void HandOvers::on_request(const std::string& key, core::Request& request) {
  if (!subscribed_ || !asks_) return;
  if (auto* heartbeat = std::get_if<core::EnterRequest>(&request); heartbeat != nullptr && !listens_)
    heartbeat->polls = true;
  inquiries_.on_request(key, request, os::transport_clock());
}

void HandOvers::on_answer(const std::string& key, const core::Request& request, const LockReply& answer,
                          bool repeated) {
  const auto* heartbeat = std::get_if<core::EnterRequest>(&request);
  if (heartbeat == nullptr) return;
  const core::Reply& reply = answer.reply;
  if (reply.kind == ReplyKind::held || reply.kind == ReplyKind::missing)
    return inquiries_.on_refusal(key, *heartbeat, reply, os::transport_clock());
  if (reply.kind != ReplyKind::granted) return;  // the client's next heartbeat finds out more
  inquiries_.end(key, heartbeat->token);
  if (repeated && answer.facts)
    events_.found(key, {heartbeat->token, heartbeat->heartbeat, reply.fencing, reply.share, reply.skipped},
                  answer.facts->reading);
}

}  // namespace redlock::sql
