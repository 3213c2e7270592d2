// After a failover, asks the former master whom it follows, if redis::FormerMaster needs to know.
// Each query has a connection of its own. No call waits for it, and without an answer the grace applies.
#pragma once

#include <optional>

#include "lock/net/redis/connection.h"
#include "lock/redis/replication/former_master.h"

namespace redlock::net {

class FormerMasterQuery {
 public:
  // `slot` is null unless the node is a slot of a cluster.
  FormerMasterQuery(HostContext& shared, const Slot* slot);

  // Call this for each verification on `master`. Sets `found.reading.demoted`, or starts a query whose answer
  // serves the later ones.
  void complete(core::Verification& found, const Connection& master);
  // Needs no timer of its own, since a client with leases verifies the node every second.
  void check_timers();
  void close() { stream_.close(); }

 private:
  void ask();
  void on_received();

  HostContext& shared_;
  const Slot* slot_;
  redis::FormerMaster former_;
  core::Micros next_at_{0};
  Login credentials_;
  NodeUrl server_;
  std::optional<Handshake> handshake_;
  Handshake::Step step_ = Handshake::Step::more;
  Stream stream_;
};

}  // namespace redlock::net
