// What the client sends when an attempt or a lease ends, and for how long it repeats that (rule L3).
#include <gtest/gtest.h>

#include "lock/core/vote/validity.h"
#include "redlock/options.h"
#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::RemoveRequest;

using KeyRemovals = AnsweringNodes;

TEST_F(KeyRemovals, AKeyThatIsKeptForMinHoldHasTheTimeoutOfMaxTtl) {
  release(get("x", {.ttl = 1s, .min_hold = 500ms}));
  EXPECT_EQ(requests_for('x'), "acquire keep");
  EXPECT_EQ(nodes->sent.back().cap, core::longest_node_timeout(ClientOptions().max_ttl));
}

TEST_F(KeyRemovals, KeysLastForMinHoldWithoutARelease) {  // S8
  get("x", {.ttl = 1s, .min_hold = 5s});
  get("ab", {.ttl = 1s, .min_hold = 5s});
  get("y", {.ttl = 1s, .watchdog = false, .min_hold = 5s});
  pass(1ms);
  for (const char lock : {'x', 'a', 'b'}) {
    EXPECT_EQ(requests_for(lock), "acquire extend");
    EXPECT_GE(latest<core::ExtendRequest>(lock).ttl, 4999ms);
  }
  EXPECT_EQ(requests_for('y'), "acquire");
}

TEST_F(KeyRemovals, ARemovalThatHandsNothingOverProposesNothing) {
  make_without_queues();
  cancel(start("x"));
  const Token token = latest<core::AcquireRequest>('x').token;
  EXPECT_EQ(latest<RemoveRequest>('x'), (RemoveRequest{token, core::HandOver::not_queued}));
}

TEST_F(KeyRemovals, ADetachWithoutAWatchdogSendsNothingAndIsAnswered) {
  bool is_detached = false;
  nodes->client->detach(get("x", {.watchdog = false}).call,
                        [&](Released, const Reports&) { is_detached = true; });
  nodes->finish_iteration();
  EXPECT_TRUE(is_detached);
  EXPECT_EQ(requests_for('x'), "acquire");
}

TEST_F(KeyRemovals, EachRemovalLearnsThatItsAttemptWasNeverSent) {  // L3
  Caller& first = start("a");
  Caller& second = start("b");
  for (const int node : {0, 1, 0, 1}) nodes->answer(core::node_at(node), kGranted);
  release(second);
  release(first);
  nodes->break_connection(core::node_at(2), Cause::not_connected);
  answer_round();
  EXPECT_TRUE(is_idle());
}

// The node may hang, and execute the attempt after its key would have expired.
TEST_F(KeyRemovals, TheRepliesForALaterTokenDoNotShortenARemoval) {  // L3
  start("x");
  for (const int node : {0, 1}) nodes->answer(core::node_at(node), kHeld);
  for (const Cause cause : {Cause::backlog, Cause::disconnected, Cause::not_connected})
    nodes->answer(core::node_at(2), {core::ReplyKind::unknown, cause});
  nodes->advance(AcquireOptions::kDefaultTtl + 1s);
  nodes->sent.clear();
  nodes->node_up(core::node_at(2));
  EXPECT_TRUE(nodes->sent.at(0).is<RemoveRequest>());
}

}  // namespace
}  // namespace redlock::client::test
