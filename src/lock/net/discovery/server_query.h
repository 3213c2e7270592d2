// Asks a server who it is, on a connection of its own: performs the handshake (handshake.h), and closes the
// connection again. The server gets the node's password, so its address must come from the URL or from the
// Sentinels.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "lock/net/discovery/handshake.h"
#include "lock/net/link/host_context.h"
#include "lock/net/link/node_credentials.h"
#include "lock/net/socket/stream.h"
#include "redlock/node_url.h"

namespace redlock::net {

class ServerQuery {
 public:
  // Gets the finished handshake, or null if the server did not answer, refused it, or is a replica.
  using Done = std::function<void(const Handshake*)>;

  // `node` must outlive this object. `moved` is called when deadline() may have become earlier.
  ServerQuery(HostContext& shared, const NodeUrl& node, std::function<void()> moved);

  // Asks until `limit`. Calls `done` once, perhaps before ask() returns, but not after cancel(). With
  // `verifies`, the handshake includes the guard's verification.
  void ask(NodeUrl server, bool verifies, core::Micros limit, Done done);
  [[nodiscard]] bool is_asking() const { return static_cast<bool>(done_); }
  // While is_asking() is true, the owner must call expire() at this time.
  [[nodiscard]] core::Micros deadline() const { return stream_.is_open() ? stream_.deadline() : limit_; }
  void expire(core::Micros now);
  void cancel();

 private:
  void log_in();
  void on_received();
  void finish(const Handshake* handshake);

  HostContext& shared_;
  const NodeUrl& node_;
  const std::function<void()> moved_;
  Done done_;
  NodeUrl server_;
  core::Micros limit_{0};
  std::unique_ptr<NodeCredentials> provider_;  // only during a query, and if the client has a provider
  std::optional<Handshake> handshake_;
  Stream stream_;
};

}  // namespace redlock::net
