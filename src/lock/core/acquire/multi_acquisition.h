// Decides how one call gets the locks of several names: all of them or none (rules S9 and L6 in
// docs/internals/protocol.md). It sees a name as its index in the list. Its driver
// (lock/client/multi/multi_calls.h) carries out the actions. The nodes see several single locks, each with
// its own token.
//
// The *idle timeout* is how long the call keeps locks idle while it waits for the others.
//
//   state      | event                                  | next state | what it does
//   idle       | begin                                  | trying     | attempts all locks at the same time
//   idle       | begin, with a lock to wait for         | waiting    |
//   trying     | one is refused                         | waiting    | gives up the rest, waits for this one
//   waiting    | the lock is granted                    | collecting | waits for all others, and keeps it
//   collecting | an earlier client waits for our lock   | waiting    | gives up all, waits for a missing one
//   collecting | the idle timeout is over               | waiting    | gives up all, waits for a missing one
//   any        | all are granted                        | finishing  | prepares the common lease
//   finishing  | that worked                            | won        |
//   finishing  | that failed                            | pausing    | gives up all
//   pausing    | the pause is over                      | waiting    |
//   any        | a lock is lost                         | waiting    | gives up all, waits for this one
//   any        | the deadline, or waiting cannot help   | failed     | gives up all
//
// Three simpler ways fail. If nobody gives a lock back, callers that name the same locks in different orders
// wait for each other for ever. If callers give their locks back and try again at once, two of them may swap
// their locks for ever. If all callers take the locks in the same order, they keep the first ones idle for as
// long as somebody else has the last one.
//
// With this machine, the client that came first is first in every queue. So it gets each lock at the next
// release. It gives its locks up only when its idle timeout ends. That is about a third of the time since it
// began to collect. So it grows, and at last it is longer than others hold their locks. The time before must
// not count: in a backlog, all calls would keep their locks idle for long, and so sustain the backlog (L12).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "lock/core/acquire/backoff.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/session_input.h"
#include "redlock/error.h"

namespace redlock::core {

struct MultiAction {
  enum class Kind : std::uint8_t {
    attempt,  // try to get the lock `name` now
    wait,     // wait for the lock `name`; `contended`: another client is known to have it
    give_up,  // release the lock `name`, or end the wait for it
    look,     // find out whether an earlier client waits for a lock that we hold
    finish,   // all locks are held: prepare the common lease, and report the result
    grant,    // the lease begins
    fail      // the call failed with `error`; what it holds or waits for must be given up
  };
  Kind kind = Kind::fail;
  int name = 0;
  bool contended = false;
  ErrorCode error = ErrorCode::contended;
  friend bool operator==(const MultiAction&, const MultiAction&) = default;
};
using MultiActions = std::vector<MultiAction>;

class MultiAcquisition {
 public:
  struct Setup {
    int names = 0;
    CallMode mode = CallMode::wait;       // or try_lock
    std::optional<Instant> give_up_at{};  // when the call stops waiting
    std::uint64_t jitter = 0;             // random bits, so that callers give up at different times
    bool has_queue = true;
    std::optional<Micros> round_trip{};  // set it if the first answer will not come from the nodes
  };
  enum class State : std::uint8_t { idle, trying, waiting, collecting, finishing, pausing, won, failed };

  MultiAcquisition() = default;
  explicit MultiAcquisition(const Setup& setup)
      : setup_(setup), locks_(static_cast<std::size_t>(setup.names), Lock::none) {}

  void begin(Instant now, MultiActions& out, std::optional<int> waits_for = std::nullopt);
  void on_granted(int name, Instant now, MultiActions& out);
  // The attempt or the wait for the lock `name` has failed. After a failed attempt, the call waits for this
  // lock, if it may wait and that can help. Otherwise the call fails.
  void on_refused(int name, ErrorCode why, Instant now, MultiActions& out);
  // A lock that was granted is lost.
  void on_lost(int name, Instant now, MultiActions& out);
  // A client that came earlier waits for a lock that this call holds.
  void on_earlier_waiter(Instant now, MultiActions& out);
  // The driver has prepared the common lease, which was the action `finish`.
  void on_finished(MultiActions& out);
  // The driver could not prepare the common lease.
  void on_unfinished(ErrorCode why, Instant now, MultiActions& out);
  // The driver has yet to ask for a missing lock, so the idle timeout must not end now.
  void on_throttled(Instant now);
  void on_wake(Instant now, MultiActions& out);
  // The latest time at which the driver must call on_wake().
  [[nodiscard]] std::optional<Instant> deadline(Instant now) const;

  [[nodiscard]] bool is_try() const { return setup_.mode == CallMode::try_lock; }
  [[nodiscard]] State state() const { return state_; }
  // True if the call had to wait. Its locks were then granted at different times, so some are valid for less
  // time than others.
  [[nodiscard]] bool waited() const { return waited_; }

 private:
  enum class Lock : std::uint8_t { none, attempted, awaited, held };

  [[nodiscard]] Lock& at(int name) { return locks_[static_cast<std::size_t>(name)]; }
  [[nodiscard]] bool is_pending(int name) { return at(name) == Lock::attempted || at(name) == Lock::awaited; }
  void attempt(int name, MultiActions& out);
  void give_up_all(std::optional<int> except, MultiActions& out);
  void wait_for(int name, bool contended, MultiActions& out);
  void retreat(int name, bool contended, MultiActions& out);
  void collect(Instant now, MultiActions& out);
  void fail(ErrorCode why, MultiActions& out);
  [[nodiscard]] int next_missing() const;
  [[nodiscard]] bool too_late(Instant now) const {
    return setup_.give_up_at && passed(*setup_.give_up_at, now);
  }

  Setup setup_;
  State state_ = State::idle;
  std::vector<Lock> locks_;
  int waits_for_ = 0;  // the index of the lock, in state `waiting`
  bool waited_ = false;
  Instant began_;
  std::optional<Instant> collecting_since_;  // the first time
  Instant idle_until_;                       // in state `collecting`: when the call gives up its locks
  Instant look_at_;  // in state `collecting`: when to ask again whether an earlier client waits
  Micros look_every_{0};
  Instant retry_at_;  // in state `pausing`: when the pause ends
  Backoff backoff_;
  ErrorCode last_error_ = ErrorCode::too_slow;  // until a lock is refused
};

}  // namespace redlock::core
