// Tells the user's observer the state of the nodes: NodeEvent in observer.h.
#pragma once

#include <cstdint>
#include <optional>

#include "lock/client/interface/types.h"
#include "lock/core/base/node.h"
#include "lock/core/base/time.h"

namespace redlock::client {

class ObservedNodes {
 public:
  // Reports all nodes as not connected. `config` must outlive this object, and must have an observer.
  explicit ObservedNodes(const ClientConfig& config);

  void on_up(core::Node node);
  void on_down(core::Node node);
  // The guard asked the node for its state. `votes` says whether the node's votes count. `round_trip` is
  // empty if the node did not answer.
  void on_verified(core::Node node, bool votes, std::optional<core::Micros> round_trip);

 private:
  struct State {
    bool connected = false;
    bool votes = false;
    std::uint64_t connects = 0;
  };

  State& at(core::Node node) { return states_[node]; }
  void report(core::Node node, std::optional<core::Micros> round_trip = {});

  const ClientConfig& config_;
  core::PerNode<State> states_{};
};

}  // namespace redlock::client
