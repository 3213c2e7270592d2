// Drives a core::Session by hand, on virtual time, and keeps the actions that it asks for. A session is one
// call for a lock, from its first attempt to the end of the lease.
#pragma once

#include "lock/core/session.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {

using namespace std::chrono_literals;

class SessionDriver {
 public:
  explicit SessionDriver(const Session::Setup& setup) : session(setup) {}

  Lines step(const Event& event) {
    session.step(event, at(now), actions);
    last.insert(last.end(), actions.begin(), actions.end());
    return take(actions);
  }
  Lines begin() { return step({.kind = EventKind::begin}); }
  Lines attempt(std::uint64_t jitter = 0) {
    Event event;
    event.kind = EventKind::attempt;
    event.token = token(++tokens);
    event.jitter = jitter;
    event.nodes = subscribed;
    return step(event);
  }
  // Passes on the node's reply to the latest round of requests.
  Lines reply(int node, const Reply& reply) { return reply_of(session.round(), node, reply); }
  Lines reply_of(Round round, int node, const Reply& reply) {
    Event event;
    event.kind = EventKind::reply;
    event.node = node_at(node);
    event.round = round;
    event.reply = reply;
    return step(event);
  }
  Lines wake() { return step({}); }
  Lines wake_at(Micros when) {
    now = when;
    return wake();
  }
  Lines cancel() { return step({.kind = EventKind::cancel}); }
  Lines release() { return step({.kind = EventKind::release}); }
  Lines extend(Millis ttl) { return step({.kind = EventKind::extend, .ttl = ttl}); }
  // Acquires the lock in round 1, with the votes of a majority. They arrive at `when`.
  void hold(Micros when = Micros{1000}) {
    begin();
    attempt();
    now = when;
    for (int i = 0; i < quorum_of(session.setup().nodes); ++i) reply(i, granted());
    ASSERT_EQ(session.phase(), Session::Phase::held);
    last.clear();
  }
  [[nodiscard]] Micros deadline() const {
    const auto due = session.deadline(at(now));
    return due ? due->boot - kStart.boot : Micros{-1};
  }

  Session session;
  NodeSet subscribed;
  Micros now{0};
  std::uint64_t tokens = 0;
  Actions actions;
  Actions last;  // all actions since the last clear()
};

inline constexpr Micros kEnd = 9898ms;  // the end of a lease of 10 s that was requested at time 0

inline Session::Setup nodes(int n, Millis ttl = 10s) {
  Session::Setup setup;
  setup.nodes = n;
  setup.ttl = ttl;
  return setup;
}

}  // namespace redlock::core::test
