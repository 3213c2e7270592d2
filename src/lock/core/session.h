// One request to acquire or adopt a lock, and the lease that it wins. It consists of two state machines:
// an Acquisition (acquisition.h) until the lock is won, then a HeldLease (held_lease.h) until the lease is
// released or lost. The session passes each event to the current machine.
//
// The *driver*, lock/client/calls/sessions.h, sends the events and carries out the actions. A *round* is one
// request to every node, with the answers. T0 is the time just before the first request is sent.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "lock/core/acquire/acquisition.h"
#include "lock/core/lease/held_lease.h"
#include "lock/core/messages/session_input.h"

namespace redlock::core {

class Session {
 public:
  using Setup = SessionSetup;
  // The state of the current machine, as far as the driver needs to know it. The two headers explain the
  // states.
  enum class Phase : std::uint8_t {
    idle,
    awaiting_token,
    attempting,
    backing_off,
    held,
    ended,
    adopting,
    queued,
    confirming
  };

  Session() = default;
  explicit Session(const Setup& setup) : machine_(std::in_place_type<Acquisition>, setup) {}

  void step(const Event& event, Instant now, Actions& out);
  // Only before the lock is held; see Acquisition.
  void serve(const Setup& caller) { std::get<Acquisition>(machine_).serve(caller); }
  // Makes this lease part of the common lease of several locks. That may change deadline().
  void join(const CommonLease& common, Instant now);
  // Only while the lock is held; see HeldLease.
  void form_cohort(const LocalWaiters& waiters, Instant now) {
    std::get<HeldLease>(machine_).form_cohort(waiters, now);
  }
  [[nodiscard]] bool pass_on(const Successor& next, TokenIs token, bool at_once, Instant now) {
    return std::get<HeldLease>(machine_).pass_on(next, token, at_once, now);
  }
  // The latest time at which the driver must send a `wake` event. None while idle, and after the end.
  [[nodiscard]] std::optional<Instant> deadline(Instant now) const {
    return lease() ? lease()->deadline(now) : acquisition()->deadline(now);
  }

  [[nodiscard]] Phase phase() const;
  [[nodiscard]] const Setup& setup() const { return lease() ? lease()->setup() : acquisition()->setup(); }
  [[nodiscard]] Token token() const { return claim().token; }
  // The lease's fencing token, if it has one. Only while the lock is held.
  [[nodiscard]] Fencing fencing() const { return claim().fencing; }
  // When the lease ends, unless it is extended before. Only while the lock is held.
  [[nodiscard]] Instant valid_until() const { return term().valid_until; }
  // Why the lock is not held yet, if that is known.
  [[nodiscard]] std::optional<Obstacle> obstacle() const {
    return acquisition() ? acquisition()->obstacle() : std::nullopt;
  }
  [[nodiscard]] Finding finding() const { return acquisition() ? acquisition()->finding() : Finding{}; }
  // The position in the nodes' queues at which the session waits, or has won the lock. May be kNoArrival.
  [[nodiscard]] Arrival arrival() const {
    return acquisition() ? acquisition()->arrival() : queued() ? claim().wait->arrival() : kNoArrival;
  }
  // If the lease was lost because it expired while the machine was suspended: for how long it was suspended
  // since the last extension. Otherwise 0.
  [[nodiscard]] Micros suspended(Instant now) const { return lease() ? lease()->suspended(now) : Micros{0}; }
  // Whether max_hold allows no further extension. Only once the lock has been held.
  [[nodiscard]] bool ends_at_max_hold() const { return term().max_until == term().valid_until; }
  [[nodiscard]] bool has_vanished() const { return lease() && lease()->has_vanished(); }

  // The latest round that the session sent.
  [[nodiscard]] Round round() const { return claim().last; }
  // The first round that was sent under the current token.
  [[nodiscard]] Round first_round() const { return claim().first; }
  // The latest round that only raised fencing counters, if there was one. It left no keys, so late replies to
  // it do not matter when the keys are removed.
  [[nodiscard]] std::optional<Round> raise_round() const { return claim().raise_round(); }
  // True if replies to this round still belong to the session. When the session gives up a token, later
  // replies for it belong to the Release that removes the token's keys.
  [[nodiscard]] bool concerned_by(Round round) const;
  // The nodes on which the current token may have left a key.
  [[nodiscard]] const WriteSet& write_set() const { return claim().write_set; }

  // True if the session joined the wait queue under the current token, or will join it under the next one.
  [[nodiscard]] bool queued() const { return claim().queued; }
  // True while the session waits in the queue. That includes the moment between giving up one token and
  // getting the next.
  [[nodiscard]] bool waits_in_queue() const;
  [[nodiscard]] bool awaits_token() const {
    return acquisition() && acquisition()->state() == Acquisition::State::awaiting_token;
  }
  // True if the session joined the queue and got the lock at once, because nobody else waited.
  [[nodiscard]] bool queue_was_empty() const { return claim().wait && claim().wait->won_at_once(); }
  // T0 of a heartbeat, which is the request that renews our entry in the wait queue. None if the heartbeat is
  // too old. A hand-over message names a heartbeat, and its vote is valid from this time on.
  [[nodiscard]] std::optional<Instant> t0_of(Round heartbeat) const {
    return claim().wait ? claim().wait->t0_of(heartbeat) : std::nullopt;
  }
  // True if the lease was taken over from another process.
  [[nodiscard]] bool adopted() const { return claim().adopted; }
  // True if a majority has ever voted for this session.
  [[nodiscard]] bool was_held() const { return valid_until() != Instant{}; }

  // The votes that granted the lease. Without a lease, those of the last attempt.
  [[nodiscard]] const Votes& votes() const { return lease() ? lease()->votes() : acquisition()->votes(); }
  // Only while the lock is held.
  [[nodiscard]] const LiveVotes& live_votes() const { return std::get<HeldLease>(machine_).live_votes(); }
  // The latest extension of the lease, whether it succeeded or not.
  [[nodiscard]] const Extend& extension() const {
    return lease() ? lease()->extension() : acquisition()->extension();
  }

  // Only while the lock is held: whether too few nodes have granted its latest extension in time.
  [[nodiscard]] bool fails_to_extend() const {
    const bool lacks_votes = extension().outcome() == Extend::Outcome::unknown || extension().is_stalled();
    return lacks_votes && extension().round() > first_round();
  }
  // Whether the call's attempt or latest heartbeat has found no majority. obstacle() says why.
  [[nodiscard]] bool lacks_majority() const {
    const bool asks = phase() == Phase::attempting || phase() == Phase::queued;
    return asks && votes().tally().verdict() == Verdict::lost;
  }

  // Visits every field that affects a decision. The state search (docs/internals/simulation.md) uses this to
  // hash states and to shift their times.
  template <class V>
  void visit(V&& v) {
    const Phase now = phase();
    v(now);
    if (now != Phase::ended) std::visit([&](auto& machine) { machine.visit(v); }, machine_);
  }
  friend bool operator==(const Session&, const Session&) = default;

 private:
  [[nodiscard]] const Acquisition* acquisition() const { return std::get_if<Acquisition>(&machine_); }
  [[nodiscard]] const HeldLease* lease() const { return std::get_if<HeldLease>(&machine_); }
  [[nodiscard]] const Claim& claim() const { return lease() ? lease()->claim() : acquisition()->claim(); }
  [[nodiscard]] const LeaseTerm& term() const { return lease() ? lease()->term() : acquisition()->term(); }

  std::variant<Acquisition, HeldLease> machine_;
};

}  // namespace redlock::core
