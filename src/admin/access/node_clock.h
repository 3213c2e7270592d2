// Measures the offset of each node's clock from the local clock, and the round trip to the node. Each node is
// asked a few times, since any request may be delayed. The best measurement counts.
#pragma once

#include <optional>
#include <vector>

#include "admin/access/node_probe.h"

namespace redlock::admin {

struct NodeClock {
  core::Micros offset{0};  // the node's clock minus the local clock, within ± uncertainty
  core::Micros uncertainty{0};
  core::Micros round_trip{0};
};

// Asks the nodes that answered their probe. The entry of any other node is empty, and so is that of a node
// that did not answer.
std::vector<std::optional<NodeClock>> read_clocks_of_nodes(OneShot& shot,
                                                           const std::vector<NodeProbe>& probes);

}  // namespace redlock::admin
