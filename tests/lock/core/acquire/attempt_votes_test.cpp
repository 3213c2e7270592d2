// Which votes of an attempt count together: those for one share (rule S10 in docs/internals/protocol.md), and
// those that have stored the fencing token (S5).
#include "lock/core/acquire/attempt.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

class AttemptVotes : public testing::Test {
 protected:
  // The nodes reply in their order.
  Attempt after(std::initializer_list<Reply> replies) {
    out.clear();
    Attempt attempt(setup, token(1), Round{1}, at(0s), out);
    int node = 0;
    for (const Reply& reply : replies) attempt.on_reply(node_at(node++), Round{1}, reply, at(1ms), out);
    return attempt;
  }
  static Reply permit(std::uint16_t number) {
    return test::judged({.kind = ReplyKind::granted, .share = Share{number}});
  }

  Attempt::Setup setup{.nodes = 5, .ttl = 10s, .max_ttl = 30s};
  Actions out;
};

TEST_F(AttemptVotes, OnlyRequestsForPermitsOrFencingTokensHaveTheMaxTtl) {
  const auto expect_request = [&](Sharing sharing, Fencing fencing, const Request& request) {
    setup.sharing = sharing;
    setup.fencing = fencing;
    after({});
    EXPECT_EQ(out, Actions{send_action(NodeSet::first(5), Round{1}, request, 10s)});
  };
  expect_request(Sharing::exclusive, kNoFencing, AcquireRequest{token(1), 10s, false, kNoFencing, 0s});
  expect_request(Sharing::exclusive, 8, AcquireRequest{token(1), 10s, false, 8, 30s});
  expect_request(Sharing::readers, kNoFencing, JoinRequest{token(1), 10s, Sharing::readers, kNoFencing, 0s});
  expect_request(Sharing::readers, 8, JoinRequest{token(1), 10s, Sharing::readers, 8, 30s});
  expect_request(permits(2), kNoFencing, JoinRequest{token(1), 10s, permits(2), kNoFencing, 30s});
}

TEST_F(AttemptVotes, OnlyAPendingAttemptAsksANodeAgain) {  // L3
  const Attempt won = after({granted(), granted(), granted()});
  const Attempt pending = after({});
  out.clear();
  EXPECT_FALSE(won.asks_after_dry_run(node_at(4), Round{1}, missing(), out));
  EXPECT_FALSE(pending.asks_after_dry_run(node_at(4), Round{2}, missing(), out));
  EXPECT_TRUE(pending.asks_after_dry_run(node_at(4), Round{1}, missing(), out));
  EXPECT_EQ(out, Actions{send_action(nodes({4}), Round{1}, AcquireRequest{token(1), 10s}, 10s)});
}

TEST_F(AttemptVotes, APermitNeedsAMajorityForItsNumber) {
  setup.sharing = permits(3);
  EXPECT_EQ(after({permit(1), permit(2), permit(2), permit(1)}).verdict(), Verdict::pending);
  const Attempt won = after({permit(1), permit(2), permit(2), permit(1), permit(2)});
  EXPECT_EQ(won.verdict(), Verdict::won);
  EXPECT_EQ(won.share(), Share{2});
  const Attempt split = after({permit(1), permit(2), permit(3), failed()});
  EXPECT_EQ(split.verdict(), Verdict::lost);
  EXPECT_EQ(split.reason(), ErrorCode::contended);
  EXPECT_EQ(after({failed(), failed(), failed()}).reason(), ErrorCode::no_quorum);
  EXPECT_EQ(after({granted(), granted(), granted()}).share(), Share{1});
}

TEST_F(AttemptVotes, TheSecondRoundAsksTheNodesThatMayHaveALowerCounter) {
  setup.nodes = 7;
  setup.fencing = 5;
  after({timed_out(), disconnected(), counted(9), counted(5), counted(5), counted(5)});
  EXPECT_EQ(out.back(), send_action(nodes({0, 3, 4, 5, 6}), Round{2}, RaiseRequest{token(1), 9, 30s}, 10s));
}

TEST_F(AttemptVotes, OnlyACountedConfirmationOfTheTokenCompletesTheSecondRound) {
  struct Row {
    Reply reply;
    Vote vote;
    Cause cause;
  };
  setup.nodes = 3;
  setup.fencing = 5;
  const Reply settling{
      .kind = ReplyKind::granted, .cause = Cause::settling, .standing = Standing::rejected(), .fencing = 9};
  for (const Row& row :
       {Row{counted(9), Vote::granted, Cause::none}, Row{counted(8), Vote::refused, Cause::no_fencing},
        Row{test::judged({.kind = ReplyKind::missing, .fencing = 9}), Vote::refused, Cause::missing},
        Row{settling, Vote::unknown, Cause::settling}}) {
    SCOPED_TRACE(testing::PrintToString(row.reply));
    Attempt attempt = after({counted(9), counted(5)});
    attempt.on_reply(kB, Round{3}, row.reply, at(2ms), out);
    EXPECT_EQ(attempt.last_votes().vote(kB), Vote::pending);
    attempt.on_reply(kB, Round{2}, row.reply, at(2ms), out);
    EXPECT_EQ(attempt.verdict(), row.vote == Vote::granted ? Verdict::won : Verdict::pending);
    EXPECT_EQ(attempt.last_votes().vote(kB), row.vote);
    EXPECT_EQ(attempt.last_votes().answer(kB).cause, row.cause);
    EXPECT_EQ(attempt.last_votes().answer(kA).elapsed, 1ms) << "it had the token after the first round";
  }
}

TEST_F(AttemptVotes, ALateRefusalOfTheLockRefusesTheSecondRoundToo) {
  setup.nodes = 3;
  setup.fencing = 5;
  for (const auto& [reply, vote] : {std::pair(held(), Vote::refused),
                                    {failed(), Vote::refused},
                                    {timed_out(), Vote::pending},
                                    {counted(9), Vote::granted}})
    EXPECT_EQ(after({counted(9), counted(5), reply}).last_votes().vote(kC), vote) << reply;
}

TEST_F(AttemptVotes, AVoteWithoutACounterKeepsTheCauseThatTheGuardFound) {
  setup.fencing = 5;
  const Attempt attempt =
      after({{.kind = ReplyKind::granted, .cause = Cause::settling, .standing = Standing::rejected()},
             granted(),
             held()});
  EXPECT_EQ(attempt.votes().answer(kA).cause, Cause::settling);
  EXPECT_EQ(attempt.votes().answer(kB).cause, Cause::no_fencing);
  EXPECT_EQ(attempt.votes().answer(kC).cause, Cause::held);
}

TEST_F(AttemptVotes, AnExpiredAttemptWasTooSlowWhateverTheNodesSaid) {
  Attempt pending = after({granted(), granted(), held()});
  pending.on_wake(at(9898ms));
  EXPECT_EQ(pending.reason(), ErrorCode::too_slow);
  setup.min_validity = 9897ms;
  EXPECT_EQ(after({granted(), granted(), held(), granted()}).reason(), ErrorCode::too_slow);
}

}  // namespace
}  // namespace redlock::core::test
