// The bounds of a search: which clients take part, how long it lasts, and how often each fault may happen.
// Time advances in ticks of 2 ms.
//
// With the guard, a node that may have forgotten votes must be repaired: it settles, and gets a new mark.
// Clients find such nodes by verifying them. Any client may repair a node, also one outside the model, called
// a third party here.
//
// Some bounds break the nodes' scripts on purpose, to test that the model checker finds such mistakes.
#pragma once

#include <array>
#include <cstdint>

namespace redlock::search {

inline constexpr int kMaxClients = 3;
inline constexpr int kMaxNodes = 4;

// How a node loses its data.
enum class LossKind : std::uint8_t {
  // The server restarts with an old snapshot that has no keys. Its run id changes.
  restart,
  // The node becomes a replica, copies old data, and is promoted again. Its connections do not end, and only
  // its replication id changes.
  resync,
  // FLUSHALL, which also deletes the mark.
  flush
};
inline constexpr int kLossKinds = 3;
constexpr std::uint8_t bit(LossKind kind) {
  return static_cast<std::uint8_t>(1U << static_cast<unsigned>(kind));
}

struct Bounds {
  // How often each of the clients A, B and C tries to take the lock. C is simplified to keep the model
  // checker small. Its requests for the lock reach a majority of the nodes in one step. C keeps the lock
  // until its lease ends, and then removes all its keys in one step.
  std::array<std::uint8_t, kMaxClients> calls{1, 1, 0};
  std::uint8_t nodes = 3;
  std::uint8_t readers = 0;    // which clients only read: the sum of 1 for A, 2 for B and 4 for C
  std::uint8_t watchdogs = 0;  // how many clients extend their leases: 1 is A, 2 is A and B
  std::uint8_t ticks = 6;      // length of a run
  std::uint8_t breaks = 0;     // connections that break
  std::uint8_t timeouts = 0;   // votes that time out
  bool guard = false;
  std::uint8_t losses = 0;        // times that one node loses its data
  std::uint8_t outages = 0;       // times that all nodes lose their data at once
  std::uint8_t loss_kinds = 7;    // bits of LossKind
  bool repaired_at_once = false;  // a node is repaired at the moment when it loses its data, and never later
  bool keep = false;              // clients never release
  bool alone = false;       // only the clients repair nodes; otherwise a third party may do so at any time
  std::uint8_t alarms = 0;  // how often a third party makes a node settle that need not settle
  std::uint8_t jumps = 0;   // times that a node's clock jumps forward
  std::uint8_t jump_ticks = 5;  // how far the clock jumps
  // How often the clients may verify the nodes. A client may also verify a node because of an answer that it
  // got. Without `prompt`, these verifications count, too.
  std::uint8_t verifications = 0;
  // Which clients were idle for an hour: the sum of 1 for A and 2 for B. They have only read the nodes'
  // clocks. Their first votes bring a whole verification.
  std::uint8_t silent = 0;
  bool prompt = false;  // clients receive answers at once if a delay could not matter, see Model::matters
  // The wait queue.
  bool wait_queue = false;              // A and B use the wait queue; C does not wait
  bool held = false;                    // A holds the lock when a run begins
  std::uint8_t stay_ticks = 8;          // how long a node keeps a queue entry
  std::uint8_t lost_subscriptions = 0;  // subscriptions that end, and lose their hand-over messages
  std::uint8_t echoes = 0;              // hand-over messages that arrive twice
  std::uint8_t deaths = 0;              // how many clients die while they wait for the lock or hold it
  std::uint8_t cancels = 0;             // clients that stop waiting
  std::uint8_t passes = 0;              // how often A or B offers its lease to another of its own callers
  bool apart = false;                   // other steps may happen between a vote and the check that follows it
  // The bounds from here on can break the nodes' scripts on purpose. Their default values are correct.
  // `settle_ticks` is how long a node settles.
  std::uint8_t settle_ticks = 4;
  // If a node is told to settle while it already settles, it stops settling too early.
  bool restart_shorter = false;
  bool promises_more = false;         // after a hand-over, the key lives one tick less than requested
  bool first_share_ends_all = false;  // when one reader's share expires, the lock is free
  bool check_first = false;  // with `apart`: the node executes the check before the vote, not after it
  bool unread = false;       // with `silent`: the clients did not even read the nodes' clocks
};

}  // namespace redlock::search
