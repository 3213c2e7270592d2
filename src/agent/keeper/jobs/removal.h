// Deletes a lock's key on the nodes that may have it. It continues in the background until each node has
// answered, or for max_ttl (rule L3 in docs/internals/protocol.md). If a write of the token could still
// arrive after the release, the release leaves a *tombstone*: a record that makes the node refuse that write.
#pragma once

#include <memory>

#include "agent/keeper/jobs/lock.h"

namespace redlock::keeper {

class Removal : public std::enable_shared_from_this<Removal> {
 public:
  // `release` was not sent yet. `touched` are the nodes that may have the key.
  Removal(Nodes& nodes, const Round& release, NodeSet touched);

  // Sends the release to these nodes.
  SharedRound send(NodeSet to);
  // Sends the release to each node as soon as that node's answer to `take` shows that it may have the key.
  void follow(Round& take);
  // Sends nothing more.
  void stop();

 private:
  void on_answer(const Round& round, Node node);
  void sweep(const Round& round);

  Nodes& nodes_;
  Round release_;
  NodeSet touched_;
  NodeSet asked_;
  NodeSet due_;  // nodes on which the release failed, and will be sent again
  NodeSet swept_;
  bool is_final_ = false;  // a majority has accepted the release
  bool is_stopped_ = false;
  Instant until_;
  Micros pause_{10'000};
  Nodes::Alarm alarm_;
};

// Returns a release request, without sending it. `value` becomes the body of the tombstone, if one is left.
SharedRound release_of(const Lock& lock, Token token, core::Version version, Value value);

}  // namespace redlock::keeper
