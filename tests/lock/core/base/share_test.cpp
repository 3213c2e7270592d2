// Which votes count together for a lock that several clients may hold. A client needs a majority for the same
// share: a reader's share, or one permit.
#include "lock/core/base/share.h"

#include <gtest/gtest.h>

#include <vector>

#include "lock/core/acquire/attempt.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;

Shares::Group largest(const std::vector<int>& shares) {
  Shares all;
  NodeSet voted;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    if (shares[i] < 0) continue;  // this node has not voted
    voted.add(node_at(static_cast<int>(i)));
    all.set(node_at(static_cast<int>(i)), static_cast<Share>(shares[i]));
  }
  return all.largest(voted);
}

TEST(Shares, OnlyVotesForTheSamePermitCountTogether) {
  const auto group = largest({1, 2, 2, 1, 2});
  EXPECT_EQ(group.share, Share{2});
  EXPECT_EQ(group.nodes.count(), 3);
  EXPECT_TRUE(group.nodes.has(node_at(4)));
  EXPECT_EQ(largest({1, 2, 3}).nodes.count(), 1);
  EXPECT_EQ(largest({-1, -1, -1}).nodes.count(), 0);
}

TEST(Shares, AVoteForTheWholeLockCountsForEveryShare) {
  const auto group = largest({0, 0, 3, 1, 3});
  EXPECT_EQ(group.share, Share{3});
  EXPECT_EQ(group.nodes.count(), 4);
  EXPECT_EQ(largest({0, 0, 0}).share, Share::whole);
}

TEST(Shares, WhoGotTheWholeLockKeepsOnlyWhatItWanted) {
  EXPECT_EQ(kept_share(Sharing::exclusive, Share::whole), Share::whole);
  EXPECT_EQ(kept_share(Sharing::readers, Share::whole), Share::reader);
  EXPECT_EQ(kept_share(permits(3), Share::whole), Share{1});
  EXPECT_EQ(kept_share(permits(3), Share{2}), Share{2});
}

Reply permit(int number) {
  Reply reply = test::granted();
  reply.share = static_cast<Share>(number);
  return reply;
}

TEST(AcquireAPermit, NeedsAMajorityForOneOfThem) {
  Actions out;
  Attempt attempt({.nodes = 5, .ttl = 10s, .sharing = permits(3)}, test::token(1), Round{1}, test::at(0us),
                  out);
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2,3,4} round=1 join token=1 ttl=10000ms sharing=3"}));
  const int first[] = {1, 2, 1, 2};
  for (int i = 0; i < 4; ++i) attempt.on_reply(node_at(i), Round{1}, permit(first[i]), test::at(1ms), out);
  EXPECT_EQ(attempt.verdict(), Verdict::pending) << "three votes, but two for each permit at most";
  attempt.on_reply(node_at(4), Round{1}, permit(2), test::at(1ms), out);
  EXPECT_EQ(attempt.verdict(), Verdict::won);
  EXPECT_EQ(attempt.share(), Share{2});
}

TEST(AcquireAPermit, IsContendedIfNoPermitCanGetAMajority) {
  Actions out;
  Attempt attempt({.nodes = 3, .ttl = 10s, .sharing = permits(3)}, test::token(1), Round{1}, test::at(0us),
                  out);
  for (int i = 0; i < 3; ++i) attempt.on_reply(node_at(i), Round{1}, permit(i + 1), test::at(1ms), out);
  EXPECT_EQ(attempt.verdict(), Verdict::lost);
  EXPECT_EQ(attempt.reason(), ErrorCode::contended);
}

}  // namespace
}  // namespace redlock::core
