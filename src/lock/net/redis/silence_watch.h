// Finds out whether a connection on which nothing arrives is dead. When client::Silence says so, it tests the
// server with a query on a second connection.
//
// If the server answers the test, the first connection is dead, and the client replaces it. If not, the
// server itself hangs or has too many clients, and the client keeps the first connection.
#pragma once

#include <functional>

#include "lock/client/links/silence.h"
#include "lock/core/base/time.h"
#include "lock/net/discovery/server_query.h"
#include "lock/net/link/host_context.h"
#include "lock/net/redis/pipeline.h"
#include "redlock/node_url.h"

namespace redlock::net {

class SilenceWatch {
 public:
  struct Events {
    std::function<void(core::Micros at)> check_at;  // call finds_dead() then, or earlier
    std::function<void()> check_soon;               // call it after the loop's next poll
  };

  // `server` is the current address of the first connection. It and `node` must outlive this object.
  SilenceWatch(HostContext& shared, const NodeUrl& node, const NodeUrl& server, Events events);

  // Call these when the first connection is up, and when bytes arrive on it.
  void connected(core::Micros now) { silence_.connected(now); }
  void heard(core::Micros now) { silence_.heard(now); }
  // Does what is due for the connection with this pipeline. Returns true if that connection must be replaced.
  bool finds_dead(core::Micros now, Pipeline& pipeline);
  [[nodiscard]] bool is_testing() const { return query_.is_asking(); }
  // Begins a test, or replaces the running one.
  void test(core::Micros now);
  void cancel() { query_.cancel(); }

 private:
  void on_tested(const Handshake* handshake);

  HostContext& shared_;
  const NodeUrl& server_;
  const Events events_;
  client::Silence silence_;
  ServerQuery query_;
};

}  // namespace redlock::net
