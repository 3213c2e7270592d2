// Counts the handles that libuv still uses. After the owner has closed them, it may free their memory once
// the count is zero.
#pragma once

#include <functional>
#include <utility>

#include "lock/core/base/assert.h"

namespace redlock::net {

class Lifetime {
 public:
  void add() { ++live_; }

  // Call this as the last statement of a close callback. If this was the last object, the function set by
  // when_over() runs. That function may destroy everything, this Lifetime included.
  void drop() {
    REDLOCK_ASSERT(live_ > 0);
    if (--live_ != 0 || !over_) return;
    const auto over = std::exchange(over_, nullptr);
    over();
  }

  // Sets the function that runs when the last object is closed. Call it once, while there is at least one
  // object.
  void when_over(std::function<void()> over) {
    REDLOCK_ASSERT(live_ > 0 && !over_);
    over_ = std::move(over);
  }

 private:
  int live_ = 0;
  std::function<void()> over_;
};

}  // namespace redlock::net
