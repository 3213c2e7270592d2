// Which evidence makes a vote count.
#include "lock/core/vote/judge.h"

#include <type_traits>

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class JudgeVote : public testing::Test {
 protected:
  using Listing = Guarded::Listing;
  using Settings = Guarded::Settings;

  // Lets the check show a node that merely settles, and may renew votes.
  void settle() {
    node.check.verdict = {Cause::settling, 3s};
    node.check.has_kept_data = node.check.has_kept_keys = false;
    node.check.only_settles = node.may_renew = true;
  }
  [[nodiscard]] Reply vote() const { return judge_vote(grant, node); }
  static Reply rejected(Cause cause, Millis left = kNoTimeLeft) {
    return {.kind = ReplyKind::granted, .cause = cause, .time_left = left, .standing = Standing::rejected()};
  }

  const Reply grant{ReplyKind::granted};
  Guarded node{.proof = proven(),
               .check = {.verdict = {Cause::none},
                         .is_marked_master = true,
                         .is_verified = true,
                         .has_kept_data = true,
                         .has_kept_keys = true},
               .reclaim_time = 9s};
};

TEST_F(JudgeVote, NothingCountsWithoutEvidence) {  // S7
  EXPECT_FALSE(grant.counted());
  EXPECT_EQ(judge_vote(grant, Guarded{.proof = proven()}), rejected(Cause::unverified));
  EXPECT_EQ(judge_vote(grant, EarlierVote{at(1s), at(0s)}), grant);
  EXPECT_TRUE(vote().counted());
}

static_assert(!std::is_default_constructible_v<Guarded> && !std::is_constructible_v<Proof, bool>);

TEST_F(JudgeVote, AGrantCountsOnlyWithTheReplicaProof) {  // S18
  node.proof = Proof::missing();
  EXPECT_FALSE(vote().counted());
  EXPECT_FALSE(judge_vote(vote(), Proof::missing()).counted());
  EXPECT_EQ(judge_vote(vote(), proven()), granted());
  node.is_hand_over = true;
  EXPECT_EQ(judge_vote(vote(), proven()), rejected(Cause::unverified));
}

TEST_F(JudgeVote, ARenewalNeedsTheReplicaProof) {  // S18
  settle();
  node.proof = Proof::missing();
  EXPECT_FALSE(judge_vote(vote(), EarlierVote{at(1s), at(0s)}).counted());
  EXPECT_EQ(judge_vote(judge_vote(vote(), proven()), EarlierVote{at(1s), at(0s)}), granted());
}

TEST_F(JudgeVote, OnlyTheAgentNeedsTheReplicaProofForARefusal) {  // S18
  node.proof = Proof::missing();
  EXPECT_TRUE(judge_vote({ReplyKind::held}, node).counted());
  node.is_for_agent = true;
  EXPECT_FALSE(judge_vote({ReplyKind::held}, node).counted());
}

TEST_F(JudgeVote, AFailureIsNoVote) {
  for (const Reply& reply : {failed(), timed_out()}) {
    EXPECT_EQ(judge_vote(reply, node), reply);
    EXPECT_EQ(judge_vote(reply, Unguarded{}), reply);
  }
}

TEST_F(JudgeVote, ALaterCheckDoesNotReviveARejectedVote) {  // S7
  EXPECT_EQ(judge_vote(rejected(Cause::settling), node), rejected(Cause::settling));
  EXPECT_EQ(judge_vote(rejected(Cause::settling), Unguarded{}), rejected(Cause::settling));
}

TEST_F(JudgeVote, ADuplicateNeitherCountsNorRenews) {  // S6
  node.duplicate = {Cause::same_server};
  EXPECT_EQ(judge_vote(grant, Unguarded{node.duplicate}), rejected(Cause::same_server));
  EXPECT_EQ(vote(), rejected(Cause::same_server));
  settle();
  EXPECT_EQ(vote(), rejected(Cause::same_server));
}

TEST_F(JudgeVote, OnlyARefusalOfOurSettingsEndsACall) {  // I3
  for (const auto& [settings, expected] : {std::pair{Settings::refused, rejected(Cause::mismatch)},
                                           {Settings::refused_by_silent, rejected(Cause::unverified)},
                                           {Settings::awaits_reclaim, rejected(Cause::settling, 9s)}}) {
    node.settings = settings;
    EXPECT_EQ(vote(), expected);
  }
  node.settings = Settings::accepted;
  node.check.verdict = {Cause::mismatch};
  EXPECT_EQ(vote(), rejected(Cause::settling, 9s));
}

TEST_F(JudgeVote, AReplyWaitsForTheListsButAHandOverDoesNot) {  // S11
  node.listing = Listing::undecided;
  EXPECT_EQ(vote(), grant);
  node.is_hand_over = true;
  EXPECT_EQ(vote(), rejected(Cause::unverified));
  node.listing = Listing::outdated;
  EXPECT_EQ(vote(), rejected(Cause::unverified));
  node.listing = Listing::unlisted;
  EXPECT_EQ(vote(), rejected(Cause::not_listed));
}

TEST_F(JudgeVote, AnUnlistedNodeMayReturnOnlyIfItsSettlingEnds) {  // S11
  node.listing = Listing::unlisted;
  EXPECT_EQ(vote(), rejected(Cause::not_listed));
  node.check.verdict = {Cause::settling, 3s};
  EXPECT_EQ(vote(), rejected(Cause::settling, 3s));
  node.check.settles_forever = true;
  EXPECT_EQ(vote(), rejected(Cause::not_listed));
}

TEST_F(JudgeVote, ASettlingNodeOnlyRenewsAVoteThatIsStillValid) {  // S12
  settle();
  EXPECT_FALSE(vote().counted());
  EXPECT_EQ(judge_vote(vote(), EarlierVote{at(1s), at(1s - 1us)}), granted());
  EXPECT_EQ(judge_vote(vote(), EarlierVote{at(1s), at(1s)}), vote());
  EXPECT_FALSE(judge_vote(grant, Guarded{.proof = proven(), .check = node.check}).renewable());
  node.check.only_settles = false;
  EXPECT_FALSE(vote().renewable());
}

TEST_F(JudgeVote, AVerdictThatContradictsTheCheckEndsTheProcess) {  // S7, S12, S13
  for (const auto fact : {&CheckResult::is_marked_master, &CheckResult::is_verified,
                          &CheckResult::has_kept_data, &CheckResult::has_kept_keys}) {
    Guarded wrong = node;
    wrong.check.*fact = CheckResult{}.*fact;
    EXPECT_DEATH(static_cast<void>(judge_vote(grant, wrong)), "judge.cpp");
  }
}

}  // namespace
}  // namespace redlock::core::test
