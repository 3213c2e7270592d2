// One request for a lock, or one adoption, until the lock is won or the request has failed. This machine
// makes attempts and waits in the queue. Once the lock is won, held_lease.h takes over. The *driver*,
// lock/client/calls/sessions.h, sends the events and carries out the actions. A *round* is one request to
// every node, with the answers.
//
//   state            | event                        | next state     | function: what it does
//   idle             | begin                        | awaiting token | await_token: asks for a new token
//   idle             | adopt                        | adopting       | begin_adoption: extends the keys
//   awaiting token   | attempt                      | attempting     | begin_attempt: asks every node
//   awaiting token   | attempt, if others wait      | queued         | join_queue, on every node
//   attempting       | another client has the lock  | awaiting token | fail_attempt: the queue comes next
//   attempting       | nodes are late               | attempting     | on_stall: asks failed nodes again
//   attempting       | nodes fail or are too slow   | backing off    | fail_attempt: pauses first
//   queued           | our keys may block others    | awaiting token | queue_again, at the same position
//   queued           | no permit has a majority     | backing off    | queue_after_a_pause
//   queued           | no majority for too long     | backing off    | queue_at_the_end
//   queued           | the nodes permit no queue    | backing off    | go_on_without_queue
//   queued           | won, but the votes end soon  | confirming     | after_hand_over: extends the keys
//   queued           | invalidate                   | awaiting token | queue_again
//   confirming       | not extended, or invalidate  | awaiting token | queue_again
//   backing off      | the pause is over            | awaiting token | await_token
//   any at work      | a majority, for long enough  | won            | win
//   any              | cancel, hopeless, a try ends | failed         | fail
// Each attempt and each wait in the queue needs a new token. The event `attempt` brings it. "At work" means:
// attempting, queued, confirming or adopting. The driver sends `invalidate` if the client's own clock stood
// still. The votes are then older than they seem, so none of them counts. A call is hopeless if waiting
// cannot help, for example with a wrong password.
//
// A request that waits has no deadline. It outlives callers that give up, and serves the next one instead.
//
// This machine does not remove keys itself. Its action `clean` starts a Release (release.h), which removes
// the keys of the old token while the next attempt runs.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "lock/core/acquire/attempt.h"
#include "lock/core/acquire/backoff.h"
#include "lock/core/acquire/try_limit.h"
#include "lock/core/lease/extend.h"
#include "lock/core/lease/held_lease.h"
#include "lock/core/messages/action.h"
#include "lock/core/messages/session_input.h"
#include "lock/core/queue/claim.h"

namespace redlock::core {

// Why a request does not have its lock yet.
struct Obstacle {
  ErrorCode code = ErrorCode::contended;
  bool is_stall = false;  // nodes are late or slow, so their next replies may show something else
  friend bool operator==(const Obstacle&, const Obstacle&) = default;
};

// What the latest round of a request shows about its lock.
struct Finding {
  enum class Kind : std::uint8_t {
    nothing,  // the round is undecided
    holder,   // other clients' keys leave no majority
    free,     // a majority has voted for the request
    fault,    // the nodes cannot grant the lock
    silent    // too many nodes are late, so their next replies may show something else
  };
  Kind kind = Kind::nothing;
  ErrorCode code = ErrorCode::too_slow;  // of a fault or a silence
};

class Acquisition {
 public:
  enum class State : std::uint8_t {
    idle,
    awaiting_token,
    attempting,
    queued,
    confirming,
    adopting,
    backing_off,
    won,
    failed
  };

  Acquisition() = default;
  explicit Acquisition(const SessionSetup& setup) : setup_(setup) {}

  void step(const Event& event, Instant now, Actions& out);
  // From now on, the lease must suit this caller, for which asks_alike() must hold.
  void serve(const SessionSetup& caller);
  // The latest time at which the driver must send a `wake` event. None while idle, won or failed.
  [[nodiscard]] std::optional<Instant> deadline(Instant now) const;

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] const SessionSetup& setup() const { return setup_; }
  [[nodiscard]] const Claim& claim() const { return claim_; }
  // The end of the lease and its next extension. Set once a majority has voted, even if the lease was then
  // too short for the caller.
  [[nodiscard]] const LeaseTerm& term() const { return term_; }
  // None until the nodes have answered the current attempt, or have timed out.
  [[nodiscard]] std::optional<Obstacle> obstacle() const;
  [[nodiscard]] Finding finding() const;
  // Our position in the nodes' queues, if we have one.
  [[nodiscard]] Arrival arrival() const {
    return state_ == State::queued ? claim_.wait->arrival() : arrival_;
  }
  // The votes of the last attempt or queue wait, whether it won the lock or not.
  [[nodiscard]] const Votes& votes() const {
    if (claim_.adopted) return extension().votes();
    return claim_.queued && claim_.wait ? claim_.wait->votes() : latest<Attempt>().last_votes();
  }
  // The extension that adopted the lease, or that confirmed it after a hand-over. Empty if there was none.
  [[nodiscard]] const Extend& extension() const { return latest<Extend>(); }
  // Creates the lease. Call it once, in state `won`. Do not use the acquisition afterwards.
  [[nodiscard]] HeldLease take_lease(Instant now) {
    Votes granted_by = votes();
    LiveVotes live = live_votes();
    return {setup_, std::move(claim_), term_, std::move(granted_by), extension(), now, std::move(live)};
  }

