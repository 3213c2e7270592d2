// The last check before a client has a lock: votes of a majority (S6), a fencing token that a majority has
// stored (S5), and enough validity (S2). Tags such as S2 name rules of docs/internals/protocol.md.
#include "lock/core/vote/grant.h"

#include <gtest/gtest.h>

#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::apart;
using test::at;
using test::nodes;
using State = Grant::State;

// Checks the votes of the nodes in `counted`. All of them end at 100 ms.
Grant check(int configured, NodeSet counted, Instant now, Micros min_validity = 0us) {
  return check_grant({configured, counted, at(100ms)}, min_validity, now);
}

Grant check_fenced(const Counters& counters, NodeSet counted, Instant now = at(0ms)) {
  return check_grant({3, counted, at(100ms), nullptr, &counters}, 0us, now);
}

TEST(Grant, NeedsAMajorityOfTheConfiguredNodes) {  // S6
  for (int configured = 1; configured <= kMaxNodes; ++configured) {
    for (int votes = 0; votes <= configured; ++votes) {
      const bool majority = 2 * votes > configured;
      EXPECT_EQ(check(configured, NodeSet::first(votes), at(0ms)).state,
                majority ? State::won : State::too_few_votes)
          << votes << " of " << configured;
    }
  }
}

TEST(Grant, IsValidAsLongAsAMajorityOfItsVotes) {  // S2
  VoteEnds ends;
  ends.set(node_at(0), at(70ms));
  ends.set(node_at(1), at(50ms));
  ends.set(node_at(2), at(90ms));
  EXPECT_EQ(check_grant({3, nodes({0, 1}), {}, &ends}, 0us, at(0ms)).valid_until, at(50ms));
  EXPECT_EQ(check_grant({3, nodes({0, 1, 2}), {}, &ends}, 0us, at(0ms)).valid_until, at(70ms));
}

TEST(Grant, NeedsMoreValidityThanTheCallersMinimumOnBothClocks) {  // S2
  struct Row {
    Instant now;
    Micros min_validity;
    State state;
  };
  for (const Row& row : {Row{at(100ms - 1us), 0us, State::won}, Row{at(100ms), 0us, State::too_short},
                         Row{at(101ms), 0us, State::too_short}, Row{at(60ms - 1us), 40ms, State::won},
                         Row{at(60ms), 40ms, State::too_short},
                         Row{apart(10ms, 90ms, 0us), 0us, State::too_short},  // the machine was suspended
                         Row{apart(10ms, 0us, 90ms), 0us, State::too_short}}) {
    EXPECT_EQ(check(3, nodes({0, 2}), row.now, row.min_validity).state, row.state)
        << testing::PrintToString(row.now);
  }
}

TEST(Grant, NeedsAMajorityThatHasStoredTheFencingToken) {  // S5
  Counters counters;
  counters.counted(node_at(0), 70);
  counters.counted(node_at(1), 90);
  const Grant differ = check_fenced(counters, nodes({0, 1}));
  EXPECT_EQ(differ.state, State::not_stored);
  EXPECT_EQ(differ.fencing, 90);
  EXPECT_EQ(differ.stored, nodes({1})) << "the counter of node 0 has to be raised";

  counters.confirmed(node_at(0), 89);
  EXPECT_EQ(check_fenced(counters, nodes({0, 1})).state, State::not_stored) << "one too low";
  counters.confirmed(node_at(0), 90);
  const Grant raised = check_fenced(counters, nodes({0, 1}));
  EXPECT_EQ(raised.state, State::won);
  EXPECT_EQ(raised.fencing, 90);
}

TEST(Grant, AThirdVoteCanLowerTheFencingTokenToOneThatIsStored) {  // S5
  Counters counters;
  counters.counted(node_at(0), 70);
  counters.counted(node_at(1), 90);
  counters.counted(node_at(2), 70);
  const Grant grant = check_fenced(counters, nodes({0, 1, 2}));
  EXPECT_EQ(grant.state, State::won);
  EXPECT_EQ(grant.fencing, 70);
}

TEST(Grant, AStoredFencingTokenDoesNotReplaceVotesOrValidity) {  // S2, S6
  Counters counters;
  for (int node = 0; node < 3; ++node) counters.counted(node_at(node), 70);
  EXPECT_EQ(check_fenced(counters, nodes({1})).state, State::too_few_votes);
  EXPECT_EQ(check_fenced(counters, nodes({0, 1}), at(100ms)).state, State::too_short);
}

TEST(Grant, ALeaseHasToOutliveTheMarginInWhichItIsGivenUp) {  // S2, L4
  EXPECT_TRUE(lasts_long_enough(at(100ms), 0us, at(100ms - kSignalMargin - 1us)));
  EXPECT_FALSE(lasts_long_enough(at(100ms), 0us, at(100ms - kSignalMargin)));
  EXPECT_TRUE(lasts_long_enough(at(100ms), 40ms, at(60ms - 1us)));
  EXPECT_FALSE(lasts_long_enough(at(100ms), 40ms, at(60ms)));
}

}  // namespace
}  // namespace redlock::core
