// Why the calls of a local queue wait, and so why one of them times out. There is one rule (L13 in
// docs/internals/protocol.md): `contended` means a recent conflicting holder, and no later fault.
//
// A silence is no fault, since healthy nodes are late now and then. But on hung nodes, a series of requests
// may each be withdrawn before it learns anything, so the news of a holder must not last.
#pragma once

#include <algorithm>
#include <optional>

#include "lock/core/acquire/acquisition.h"

namespace redlock::client {

class WaitCause {
 public:
  using Kind = core::Finding::Kind;

  // Call this with {} when a request or lease ends. A fault or silence outlasts that, until a round shows
  // more.
  void observe(core::Finding finding, core::Instant now) {
    if (latest_.kind == Kind::holder) holder_at_ = now;
    const bool is_about_nodes = latest_.kind == Kind::fault || latest_.kind == Kind::silent;
    if (finding.kind != Kind::nothing || !is_about_nodes) latest_ = finding;
  }
  // For a holder whose end this queue does not follow.
  void on_holder(core::Instant now) {
    observe({Kind::holder}, now);
    observe({}, now);
  }
  // A share is in the way of every other kind of lock.
  void on_share(core::Sharing sharing, core::Instant now) {
    observe({Kind::free}, now);
    observe({}, now);
    share_ = {sharing, now};
  }

  // The error of a call that has waited for `timeout`.
  [[nodiscard]] ErrorCode cause(core::Sharing wanted, core::Micros timeout, core::Instant now) const {
    // While a majority votes for the request, the nodes are known to work, so any holder during the wait
    // counts.
    const auto is_recent = [&](core::Instant then) {
      if (latest_.kind == Kind::free) return core::passed(now, then + timeout);
      return !core::passed(then + std::min<core::Micros>(timeout / 2, kMaxMemory), now);
    };
    const bool has_recent_holder = latest_.kind == Kind::holder || (holder_at_ && is_recent(*holder_at_)) ||
                                   (share_ && share_->sharing != wanted && is_recent(share_->granted));
    return has_recent_holder && latest_.kind != Kind::fault ? ErrorCode::contended : latest_.code;
  }
  [[nodiscard]] bool is_stalled() const { return latest_.kind == Kind::silent; }

 private:
  static constexpr core::Millis kMaxMemory{1000};

  struct Share {
    core::Sharing sharing;
    core::Instant granted;
  };

  core::Finding latest_;
  std::optional<core::Instant> holder_at_;  // when a holder was last in the way
  std::optional<Share> share_;
};

}  // namespace redlock::client
