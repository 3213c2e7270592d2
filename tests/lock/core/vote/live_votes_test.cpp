// Until when each node's vote can be renewed (rule S12 in docs/internals/protocol.md).
#include "lock/core/vote/live_votes.h"

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

TEST(RenewableVotes, OnlyACountedGrantIsRecorded) {
  LiveVotes votes;
  for (const Reply& reply :
       {held(), missing(), failed(), Reply{.kind = ReplyKind::granted, .standing = Standing::rejected()}})
    votes.record(kA, reply, at(1s), at(0s));
  EXPECT_FALSE(votes.is_valid(kA, at(0s)));
  votes.record(kA, granted(), at(1s), at(0s));
  EXPECT_TRUE(votes.is_valid(kA, at(1s - 1us)));
  EXPECT_FALSE(votes.is_valid(kA, apart(0s, 1s, 0s)));
  EXPECT_FALSE(votes.is_valid(kA, apart(0s, 0s, 1s)));
}

TEST(RenewableVotes, ANodeKeepsTheLatestEndOfItsOwnVotes) {
  LiveVotes votes(nodes({0}), at(5s));
  for (const Node node : {kA, kB}) votes.record(node, granted(), at(2s), at(0s));
  EXPECT_TRUE(votes.is_valid(kA, at(5s - 1us)));
  EXPECT_FALSE(votes.is_valid(kB, at(2s)));
  votes.record(kA, granted(), at(7s), at(0s));
  EXPECT_TRUE(votes.is_valid(kA, at(7s - 1us)));
}

TEST(RenewableVotes, ARenewalIsAnOrdinaryGrantAndNeedsTheConsentOfTheGuard) {
  const LiveVotes votes(nodes({0}), at(1s));
  Reply settling{.kind = ReplyKind::granted,
                 .cause = Cause::settling,
                 .time_left = 9s,
                 .standing = Standing::rejected()};
  EXPECT_EQ(votes.with_renewal(kA, settling, at(0s)), settling);
  settling = test::renewable(settling);
  EXPECT_EQ(votes.with_renewal(kA, settling, at(0s)), granted());
}

TEST(RenewableVotes, AMajorityLastsUntilTheEarliestOfItsVotes) {
  LiveVotes votes;
  votes.record(kA, granted(), at(3s), at(0s));
  votes.record(kB, granted(), at(1s), at(0s));
  EXPECT_EQ(votes.majority_until(3, at(0s)), at(1s));
  EXPECT_EQ(votes.majority_until(4, at(0s)), std::nullopt);
  votes.record(kC, granted(), at(2s), at(0s));
  EXPECT_EQ(votes.majority_until(3, at(0s)), at(2s));
  EXPECT_EQ(votes.majority_until(4, at(0s)), at(1s));
}

TEST(RenewableVotes, TheLargestDeploymentHasRoomForAllItsVotes) {
  LiveVotes votes;
  for (int i = 0; i < kMaxNodes; ++i) votes.record(node_at(i), granted(), at(1s * (i + 1)), at(0s));
  EXPECT_EQ(votes.majority_until(kMaxNodes, at(0s)), at(8s));
}

}  // namespace
}  // namespace redlock::core::test
