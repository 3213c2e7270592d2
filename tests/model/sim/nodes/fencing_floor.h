// The model of src/lock/redis/scripts/parts/fencing_floor.lua.
#pragma once

#include <algorithm>
#include <chrono>

#include "databases/record/lock_record.h"

namespace redlock::sim {

class FencingFloor {
 public:
  [[nodiscard]] core::Fencing read(core::Micros now, core::Millis max_ttl) {
    expire(now);
    if (is_far_ahead(now, max_ttl)) return core::kNoFencing;
    return has_time_ && now >= time_ ? floor_ : ceiling_;
  }

  // Call this after each request. If that has used the counter, it gets the TTL that it would have in Redis.
  void cover(record::Counter& counter, core::Micros now, core::Millis max_ttl, core::Fencing client_value) {
    if (counter.expires != in_ms(now) + record::Counter::kTtl || max_ttl == core::Millis{0}) return;
    const core::Fencing floor = read(now, max_ttl);
    counter.expires = in_ms(std::max(now, core::Micros{counter.value})) + max_ttl;
    const bool is_far_above_client = core::Micros{counter.value - std::max(client_value, floor)} >
                                     core::Micros{max_ttl} / 2 + std::chrono::minutes(1);
    if (counter.value > record::largest_token(now, max_ttl, floor) || is_far_above_client) {
      counter.expires += kHour;
      return;
    }

    const core::Micros step = core::Micros{max_ttl} / 100;
    if (is_far_ahead(now, max_ttl)) *this = {};
    if (counter.value <= ceiling_ && has_time_ && now >= time_ && now < time_ + step) return;
    floor_ = floor;
    ceiling_ = std::max(ceiling_, (counter.value / step.count() + 1) * step.count());
    time_ = now;
    time_expires_ = in_ms(now) + max_ttl / 2;
    has_time_ = true;
  }

  void expire(core::Micros now) { has_time_ = has_time_ && in_ms(now) <= time_expires_; }

 private:
  static constexpr std::chrono::hours kHour{1};

  static core::Millis in_ms(core::Micros time) { return std::chrono::floor<core::Millis>(time); }
  [[nodiscard]] bool is_far_ahead(core::Micros now, core::Millis max_ttl) const {
    return core::Micros{ceiling_} > now + max_ttl / 2 + kHour;
  }

  core::Fencing floor_ = core::kNoFencing;
  core::Fencing ceiling_ = core::kNoFencing;
  core::Micros time_{0};
  core::Millis time_expires_{0};
  bool has_time_ = false;
};

}  // namespace redlock::sim
