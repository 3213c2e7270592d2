#include "lock/net/link/node_credentials.h"

#include <utility>

#include "lock/os/clocks.h"

namespace redlock::net {

NodeCredentials::NodeCredentials(HostContext& shared, const NodeUrl& url, std::function<void()> renewed)
    : shared_(shared),
      request_{.node = url.label(), .user = url.user},
      renewed_(std::move(renewed)),
      bell_(os::make_bell(shared.loop, [this] { poll(); })),
      timer_(new uv_timer_t) {
  uv_timer_init(shared.loop, timer_);
  timer_->data = this;
  shared.lifetime->add();
  shared.lifetime->add();
}

NodeCredentials::~NodeCredentials() {
  if (cache_) cache_->leave(bell_);
  bell_->close([lifetime = shared_.lifetime] { lifetime->drop(); });
  timer_->data = shared_.lifetime;
  uv_close(reinterpret_cast<uv_handle_t*>(timer_), [](uv_handle_t* handle) noexcept {
    auto* const lifetime = static_cast<Lifetime*>(handle->data);
    delete reinterpret_cast<uv_timer_t*>(handle);
    lifetime->drop();
  });
}

void NodeCredentials::get(const NodeUrl& server, Done done) {
  if (cache_) cache_->leave(bell_);
  request_.host = server.host.empty() ? server.path : server.host;
  request_.port = request_.host.starts_with('/') || server.host.empty() ? 0 : server.port;
  // Providers issue a token for a cluster as a whole. So a failover need not wait for another one.
  if (!server.members.empty()) {
    request_.host = server.members.front().host;
    request_.port = server.members.front().port;
  }
  cache_ = CredentialsCache::join(shared_.credentials, request_, bell_);
  retried_ = false;
  await(std::move(done));
}

bool NodeCredentials::get_others(const Login& login, Done done) {
  if (!cache_->refused(login, awaited_.has_value()) || std::exchange(retried_, true)) return false;
  await(std::move(done));
  return true;
}

void NodeCredentials::await(Done done) {
  done_ = std::move(done);
  awaited_.reset();
  bell_->ring();
}

void NodeCredentials::poll() {
  const CredentialsCache::State state = cache_->poll(shared_.credentials);
  uv_update_time(shared_.loop);
  uv_timer_start(
      timer_, [](uv_timer_t* timer) noexcept { static_cast<NodeCredentials*>(timer->data)->poll(); },
      os::timer_ms(state.poll_at - os::transport_clock()), 0);
  const bool changed = std::exchange(latest_, state.login) != state.login;
  if (state.usable && !state.error.empty()) warn(state.error + "; still using the previous credentials");
  if (!done_) {
    if (changed && renewed_) renewed_();
    return;
  }
  const bool waits = !state.usable && state.calling && awaited_.value_or(state.calls) == state.calls;
  if (!waits) return finish(state);
  awaited_ = state.calls;
}

// Credentials that seem to have expired are tried all the same, since this machine's clock may be wrong.
//
// A provider that has never worked is treated like a wrong password, which ends waiting calls. One that has
// worked before, or is only slow, is treated like a node that is down: they go on waiting.
void NodeCredentials::finish(const CredentialsCache::State& state) {
  const Done done = std::exchange(done_, nullptr);
  if (state.usable || state.error.empty()) return done(std::nullopt);
  const core::Reply reply =
      state.login || state.timed_out
          ? unknown(Cause::not_connected)
          : core::Reply{core::ReplyKind::failed, Cause::authentication, core::kNoTimeLeft};
  done(Failure(reply, state.error));
}

std::string NodeCredentials::delay(const HostContext& shared) {
  return shared.credentials.options().name + " has not responded yet";
}

void NodeCredentials::warn(const std::string& problem) {
  if (shared_.log && cache_->is_news(problem))
    shared_.log(LogLevel::warning, "node " + request_.node + ": " + problem);
}

}  // namespace redlock::net
