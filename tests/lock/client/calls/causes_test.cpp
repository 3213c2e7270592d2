// Which cause and which answers of the nodes a call reports at its deadline (rule L13).
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {
namespace {

using redlock::test::mentions;

using Causes = AnsweringNodes;

TEST_F(Causes, OnlyACallBehindAnotherInThisProcessLacksTheNodesAnswers) {
  for (const bool is_answered : {true, false}) {
    make({});
    taken = {'x'};
    const Caller& first = start("x", {.wait = 100ms});
    const Caller& behind = start("x", {.wait = 50ms});
    if (is_answered) serve();
    nodes->advance(100ms);
    EXPECT_EQ(error_of(behind), is_answered ? ErrorCode::contended : ErrorCode::too_slow);
    EXPECT_EQ(behind.error.value().nodes.size(), is_answered ? 0U : 3U);
    EXPECT_EQ(first.error.value().nodes.size(), 3U);
  }
}

TEST_F(Causes, AHolderThatTheNodesHaveJustReportedOutweighsAStall) {
  taken = {'x'};
  const Caller& waiter = get("x", {.wait = 600ms});
  pass(250ms);
  nodes->advance(250ms);
  hang();
  nodes->advance(50ms);
  EXPECT_EQ(error_of(waiter), ErrorCode::contended);
}

TEST_F(Causes, AWaitThatEndsDuringARetryReportsTheAnswersBeforeIt) {
  for (const Cause cause : {Cause::read_only, Cause::out_of_memory, Cause::not_connected}) {
    make({});
    alter = [&](const Sent& /*one*/, core::Reply& reply) { reply = {core::ReplyKind::unknown, cause}; };
    text = "the server's reason";
    const Caller& waiter = get("x", {.wait = 1s});
    while (!waiter.error) nodes->advance(1ms);
    ASSERT_GT(nodes->outstanding(core::node_at(0)), 0U);
    EXPECT_EQ(error_of(waiter), ErrorCode::no_quorum);
    EXPECT_EQ(waiter.error->nodes.at(0).cause, cause);
    EXPECT_EQ(waiter.error->nodes.at(0).text, text);
  }
}

TEST_F(Causes, ARefusalCountsUntilTheNextAttempt) {
  make_without_queues();
  taken = {'x'};
  const Caller& waiter = get("x", {.wait = 2ms});
  nodes->advance(2ms);
  EXPECT_EQ(error_of(waiter), ErrorCode::contended);
}

TEST_F(Causes, AFormerHolderIsTheCauseOnlyForACallThatHasWaitedForIt) {
  alter = [](const Sent& one, core::Reply& reply) {  // the counters of the majority differ
    reply.fencing += core::index(one.node);
    if (one.node == core::node_at(2)) reply = kNotConnected;
  };
  for (const bool has_waited : {true, false}) {
    make({});
    Caller& holder = get("x");
    Caller next(*nodes);
    const auto begin = [&] { next.acquire("x", {.wait = 100ms, .fencing = true}); };
    has_waited ? begin() : void(holder.on_lost = begin);
    lose('x');
    answer_round();
    ASSERT_EQ(locks_in<core::RaiseRequest>(), "x");
    nodes->advance(100ms);
    EXPECT_EQ(error_of(next), has_waited ? ErrorCode::contended : ErrorCode::too_slow);
  }
}

TEST_F(Causes, AGrantThatCameTooLateMakesNoHolder) {
  start("x", {.wait = 0s, .max_hold = 5ms});
  const Caller& waiter = start("x", {.wait = 15ms});
  nodes->advance(10ms);
  each(kGranted);
  nodes->advance(5ms);
  EXPECT_EQ(error_of(waiter), ErrorCode::too_slow);
}

TEST_F(Causes, DifferentPermitsShowNoHolderWhileANodeMayStillDecide) {
  const Caller& waiter = call({.wait = 2ms}, core::permits(5));
  nodes->answer(core::node_at(0), {.kind = core::ReplyKind::granted, .share = core::Share{1}});
  nodes->answer(core::node_at(1), {.kind = core::ReplyKind::granted, .share = core::Share{2}});
  nodes->advance(2ms);
  EXPECT_EQ(error_of(waiter), ErrorCode::too_slow);
}

TEST_F(Causes, MissingNodesRemainTheCauseForTheNextRequest) {
  Caller& holder = get("x");
  start("x", {.wait = 100ms});
  const Caller& next = start("x", {.ttl = 1s, .wait = 110ms});
  release(holder);
  each(kGranted);
  each({core::ReplyKind::unknown, Cause::connecting});
  nodes->advance(110ms);
  EXPECT_EQ(error_of(next), ErrorCode::no_quorum);
}

TEST_F(Causes, AnErrorHasNoMessagesOfAnEarlierAttempt) {
  refuse<core::AcquireRequest>('x', kNotConnected);
  text = "down";
  const Caller& waiter = get("x", {.wait = 4ms});
  text = "";
  pass(3ms);
  nodes->advance(1ms);
  EXPECT_EQ(waiter.error.value().nodes.at(0).text, "");
}

TEST_F(Causes, AVoteThatComesAfterAllHasNoMessageOfItsTimeout) {
  std::vector<NodeReport> reports;
  const auto on_granted = [&](expected<Granted, Error> result) { reports = result.value().nodes.list(); };
  ASSERT_TRUE(nodes->client->acquire(request_for("x"), on_granted, {}));
  nodes->finish_iteration();
  nodes->answer(core::node_at(0), kTimedOut, "no replica has confirmed");
  serve();
  EXPECT_EQ(reports.at(0).vote, Vote::granted);
  EXPECT_EQ(reports.at(0).text, "");
}

TEST_F(Causes, AWaiterKeepsTheMessagesOfEarlierHeartbeats) {
  taken = {'x'};
  refuse<core::EnterRequest>('x', {core::ReplyKind::failed, Cause::read_only});
  text = "replica";
  const Caller& waiter = get("x");
  text = "";
  pass(1s);
  cancel(waiter);
  EXPECT_EQ(waiter.error.value().nodes.at(0).text, "replica");
  EXPECT_EQ(waiter.error.value().nodes.at(0).vote, Vote::refused);
}

TEST_F(Causes, AnExtensionKeepsItsMessagesWhenItAsksOneNodeAgain) {
  Caller& holder = get("x");
  holder.extend();
  nodes->finish_iteration();
  nodes->answer(core::node_at(0), kTimedOut, "slow");
  nodes->answer(core::node_at(1), kNotConnected);
  nodes->advance(5s);
  EXPECT_EQ(holder.error.value().nodes.at(0).text, "slow");
}

// ---- calls for several locks

TEST_F(Causes, ARefusedCallBlamesTheHolderOnlyIfItWasSeenRecently) {
  for (const auto refused_after : {40ms, 60ms}) {
    make({});
    taken = {'a'};
    const Caller& both = start("ab", {.wait = 100ms});
    nodes->advance(refused_after);
    answer_round();
    nodes->advance(100ms - refused_after);
    EXPECT_EQ(error_of(both), refused_after == 60ms ? ErrorCode::contended : ErrorCode::too_slow);
  }
}

TEST_F(Causes, AnyOtherCauseIsThatOfTheLatestRequest) {
  refuse<core::AcquireRequest>('a', kNotConnected);
  const Caller& unanswered = start("ab", {.wait = 100ms});
  answer_round();
  nodes->advance(100ms);
  EXPECT_EQ(error_of(unanswered), ErrorCode::too_slow);
  taken = {'c'};
  refuse<core::EnterRequest>('c', {core::ReplyKind::failed, Cause::read_only});
  const Caller& refused = get("cd", {.wait = 100ms});
  nodes->advance(100ms);
  EXPECT_EQ(error_of(refused), ErrorCode::no_quorum);
}

TEST_F(Causes, ACallThatIsCutShortNamesTheLockThatItHasWaitedFor) {
  Caller& holder = get("a");
  const Caller& waiter = start("a");
  const Caller& both = start("ab", {.wait = 10ms});
  cancel(waiter);
  nodes->advance(9ms);
  release(holder);
  answer_round();
  nodes->advance(1ms);
  EXPECT_EQ(error_of(both), ErrorCode::contended);
  EXPECT_TRUE(mentions(both.error.value().detail, {"'a'"}));
}

}  // namespace
}  // namespace redlock::client::test
