// Reads the reply to CLUSTER NODES: which masters one member of a Redis Cluster knows, and their slots.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "lock/core/guard/cluster_members.h"
#include "lock/core/guard/slot_watch.h"
#include "redlock/node_url.h"

namespace redlock::redis {

struct ClusterView {
  // Its address has its host name, if it announces one.
  struct Master : core::Roster::Master {
    std::int64_t epoch = 0;
    std::vector<std::pair<std::uint16_t, std::uint16_t>> slots;  // ranges, from the first to the last
  };
  core::ServerId self;
  std::vector<Master> masters;          // those with slots, failed ones too
  std::vector<core::ServerId> members;  // all, sorted

  // Returns null if the slot has no owner.
  [[nodiscard]] const Master* owner_of(std::uint16_t slot) const;
  [[nodiscard]] core::Roster roster() const;
  [[nodiscard]] core::SlotView about(std::uint16_t slot, core::Instant asked) const;
};

// Returns nothing if the text is no such reply.
std::optional<ClusterView> read_cluster_view(std::string_view text);

}  // namespace redlock::redis
