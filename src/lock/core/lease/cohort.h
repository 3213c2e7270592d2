// Decides whether a released lease passes to the next caller of the same client, without a request to the
// nodes. A *cohort* is the callers that were waiting in this client when the nodes granted the lock. They
// take turns with one token and one set of votes, so the nodes see a single holder. It is specified in
// docs/internals/waiting.md, "Cohorts", and by rules S14 and L8 in docs/internals/protocol.md.
#pragma once

#include <cstddef>
#include <cstdint>

#include "lock/core/messages/session_input.h"
#include "lock/core/vote/fencing.h"

namespace redlock::core {

// Whether anybody outside the client may know a lease's token. Whoever does can release, extend or adopt the
// lock, even after the lease has passed to another caller.
enum class TokenIs : std::uint8_t { revealed, secret };

// The callers that wait in this client for the lock. Calls are numbered in the order of their arrival.
struct LocalWaiters {
  std::size_t count = 0;
  std::uint64_t last_order = 0;  // none of them has a larger number
};

// The caller that is next in this client.
struct Successor {
  const SessionSetup& setup;
  std::uint64_t order = 0;
};

class Cohort {
 public:
  // A lease is passed on only for this long after the grant, which limits the wait of other processes.
  static constexpr Micros kDuration{20000};

  // An empty cohort, which admits nobody.
  Cohort() = default;
  // `tokens` are the fencing tokens that the grant permits, if it has any.
  Cohort(const LocalWaiters& waiters, const FencingRange& tokens, Instant now);

  // Whether `next` belongs to the cohort, and is content with the keys and the fencing tokens of a lease that
  // was acquired with `held`.
  [[nodiscard]] bool admits(const Successor& next, const SessionSetup& held, Instant now) const;
  // Returns the next holder's fencing token, or kNoFencing if it wants none.
  [[nodiscard]] Fencing take_fencing_token(const SessionSetup& holder);

  template <class V>
  void visit(V&& v) {
    if (last_order_ == 0) return;
    v(last_order_);
    v(until_);
    v(tokens_.first);
    v(tokens_.last);
  }
  friend bool operator==(const Cohort&, const Cohort&) = default;

 private:
  std::uint64_t last_order_ = 0;
  Instant until_;
  FencingRange tokens_;  // those that no holder has had yet
};

}  // namespace redlock::core
