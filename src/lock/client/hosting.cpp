// The functions of Client for its *guest*: a higher layer, such as the agent, that sends its own requests on
// the client's connections.
#include <string>

#include "lock/client/client.h"

namespace redlock::client {

Hosting Client::admit(Guest& guest) {
  REDLOCK_ASSERT(guest_ == nullptr);
  guest_ = &guest;
  return {context_.host, scheduler_, config_, context_.reporter, context_.settling};
}

std::optional<core::LiveVotes> Client::abandon(CallId lease, bool holds_back) {
  const SessionSlot* const held = sessions_.held(lease);
  if (held == nullptr) return std::nullopt;
  const core::LiveVotes votes = held->session.live_votes();
  if (observed_) observed_->detached(lease);
  stay_in_use(config_.max_ttl);
  if (holds_back) admission_.hold_back(*held);
  sessions_.forget(lease);
  return votes;
}

void Client::on_guest_reply(core::Node node, RequestTag tag, core::Reply reply, std::string_view text) {
  if (tag.round != Guest::kNoVote) {
    const core::Millis time_left = reply.time_left;
    reply = guard_.check_vote(node, reply);
    if (tag.round == Guest::kPeek) reply.time_left = time_left;
    if (NodeGuard::must_wait(reply))
      return early_votes_.push_back({node, tag, reply, guard_.lists_as_of(), std::string(text)});
  }
  std::string why;
  const bool keeps_text = tag.round == Guest::kPeek && reply.cause == Cause::settling;
  if (reply.rejected() && !keeps_text) text = why = guard_.why_uncounted(node, reply.cause);
  guest_->on_reply(node, tag, reply, text);
  scheduler_.finish_event();
}

}  // namespace redlock::client
