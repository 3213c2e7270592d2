// What the client tells its host: whether to wait before closing, to probe silent nodes, or to batch
// attempts.
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using HostQueries = AnsweringNodes;

TEST_F(HostQueries, OnlyReleasesBeforeTheCloseAreAwaitedAndOnlyForAMajority) {  // L3
  Caller& released = get("a");
  get("b");
  released.release();
  nodes->client->close();
  nodes->finish_iteration();
  for (int node = 0; node < 3; ++node) {
    EXPECT_EQ(nodes->client->awaits_releases(), node < 2);
    nodes->answer(core::node_at(node), kGranted);
  }
  serve();
  EXPECT_FALSE(nodes->client->awaits_releases());
}

TEST_F(HostQueries, EachReleaseIsAwaited) {
  release(get("a"));
  release(get("b"));
  EXPECT_TRUE(nodes->client->awaits_releases());
}

TEST_F(HostQueries, TriesAreRefusedUntilTheSilentNodesAnswer) {  // L10
  start("a", {.wait = 0s});
  hang();
  nodes->advance(6s);
  EXPECT_TRUE(nodes->client->refuses_tries());
  serve();
  EXPECT_FALSE(nodes->client->refuses_tries());
}

TEST_F(HostQueries, OnlyAttemptsThatStartTogetherProposeTheSameFencingToken) {
  make_without_queues();
  nodes->wall_step = 1us;
  const auto proposal = [this](char lock) { return latest<core::AcquireRequest>(lock).proposal; };
  taken = {'a', 'b'};
  Caller first(*nodes);
  first.acquire("a", {.fencing = true});
  get("b", {.fencing = true});
  get("c", {.fencing = true});
  EXPECT_EQ(proposal('a'), proposal('b'));
  EXPECT_GT(proposal('c'), proposal('b'));
  nodes->advance(10ms);
  EXPECT_NE(proposal('a'), proposal('b'));
}

TEST_F(HostQueries, AClientIsNotQuietWhileACallIsYetToSendItsRequests) {
  Caller caller(*nodes);
  caller.acquire("x");
  EXPECT_FALSE(nodes->client->quiet());
  make({});
  nodes->client->release_by_token(*LockName::make("x"), kForeignToken, nullptr);
  EXPECT_FALSE(nodes->client->quiet());
  refuse<core::RaiseRequest>('a', kNotConnected);
  get("ab", {.fencing = true});
  EXPECT_FALSE(nodes->client->quiet()) << "the call pauses";
}

}  // namespace
}  // namespace redlock::client::test
