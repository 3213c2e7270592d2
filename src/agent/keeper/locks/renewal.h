// Keeps a lease of REDLOCK.ACQUIRE alive while a majority of the nodes settles (rule S12 in
// docs/internals/protocol.md). No record can be changed then, so this extends the keys alone, as the library
// does.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/keeper/nodes/nodes.h"
#include "lock/core/vote/live_votes.h"

namespace redlock::keeper {

class Renewal : public std::enable_shared_from_this<Renewal> {
 public:
  using Extended = std::function<void(Instant valid_until)>;

  Renewal(Nodes& nodes, std::string key, const core::ExtendRequest& request, const core::LiveVotes& votes,
          Extended extended);

  // Call this for each reply to an ordinary extension.
  void on_written(const Round& round, Node node);
  // Call this when an ordinary extension has failed. `extended` is called whenever renewed votes move the
  // lease's end.
  void begin();
  // Call this when an ordinary extension has succeeded. It renews the votes of a minority that settles, which
  // are needed if another node fails.
  void renew_minority();

 private:
  void ask(NodeSet nodes, bool sets_keys);
  void on_reply(const Round& round, Node node);

  Nodes& nodes_;
  const std::string key_;
  const core::ExtendRequest request_;
  core::LiveVotes votes_;
  const Extended extended_;
  NodeSet settling_;
  NodeSet keyless_;  // settling nodes that have lost the key
};

}  // namespace redlock::keeper
