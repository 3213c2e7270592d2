// Decides when a silent connection counts as dead. A proxy, a load balancer or a NAT may forget a connection
// but still accept its data. Requests then wait, no reply arrives, and no kernel timer ends the connection.
//
// To find out whether a silent connection is dead, the client tests the node on a second one. If the node
// answers there, the first connection is dead and is replaced. If it does not, the node itself hangs. The
// client then keeps its connection, so that it does not flood a slow node with new ones.
//
// This class has no input and output, so every implementation of Host (host.h) can use it. It decides what to
// do about one node, and when to check next. The caller passes all times, from one clock.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "lock/core/base/time.h"

namespace redlock::client {

class Silence {
 public:
  enum class Step : std::uint8_t {
    wait,
    ask,     // test the node on another connection, then call answered() or unanswered()
    replace  // the connection is dead: open a new one
  };

  // Test after this many node timeouts without any data from the node. A node timeout is how long the client
  // waits for one reply.
  static constexpr int kTimeouts = 4;
  // Each time a connection is replaced, the next one may be silent for twice as long before a test. This is
  // the limit for that growth. But a silence of kTimeouts node timeouts is always allowed, even if it is
  // longer.
  static constexpr core::Millis kMaxSilenceTimeout{3000};
  // If a replacement is silent from its first request on, or replies no sooner than its predecessor was given
  // up, the requests are probably slow. Replacing it again would only discard their replies. This is a third
  // of the default max_ttl; it doubles twice.
  static constexpr core::Millis kSlowReply{10000};
  // If a connection has lasted this long, the count of replaced connections starts again at zero.
  static constexpr core::Millis kStableAge{30000};
  // The pause after a test without an answer. It is random, between half of this and all of it.
  static constexpr core::Millis kAskAgain{1000};

  void connected(core::Micros now) {
    is_on_trial_ = std::exchange(was_replaced_, false);
    if (now - connected_ >= kStableAge) replaced_ = 0;
    connected_ = heard_ = now;
    asking_ = false;
    answered_.reset();
    ask_again_ = core::Micros{0};
  }
  // Call this when any data arrives on the connection itself, not on that of the test.
  void heard(core::Micros now) {
    if (is_on_trial_ && now - connected_ >= replaced_after_) slow_until_ = now + kStableAge;
    heard_ = now;
    is_on_trial_ = false;
    answered_.reset();
  }
  // Call this if a test begins anew.
  void asked(core::Micros now) { asked_ = now; }
  void answered(core::Micros now) {
    unanswered_ = false;
    if (!std::exchange(asking_, false)) return;
    if (heard_ < asked_) answered_ = now;
  }
  void unanswered(core::Micros now, std::uint64_t jitter) {
    asking_ = false;
    unanswered_ = true;
    constexpr auto kHalf = core::Micros{kAskAgain} / 2;
    ask_again_ = now + kHalf + core::Micros{static_cast<std::int64_t>(jitter % kHalf.count())};
  }
  // Returns how long a test may take for its handshake. After a failure of the network, many clients test
  // at the same time, and the node needs longer for them.
  [[nodiscard]] core::Millis test_timeout(core::Millis usual) const { return usual * (unanswered_ ? 8 : 1); }

  // Returns the time at which to call next(). `since` is when the oldest unanswered request was sent.
  // `timeout` is the node timeout.
  [[nodiscard]] core::Micros due(core::Micros since, core::Micros timeout) const {
    if (asking_) return core::Micros::max();
    // The node has answered the test. If it was just busy, the replies to the requests may follow, so give
    // the connection one more timeout. On a slow network, the test may also have overtaken them.
    if (answered_) return *answered_ + std::max(timeout, (*answered_ - asked_) / 2);
    return std::max(std::max(heard_, since) + silence_timeout(timeout), ask_again_);
  }
  Step next(core::Micros now, core::Micros since, core::Micros timeout) {
    if (now < due(since, timeout)) return Step::wait;
    if (answered_) {
      ++replaced_;
      was_replaced_ = true;
      replaced_after_ = now - std::max(heard_, since);
      return Step::replace;
    }
    asking_ = true;
    asked_ = now;
    return Step::ask;
  }

 private:
  [[nodiscard]] core::Micros silence_timeout(core::Micros timeout) const {
    if (is_on_trial_ || heard_ < slow_until_)
      return std::max<core::Micros>(timeout * kTimeouts, kSlowReply * (1 << std::clamp(replaced_ - 1, 0, 2)));
    const core::Micros first = timeout * kTimeouts;
    return std::max(first,
                    std::min(first * (1 << std::min(replaced_, 10)), core::Micros{kMaxSilenceTimeout}));
  }

  core::Micros connected_{0};
  core::Micros heard_{0};
  core::Micros replaced_after_{0};  // how long the previous connection had been silent
  core::Micros slow_until_{0};
  bool was_replaced_ = false;
  bool is_on_trial_ = false;  // the connection is a replacement, and has not replied yet
  bool asking_ = false;
  core::Micros asked_{0};
  std::optional<core::Micros> answered_;
  core::Micros ask_again_{0};
  int replaced_ = 0;         // number of connections in a row that were replaced
  bool unanswered_ = false;  // the last test got no answer
};

}  // namespace redlock::client
