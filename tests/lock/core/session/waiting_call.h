// Drives a core::Session that may use the wait queue, and answers for several nodes at once.
#pragma once

#include <vector>

#include "tests/lock/core/queue/queue_wait_driver.h"
#include "tests/lock/core/session/session_driver.h"

namespace redlock::core::test {

inline Session::Setup with_queue(int n = 3, Millis ttl = 10s) {
  Session::Setup setup = nodes(n, ttl);
  setup.queue = true;
  setup.max_ttl = 30s;
  return setup;
}

struct WaitingCall : SessionDriver {
  explicit WaitingCall(const Session::Setup& setup = with_queue()) : SessionDriver(setup) {
    subscribed = NodeSet::first(setup.nodes);
  }

  // The first nodes answer the latest round. Returns the actions that the last reply causes.
  Lines answer(const std::vector<Reply>& replies) {
    const Round round = session.round();
    Lines lines;
    for (std::size_t i = 0; i < replies.size(); ++i) lines = reply_of(round, static_cast<int>(i), replies[i]);
    return lines;
  }
  // Brings a new token when the nodes' clocks show `arrival`.
  void attempt_at(Arrival arrival) {
    step({.kind = EventKind::attempt, .token = token(++tokens), .nodes = subscribed, .arrival = arrival});
  }
  // A majority refuses the first attempt. The call joins the queue with token 2, in round 2.
  void join(Arrival arrival = kNoArrival) {
    begin();
    attempt();
    for (int node = 0; node < quorum_of(session.setup().nodes); ++node) reply(node, held());
    attempt_at(arrival);
    ASSERT_EQ(session.phase(), Session::Phase::queued);
  }
  // Answers each heartbeat at once, until the call gives up its token. Returns the actions of that step.
  Lines answer_while_queued(const std::vector<Reply>& replies) {
    Lines lines = answer(replies);
    while (session.phase() == Session::Phase::queued && now < 10s) {
      const Round before = session.round();
      lines = wake_at(std::max(deadline(), now + 1us));
      if (session.round() != before) lines = answer(replies);
    }
    return lines;
  }
  // The latest request, which must be a heartbeat.
  [[nodiscard]] EnterRequest heartbeat() const { return std::get<EnterRequest>(last.back().request); }
};

}  // namespace redlock::core::test
