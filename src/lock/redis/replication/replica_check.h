// Warns, once, if a node's replica settings allow split brain (replica_layout.h). No call waits for this
// check, and it sends nothing to a node without replicas. It does no I/O itself.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "lock/redis/codec.h"
#include "lock/redis/replication/replica_layout.h"

namespace redlock::redis {

class ReplicaCheck {
 public:
  using OnReplies = std::function<void(const std::vector<Value>*)>;  // null if the node did not answer
  struct Events {
    std::function<void(const std::string& resp, int replies, OnReplies)> ask;
    std::function<void(const std::string&)> warn;
  };

  explicit ReplicaCheck(Events events) : events_(std::move(events)) {}

  // Checks the node if its server or its number of replicas has changed since the last check.
  void on_verified(const core::Verification& found);

 private:
  void on_info(std::string_view server, std::string_view replication);
  void report(const ReplicaLayout& layout);
  void warn(std::string_view problem, std::string_view remedy);
  void try_again_later() { replicas_ = 0; }

  Events events_;
  core::ServerId server_;
  std::uint16_t replicas_ = 0;
  bool warned_ = false;
};

}  // namespace redlock::redis
