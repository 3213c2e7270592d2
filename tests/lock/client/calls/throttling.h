// The fixture for calls that wait for the send window.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {

class Throttling : public AnsweringNodes {
 protected:
  // Requests new names in one loop iteration.
  void burst(int calls, const AcquireOptions& options = {}) {
    for (int i = 0; i < calls; ++i) {
      const std::string name = std::to_string(callers.size()) + "-";
      callers.emplace_back(std::make_unique<Caller>(*nodes))->acquire(name, options);
    }
    nodes->finish_iteration();
  }
  // With this TTL, the initial limit is 32.
  void fill_window() { burst(32, {.ttl = 1280ms}); }
  [[nodiscard]] std::size_t in_flight() const { return nodes->outstanding(core::node_at(0)); }
  // The locks that have been requested since the window was filled.
  [[nodiscard]] std::string asked() const {
    const std::string all = locks_in<core::AcquireRequest>();
    return all.substr(all.rfind('-') + 1);
  }
};

}  // namespace redlock::client::test
