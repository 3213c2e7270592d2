#include "lock/net/redis/login.h"

#include <utility>

#include "lock/config/password_file.h"
#include "lock/net/discovery/begin_login.h"

namespace redlock::net {

Authenticator::Authenticator(HostContext& shared, const NodeUrl& url, std::function<void()> renewed)
    : shared_(shared), url_(url) {
  if (NodeCredentials::are_needed(shared, url))
    provider_ = std::make_unique<NodeCredentials>(shared, url, std::move(renewed));
}

expected<std::string, Failure> Authenticator::begin(Handshake& handshake) {
  if (provider_) sent_ = provider_->latest();
  return begin_login(shared_, url_, sent_.get(), handshake).map_error([](const std::string& why) {
    return Failure({core::ReplyKind::failed, Cause::authentication, core::kNoTimeLeft}, why,
                   "no password: " + why);
  });
}

bool Authenticator::retry(const Handshake& handshake, NodeCredentials::Done done) {
  return provider_ && handshake.refusal().cause == Cause::authentication &&
         provider_->get_others(sent_, std::move(done));
}

Failure Authenticator::failure_of(const Handshake& handshake) const {
  core::Reply reply = handshake.refusal();
  std::string text = handshake.complaint();
  if (provider_ && reply.cause == Cause::authentication) {
    text += " (credentials from " + shared_.credentials.options().name + ")";
    if (provider_->may_lag()) reply = unknown(Cause::not_connected);
  }
  return {reply, text, "refused: " + text};
}

void Authenticator::on_accepted() {
  if (provider_) provider_->accepted(sent_);
}

// The backlog limit does not apply to AUTH. A subscribed connection may send it, since the client subscribes
// only in RESP3. If the server refuses it, the previous login stays valid.
void Authenticator::renew(Pipeline& pipeline, core::Micros timeout) {
  if (!provider_ || sent_ == provider_->latest()) return;
  sent_ = provider_->latest();
  if (sent_->password == options::kNoPassword) return;
  std::string resp;
  if (sent_->user.empty())
    redis::append_command(resp, {"AUTH", sent_->password});
  else
    redis::append_command(resp, {"AUTH", sent_->user, sent_->password});
  const auto answered = [this, login = sent_](const RawAnswer& answer) {
    if (answer.cause != Cause::none || !provider_) return;  // the server is slow, or the connection has ended
    const redis::Value* reply = answer.values.empty() ? nullptr : &answer.values.front();
    if (reply != nullptr && reply->type != redis::Value::Type::error) return provider_->accepted(login);
    provider_->refused(login);
    provider_->warn("rejected the new credentials from " + shared_.credentials.options().name +
                    (reply != nullptr ? ": " + text_without(reply->text, login->password) : ""));
  };
  pipeline.push_auth(resp, timeout, answered);
  shared_.iteration_end->request();
}

// Some servers keep a connection whose login has expired, and refuse its commands.
void Authenticator::on_reply(const redis::Value& reply) {
  if (provider_ && reply.type == redis::Value::Type::error && reply.text.starts_with("NOAUTH"))
    provider_->refused(sent_);
}

}  // namespace redlock::net
