// Reads, lengthens and releases a lock although too few nodes vote, by trusting those that settle. If they
// have lost nothing, the result is right. Nobody can know that, so it proves nothing to a client.
// docs/internals/agent-protocol.md explains why these requests are safe even if the nodes have lost data.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

class Tentative {
 public:
  explicit Tentative(Nodes& nodes) : nodes_(nodes) {}

  // These are described in Store (state/key_state.h).
  void peek(const std::string& name, Token expected, Peeked done);
  void make(const Change& change, Made done);

 private:
  using Then = std::function<void(const Round&)>;

  // Calls `then` when all these nodes have answered, or soon after a majority has.
  void ask(const std::string& name, const core::ValueRequest& request, NodeSet nodes, Then then,
           std::string body = {});
  void promise(const Change& change, std::uint32_t number, const Made& done);
  void release(const Change& change, const Round& promise, const Made& done);

  Nodes& nodes_;
};

}  // namespace redlock::keeper
