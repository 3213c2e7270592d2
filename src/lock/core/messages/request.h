// The requests that the core sends to nodes, one structure for each kind. src/lock/redis turns them into
// commands and scripts (redis/requests/). No other part of the library knows those commands.
//
// In this file, "we" means the client that sends the request, and "the key" is the key of the lock. A *round*
// is one request to every node, with the answers. A *heartbeat* renews our entry in the wait queue.
// docs/internals/protocol.md has the rules, such as S3.
//
// To add a kind of request, add its structure to `Request`. The compiler then reports most places that must
// handle it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "lock/core/base/node.h"
#include "lock/core/base/time.h"
#include "lock/core/messages/reply.h"
#include "redlock/token.h"

namespace redlock::core {

// The number of a round. Each request has the number of its round, and so has its reply. A late reply
// therefore does not count as a vote in a later round.
enum class Round : std::uint32_t {};
constexpr Round next(Round round) {
  return static_cast<Round>(static_cast<std::uint32_t>(round) + 1U);
}

// A random number that identifies a client in the wait queues. In each queue the client has at most one
// entry. Nodes publish hand-over messages for it on a channel that is named after this number.
enum class Waiter : std::uint64_t {};
inline constexpr Waiter kNobody{0};

// The scripts of version 0.8 test that the first 16 bits and the last one are 0. Otherwise they give the
// client no place in a long queue, and no range of fencing tokens.
constexpr Waiter waiter_of(std::uint64_t random) {
  return Waiter{(random >> 18U << 2U) | 2U};
}

// Which client gets the lock when a node removes our key.
enum class HandOver : std::uint8_t {
  ours_or_free,  // to the first client in the wait queue, even if there was no key
  ours,          // to the first client in the queue, but only if the key was ours. If there is no key, the
                 // node may have lost another holder's in a restart, and that holder will set it again
  nobody,        // to nobody, because another client has the lock; deletes our queue entry, too
  not_queued     // to nobody; our token has no queue entry, so a simpler script is enough
};

// In all requests below, `max_ttl` is the deployment setting. A node needs it to keep a lock's fencing
// counter close to its own clock.

// Takes the lock: sets the key to our token if there is no key.
struct AcquireRequest {
  Token token{};
  Millis ttl{0};
  bool want_time_left = false;    // if another client has the lock, report its key's TTL
  Fencing proposal = kNoFencing;  // if set, also raise the lock's fencing counter
  Millis max_ttl{0};

  friend constexpr bool operator==(const AcquireRequest&, const AcquireRequest&) = default;
};

// Takes a share of the lock: as a reader, or with a permit. Fails if the shares of other clients do not allow
// it, or if a client in the wait queue goes first.
struct JoinRequest {
  Token token{};
  Millis ttl{0};
  Sharing sharing = Sharing::readers;
  Fencing proposal = kNoFencing;  // if set, also raise the lock's fencing counter
  Millis max_ttl{0};

  friend constexpr bool operator==(const JoinRequest&, const JoinRequest&) = default;
};

// Only raises the fencing counter. The client sends this if an AcquireRequest has set the key, but could not
// raise the counter, because the server did not have the script for it.
struct CountRequest {
  Token token{};
  Fencing proposal = kNoFencing;
  Millis max_ttl{0};

  friend constexpr bool operator==(const CountRequest&, const CountRequest&) = default;
};

// Extends the key's TTL to `ttl` if the key has our token. Never shortens it (S3).
struct ExtendRequest {
  Token token{};
  Millis ttl{0};
  bool heal = false;             // set the key again if it is missing
  Fencing fencing = kNoFencing;  // if set, raise the fencing counter to this value
  Millis max_ttl{0};
  // If the key would outlive max_ttl, shorten its TTL. Only a node whose clock was set back has such keys.
  bool trims_ttl = false;
  // The share of the lock to extend. If the token has another share on this node, that one is removed. With
  // `heal`, a permit that another client has on this node is reserved for us.
  Share share = Share::whole;

  friend constexpr bool operator==(const ExtendRequest&, const ExtendRequest&) = default;
};

// Raises the fencing counter to `fencing` if the key has our token. Never lowers the counter.
struct RaiseRequest {
  Token token{};
  Fencing fencing = kNoFencing;
  Millis max_ttl{0};

