// One attempt to take a free lock. It asks every node once and collects the votes. After each vote,
// check_grant() (grant.h) decides whether the lock is won. The attempt is lost as soon as a majority is out
// of reach, or at its deadline. Nodes that are merely late stall it (stall.h). It does not start over under
// a new token; acquisition.h does.
//
// An attempt with a fencing token (fencing.h) also needs a majority of nodes that have stored this token.
// Usually the first replies already prove that. If they do not, the client sends a *second round* of
// requests. It raises the nodes' counters that are too low, for example because a node lost its counter. It
// does not extend the validity.
//
// docs/internals/protocol.md has the rules, such as S2.
#pragma once

#include <optional>

#include "lock/core/base/indirect.h"
#include "lock/core/messages/action.h"
#include "lock/core/vote/fencing.h"
#include "lock/core/vote/stall.h"
#include "lock/core/vote/votes.h"

namespace redlock::core {

class Attempt {
 public:
  struct Setup {
    int nodes = 0;
    Millis ttl{0};
    Millis min_validity{0};
    bool want_time_left = false;
    Fencing fencing = kNoFencing;  // the proposed fencing token; kNoFencing: the caller wants none
    Millis max_ttl{0};             // of the deployment; needed only with a fencing token
    Sharing sharing = Sharing::exclusive;
    friend constexpr bool operator==(const Setup&, const Setup&) = default;
  };

  Attempt() = default;
  // Sends the request to every node. The validity begins at `t0`, the time on the client's clock before this
  // call. So `t0` is earlier than all requests (S2).
  Attempt(const Setup& setup, Token token, Round round, Instant t0, Actions& out);

  // Call this before on_reply(). The client asks no node for the lock that it expects to settle
  // (lock/client/votes/node_states.h). If the reply shows that this node has still to be asked, sends the
  // request again and returns true.
  [[nodiscard]] bool asks_after_dry_run(Node node, Round round, const Reply& reply, Actions& out) const;
  // Ignores replies of other rounds, and all replies once the attempt is decided.
  void on_reply(Node node, Round round, const Reply& reply, Instant now, Actions& out);
  // Ends the attempt as lost once its deadline has passed.
  void on_wake(Instant now);
  // Call this at repeat_at(). `nodes` must not have the key, or they would refuse it as another client's.
  void ask_again(NodeSet nodes, Instant now, Actions& out);

  [[nodiscard]] Verdict verdict() const { return verdict_; }
  // When the votes of this attempt expire, or when a stalled attempt stops waiting.
  [[nodiscard]] Instant deadline() const;
  [[nodiscard]] bool is_stalled() const {
    return verdict_ == Verdict::pending && last_votes().tally().verdict() == Verdict::lost;
  }
  [[nodiscard]] std::optional<Instant> repeat_at() const {
    return is_stalled() && !raising() ? std::optional(t0() + repeat_after_) : std::nullopt;
  }
  [[nodiscard]] Instant valid_until() const { return valid_until_; }  // only if won
  [[nodiscard]] Fencing fencing() const { return fencing_; }  // only if won, and a fencing token was proposed
  [[nodiscard]] Share share() const { return share_; }        // only if won
  // Only if won. Without a proposed fencing token, the range is empty.
  [[nodiscard]] FencingRange fencing_range() const {
    return fenced() ? FencingRange{counters_.first_unused(quorum_of(setup_.nodes)), fencing_}
                    : FencingRange{};
  }
  // Why the attempt is lost. While it is pending: why it would be lost if the caller gave up now.
  [[nodiscard]] ErrorCode reason() const;
  // The votes of the first round, which asked for the lock.
  [[nodiscard]] const Votes& votes() const { return votes_; }
  // The votes of the second round, if there is one. Otherwise those of the first.
  [[nodiscard]] const Votes& last_votes() const { return raising() ? *raise_ : votes_; }
  [[nodiscard]] Round last_round() const { return last_votes().round(); }
  // True if `round` is the second round. It only raises fencing counters and never sets a key.
  [[nodiscard]] bool raised_in(Round round) const { return raising() && round == raise_->round(); }
  [[nodiscard]] Instant t0() const { return votes_.t0(); }

  template <class V>
  void visit(V&& v) {
    votes_.visit(v);
    v(verdict_);
    v(too_late_);
    if (repeat_at()) v(repeat_after_);
    if (verdict_ == Verdict::won) v(valid_until_);
    if (verdict_ == Verdict::won) v(share_);
    if (!fenced()) return;
    counters_.visit(v);
    v(fencing_);
    if (raising()) raise_->visit(v);
  }

  friend bool operator==(const Attempt&, const Attempt&) = default;

 private:
  [[nodiscard]] bool fenced() const { return setup_.fencing != kNoFencing; }
  [[nodiscard]] bool raising() const { return static_cast<bool>(raise_); }
  void ask(NodeSet nodes, Actions& out) const;
  [[nodiscard]] bool awaits_late_nodes() const;
  void record_vote(Node node, Reply reply, Instant now);
  void record_raise(Node node, Reply reply, Instant now);
  void confirm(NodeSet stored, Instant now);
  void begin_raise(Actions& out);
  void decide(Instant now, Actions& out);

  Setup setup_;
  Token token_;
  Votes votes_;
  Verdict verdict_ = Verdict::pending;
  bool too_late_ = false;
  // A majority of the nodes gave us permits, but with different numbers. Only votes for the same permit count
  // together, so the attempt is lost.
  bool permits_split_ = false;
  Share share_ = Share::whole;
  Instant valid_until_;
  Micros repeat_after_ = kFirstRetry;
  Counters counters_;
  Indirect<Votes> raise_;  // the votes of the second round, if there is one
  Fencing fencing_ = kNoFencing;
};

}  // namespace redlock::core
