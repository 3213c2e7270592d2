// Decides whether a mutex waits for a quarantine instead of failing. It does if the end is known. The nodes
// may restart once more meanwhile, but a server that keeps evicting keys would make it wait forever.
#pragma once

#include <optional>

#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
#include "lock/core/vote/quorum.h"
#include "redlock/error.h"

namespace redlock::client {

class QuarantineWait {
 public:
  QuarantineWait(int nodes, core::Millis longest) : quorum_(core::quorum_of(nodes)), longest_(longest) {}

  void record(core::Node node, Cause verdict) {
    voting_.set(node, verdict == Cause::none);
    if (ends_ && voting_.count() >= quorum_) ends_.reset();
  }
  // `why` is what keeps the call from its lock.
  bool goes_on(const Error& why, core::Instant now) {
    const core::Millis left = why.time_left.value_or(longest_);  // unknown during an attempt
    if (why.code != ErrorCode::settling || left > longest_) return false;
    if (!ends_) ends_ = now + left + longest_;
    return !core::passed(*ends_, now);
  }

 private:
  int quorum_;
  core::Millis longest_;
  core::NodeSet voting_;
  std::optional<core::Instant> ends_;  // until a majority votes again
};

}  // namespace redlock::client
