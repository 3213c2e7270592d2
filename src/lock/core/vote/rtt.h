// Computes the smoothed round trip time of one node, and from it the node timeout: when a reply is late. A
// round that a majority has answered then ends without that node; any other keeps waiting (stall.h). The
// smoothing follows RFC 6298 without the variance term. Instead, the timeout is four round trips.
#pragma once

#include <algorithm>

#include "lock/core/base/time.h"

namespace redlock::core {

class RttEstimator {
 public:
  // Limits each sample. A server that hung answers all waiting requests at once when it goes on, perhaps
  // minutes late. Those votes count, but without this limit they would raise the timeout to minutes.
  static constexpr Micros kMaxSample = std::chrono::seconds(1);

  constexpr void sample(Micros rtt) {
    const Micros bounded = std::clamp(rtt, Micros{1}, kMaxSample);
    smoothed_ = smoothed_ == Micros{0} ? bounded : smoothed_ + (bounded - smoothed_) / 8;
  }

  // 0 before the first sample.
  [[nodiscard]] constexpr Micros smoothed() const { return smoothed_; }

  // Returns four round trips, but at least `floor` and at most `cap`.
  [[nodiscard]] constexpr Micros timeout(Micros floor, Micros cap) const {
    return std::min(std::max(floor, 4 * smoothed_), cap);
  }

  friend constexpr bool operator==(const RttEstimator&, const RttEstimator&) = default;

 private:
  Micros smoothed_{0};
};

}  // namespace redlock::core
