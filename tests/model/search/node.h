// One node of the model, with all times in ticks of 2 ms: the lock's key, the two keys of the guard, and
// what the server reports about itself. It shares no code with the core, so that a mistake in the core shows
// as a difference.
//
// A lease that counted a forgotten vote ends at most 7.9 ms after its first request was sent. So a node that
// forgot votes must settle for four ticks, which are 8 ms. Three ticks would be too short. A real node would
// settle longer, for 13 ms of its own clock. So the model checker is stricter than reality.
#pragma once

#include <array>
#include <cstdint>

#include "lock/core/guard/guard.h"
#include "lock/core/messages/request.h"
#include "tests/model/search/bounds.h"

namespace redlock::search {

inline constexpr core::Micros kTick{2000};
inline constexpr core::Millis kTtl{10};
inline constexpr std::uint8_t kTtlTicks = 5;  // how many ticks a key lives; four if the node's clock is fast

// The owner of a key: the number of the client, and that of its token, both from 1. A client takes a new
// token for each call, and sometimes during a call. {} means no owner.
struct Owner {
  std::uint8_t client = 0;
  std::uint8_t call = 0;
  friend bool operator==(const Owner&, const Owner&) = default;
};

// Stands for all holders of a lock that readers share.
inline constexpr Owner kReaders{0, 1};

// The kinds of requests in the model. Clients do not ask for fencing tokens.
enum class Kind : std::uint8_t { acquire, extend, enter, remove };

// The run id and replication id of a server. The real ids are random; here each node counts its own from 1.
// The guard's mark contains the ids of the server that it describes. {} means that there is no mark.
struct Identity {
  std::uint8_t run = 0;
  std::uint8_t repl = 0;
  friend bool operator==(const Identity&, const Identity&) = default;
};

// Tells a node to settle, or only to replace its mark. A short form of core::GuardOrder.
struct Order {
  bool settle = true;
  bool again = false;
  Identity expected;
  Identity mark;
  friend bool operator==(const Order&, const Order&) = default;
};

// What a client reads from a node to learn whether it may have forgotten votes.
struct Observed {
  bool read = false;
  bool settling = false;
  bool promoted = false;
  std::int8_t ahead = 0;
  std::uint8_t asked = 0;  // when the client sent the request, in ticks
  std::uint8_t at = 0;     // when the node was read, in ticks
  Identity self;
  Identity mark;
};

// A client's entry in the node's wait queue.
struct QueueEntry {
  std::uint8_t arrival = 0;  // in ticks of the node's clock, from 1; 0: no entry
  std::uint8_t call = 0;     // the number of the client's token
  std::uint8_t heartbeat = 0;
  std::uint8_t ticks = 0;  // how many ticks the entry still lasts
  bool reads = false;      // the client wants only a reader's share
  friend bool operator==(const QueueEntry&, const QueueEntry&) = default;
};
// A reader's share of the lock. `call` is the number of the client's token.
struct Share {
  std::uint8_t call = 0;
  std::uint8_t ticks = 0;  // how many ticks it still lasts; 0: no share
  friend bool operator==(const Share&, const Share&) = default;
};
// The clients that got the lock in one hand-over, each with the heartbeat that its message answers.
struct HandOvers {
  std::array<Owner, kMaxClients> to;
  std::array<std::uint8_t, kMaxClients> heartbeats{};
  std::uint8_t count = 0;
};
// What a client that enters the queue learns about its position.
struct QueuePosition {
  std::uint8_t arrival = 0;
  std::uint8_t rank = 0;
  std::uint8_t left = 0;  // how many ticks the owner's key still lives
  bool after = false;
  Owner holder;
};
struct EnterRequest {
  Owner who;
  std::uint8_t heartbeat = 0;
  std::uint8_t arrival = 0;
  std::uint8_t now = 0;
  bool take = true;
  bool reads = false;
};
// Any request that does not enter the queue.
struct KeyRequest {
  Kind kind = Kind::acquire;
  core::HandOver hand_over = core::HandOver::ours_or_free;
  bool heal = false;
  bool reads = false;
  Owner who;
};

struct Node {
  Owner owner;
  std::uint8_t ticks = 0;     // how many ticks the key still lives; 0: no key
  std::uint8_t settling = 0;  // how many ticks the node still settles
  Identity self{1, 1};
  Identity mark{1, 1};
  bool promoted = false;                      // the server was promoted: it was a replica since it started
  bool stepped = false;                       // its clock was stepped, and the node has not settled since
  std::int8_t ahead = 0;                      // ticks by which its clock was stepped
  std::array<QueueEntry, kMaxClients> queue;  // the entry of each client
  Owner successor;                            // who got the key in the last hand-over
  std::uint8_t successor_arrival = 0;         // arrival time of that client
  std::array<Share, kMaxClients> shares;      // the share of each client, while readers have the lock

  void tick(const Bounds& bounds);
  // Executes any request that does not enter the queue. The caller must send hand-over messages to the
  // clients in `handed`.
  core::ReplyKind execute(const KeyRequest& request, const Bounds& bounds, HandOvers& handed);
  core::ReplyKind enter(const EnterRequest& request, const Bounds& bounds, HandOvers& handed,
                        QueuePosition& position);
  [[nodiscard]] Observed observe(std::uint8_t asked, std::uint8_t now) const;
  core::OrderResult carry_out(const Order& order, const Bounds& bounds);
  void lose(LossKind kind);
  void step_clock(std::uint8_t by);

  // Hands the lock to the first client in the queue, except `leaving`, or to all readers that come first.
  HandOvers hand_over(Owner leaving, const Bounds& bounds);
  // Whether readers have the lock.
  [[nodiscard]] bool is_read() const;
  [[nodiscard]] bool has_share(Owner who) const {
    const Share& share = shares[static_cast<std::size_t>(who.client - 1)];
    return share.ticks > 0 && share.call == who.call;
  }
  [[nodiscard]] bool as_marked() const { return self == mark; }
  // Returns the order that a client gives this node once it knows the node's state.
  [[nodiscard]] Order remedy() const { return {true, stepped, mark, self}; }
  // Whether the node must settle before it may vote.
  [[nodiscard]] bool wants_remedy() const { return !as_marked() || stepped; }
};

}  // namespace redlock::search
