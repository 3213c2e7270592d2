// The functions of Client for its *guest*: a higher layer, such as the agent, that sends its own requests on the
// client's connections.
#include <string>

#include "lock/client/client_parts.h"

namespace redlock::client {

Hosting Client::admit(Guest& guest) {
  REDLOCK_ASSERT(impl_->guest == nullptr);
  impl_->guest = &guest;
  return {impl_->host, impl_->scheduler, impl_->config, impl_->reporter};
}

void Client::stay_in_use(core::Millis time) {
  impl_->stay_in_use(time);
}

void Client::set_token_prefix(CallId call, std::uint32_t prefix) {
  impl_->sessions.set_token_prefix(call, prefix);
}

std::optional<core::LiveVotes> Client::abandon(CallId lease) {
  const SessionSlot* const held = impl_->sessions.held(lease);
  if (held == nullptr) return std::nullopt;
  const core::LiveVotes votes = held->session.live_votes();
  if (impl_->observed) impl_->observed->detached(lease);
  impl_->stay_in_use(impl_->config.max_ttl);
  impl_->sessions.forget(lease);
  return votes;
}

void Client::trim(core::Node node, const std::string& key, const core::Reply& reply) {
  impl_->guard.trim(node, key, reply);
}

void Client::on_guest_reply(core::Node node, RequestTag tag, core::Reply reply, std::string_view text) {
  Impl& impl = *impl_;
  if (tag.round != Guest::kNoVote) {
    reply = impl.guard.check_vote(node, reply);
    if (impl.guard.must_wait(reply)) return impl.early_votes.push_back({node, tag, reply, std::string(text)});
  }
  std::string why;
  if (!reply.counted) text = why = impl.guard.why_uncounted(node, reply.cause);
  impl.guest->on_reply(node, tag, reply, text);
  impl.scheduler.finish_event();
}

}  // namespace redlock::client
