// The interface between Client (client.h) and its environment. A Host has the clocks, random numbers and
// timers, and a NodeInterface for each node. There are implementations for libuv, the simulator and unit
// tests.
//
// Replies to NodeInterface::send(): the host answers each request by calling NodeEvents::on_reply, but never
// from inside send():
//   - at most once with {unknown, timed_out}, if the node did not reply within its timeout (at most
//     `timeout_cap`);
//   - exactly once with a final reply. This is the node's own reply, however late; or {unknown, disconnected}
//     if the connection broke before it; or {unknown, not_connected | connecting | backlog} if nothing was
//     sent. `connecting` means that the node is not known to be unavailable: its connection has just ended,
//     or the last attempt to connect has timed out.
//
// Order of requests: a node executes them in the order of the calls to send(). While a node is being
// connected for the first time, the host stores requests until the node is ready or the connect timeout has
// passed.
//
// Broken connections: the host first delivers final replies to all requests that were sent on the connection,
// and to those that it could not send after the break. Only then may it call NodeEvents::on_node_up for the
// next connection. The removal of keys relies on this order: if a node is not connected, the client waits for
// on_node_up to send the removal again.
//
// Guard checks: if the guard is on, each write that asks a node for votes ends with a check. This is a group
// of commands that reads whether the node may have forgotten locks. The host holds the votes back until it
// has the replies to the check. It then calls NodeEvents::on_check, and delivers the votes directly after
// that. If core::VerificationSchedule says so, the check is a whole verification. Then the host calls
// NodeEvents::on_verified before NodeEvents::on_check.
//
// Replicas: a host whose nodes may have replicas calls NodeEvents::before_votes before it queues the first
// vote of a write, and NodeEvents::after_votes before it writes. The client may call prompt_replicas() inside
// both.
//
// Withheld requests: the host does not send a request for which NodeEvents::withheld returns a reply, and
// delivers that reply instead. It asks in send(), and again for stored requests once the first connection is
// verified.
//
// Order of events: for a new connection, the host calls on_identified, then on_verified (if the guard is on),
// then on_node_up. When the connection ends, it calls on_node_down before any later event of that node.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lock/core/base/time.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/guard/replica_proof.h"
#include "lock/core/guard/voters.h"
#include "lock/core/messages/request.h"

namespace redlock::core {
struct HolderNote;
}

namespace redlock::client {

enum class Machine : std::uint8_t { session, release, extension, guard, multi, guest, call, cohort, backlog };
inline constexpr int kMachines = 9;

// Names the sender of a request: a state machine of the client, and its round (one request to each node). The
// host returns the tag with the reply, so that the client knows which request was answered.
struct RequestTag {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;
  core::Round round{};
  Machine machine = Machine::session;
  bool takes_room = false;  // in the send window
};

struct Random {
  Token token;           // 128 random bits, from a secure generator
  std::uint64_t jitter;  // for random pauses; need not be secure
};

// The way to one node.
class NodeInterface {
 public:
  virtual ~NodeInterface() = default;

  // `key` is the prefix and the lock's name. It is valid only during the call.
  virtual void send(const RequestTag& tag, const core::Request& request, std::string_view key,
                    core::Micros timeout_cap) = 0;
  // Reads the facts about the node that the guard needs. The link answers through NodeEvents::on_verified,
  // and never from inside the call. After it has reported a timeout, it may still deliver the late answer.
  // The client uses this only if the guard is on.
  virtual void verify() = 0;
  // Reads the node's clock. The link answers once through NodeEvents::on_clock_read, and never from inside
  // the call. If reading it costs as much as a verification, the link may verify the node instead.
  virtual void read_clock() = 0;
  // Sends the prompt after the earlier votes and their check. The link answers once through
  // NodeEvents::on_prompt_answer, however late, and never from inside the call. Only masters that need the
  // replica proof get this request.
  virtual void prompt_replicas(const core::Prompt& /*prompt*/) {}
  // Makes the node settle, or stores a new mark on it, as `order` says. The link answers once through
  // NodeEvents::on_order_result, and never from inside the call. The client uses this only if the guard is
  // on.
  virtual void carry_out(const core::GuardOrder& order) = 0;
  // Replaces the node's list of the nodes that vote (lock/core/guard/voters.h). The link answers once through
  // NodeEvents::on_voters, and never from inside the call. Only nodes that report a list get this request.
  virtual void write_voters(const core::Voters::Write& /*write*/) {}
  // Cuts a key's TTL to max_ttl, if the node is marked with our settings and the key is provably a lease.
  // Keys live too long after a node's clock was set back. The client does not wait for an answer.
  virtual void trim(std::string_view key, const core::DeploymentSettings& ours) = 0;
  // Stores, prolongs or deletes the note that says who holds a lock; see lock/core/messages/holder_note.h.
  // `note` is valid only during the call. The client does not wait for an answer.
  virtual void note_holder(const core::HolderNote& note) = 0;
  // For errors: says why requests are not answered yet, if the node is not the reason. Usually empty.
  [[nodiscard]] virtual std::string delay() const { return {}; }
  // For errors: whether the server has ever replied in the expected protocol.
  [[nodiscard]] virtual bool has_shown_type() const { return false; }
};

class Host {
 public:
  virtual ~Host() = default;

  [[nodiscard]] NodeInterface& link(core::Node node) const { return *links_[node]; }

  // Reads the clocks. Must not return a time that the event loop has cached, since that may be too old.
  [[nodiscard]] virtual core::Instant now() = 0;
  // The wall clock, as the time since 1970. It is used to propose fencing tokens and for timestamps, never to
  // measure durations.
  [[nodiscard]] virtual core::Micros wall() = 0;
  // Subscribes to hand-over messages on every node, and renews subscriptions that end. In such a message, the
  // node tells a waiting client that it got a lock. `waiter` is this client's id in the wait queues, and a
  // part of the name of the Redis channel for its messages. The client calls this once, when its first call
  // joins a queue. The host reports through NodeEvents::on_subscribed on which nodes it is subscribed, and
  // passes the messages to NodeEvents::on_hand_over.
  virtual void subscribe(core::Waiter waiter) = 0;
  // Asks the host to call Client::on_wake at the time `at`. `at` has one value for CLOCK_BOOTTIME and one for
  // CLOCK_MONOTONIC_RAW (lock/core/base/time.h). The host wakes the client as soon as either clock has
  // reached its value. Each call replaces the previous one.
  virtual void wake_at(std::optional<core::Instant> at) = 0;
  // Asks the host to call Client::on_iteration_end once, at the end of this loop iteration.
  virtual void wake_at_iteration_end() = 0;
  [[nodiscard]] virtual Random random() = 0;

 protected:
  core::PerNode<NodeInterface*> links_{};
};

}  // namespace redlock::client
