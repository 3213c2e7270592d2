// When a try gives up, if its first attempt has not decided it (rule L10 in docs/internals/protocol.md).
//
// If the votes are split, a try waits in the queue until some client has the lock. That takes several round
// trips, however slow they are. But the clients with the other votes may have died, and then nobody gets the
// lock until their keys expire.
#pragma once

#include <algorithm>
#include <optional>

#include "lock/core/vote/stall.h"
#include "lock/core/vote/validity.h"
#include "lock/core/vote/votes.h"

namespace redlock::core {

class TryLimit {
 public:
  // No limit, for requests that are no tries.
  TryLimit() = default;
  TryLimit(Millis ttl, Millis min_validity, Instant now)
      : ttl_(ttl),
        without_vote_(now + stall_timeout(ttl, min_validity)),
        latest_(now + wait_basis(ttl * kMaxTtls)),
        until_(*latest_) {}

  void end_by(Instant at, Instant now) { until_ = sooner(until_, at, now); }
  // Call this if a majority has refused the try, and it only waits because a late node may have voted for it.
  void on_refusal() { lacks_vote_ = true; }
  void on_vote() { lacks_vote_ = false; }
  // Call this when the try joins the queue. `votes` are those of its attempt.
  void on_split_votes(const Votes& votes, Instant now) {
    t0_ = votes.t0();
    awaited_ = votes.tally().pending();
    unanswered_ = awaited_ | votes.with(Cause::timed_out);
    until_ = sooner(now + kMinUndecided, vote_end(t0_, ttl_), now);
    allow_round_trips(now);
  }
  // A node that is slower than the majority may be needed, so its round trips count, too. If it has
  // only just slowed down, it times out before it answers.
  void on_reply(Node node, const Reply& reply, Instant now) {
    if (reply.kind == ReplyKind::granted) on_vote();
    awaited_.remove(node);
    if (!unanswered_.has(node) || !reply.final()) return;
    unanswered_.remove(node);
    if (reply.kind != ReplyKind::unknown) allow_round_trips(now);
  }

  [[nodiscard]] Instant at(Instant now) const {
    const Instant latest = lacks_vote_ ? sooner(without_vote_, *latest_, now) : *latest_;
    return awaited_.empty() ? sooner(until_, latest, now) : latest;
  }
  [[nodiscard]] bool has_passed(Instant now) const { return latest_ && passed(at(now), now); }

  template <class V>
  void visit(V&& v) {
    if (!latest_) return;
    v(*latest_);
    v(until_);
    v(awaited_);
    if (lacks_vote_) v(without_vote_);
    v(unanswered_);
    if (!unanswered_.empty()) v(t0_);
  }
  friend bool operator==(const TryLimit&, const TryLimit&) = default;

 private:
  static constexpr Micros kMinUndecided{1000000};
  // Joining the queue, taking free keys, finding the split, giving keys back and receiving them take a round
  // trip each. A fencing token and the keys' full TTL take two more.
  static constexpr int kRoundTrips = 8;
  // That many round trips of a third of the TTL, which is the slowest network that a lease survives.
  static constexpr int kMaxTtls = 3;

  void allow_round_trips(Instant now) { until_ = later(until_, now + kRoundTrips * elapsed(t0_, now), now); }

  Millis ttl_{0};
  bool lacks_vote_ = false;
  Instant without_vote_;
  std::optional<Instant> latest_;
  Instant until_;
  Instant t0_;          // of the attempt
  NodeSet unanswered_;  // the nodes that may still answer it
  NodeSet awaited_;     // those of them that have not timed out
};

}  // namespace redlock::core
