// When an extension stops waiting, which share it finds, and which error it reports.
#include "lock/core/lease/extend.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class ExtendOutcome : public testing::Test {
 protected:
  using Outcome = Extend::Outcome;

  // Extends a lease on three nodes by 10 s. The nodes reply in their order.
  Extend after(std::initializer_list<Reply> replies, std::optional<Instant> old_end = at(5s),
               Share share = Share::whole) {
    Extend extend(3, token(1), 10s, old_end, Round{1}, at(0us), out, {share, kNoFencing, 30s});
    int node = 0;
    for (const Reply& reply : replies) extend.on_reply(node_at(node++), Round{1}, reply, at(1ms));
    return extend;
  }
  static Reply permit(std::uint16_t number) {
    return test::judged({.kind = ReplyKind::granted, .share = Share{number}});
  }

  Actions out;
};

TEST_F(ExtendOutcome, TheRequestHasNoMaxTtlWithoutAFencingToken) {
  after({});
  EXPECT_EQ(out, Actions{send_action(nodes({0, 1, 2}), Round{1}, ExtendRequest{token(1), 10s, true}, 10s)});
}

TEST_F(ExtendOutcome, AFailedNodeIsAskedAgainAfterAQuarterOfTheTtl) {
  EXPECT_EQ(after({granted()}).next_wake(at(1ms)), at(5s));
  EXPECT_EQ(after({timed_out()}).next_wake(at(1ms)), at(5s));
  EXPECT_EQ(after({failed(), granted(), granted()}).next_wake(at(1ms)), at(5s));
  for (const Reply& failure : {held(), not_connected()}) {
    Extend extend = after({failure});
    out.clear();
    EXPECT_EQ(extend.next_wake(at(1ms)), at(2500ms));
    EXPECT_EQ(extend.ask_again(at(2500ms - 1us), out), NodeSet{});
    EXPECT_EQ(extend.ask_again(at(2500ms), out), nodes({0}));
    EXPECT_EQ(out, Actions{send_action(nodes({0}), Round{1}, ExtendRequest{token(1), 10s, true}, 10s)});
    EXPECT_EQ(extend.next_wake(at(2500ms)), at(5s)) << "one request at a time";
    extend.on_reply(kA, Round{1}, failure, at(2501ms));
    EXPECT_EQ(extend.next_wake(at(2501ms)), at(3s));
  }
}

TEST_F(ExtendOutcome, AStalledRoundAsksAgainSoonAndKeepsItsStart) {  // L9, S2
  Extend extend = after({timed_out(), disconnected()});
  ASSERT_TRUE(extend.is_stalled());
  EXPECT_EQ(extend.next_wake(at(1ms)), at(5ms));
  EXPECT_EQ(extend.ask_again(at(5ms), out), nodes({1}));
  out.clear();
  EXPECT_EQ(extend.next_wake(at(5ms)), at(10ms));
  EXPECT_EQ(extend.ask_again(at(100ms), out), NodeSet{});
  EXPECT_EQ(out, Actions{});
  EXPECT_EQ(extend.next_wake(at(100ms)), at(125ms));
  for (const Node node : {kA, kB}) extend.on_reply(node, Round{1}, granted(), at(4s));
  EXPECT_EQ(extend.valid_until(), at(9898ms));
  EXPECT_FALSE(extend.is_stalled());
}

TEST_F(ExtendOutcome, AStalledRoundEndsWithTheErrorOfItsNodes) {
  Extend extend = after({unknown(Cause::connecting), unknown(Cause::backlog)});
  ASSERT_EQ(extend.outcome(), Outcome::pending);
  extend.on_wake(at(5s));
  EXPECT_EQ(extend.reason(), ErrorCode::no_quorum);
  EXPECT_FALSE(extend.is_stalled());
}

