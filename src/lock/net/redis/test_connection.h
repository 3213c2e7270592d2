// Finds out whether a connection on which nothing arrives is dead. When client::Silence says so, the test
// opens a second connection, performs the handshake (handshake.h) and closes it again.
//
// If the server answers the test, the first connection is dead, and the client replaces it. If not, the
// server itself hangs or has too many clients, and the client keeps the first connection.
#pragma once

#include <functional>
#include <optional>

#include "lock/client/links/silence.h"
#include "lock/core/base/time.h"
#include "lock/net/discovery/handshake.h"
#include "lock/net/link/host_context.h"
#include "lock/net/redis/login.h"
#include "lock/net/redis/pipeline.h"
#include "lock/net/socket/stream.h"
#include "redlock/node_url.h"

namespace redlock::net {

class TestConnection {
 public:
  struct Events {
    std::function<void(core::Micros at)> check_at;  // call finds_dead() then, or earlier
    std::function<void()> check_soon;               // call it after the loop's next poll
  };

  // `server` is the current address of the first connection. It and `login` must outlive this object.
  TestConnection(HostContext& shared, const NodeUrl& server, const Authenticator& login, Events events);

  // Call these when the first connection is up, and when bytes arrive on it.
  void connected(core::Micros now) { silence_.connected(now); }
  void heard(core::Micros now) { silence_.heard(now); }
  // Does what is due for the connection with this pipeline. Returns true if that connection must be replaced.
  bool finds_dead(core::Micros now, Pipeline& pipeline);
  [[nodiscard]] bool is_waiting() const { return stream_.is_open(); }
  // Opens the second connection, or replaces it.
  void open(core::Micros now);
  void cancel() { stream_.close(); }

 private:
  void log_in();
  void on_received();
  void finish(bool has_answered);

  HostContext& shared_;
  const NodeUrl& server_;
  const Authenticator& login_;
  const Events events_;
  client::Silence silence_;
  Login credentials_;  // the provider's, when this test began
  std::optional<Handshake> handshake_;
  Stream stream_;
};

}  // namespace redlock::net
