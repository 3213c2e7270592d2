// What a call sends while it waits in the nodes' queues (docs/internals/waiting.md).
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::EnterRequest;
using core::ExtendRequest;

using QueueRequests = AnsweringNodes;

TEST_F(QueueRequests, AWaiterPollsOnlyWhereItIsNotSubscribed) {
  for (const int node : {0, 1})
    nodes->event([&](Client& client) { client.on_subscribed(core::node_at(node), true); });
  taken = {'x'};
  get("x");
  for (const Sent& one : nodes->sent) {
    if (!one.is<EnterRequest>()) continue;
    EXPECT_EQ(one.as<EnterRequest>().polls, one.node == core::node_at(2));
  }
  constexpr auto kHeartbeatInterval = 1s;
  nodes->advance(kHeartbeatInterval - 1ms);
  EXPECT_EQ(requests_for('x'), "acquire enter");
}

TEST_F(QueueRequests, CallbacksThatASubscriptionCausesRunInItsEvent) {
  taken = {'x'};
  get("x");
  Caller behind(*nodes);
  behind.acquire("x", {.wait = 0s});
  nodes->event([](Client& client) { client.on_subscribed(core::node_at(0), true); });
  EXPECT_EQ(behind.answers, 1);
}

TEST_F(QueueRequests, OnlyTheTimeInTheReplyToAHeartbeatGivesAPosition) {
  static constexpr auto kAnyTime = 9s;
  alter = [](const Sent& one, core::Reply& reply) {
    reply.node_time = one.is<EnterRequest>() ? 0s : kAnyTime;
  };
  taken = {'x', 'y'};
  get("x");
  get("y");
  EXPECT_EQ(latest<EnterRequest>('y').arrival, core::kNoArrival);
}

TEST_F(QueueRequests, WithoutTheGuardNodesNeitherCheckNorTrim) {
  taken = {'x'};
  Caller& holder = get("x");
  EXPECT_FALSE(latest<EnterRequest>('x').with_check);
  set_free('x');
  holder.extend();
  holder.extend();
  EXPECT_EQ(holder.refused.value().code, ErrorCode::overloaded);
  serve();
  const ExtendRequest plain{
      .token = holder.lease.value().token, .ttl = AcquireOptions::kDefaultTtl, .heal = true};
  EXPECT_EQ(latest<ExtendRequest>('x'), plain);
}

}  // namespace
}  // namespace redlock::client::test