TEST_F(ExtendOutcome, TheDeadlineIsTheEarlierOfBothEnds) {
  EXPECT_EQ(after({}).deadline(at(0us)), at(5s));
  EXPECT_EQ(after({}, at(20s)).deadline(at(0us)), at(9898ms));
  EXPECT_EQ(after({}, std::nullopt).deadline(at(0us)), at(9898ms));
  EXPECT_EQ(after({timed_out(), timed_out()}, at(20s)).deadline(at(0us)), at(9898ms));
  EXPECT_EQ(after({timed_out(), timed_out()}, std::nullopt).deadline(at(0us)), at(5s));
}

TEST_F(ExtendOutcome, AGrantThatDoesNotCountExtendsNothing) {  // S7
  const Reply settling{
      .kind = ReplyKind::granted, .cause = Cause::settling, .standing = Standing::rejected()};
  const Extend extend = after({granted(), settling, settling});
  EXPECT_EQ(extend.outcome(), Outcome::unknown);
  EXPECT_EQ(extend.reason(), ErrorCode::settling);
}

TEST_F(ExtendOutcome, AnAdoptedPermitNeedsAMajorityForOneNumber) {  // S10
  EXPECT_EQ(after({permit(1), permit(2)}, std::nullopt, Share::any).outcome(), Outcome::pending);
  EXPECT_EQ(after({permit(1), permit(2), permit(3)}, std::nullopt, Share::any).outcome(), Outcome::unknown);
  const Extend adopted = after({permit(1), permit(2), permit(2)}, std::nullopt, Share::any);
  EXPECT_EQ(adopted.outcome(), Outcome::extended);
  EXPECT_EQ(adopted.share(), Share{2});
  EXPECT_EQ(after({granted(), granted()}, at(5s), Share{3}).share(), Share{3});
}

TEST_F(ExtendOutcome, OnlyAnAdoptionWaitsToLearnWhetherTheLeaseIsOver) {
  EXPECT_EQ(after({held(), failed()}).outcome(), Outcome::unknown);
  EXPECT_EQ(after({held(), failed()}, std::nullopt).outcome(), Outcome::pending);
  EXPECT_EQ(after({failed(), failed()}, std::nullopt).outcome(), Outcome::unknown);
  EXPECT_EQ(after({held(), missing()}, std::nullopt).outcome(), Outcome::lost);
  EXPECT_EQ(after({held(), missing()}).outcome(), Outcome::unknown);
}

TEST_F(ExtendOutcome, OnlyAnAdoptionRemembersMissingKeys) {
  EXPECT_EQ(after({missing(), granted(), granted()}, std::nullopt).missing(), nodes({0}));
  EXPECT_EQ(after({granted(), granted(), missing()}, std::nullopt).missing(), nodes({2}));
  EXPECT_TRUE(after({granted(), granted(), held()}, std::nullopt).missing().empty());
  EXPECT_TRUE(after({granted(), granted(), missing()}).missing().empty());
}

TEST_F(ExtendOutcome, ADecisionIsFinal) {
  for (const Reply& reply : {granted(), held()}) {
    Extend extend = after({reply, reply});
    const Extend before = extend;
    extend.on_reply(kA, Round{1}, timed_out(), at(2ms));
    extend.on_wake(at(1h));
    EXPECT_TRUE(extend == before);
  }
}

TEST_F(ExtendOutcome, TheErrorIsNeverContention) {
  EXPECT_EQ(after({held(), held()}).reason(), ErrorCode::lost);
  EXPECT_EQ(after({held(), failed(), granted()}).reason(), ErrorCode::no_quorum);
  Extend late = after({held(), granted()});
  late.on_reply(kC, Round{1}, failed(), at(5s));
  EXPECT_EQ(late.reason(), ErrorCode::too_slow);
}

TEST_F(ExtendOutcome, RefusalsStillShowALossAfterTheDeadline) {
  Extend extend = after({held()});
  extend.on_reply(kB, Round{1}, held(), at(5s));
  EXPECT_EQ(extend.outcome(), Outcome::lost);
}

}  // namespace
}  // namespace redlock::core::test
