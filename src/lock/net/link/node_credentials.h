// The credentials of one connection, if a provider gives them (redlock/credentials.h). While this object
// exists, it keeps them fresh, so that a new connection rarely waits for the provider. Only the loop's thread
// may use it.
#pragma once

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "lock/net/link/credentials_cache.h"
#include "lock/net/link/failure.h"
#include "lock/net/link/host_context.h"
#include "redlock/node_url.h"

namespace redlock::net {

class NodeCredentials {
 public:
  // Without a failure, latest() has credentials. The callback may destroy this object.
  using Done = std::function<void(std::optional<Failure>)>;

  [[nodiscard]] static bool are_needed(const HostContext& shared, const NodeUrl& url) {
    return shared.credentials && !url.has_password && url.transport != NodeUrl::Transport::sqlite;
  }

  // `renewed` is called when latest() has changed, unless a `Done` is called instead. It may be empty.
  NodeCredentials(HostContext& shared, const NodeUrl& url, std::function<void()> renewed);
  ~NodeCredentials();
  NodeCredentials(const NodeCredentials&) = delete;
  NodeCredentials& operator=(const NodeCredentials&) = delete;

  // Call this before each attempt to connect to `server`. `done` is called once from the loop, but not after
  // cancel().
  void get(const NodeUrl& server, Done done);
  // Call this when the server refused `login` on a new connection. Returns true if other credentials may
  // come: `done` is then called as after get(). So a password that was changed early fails no call. An
  // attempt gets one such retry.
  [[nodiscard]] bool get_others(const Login& login, Done done);
  // If true, a server that refuses the login counts as down, so that waiting calls go on: the provider has
  // worked before, and may only lag behind a change of the password.
  [[nodiscard]] bool may_lag() const { return cache_->was_ever_accepted(); }
  void cancel() { done_ = nullptr; }

  [[nodiscard]] const Login& latest() const { return latest_; }
  void accepted(const Login& login) { cache_->accepted(login); }
  void refused(const Login& login) { cache_->refused(login, false); }
  // Describes what a `Done` waits for; empty if none does.
  [[nodiscard]] std::string delay() const { return done_ ? delay(shared_) : ""; }
  [[nodiscard]] static std::string delay(const HostContext& shared);
  // Logs a problem that does not end the connection.
  void warn(const std::string& problem);

 private:
  void await(Done done);
  void poll();
  void finish(const CredentialsCache::State& state);

  HostContext& shared_;
  CredentialsRequest request_;
  std::function<void()> renewed_;
  std::shared_ptr<os::Bell> bell_;
  uv_timer_t* timer_;  // deleted when libuv has closed it
  std::shared_ptr<CredentialsCache> cache_;
  Login latest_;
  Done done_;
  std::optional<std::uint64_t> awaited_;  // State::calls when `done_` began to wait for a call
  bool retried_ = false;
};

}  // namespace redlock::net
