// Decides whether a mutex waits for a quarantine instead of failing. It does if the end is known. The nodes
// may restart once more meanwhile, but a server that keeps evicting keys would make it wait forever.
#pragma once

#include <optional>

#include "lock/core/base/time.h"
#include "redlock/error.h"

namespace redlock::client {

class QuarantineWait {
 public:
  explicit QuarantineWait(core::Millis longest) : longest_(longest) {}

  void on_majority() { ends_.reset(); }
  // `why` is what keeps the call from its lock.
  bool goes_on(const Error& why, core::Instant now) {
    const core::Millis left = why.time_left.value_or(longest_);  // unknown during an attempt
    if (why.code != ErrorCode::settling || left > longest_) return false;
    if (!ends_) ends_ = now + left + longest_;
    return !core::passed(*ends_, now);
  }

 private:
  core::Millis longest_;
  std::optional<core::Instant> ends_;  // until a majority votes again
};

}  // namespace redlock::client
