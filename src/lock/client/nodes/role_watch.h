// Decides when to reconnect to a server that cannot vote because of its role. After a failover, a DNS name, a
// Kubernetes Service or a proxy leads to the new master, but open connections stay with the former one.
//
// Like silence.h, this class has no input and output. The caller passes all times, from one clock.
#pragma once

#include <algorithm>
#include <optional>

#include "lock/core/base/time.h"
#include "redlock/error.h"

namespace redlock::client {

class RoleWatch {
 public:
  // An address usually follows within seconds, and holders cannot wait much longer. Later, the server is
  // probably listed by mistake, so the interval grows to an eighth of the time that this has lasted.
  static constexpr core::Micros kMinInterval{1000000};
  static constexpr core::Micros kMaxInterval{5000000};

  // Whether a former master refuses writes in this way: it is a replica, or its replicas have left it.
  static constexpr bool suggests_failover(Cause cause) {
    return cause == Cause::read_only || cause == Cause::master_down || cause == Cause::misconfigured;
  }

  void connected(core::Micros now) {
    connected_ = now;
    refuses_since_.reset();
  }
  void on_write() { refuses_since_.reset(); }
  // Call this whenever the server shows such a role. Returns true if it is time to reconnect.
  [[nodiscard]] bool must_reconnect(core::Micros now, Cause cause = Cause::read_only) {
    // The current master also lacks its replica while that restarts, and it still serves reads.
    if (cause == Cause::misconfigured) {
      refuses_since_ = refuses_since_.value_or(now);
      if (now - *refuses_since_ < kMaxInterval) return false;
    }
    if (now >= forget_at_) since_ = now;
    forget_at_ = now + 2 * kMaxInterval;
    return now - connected_ >= std::clamp((now - since_) / 8, kMinInterval, kMaxInterval);
  }
  // Whether an earlier connection showed the same.
  [[nodiscard]] bool is_repeated() const { return since_ < connected_; }

 private:
  core::Micros connected_{0};
  core::Micros since_{0};
  core::Micros forget_at_{0};
  std::optional<core::Micros> refuses_since_;  // as a master, on this connection
};

}  // namespace redlock::client