  friend constexpr bool operator==(const RaiseRequest&, const RaiseRequest&) = default;
};

// Adds our entry to the wait queue, or renews it. Gives us the lock if the key is free and we are first in
// the queue.
struct EnterRequest {
  Token token{};
  Millis ttl{0};  // the key's TTL once it is handed to us
  Waiter waiter = kNobody;
  Round heartbeat{};  // the round of this request; hand-over messages name it
  Millis stay{0};     // how long the queue entry lasts without another heartbeat
  // When we joined the queue. kNoArrival: the node keeps the time in our entry, or uses its own clock.
  Arrival arrival = kNoArrival;
  Fencing proposal = kNoFencing;  // if set, also raise the lock's fencing counter
  Millis max_ttl{0};
  bool with_check = false;  // add the guard's check of the node to the hand-over message
  bool polls = false;       // we get no messages from this node, so it need not send one
  bool take_free = true;    // false: leave a free key alone, since its holder may set it again
  Sharing sharing = Sharing::exclusive;
  // If set, we count no votes for other permits any more. A node that has given us another one exchanges it
  // for this permit, or reserves this permit for us.
  Share permit = Share::whole;

  friend constexpr bool operator==(const EnterRequest&, const EnterRequest&) = default;
};

// Deletes our queue entry, and the key if it has our token.
struct RemoveRequest {
  Token token{};
  HandOver hand_over = HandOver::ours_or_free;
  Waiter waiter = kNobody;        // this client, so that the node does not hand the lock back to it
  Fencing proposal = kNoFencing;  // the proposed fencing token for the client that gets the lock
  Millis max_ttl{0};
  bool has_share = false;  // the token probably has one; the result is the same either way

  friend constexpr bool operator==(const RemoveRequest&, const RemoveRequest&) = default;
};

// Releases a lease whose min_hold is not over. If the key has our token, it expires after `ttl`, and no
// other client gets the lock before that. Also deletes our queue entry.
struct KeepRequest {
  Token token{};
  Millis ttl{0};

  friend constexpr bool operator==(const KeepRequest&, const KeepRequest&) = default;
};

// Reads the first entry in the wait queue of a lock that we hold. Changes nothing.
struct LookRequest {
  Token token{};  // ours; it only identifies the request

  friend constexpr bool operator==(const LookRequest&, const LookRequest&) = default;
};

// A request of the client's guest (lock/client/interface/guest.h), such as the agent. The client orders it
// with the other requests for its token, but only the guest's own code understands the payload: on Redis,
// that is a redis::GuestCodec. Whatever the payload points to must exist until the node has given its final
// reply.
struct GuestRequest {
  Token token{};
  bool is_vote = false;
  bool is_cleanup = false;
  std::array<std::byte, 78> payload{};

  friend constexpr bool operator==(const GuestRequest&, const GuestRequest&) = default;
};

using Request = std::variant<AcquireRequest, CountRequest, ExtendRequest, RaiseRequest, EnterRequest,
                             RemoveRequest, KeepRequest, JoinRequest, LookRequest, GuestRequest>;

// Combines several lambdas into one visitor for `Request`.
template <class... Fns>
struct Overloaded : Fns... {
  using Fns::operator()...;
};
template <class... Fns>
Overloaded(Fns...) -> Overloaded<Fns...>;

constexpr Token token_of(const Request& request) {
  return std::visit([](const auto& one) { return one.token; }, request);
}

// True for requests that only give up the lock or our queue entry.
constexpr bool is_cleanup(const Request& request) {
  return std::visit(
      Overloaded{[](const AcquireRequest&) { return false; }, [](const CountRequest&) { return false; },
                 [](const ExtendRequest&) { return false; }, [](const RaiseRequest&) { return false; },
                 [](const EnterRequest&) { return false; }, [](const RemoveRequest&) { return true; },
                 [](const KeepRequest&) { return true; }, [](const JoinRequest&) { return false; },
                 [](const LookRequest&) { return false; },
                 [](const GuestRequest& one) { return one.is_cleanup; }},
      request);
}
// True for requests that ask for a vote. The client sends the guard's check of the node after them, which
// decides whether the vote counts.
constexpr bool is_vote(const Request& request) {
  if (const auto* guest = std::get_if<GuestRequest>(&request)) return guest->is_vote;
  return !is_cleanup(request) && !std::holds_alternative<LookRequest>(request);
}

// The message that tells a client that it was handed a lock. It counts as a vote of the node that sent it.
// The message may contain a guard check, which decides whether the vote counts.
struct HandOverMessage {
  Token token{};
  Round heartbeat{};  // the latest heartbeat that the node had received; the vote counts as a reply to it
  Fencing fencing = kNoFencing;
  Share share = Share::whole;  // the share of the lock that the client was given
  std::uint16_t skipped = 0;   // see Reply::skipped
  friend constexpr bool operator==(const HandOverMessage&, const HandOverMessage&) = default;
};

}  // namespace redlock::core
