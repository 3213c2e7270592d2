// A node's reply to a request of request.h. "We" means the client that sent the request, and "the key" is the
// key of the lock.
#pragma once

#include <cstdint>

#include "lock/core/base/share.h"
#include "lock/core/base/time.h"
#include "redlock/error.h"

namespace redlock::core {

// When a client joined a wait queue, in microseconds by the nodes' wall clocks. Used only to order the queue.
using Arrival = std::int64_t;
inline constexpr Arrival kNoArrival = 0;

// A value of a lock's fencing counter. It is a wall clock time in microseconds, or slightly larger, because
// each new value must exceed the last one.
using Fencing = std::int64_t;
inline constexpr Fencing kNoFencing = 0;

enum class ReplyKind : std::uint8_t {
  granted,  // the key has our token and the requested ttl. RemoveRequest: it had our token, and is deleted
  held,     // the key has another token. EnterRequest: our queue entry is stored
  missing,  // there is no key. EnterRequest: our queue entry is stored, but we may not take the lock yet
  failed,   // the server refused and did nothing; `cause` says why
  unknown   // no usable reply; `cause` says why. After `timed_out` a late reply may follow
};

inline constexpr Millis kNoTimeLeft{-1};

inline constexpr std::uint64_t kHolderBits = (std::uint64_t{1} << 52U) - 1;

struct Reply;
struct Evidence;

// Whether a reply counts as a vote. Any code may reject a vote, but only judge_vote() (vote/judge.h) can make
// it count.
class Standing {
 public:
  constexpr Standing() = default;
  static constexpr Standing rejected() { return Standing(State::rejected); }
  friend constexpr bool operator==(Standing, Standing) = default;

 private:
  enum class State : std::uint8_t { unjudged, counted, rejected, renewable };
  friend struct Reply;
  friend Reply judge_vote(Reply reply, const Evidence& evidence);
  constexpr explicit Standing(State state) : state_(state) {}

  State state_ = State::unjudged;
  bool lacks_proof_ = false;  // the state takes effect once the replicas have confirmed their master (S18)
};

struct Reply {
  ReplyKind kind = ReplyKind::unknown;
  Cause cause = Cause::none;
  Millis time_left = kNoTimeLeft;  // held: the other key's remaining TTL, if the request asked for it
  bool nothing_sent = false;       // the request never left the client, so no node can execute it later
  Standing standing{};
  bool restored = false;         // granted: the key or share was missing, and the extension has set it again
  Fencing fencing = kNoFencing;  // the value of the fencing counter, if granted and asked for
  Share share = Share::whole;    // granted: the share of the lock that the node has given to the token
  // This many values directly below `fencing` are larger than the counter was before this grant. May be too
  // low.
  std::uint16_t skipped = 0;
  // ---- only in replies to an EnterRequest that did not get the lock; the first two also for a LookRequest
  // The time in our queue entry, which is when we joined the queue. In the reply to a LookRequest: the time
  // in the first entry, if there is one.
  Arrival arrival = kNoArrival;
  // The number of queue entries before ours. In the reply to a LookRequest: the number of all entries.
  std::uint16_t rank = 0;
  bool after = false;        // the key was handed to a client that joined the queue before us
  std::uint64_t holder = 0;  // held: 52 bits of the other token, enough to tell holders apart
  Micros node_time{0};       // the node's wall clock

  [[nodiscard]] constexpr bool is_vote() const {
    return kind != ReplyKind::failed && kind != ReplyKind::unknown;
  }
  [[nodiscard]] constexpr bool counted() const { return standing == Standing(Standing::State::counted); }
  [[nodiscard]] constexpr bool is_unjudged() const { return standing.state_ == Standing::State::unjudged; }
  [[nodiscard]] constexpr bool lacks_proof() const { return standing.lacks_proof_; }
  // The node did what the reply says, but its vote does not count. `cause` gives the reason. If that is
  // `settling`, time_left says how long the node settles.
  [[nodiscard]] constexpr bool rejected() const { return standing.state_ >= Standing::State::rejected; }
  // Rejected, but only as a new vote: it may renew one that is still valid (vote/live_votes.h).
  [[nodiscard]] constexpr bool renewable() const { return standing == Standing(Standing::State::renewable); }
  constexpr void reject(Cause why) {
    standing = Standing::rejected();
    cause = why;
  }
  // True if no other reply to the same request can follow.
  [[nodiscard]] constexpr bool final() const { return cause != Cause::timed_out; }
  // True if the node certainly did not receive this request, so the request left nothing to remove.
  [[nodiscard]] constexpr bool never_sent() const {
    return nothing_sent || cause == Cause::not_connected || cause == Cause::backlog ||
           cause == Cause::connecting;
  }
  friend constexpr bool operator==(const Reply&, const Reply&) = default;
};

// The request of an attempt was waiting for the first connection to a node that turns out to settle.
inline constexpr Reply kSendAgain{.cause = Cause::settling, .nothing_sent = true};

}  // namespace redlock::core
