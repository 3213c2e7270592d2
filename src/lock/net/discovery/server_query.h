// Asks a server who it is, on a connection of its own: performs the handshake (handshake.h), and closes the
// connection again. The server gets the node's password, or a provider's credentials for its own host. So its
// address must come from the URL, the Sentinels or the cluster, and never from a reply to INFO.
#pragma once

#include <cstdint>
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
  enum class Topic : std::uint8_t {
    identity,
    replication,     // also Handshake::replication()
    master,          // a replica counts as no answer
    verified_master  // likewise, and the handshake includes the guard's verification
  };
  struct Question {
    NodeUrl server;
    Topic topic = Topic::identity;
    core::Micros limit{0};          // a time of transport_clock()
    core::Micros min_handshake{0};  // once the server has accepted the connection, even beyond `limit`
  };
  // Gets the finished handshake, or null if the server did not answer or refused it.
  using Done = std::function<void(const Handshake*)>;

  // `node` must outlive this object. `moved` is called when deadline() may have become earlier.
  ServerQuery(HostContext& shared, const NodeUrl& node, std::function<void()> moved);

  // Replaces a running query. Calls `done` once, perhaps before ask() returns, but not after cancel().
  void ask(Question question, Done done);
  [[nodiscard]] bool is_asking() const { return static_cast<bool>(done_); }
  // While is_asking() is true, the owner must call expire() at this time.
  [[nodiscard]] core::Micros deadline() const {
    return stream_.is_open() ? stream_.deadline() : question_.limit;
  }
  void expire(core::Micros now);
  void cancel();

 private:
  void connect();
  void log_in();
  void on_received();
  void finish(const Handshake* handshake);

  HostContext& shared_;
  const NodeUrl& node_;
  const std::function<void()> moved_;
  Done done_;
  Question question_;
  std::unique_ptr<NodeCredentials> provider_;  // only during a query, and if the client has a provider
  std::optional<Handshake> handshake_;
  Stream stream_;
};

}  // namespace redlock::net
