// Computes how long to wait before the next attempt to connect. If a connection is lost that lasted at least
// kStableAfter, the first attempt is made at once: usually the server restarted, or a middlebox dropped the
// connection. If attempts fail, the waits double, up to 2 s. Jitter keeps many clients from reconnecting to a
// restarted server at the same moment.
#pragma once

#include <algorithm>
#include <cstdint>

#include "lock/core/base/time.h"

namespace redlock::net {

class Reconnect {
 public:
  static constexpr core::Millis kFirstWait{50};
  static constexpr core::Millis kMaxWait{2000};
  // Reconnect at once only if the lost connection lasted this long. Otherwise a server that accepts
  // connections and closes them at once would cause a busy loop.
  static constexpr core::Millis kStableAfter{1000};

  // Returns how long the next attempt may take to reach the server. After timeouts, the limit cycles through
  // one, two and four times the usual one. Long attempts get through a slow network. Short ones notice sooner
  // that an outage is over, because the kernel retransmits at growing intervals.
  [[nodiscard]] core::Millis connect_timeout(core::Millis usual) const { return usual * (1 << timeouts_); }
  void timed_out() { timeouts_ = (timeouts_ + 1) % 3; }

  // Returns how long the next handshake may take, once the server has accepted the connection.
  // After a failure of the network, the server may be busy for seconds with the TLS handshakes of
  // many clients. To give up and to begin again would only add to that.
  [[nodiscard]] core::Millis handshake_timeout(core::Millis usual) const {
    return usual * (unanswered_ ? 8 : 4);
  }
  // Call this if a server accepted the connection, but did not answer the handshake in time.
  void handshake_unanswered() { unanswered_ = true; }
  void connected() {
    unanswered_ = false;
    timeouts_ = 0;
  }

  // Returns the shorter wait that applies if a call needs the node: half a second at most. So after a network
  // failure, clients with waiting calls reconnect first. After a connection that had succeeded, the wait is
  // shorter still, because the next attempt will probably succeed too.
  static core::Millis hurried(core::Millis wait, bool had_succeeded) {
    if (had_succeeded) return std::min(wait, kFirstWait / 2);
    return wait > kMaxWait / 4 ? wait / 4 : wait;
  }

  // Call this if an attempt failed, or if the server broke the protocol.
  core::Millis after_failure(std::uint64_t jitter) {
    failures_ = std::max(failures_, 1);
    return wait(jitter);
  }

  // Call this if an established connection was lost.
  core::Millis after_loss(core::Micros lasted, std::uint64_t jitter) {
    if (lasted >= kStableAfter) failures_ = 0;
    return wait(jitter);
  }

 private:
  core::Millis wait(std::uint64_t jitter) {
    const int failures = failures_++;
    if (failures == 0) return core::Millis{0};
    const auto full = std::min(kFirstWait * (std::int64_t{1} << std::min(failures - 1, 10)), kMaxWait);
    const auto half = full.count() / 2;  // the wait is random, between half of `full` and all of it
    return core::Millis{half + static_cast<std::int64_t>(jitter % static_cast<std::uint64_t>(half + 1))};
  }

  int failures_ = 0;
  int timeouts_ = 0;
  bool unanswered_ = false;  // the last handshake got no answer in time
};

}  // namespace redlock::net
