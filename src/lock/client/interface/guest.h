// Lets a higher layer, the *guest*, send its own requests on a client's connections. The guard checks the
// replies like the client's own votes. The agent (src/agent/keeper) is such a guest. A guest tags its
// requests and timers with Machine::guest.
#pragma once

#include <cstdint>
#include <string_view>

#include "lock/client/interface/host.h"
#include "lock/core/messages/reply.h"

namespace redlock::client {

struct ClientConfig;
class NodeStates;
class Reporter;
class Scheduler;

class Guest {
 public:
  // Use this as RequestTag::round for a request that asks for no vote. The guard does not check its reply.
  static constexpr core::Round kNoVote{};
  static constexpr core::Round kVote{1};
  // Like kVote, but the reply of a settling node keeps the node's own text and `time_left`.
  static constexpr core::Round kPeek{2};

  virtual ~Guest() = default;
  // If the vote does not count, `text` says why.
  virtual void on_reply(core::Node node, RequestTag tag, const core::Reply& reply, std::string_view text) = 0;
  virtual void on_timer(std::uint32_t slot) = 0;
  // This machine's clock stood still, as in a paused virtual machine. Every lease may be over.
  virtual void on_clock_stopped() = 0;
};

// The parts of a client that its guest uses.
struct Hosting {
  Host& host;
  Scheduler& scheduler;
  const ClientConfig& config;
  const Reporter& reporter;
  const NodeStates& states;
};

}  // namespace redlock::client
