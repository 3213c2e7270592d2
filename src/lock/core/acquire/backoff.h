// Decides how long a client pauses between two attempts. If all clients retried after the same short time,
// they would split the votes again and again. So the pause is random, and its upper limit doubles with every
// failure.
#pragma once

#include <cstdint>

#include "lock/core/base/time.h"
#include "lock/core/messages/request.h"
#include "redlock/error.h"

namespace redlock::core {

class Backoff {
 public:
  // `jitter` is 64 random bits. If the holder's key is known to expire in `time_left`, the pause is at most a
  // few milliseconds longer than that. It has a random part, so that the waiting clients do not all retry at
  // once.
  Micros next(ErrorCode why, Millis time_left, std::uint64_t jitter);

  template <class V>
  void visit(V&& v) {
    v(failures_);
  }
  friend constexpr bool operator==(const Backoff&, const Backoff&) = default;

 private:
  std::uint8_t failures_ = 0;
};

}  // namespace redlock::core
