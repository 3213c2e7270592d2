// What the answers of a lost round say about the next one: whether waiting helps, and for how long.
#include "lock/core/vote/votes.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class VoteObstacles : public testing::Test {
 protected:
  // Five nodes reply in their order. The rest is pending.
  static Votes of(std::initializer_list<Reply> replies) {
    Votes votes(5, Round{1}, at(0s));
    int node = 0;
    for (const Reply& reply : replies)
      votes.record(node_at(node++), reply, reply.kind == ReplyKind::granted && reply.counted(), at(1ms));
    return votes;
  }
  static Reply uncounted(Cause cause, Millis left = kNoTimeLeft, ReplyKind kind = ReplyKind::granted) {
    return {.kind = kind, .cause = cause, .time_left = left, .standing = Standing::rejected()};
  }
  static Reply settles(Millis left) { return uncounted(Cause::settling, left); }
};

TEST_F(VoteObstacles, SettlingEndsWithTheNodeThatCompletesAMajority) {
  EXPECT_EQ(of({settles(5s), settles(1s), settles(4s), settles(2s), settles(3s)}).settles_in(), 3s);
  EXPECT_EQ(of({settles(5s), settles(1s), settles(4s), granted(), failed()}).settles_in(), 4s);
  EXPECT_EQ(of({settles(5s), settles(1s), settles(4s), held()}).settles_in(), 1s);
  EXPECT_EQ(of({uncounted(Cause::own_clock, 7s), granted(), granted(), failed(), failed()}).settles_in(), 7s);
  EXPECT_EQ(of({uncounted(Cause::evicting, 7s), granted(), granted(), failed(), failed()}).settles_in(),
            kNoTimeLeft);
  EXPECT_EQ(of({settles(5s), settles(1s)}).settles_in(), kNoTimeLeft)
      << "a majority is possible without them";
}

TEST_F(VoteObstacles, TheErrorNamesWhatPreventsAMajority) {
  const Reply unlisted = uncounted(Cause::not_listed), alias = uncounted(Cause::same_server);
  const Reply clock = uncounted(Cause::own_clock), mismatch = uncounted(Cause::mismatch);
  EXPECT_EQ(of({unlisted, alias, unlisted}).reason(), ErrorCode::invalid);
  EXPECT_EQ(of({unlisted, alias, held()}).reason(), ErrorCode::contended);
  EXPECT_EQ(of({mismatch, held(), held()}).reason(), ErrorCode::invalid);
  EXPECT_EQ(of({clock, failed(), failed()}).reason(), ErrorCode::settling);
  EXPECT_EQ(of({failed(Cause::permission), failed(), failed()}).reason(), ErrorCode::denied);
  EXPECT_EQ(of({granted(), granted(), held()}).reason(), ErrorCode::contended);
  EXPECT_EQ(of({granted(), held()}).reason(), ErrorCode::too_slow);
  EXPECT_EQ(of({granted(), granted(), granted()}).reason(), ErrorCode::too_slow);
}

TEST_F(VoteObstacles, ARefusalThatDoesNotCountIsNoContention) {  // S7
  const Votes votes = of({uncounted(Cause::settling, 1s, ReplyKind::held), held(0ms), held(2s), held()});
  EXPECT_EQ(votes.vote(kA), Vote::unknown);
  EXPECT_EQ(votes.count(Cause::held), 3);
  EXPECT_EQ(votes.time_left(), 0ms);
}

TEST_F(VoteObstacles, LateNodesAreAwaitedIfTheyMayCompleteAMajorityOfAnswers) {  // L10
  EXPECT_TRUE(of({timed_out(), granted(), granted(), failed(), failed()}).awaits_late_nodes());
  EXPECT_TRUE(of({timed_out(), granted(), held(), failed(), failed()}).awaits_late_nodes());
  EXPECT_FALSE(of({timed_out(), granted(), failed(), failed(), failed()}).awaits_late_nodes());
  EXPECT_FALSE(of({granted(), held(), failed(), failed()}).awaits_late_nodes());
}

TEST_F(VoteObstacles, AGrantHasNoCause) {
  Votes votes = of({});
  votes.record(kA, test::judged({ReplyKind::granted, Cause::other}), true, at(0s));
  EXPECT_EQ(votes.answer(kA).cause, Cause::none);
  EXPECT_EQ(votes.answer(kA).elapsed, 0us);
}

TEST_F(VoteObstacles, ASecondRoundForgetsOnlyTheAnswersOfTheNodesThatAreAskedAgain) {
  const Votes second = of({held(1s), held(2s)}).again(nodes({0}), Round{2});
  Votes expected(5, Round{2}, at(0s));
  expected.record(kB, held(2s), false, at(1ms));
  EXPECT_TRUE(second == expected);
}

}  // namespace
}  // namespace redlock::core::test
