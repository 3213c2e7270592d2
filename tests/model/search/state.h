// The state of the model: the clients, the nodes, and the messages between them. Each client is the core's
// own state machine, not a copy of its logic.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "lock/core/base/assert.h"
#include "lock/core/guard/guard.h"
#include "lock/core/lease/release.h"
#include "lock/core/session.h"
#include "tests/model/search/node.h"

namespace redlock::search {

inline std::size_t at(int i) {
  return static_cast<std::size_t>(i);
}

template <class T, int kMax>
struct Few {
  std::array<T, kMax> items{};
  std::uint8_t count = 0;

  [[nodiscard]] bool empty() const { return count == 0; }
  [[nodiscard]] const T& first() const { return items[0]; }
  void push(const T& item) {
    REDLOCK_ASSERT(count < kMax);
    items[count++] = item;
  }
  T pop() {
    REDLOCK_ASSERT(count > 0);
    const T first = items[0];
    for (std::size_t i = 1; i < count; ++i) items[i - 1] = items[i];
    --count;
    return first;
  }
  template <class Fn>
  void each(Fn&& fn) const {
    for (std::size_t i = 0; i < count; ++i) fn(items[i]);
  }
};

// The state machine of a client that has sent a request. `session` takes and holds the lock, `cleaning`
// removes keys, and `guard` verifies nodes.
enum class Machine : std::uint8_t { session, cleaning, guard };
struct Asker {
  Machine machine = Machine::session;
  std::uint8_t which = 0;  // for session: the number of the call; for cleaning: the index in Caller::cleaning
  std::uint8_t round = 0;
  friend bool operator==(const Asker&, const Asker&) = default;
};

enum class Ask : std::uint8_t { request, check, verify, order };
struct Request {
  Ask ask = Ask::request;
  Asker asker;
  Kind kind = Kind::acquire;
  core::HandOver hand_over = core::HandOver::ours_or_free;  // only with Kind::remove
  bool heal = false;  // with Kind::extend: set a missing key; with Kind::enter: take a free key
  bool reads = false;
  bool verifies = false;  // a whole verification follows this request, not only a check
  std::uint8_t sent = 0;
  std::uint8_t heartbeat = 0;  // only with Kind::enter
  std::uint8_t arrival = 0;
  Owner owner;
  Order order;
};
struct Answer {
  Ask ask = Ask::request;
  Asker asker;
  core::ReplyKind kind = core::ReplyKind::unknown;
  core::OrderResult result = core::OrderResult::failed;
  bool verifies = false;
  QueuePosition position;  // only in reply to Kind::enter
  Observed observed;
};
// A hand-over message that is on its way. Hand-over messages arrive in order, but may overtake answers or be
// overtaken by them.
struct HandOverMessage {
  std::uint8_t call = 0;  // the number of the token that the message names
  std::uint8_t heartbeat = 0;
  Observed observed;
};

struct Link {
  Few<Request, 8> to_node;
  // Requests that were on their way when their connection ended. The node executes the first few of them, in
  // order, and loses the rest.
  Few<Request, 8> orphans;
  Few<Answer, 8> to_client;
  // The state machines that wait for answers, in the order of the requests. If the connection ends, the
  // client reports a failure to each of them. Only the guard gets no report: it verifies the node again on
  // the next connection.
  Few<Asker, 8> unanswered;
  // If the bound `apart` is set, a node executes a vote and the guard's check of it in two steps. `half`
  // keeps the answer to the first step until the second one has an answer.
  Answer half;
  Few<HandOverMessage, 4> messages;
  bool dead = false;    // the server has restarted, and the client has not noticed
  bool silent = false;  // the client verified the node too long ago
};

struct Caller {
  core::Session session;
  std::uint8_t calls = 0;
  std::array<core::Release, 3> cleaning{};
  std::array<bool, 3> cleans{};
  std::array<Link, kMaxNodes> links;
  std::uint8_t tokens = 0;  // how many tokens the client has used; a call in the wait queue may use several
  bool dead = false;
};

// The part of a state that does not depend on the number of clients. It also counts how often each fault has
// happened.
struct Situation {
  std::uint8_t tick = 0;
  std::uint8_t breaks = 0;
  std::uint8_t timeouts = 0;
  std::uint8_t losses = 0;
  std::uint8_t outages = 0;
  std::uint8_t alarms = 0;
  std::uint8_t jumps = 0;
  std::uint8_t verifications = 0;
  std::uint8_t lost_subscriptions = 0;
  std::uint8_t echoes = 0;
  std::uint8_t deaths = 0;
  std::uint8_t cancels = 0;
  std::uint8_t passes = 0;
  std::array<Node, kMaxNodes> nodes;
};

struct State {
  Situation at;
  std::array<Caller, kMaxClients> callers;
  std::array<core::Guard, kMaxClients> guards;
};

enum class StepKind : std::uint8_t {
  tick,
  begin,
  execute,
  hear,
  wake,
  release,
  pass,  // a release while another caller of the client waits; `extra` is 1 if the holder knows the token
  expire,
  disconnect,
  hand_over,  // the client notices that the server has restarted, and connects again
  time_out,
  orphan_runs,
  orphan_lost,
  lose,    // a node loses its data; `extra` is the LossKind
  outage,  // all nodes lose their data; `extra` is the LossKind
  repair,  // a client outside the model makes the node settle, because it may have forgotten votes
  alarm,   // a client outside the model makes the node settle, though it need not
  jump,
  hear_message,
  lose_messages,  // the subscription ends, and its messages are lost
  echo,           // a hand-over message arrives, and will arrive once more
  die,
  cancel,
  verify  // the guard's timer fires
};
struct Step {
  StepKind kind = StepKind::tick;
  std::uint8_t client = 0;
  std::uint8_t node = 0;
  std::uint8_t extra = 0;
};

// The time of tick 0. It is far above zero, so that times before it do not become negative.
inline constexpr core::Micros kEpoch{7200000000};
inline core::Micros time_at(int tick) {
  return kEpoch + kTick * tick;
}
inline core::Instant now(const State& state) {
  return {time_at(state.at.tick), time_at(state.at.tick)};
}

}  // namespace redlock::search
