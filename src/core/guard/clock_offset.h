// Detects that a node's wall clock was changed. Redis uses that clock to expire keys. If it is set forward,
// keys expire too early, and their holders lose the lock without notice.
//
// The *offset* is the node's time minus the client's. The client keeps an interval that must contain the
// offset, and widens it by the normal drift of two clocks. Each new sample gives a second interval. If the
// two intervals do not overlap, the clock was changed. Otherwise the client keeps the part that they share.
//
// It would not be enough to compare each sample only with the one before. A clock could then be changed
// unnoticed in many steps, each smaller than the uncertainty of one round trip.
#pragma once

#include <algorithm>
#include <optional>

#include "core/base/time.h"

namespace redlock::core {

class ClockOffset {
 public:
  // How much the interval grows while `passed` goes by: 0.1 %. Ordinary clocks drift apart by a tenth of
  // that, so they are never reported. Leases stay safe up to a drift of 1 % (validity.h), so a wrong clock is
  // reported before it does harm.
  static constexpr Micros widening(Micros passed) { return passed / 1000; }

  [[nodiscard]] constexpr bool known() const { return known_; }
  [[nodiscard]] constexpr Micros low() const { return low_; }
  [[nodiscard]] constexpr Micros high() const { return high_; }

  // Adds a sample: the node's clock showed `node_time` at some moment between `sent` and `received` on our
  // clock. Returns nothing if the offset is as expected. Otherwise returns by how much the node's clock
  // jumped at least, relative to ours, and starts again from this sample.
  constexpr std::optional<Micros> sample(Micros sent, Micros received, Micros node_time) {
    const Micros low = node_time - received;
    const Micros high = node_time - sent;
    if (!known_) {
      take(low, high, received);
      return std::nullopt;
    }
    const Micros slack = widening(std::max(received - at_, Micros{0})) + Micros{1};
    const Micros new_low = std::max(low, low_ - slack);
    const Micros new_high = std::min(high, high_ + slack);
    if (new_low <= new_high) {
      take(new_low, new_high, received);
      return std::nullopt;
    }
    const Micros jump = low > high_ ? low - (high_ + slack) : high - (low_ - slack);
    take(low, high, received);
    return jump;
  }

  template <class V>
  constexpr void visit(V&& v) {
    v(known_);
    if (!known_) return;
    v(low_);
    v(high_);
    v(at_);
  }
  friend constexpr bool operator==(const ClockOffset&, const ClockOffset&) = default;

 private:
  constexpr void take(Micros low, Micros high, Micros at) {
    known_ = true;
    low_ = low;
    high_ = high;
    at_ = at;
  }

  bool known_ = false;
  Micros low_{0};
  Micros high_{0};
  Micros at_{0};  // the time of the last sample on our clock
};

}  // namespace redlock::core
