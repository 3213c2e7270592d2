// A lease from the moment it is granted until it ends. This state machine extends the lease in time. If the
// lease is lost, it reports the loss before the validity ends (rule L4 in docs/internals/protocol.md). The
// *driver*, lock/client/calls/sessions.h, sends the events and carries out the actions.
//
//   state               | event                          | next state | function: what it does
//   holding             | the watchdog's time has come   | background | begin_extension: asks every node
//   holding             | an adopted lease lacks a key   | background | begin_extension, which restores it
//   holding             | extend                         | extending  | begin_extension, for the caller
//   background          | extend                         | background | on_extend: begins it afterwards
//   either extension    | a majority has extended it     | holding    | after_extension: moves the end
//   either extension    | too many nodes fail            | holding    | after_extension: soon tries again
//   either extension    | the caller has waited too long | background | dismiss_caller: the round goes on
//   any                 | others have too many keys      | ended      | lose: has the keys removed
//   any                 | validity is nearly over        | ended      | lose, whatever event came
//   any                 | invalidate (session_input.h)   | ended      | lose
//   any                 | release                        | ended      | release: has the keys removed, or
//                       |                                |            | kept until min_hold is over
//
// Instead of releasing the lease, the driver may pass it on to another caller (cohort.h).
#pragma once

#include <cstdint>
#include <optional>

#include "lock/core/lease/cohort.h"
#include "lock/core/lease/extend.h"
#include "lock/core/messages/action.h"
#include "lock/core/messages/session_input.h"
#include "lock/core/queue/claim.h"
#include "lock/core/vote/live_votes.h"

namespace redlock::core {

struct LeaseTerm {
  // The end of the lease, on both clocks of the client (time.h). The lease is over as soon as one of them
  // reaches it.
  Instant valid_until;
  Instant extend_at;                 // when the watchdog extends the lease
  std::optional<Instant> max_until;  // the end that max_hold sets, if any; no extension goes beyond it
  Instant granted_until{};           // when the votes of the grant expire, whatever max_hold is

  // Shortens the lease if it would end after max_until.
  void limit() {
    if (max_until) valid_until = within_both(valid_until, *max_until);
  }
  friend bool operator==(const LeaseTerm&, const LeaseTerm&) = default;
};

class HeldLease {
 public:
  enum class State : std::uint8_t { holding, background, extending, ended };

  // The lease was granted at `now` by `votes`. `extension` is the extension that adopted the lease, or that
  // confirmed it after a hand-over. It is empty if there was none.
  HeldLease(const SessionSetup& setup, Claim claim, const LeaseTerm& term, Votes votes, Extend extension,
            Instant now, LiveVotes live_votes = {});

  void step(const Event& event, Instant now, Actions& out);
  void join(const CommonLease& common, Instant now);
  // Call this at the grant, before the holder learns its fencing token: that may become smaller.
  void form_cohort(const LocalWaiters& waiters, Instant now);
  // Call this instead of sending `release`. Returns true if this is now the lease of `next`, which may change
  // deadline(). Otherwise nothing has changed. With `at_once`, min_hold is ignored.
  [[nodiscard]] bool pass_on(const Successor& next, TokenIs token, bool at_once, Instant now);
  // The latest time at which the driver must send a `wake` event. None once the lease has ended.
  [[nodiscard]] std::optional<Instant> deadline(Instant now) const;

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] const SessionSetup& setup() const { return setup_; }
  [[nodiscard]] const Claim& claim() const { return claim_; }
  [[nodiscard]] const LeaseTerm& term() const { return term_; }
  // The votes that granted the lease.
  [[nodiscard]] const Votes& votes() const { return votes_; }
  [[nodiscard]] const LiveVotes& live_votes() const { return live_votes_; }
  // The latest extension of the lease, whether it succeeded or not.
  [[nodiscard]] const Extend& extension() const { return extension_; }
  // If the lease expired while the machine was suspended: for how long it was suspended since the last
  // extension. Otherwise 0.
  [[nodiscard]] Micros suspended(Instant now) const;
  // Whether the lease was lost because somebody has deleted its keys (S17).
  [[nodiscard]] bool has_vanished() const;

  // Visits the fields that affect a decision, for the state search (docs/internals/simulation.md).
  template <class V>
  void visit(V&& v) {
    v(state_);
    claim_.visit(v);
    v(term_.valid_until);
    if (term_.max_until) v(*term_.max_until);
    if (setup_.min_hold > Millis{0}) v(keep_until_);
    if (setup_.watchdog) v(term_.extend_at);
    if (setup_.watchdog) live_votes_.visit(v);
    cohort_.visit(v);
    if (waiting_extension_) v(*waiting_extension_);
    if (caller_waits()) v(answer_by_);
    if (extension_.round() > claim_.first) extension_.visit(v);
  }
  friend bool operator==(const HeldLease&, const HeldLease&) = default;

 private:
  void record_vote(const Event& event, const Reply& vote, Instant now);
  void note_vanished_key(Node node, const Reply& reply, Instant now);
  void on_reply(const Event& event, Instant now, Actions& out);
  [[nodiscard]] std::optional<Instant> end_of_votes(Round round) const;
  void on_wake(Instant now, Actions& out);
  void on_extend(Millis ttl, Instant now, Actions& out);
  void begin_extension(Millis ttl, State state, Instant now, Actions& out);
  void after_extension(Instant now, Actions& out);
  void dismiss_caller(ErrorCode why, Actions& out);
  void lose(Actions& out);
  void release(Instant now, Actions& out);
  void end(Actions& out);
  [[nodiscard]] bool must_keep(Instant now) const;
  [[nodiscard]] bool is_fresh_for(const SessionSetup& next, Instant now) const;
  [[nodiscard]] bool is_over(Instant now) const;
  [[nodiscard]] bool is_extending() const {
    return state_ == State::background || state_ == State::extending;
  }
  [[nodiscard]] bool caller_waits() const { return state_ == State::extending || waiting_extension_; }
  [[nodiscard]] bool watches() const;
  // Whether the adoption has found a node without the key. The next extension may come too late to restore
  // it.
  [[nodiscard]] bool lacks_keys() const { return !extension_.missing().empty(); }

  SessionSetup setup_;
  State state_ = State::holding;
  Claim claim_;
  LeaseTerm term_;
  Votes votes_;
  Extend extension_;
  LiveVotes live_votes_;
  // The voting nodes on which the latest extension found our key gone before its time, or another key
  // instead.
  NodeSet deleted_;
  NodeSet replaced_;
  // The ttl of the caller's extension, while it waits until the watchdog's extension has finished.
  std::optional<Millis> waiting_extension_;
  Instant answer_by_;   // for the caller's extension
  Instant keep_until_;  // the end of min_hold, if that is set
  Cohort cohort_;
};

}  // namespace redlock::core
