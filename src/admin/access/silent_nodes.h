// The nodes that a call with many steps leaves out, because each step would wait for their timeout. A node is
// included again once it answers, or when the others are no majority.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "admin/access/key_probe.h"

namespace redlock::admin {

class SilentNodes {
 public:
  // Without `is_enabled`, no node is ever left out.
  SilentNodes(OneShot& shot, bool is_enabled);

  // Call this before each step.
  LeftOut left_out();
  // Call this with a node's answer to a step.
  void note(std::size_t node, const NodeKey& answer);

 private:
  struct State {
    LeftOut nodes;
    std::vector<bool> asked;  // for each node: a request that tests it has no answer yet
  };

  OneShot& shot_;
  const bool is_enabled_;
  std::shared_ptr<State> state_;  // those requests may outlive this object
};

}  // namespace redlock::admin
