// Deletes a lock's key on nodes that may have it. It goes on in the background until each has answered, or its key must
// have expired (rule L3). The release leaves a tombstone if a write of the token could still follow it.
#pragma once

#include <memory>

#include "keeper/locks/lock.h"

namespace redlock::keeper {

class Removal : public std::enable_shared_from_this<Removal> {
 public:
  // `release` was not sent yet. `touched` are the nodes that may have the key.
  Removal(Nodes& nodes, const Round& release, NodeSet touched);

  // Sends the release to these nodes.
  SharedRound send(NodeSet to);
  // Sends it to each node as soon as its answer to this take shows that it may have the key.
  void follow(Round& take);

 private:
  void on_answer(const Round& round, Node node);
  void sweep(const Round& round);

  Nodes& nodes_;
  Round release_;
  NodeSet touched_;
  NodeSet asked_;
  NodeSet due_;  // their release has failed
  NodeSet swept_;
  bool is_final_ = false;  // a majority has taken the release
  Instant until_;
  Micros pause_{10'000};
  Nodes::Alarm alarm_;
};

// A release that was not sent yet. `value` is the tombstone.
SharedRound release_of(const Lock& lock, Token token, core::Version version, Value value, bool listed);

}  // namespace redlock::keeper
