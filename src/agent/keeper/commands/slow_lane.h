// Runs the programs that are expected to be slow, so that they do not queue up in front of all others. The
// lane rests for as long as it has worked. Other clients and renewals thus wait for one slow program at most,
// and then have time for their round trips.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

class SlowLane {
 public:
  // Returns 0 if a program need not use the lane. Otherwise returns its rank; the lowest runs first. `served`
  // is the highest rank that has run so far. Clients take turns if each numbers its programs from there.
  using Rank = std::function<std::uint64_t(std::uint64_t served)>;

  explicit SlowLane(Nodes& nodes) : nodes_(nodes) {}

  [[nodiscard]] std::uint64_t rank_of(const Rank& rank) const { return rank ? rank(served_) : 0; }
  // Call this inside an event of the client::Client. `work` runs in a later one.
  void add(std::uint64_t rank, std::function<void()> work);

 private:
  void plan();
  void run();

  Nodes& nodes_;
  std::multimap<std::uint64_t, std::function<void()>> waiting_;  // by rank, then in order of arrival
  std::uint64_t served_ = 0;
  Instant rests_until_{};
  std::optional<Nodes::Alarm> alarm_;  // set while something waits
};

}  // namespace redlock::keeper
