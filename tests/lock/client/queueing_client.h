// The fixture for a client that uses the nodes' wait queues: three nodes whose answers the test chooses.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {

class QueueingClient : public testing::Test {
 protected:
  static constexpr core::Arrival kPosition = 5;

  QueueingClient() {
    make([](ClientConfig&) {});
  }
  void make(const std::function<void(ClientConfig&)>& change) {
    nodes = std::make_unique<FakeHost>(3, 10000, core::Guard::Setup{}, core::Waiter{77}, change);
    for (int i = 0; i < 3; ++i) nodes->node_up(core::node_at(i));
  }
  // Makes a call, and ends the loop iteration.
  Caller& call(const AcquireOptions& options = {}, core::Sharing sharing = core::Sharing::exclusive) {
    return call({*LockName::make("x"), options, sharing});
  }
  Caller& call(const core::LockRequest& request) {
    Caller& caller = *callers.emplace_back(std::make_unique<Caller>(*nodes));
    caller.acquire(request);
    nodes->finish_iteration();
    return caller;
  }
  // Each node answers its oldest request.
  void each(const core::Reply& reply) {
    for (int i = 0; i < 3; ++i) EXPECT_TRUE(nodes->answer(core::node_at(i), reply)) << i;
    nodes->finish_iteration();
  }
  // Answers all requests that have been sent so far.
  void answer_all(const core::Reply& reply) {
    for (auto left = nodes->outstanding(core::node_at(0)); left > 0; --left) each(reply);
  }
  static core::Reply queued() {
    core::Reply reply = kHeld;
    reply.arrival = kPosition;
    return reply;
  }
  // The nodes refuse the attempt, and then confirm the entry in their queues.
  void join_queue() {
    each(kHeld);
    // The attempt was decided before the last node refused it, so that node is asked to remove the key first.
    nodes->answer(core::node_at(2), kHeld);
    each(queued());
  }
  template <class Kind>
  [[nodiscard]] std::vector<Kind> sent() const {  // to the first node
    std::vector<Kind> found;
    for (const Sent& one : nodes->sent)
      if (one.node == core::node_at(0) && one.is<Kind>()) found.push_back(one.as<Kind>());
    return found;
  }
  // All nodes hand the lock to the latest entry.
  void hand_over(core::Share share = core::Share::whole) {
    const core::EnterRequest entry = sent<core::EnterRequest>().back();
    core::HandOverMessage message{entry.token, entry.heartbeat, core::kNoFencing};
    message.share = share;
    for (int i = 0; i < 3; ++i)
      nodes->event(
          [&](Client& client) { client.on_hand_over(core::node_at(i), "lock:x", message, nullptr); });
    nodes->finish_iteration();
  }
  static std::optional<ErrorCode> error_of(const Caller& caller) {
    return caller.error ? std::optional(caller.error->code) : std::nullopt;
  }

  std::unique_ptr<FakeHost> nodes;
  std::vector<std::unique_ptr<Caller>> callers;
};

}  // namespace redlock::client::test
