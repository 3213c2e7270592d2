// What the requests of a local queue have found out about why its calls wait (rule L13 in
// docs/internals/protocol.md).
#pragma once

#include <optional>

#include "lock/core/acquire/acquisition.h"
#include "lock/core/api/timeout_cause.h"

namespace redlock::client {

class WaitCause {
 public:
  void on_obstacle(core::Obstacle obstacle) { obstacle_ = obstacle; }
  void on_holder(core::Instant now) { holder_at_ = now; }
  void on_share(core::Sharing sharing, core::Instant now) {
    obstacle_.reset();
    share_ = {sharing, now};
  }

  [[nodiscard]] std::optional<core::Obstacle> obstacle() const { return obstacle_; }
  [[nodiscard]] bool has_share() const { return share_.has_value(); }
  // When a holder was last seen that is in the way of a call for this kind of lock.
  [[nodiscard]] std::optional<core::Instant> holder_seen(core::Sharing wanted) const {
    if (!share_ || share_->sharing == wanted) return holder_at_;
    return holder_at_ && core::passed(share_->granted, *holder_at_) ? holder_at_ : share_->granted;
  }

 private:
  struct Share {
    core::Sharing sharing;
    core::Instant granted;
  };

  std::optional<core::Obstacle> obstacle_;
  std::optional<core::Instant> holder_at_;
  std::optional<Share> share_;
};

}  // namespace redlock::client