  template <class V>
  void visit(V&& v);
  friend bool operator==(const Acquisition&, const Acquisition&) = default;

 private:
  // The round in progress. Its type T follows from the state: Attempt if attempting, and Extend if adopting
  // or confirming.
  template <class T>
  [[nodiscard]] T& running() {
    return std::get<T>(round_);
  }
  template <class T>
  [[nodiscard]] const T& running() const {
    return std::get<T>(round_);
  }
  // The latest round if it has type T, otherwise an empty one.
  template <class T>
  [[nodiscard]] const T& latest() const {
    static const T none;
    const T* round = std::get_if<T>(&round_);
    return round != nullptr ? *round : none;
  }

  [[nodiscard]] LiveVotes live_votes() const;
  void on_reply(const Event& event, Instant now, Actions& out);
  void on_wake(NodeSet absent, Instant now, Actions& out);
  void begin(const Event& event, Instant now, Actions& out);
  void await_token(Actions& out);
  void begin_attempt(const Event& event, Instant now, Actions& out);
  void after_attempt(Instant now, Actions& out);
  void begin_adoption(const Event& event, Instant now, Actions& out);
  void after_adoption(Instant now, Actions& out);
  void wake_extension(Instant now, Actions& out);
  [[nodiscard]] bool win(Instant valid_until, Instant extend_at, Instant t0, Instant now, Actions& out);
  void fail(ErrorCode why, Instant now, Actions& out);
  void pause(ErrorCode why, Millis time_left, Instant now);

  [[nodiscard]] bool is_try() const { return setup_.mode == CallMode::try_lock; }
  [[nodiscard]] bool is_split() const;
  [[nodiscard]] bool may_have_votes() const;
  [[nodiscard]] bool waits_for_more_answers(Micros time, Instant now);
  void on_stall(NodeSet absent, Instant now, Actions& out);
  [[nodiscard]] bool has_tries_left() const;
  void fail_attempt(ErrorCode why, Instant now, Actions& out);
  [[nodiscard]] HandOver removal() const;

  void join_queue(const Event& event, Instant now, Actions& out);
  void after_queue(Instant now, Actions& out);
  [[nodiscard]] bool has_found_holder(Instant now);
  void after_hand_over(Instant now, Actions& out);
  void after_confirming(Instant now, Actions& out);
  void queue_again(HandOver removal, Instant now, Actions& out);
  void queue_after_a_pause(Instant now, Actions& out);
  void queue_at_the_end(Instant now, Actions& out);
  void go_on_without_queue(Instant now, Actions& out);

  [[nodiscard]] static std::optional<Obstacle> obstacle_in(const Votes& votes);
  // True if waiting cannot help: the password is wrong, or the nodes belong to another deployment.
  [[nodiscard]] static bool is_hopeless(ErrorCode why) {
    return why == ErrorCode::denied || why == ErrorCode::invalid;
  }

  SessionSetup setup_;
  State state_ = State::idle;
  Claim claim_;
  std::variant<Attempt, Extend> round_;  // the latest round; only one is stored, to save memory
  LeaseTerm term_;
  std::optional<Obstacle> obstacle_;  // of the latest round that has failed
  TryLimit try_limit_;
  Backoff backoff_;
  std::uint64_t jitter_ = 0;
  bool retrying_ = false;
  // For a try: it has given up a token that may have had a majority, and the heartbeat after which it first
  // saw another holder.
  bool may_have_misled_ = false;
  std::optional<Round> holder_seen_;
  std::optional<Instant> answers_until_;  // attempting: how long it waits for the nodes after a majority
  Instant retry_at_;                      // backing off: when the pause ends
  Arrival arrival_ = kNoArrival;          // when this client first joined the queue; kept for the next wait
  Micros round_trip_{0};                  // of the latest attempt or heartbeat
  std::uint64_t yielded_to_ = 0;          // for QueueWait::Setup
  bool take_free_ = true;                 // whether the next wait in the queue may take free keys
};

template <class V>
void Acquisition::visit(V&& v) {
  v(state_);
  try_limit_.visit(v);
  claim_.visit(v);
  v(retrying_);
  if (is_try()) v(may_have_misled_);
  if (holder_seen_) v(*holder_seen_);
  if (claim_.queued) v(arrival_);
  if (claim_.queued) v(take_free_);
  if (claim_.queued) v(yielded_to_);
  if (claim_.queued && state_ != State::queued) v(round_trip_);
  backoff_.visit(v);
  if (state_ == State::attempting) running<Attempt>().visit(v);
  if (state_ == State::attempting && answers_until_) v(*answers_until_);
  if (state_ == State::adopting || state_ == State::confirming) running<Extend>().visit(v);
  if (state_ == State::queued || state_ == State::confirming) claim_.wait->visit(v);
  if (state_ == State::backing_off) v(retry_at_);
}

}  // namespace redlock::core
