// Decides when to look for a node's new master, because its server refuses writes as a former master does.
// After a failover, a DNS name, a Kubernetes Service or a proxy leads to the new master, but open connections
// stay with the former one.
//
// A replica is of no use, so the client reconnects. A master without replicas may still be the right one, and
// a new connection might be refused. So the client first asks on a second connection where the address leads.
//
// Like silence.h, this class has no input and output. The caller passes all times, from one clock.
#pragma once

#include <algorithm>

#include "lock/core/base/time.h"
#include "redlock/error.h"

namespace redlock::client {

class RoleWatch {
 public:
  // An address usually follows within seconds, and holders cannot wait much longer. Later, the server is
  // probably listed by mistake, so the interval grows to an eighth of the time that this has lasted.
  static constexpr core::Micros kMinInterval{1000000};
  static constexpr core::Micros kMaxInterval{5000000};
  // As often as a client tries to reach a master that has crashed.
  static constexpr core::Micros kMaxQueryInterval{2000000};

  // Whether a former master refuses writes in this way: it is a replica, or its replicas have left it.
  static constexpr bool suggests_failover(Cause cause) {
    return cause == Cause::read_only || cause == Cause::master_down || cause == Cause::misconfigured;
  }

  void connected(core::Micros now) { connected_ = looked_ = now; }
  // Call this whenever the server shows that it is a replica. Returns true if it is time to reconnect.
  [[nodiscard]] bool must_reconnect(core::Micros now) {
    return now - connected_ >= std::clamp(on_refusal(now) / 8, kMinInterval, kMaxInterval);
  }
  // Call this whenever a master refuses writes, or shows that it would. Returns true if it is time to ask.
  [[nodiscard]] bool must_query(core::Micros now) {
    if (now - looked_ < std::clamp(on_refusal(now) / 8, kMinInterval, kMaxQueryInterval)) return false;
    looked_ = now;
    return true;
  }
  // For a server without a run ID, which no query can tell from its successor.
  [[nodiscard]] bool has_refused_for_long(core::Micros now) const {
    return now - std::max(since_, connected_) >= kMaxInterval;
  }
  // Whether an earlier connection showed the same.
  [[nodiscard]] bool is_repeated() const { return since_ < connected_; }

 private:
  // Returns for how long the refusals have been recurring.
  core::Micros on_refusal(core::Micros now) {
    if (now >= forget_at_) since_ = now;
    forget_at_ = now + 2 * kMaxInterval;
    return now - since_;
  }

  core::Micros connected_{0};
  core::Micros looked_{0};
  core::Micros since_{0};
  core::Micros forget_at_{0};
};

}  // namespace redlock::client
