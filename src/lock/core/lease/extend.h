// Extends a lease by a *round*: one request to every node. It succeeds if a majority grants it before the
// current lease ends. The new end is the later of the current end and the end of this round's votes. So an
// extension never shortens a lease, and never revives an expired one (rule S3 in docs/internals/protocol.md).
// Nodes that are late, or whose connection has just broken, only stall the round (stall.h). If too many nodes
// fail, the lease is not lost either: the holder may try again while the lease is valid.
#pragma once

#include <optional>

#include "lock/core/messages/action.h"
#include "lock/core/vote/stall.h"
#include "lock/core/vote/votes.h"

namespace redlock::core {

// What the nodes store for a lease besides its token. `share` is Share::any if the client does not know its
// share. Each extension also stores the fencing token again, in case a node has lost its counter. If a node
// cannot do that, its vote for the extension still counts.
struct Kept {
  Share share = Share::whole;
  Fencing fencing = kNoFencing;
  Millis max_ttl{0};
};

class Extend {
 public:
  enum class Outcome : std::uint8_t { pending, extended, unknown, lost };

  Extend() = default;
  // `old_end` is the current end of the lease. A client that adopts the lease does not know its end, and
  // passes none. It cannot tell whether a missing key has expired or was lost in a restart. So it does not
  // set missing keys again, and counts them as if another client had them.
  Extend(int nodes, Token token, Millis ttl, std::optional<Instant> old_end, Round round, Instant t0,
         Actions& out, const Kept& kept = {});

  // Also accepts replies after the outcome `unknown`. Late replies may still extend the lease or show that it
  // is lost, which spares busy nodes another request.
  void on_reply(Node node, Round round, const Reply& reply, Instant now);
  // Sets the outcome `unknown` once the votes of this round, or the lease itself, have expired. HeldLease
  // notices by itself that the lease is over.
  void on_wake(Instant now);
  // Call this after on_wake(). If a repeat is due, asks the failed nodes again, and returns them.
  NodeSet ask_again(Instant now, Actions& out);
  // The same for a node that has just reconnected. The votes grow older while it waits for the next repeat.
  NodeSet ask_reconnected(Node node, Actions& out) { return ask(failed() & NodeSet::of(node), out); }

  [[nodiscard]] Outcome outcome() const { return outcome_; }
  [[nodiscard]] Instant deadline(Instant now) const;
  // The deadline, or the next repeat if that is earlier.
  [[nodiscard]] Instant next_wake(Instant now) const;
  [[nodiscard]] bool is_stalled() const {
    return outcome_ == Outcome::pending && votes_.tally().verdict() == Verdict::lost;
  }
  [[nodiscard]] Instant valid_until() const { return valid_until_; }  // only if extended
  [[nodiscard]] ErrorCode reason() const;                             // only if unknown or lost
  // The share of the lock that the token has. Only if extended.
  [[nodiscard]] Share share() const { return share_ == Share::any ? votes_.alike().share : share_; }
  // Only without `old_end`: the nodes that have reported no key, even after the outcome was decided.
  [[nodiscard]] NodeSet missing() const { return missing_; }
  [[nodiscard]] const Votes& votes() const { return votes_; }
  [[nodiscard]] Round round() const { return votes_.round(); }
  [[nodiscard]] Instant t0() const { return votes_.t0(); }
  [[nodiscard]] Millis ttl() const { return ttl_; }

  template <class V>
  void visit(V&& v) {
    votes_.visit(v);
    v(ttl_);
    v(outcome_);
    if (repeat_at()) v(repeat_after_);
    if (!asked_again_.empty()) v(asked_again_);
    if (share_ != Share::whole) v(share_);
    if (old_end_) v(*old_end_);
    if (!missing_.empty()) v(missing_);
    if (outcome_ == Outcome::extended) v(valid_until_);
  }

  friend bool operator==(const Extend&, const Extend&) = default;

 private:
  NodeSet ask(NodeSet nodes, Actions& out);
  void decide(Instant now);
  [[nodiscard]] NodeSet failed() const;
  [[nodiscard]] std::optional<Instant> repeat_at() const;
  [[nodiscard]] bool taken(int more = 0) const;
  [[nodiscard]] bool too_late(Instant now) const;

  Millis ttl_{0};
  Share share_ = Share::whole;
  std::optional<Instant> old_end_;
  Votes votes_;
  Outcome outcome_ = Outcome::pending;
  bool too_late_ = false;
  NodeSet asked_again_;  // they have not answered the repeated request yet
  Micros repeat_after_ = kFirstRetry;
  ExtendRequest request_;
  NodeSet missing_;
  Instant valid_until_;
};

}  // namespace redlock::core
