// Sends an agent's notices to one node, on a connection that never subscribes. With many I/O threads, Valkey
// 9.0 and 9.1 garble a message that a connection publishes to itself.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "lock/net/redis/connection.h"
#include "lock/net/redis/slot.h"

namespace redlock::net {

class Publisher {
 public:
  // Starts to connect to the same node as `main`, which carries the requests for locks and must outlive this
  // object. `survey` is set if the node is a slot of that cluster.
  Publisher(HostContext& shared, const Connection& main, ClusterSurvey* survey);

  // Drops the message if the node is unreachable or far behind.
  void publish(std::string_view channel, std::string_view text);
  // Call this when the main connection is up. It notices a failover sooner, since its writes are refused.
  void follow_main();
  [[nodiscard]] Connection& connection() { return connection_; }

 private:
  const Connection& main_;
  // Not the slot of the main connection, whose watch must follow the member that casts the votes.
  std::unique_ptr<Slot> slot_;
  Connection connection_;
};

}  // namespace redlock::net
