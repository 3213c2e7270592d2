// Logs in to a Redis node. If its URL has no password, the credentials come from the provider or the password
// file.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "lock/net/discovery/handshake.h"
#include "lock/net/link/host_context.h"
#include "lock/net/link/node_credentials.h"
#include "lock/net/redis/pipeline.h"
#include "redlock/node_url.h"
#include "redlock/result.h"

namespace redlock::net {

// The login of one connection, across reconnects and renewed credentials.
class Authenticator {
 public:
  // `url` must outlive this object. `renewed` is called when the provider has new credentials.
  Authenticator(HostContext& shared, const NodeUrl& url, std::function<void()> renewed);

  // Null unless a provider gives the credentials.
  [[nodiscard]] NodeCredentials* provider() const { return provider_.get(); }
  expected<std::string, Failure> begin(Handshake& handshake);
  // After a refused handshake: returns true if other credentials may help, and calls `done` once they are
  // known.
  [[nodiscard]] bool retry(const Handshake& handshake, NodeCredentials::Done done);
  [[nodiscard]] Failure failure_of(const Handshake& handshake) const;
  void on_accepted();
  // Logs in again on the open connection if the credentials have changed.
  void renew(Pipeline& pipeline, core::Micros timeout);
  void on_reply(const redis::Value& reply);
  void close() { provider_.reset(); }

 private:
  HostContext& shared_;
  const NodeUrl& url_;
  std::unique_ptr<NodeCredentials> provider_;
  Login sent_;
};

}  // namespace redlock::net
