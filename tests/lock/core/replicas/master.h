// The readings of a master with replicas.
#pragma once

#include <vector>

#include "lock/core/guard/replica_proof.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {

inline constexpr ServerId kMasterId{1, 1};
inline constexpr ServerId kHistory{2, 1};

// Has one link for each of `acknowledged`, all of them recorded. The reply takes a millisecond.
inline Reading master(Micros sent, std::int64_t offset, const std::vector<std::int64_t>& acknowledged) {
  Reading reading;
  reading.sent = at(sent);
  reading.received = at(sent + Millis{1});
  reading.master = true;
  reading.history = kHistory;
  reading.replicas = static_cast<std::uint16_t>(acknowledged.size());
  Replication& shown = reading.replication;
  for (const std::int64_t one : acknowledged) shown.links.push_back({one, true, true});
  shown.offset = offset;
  shown.syncs = 10;
  shown.record = ReplicaRecord{reading.replicas, kMasterId, kHistory, 10};
  return reading;
}

// As if the last `count` replicas had left.
inline Reading without_links(Reading reading, int count) {
  reading.replicas = static_cast<std::uint16_t>(reading.replicas - count);
  reading.replication.links.resize(reading.replicas);
  return reading;
}

}  // namespace redlock::core::test
