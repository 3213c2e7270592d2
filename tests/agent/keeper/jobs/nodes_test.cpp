// Tests which answers of the nodes count for a job, and the clocks, limits and timers that jobs rely on.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "tests/agent/keeper/bare_nodes.h"
#include "tests/lock/client/guarded_client.h"
#include "tests/lock/core/judged.h"
#include "tests/support/mentions.h"

namespace redlock::keeper {
namespace {

using core::ReplyKind;
using Step = core::ValueRequest::Step;

class NodeAccess : public BareNodes {
 protected:
  static constexpr Token kOurs{1, 1};

  SharedRound ask(Round request = {"n", {.token = kOurs}}, const Nodes::Setting& setting = {},
                  int count = 1) {
    auto round = std::make_shared<Round>(std::move(request));
    run([&] { nodes.ask(round, NodeSet::first(count), setting); });
    return round;
  }
  Millis deadline_on_node(Micros after) {
    ask({"n", {}}, {NodeSet::first(1), host.now() + after});
    answer(0, {ReplyKind::granted});
    return last_request().sets_until;
  }

  const std::string other_holder = core::found_text({.owner = {2, 2}, .record = {{.body = "body"}}});
};

TEST(NodeErrors, OnlyThoseThatARetryCannotCureHaveTheGenericCode) {
  EXPECT_TRUE(error_text({ErrorCode::invalid, "why", {}, {}}).starts_with("ERR "));
  EXPECT_TRUE(error_text({ErrorCode::overloaded, "why", {}, {}}).starts_with("ERR "));
  EXPECT_TRUE(error_text({ErrorCode::no_quorum, "why", {}, {}}).starts_with("NOQUORUM "));
}

TEST_F(NodeAccess, TheMarginIsTwoRoundTripsWhichRiseAtOnceAndFallSlowly) {  // A1
  for (const auto& [sample, margin] :
       {std::pair{1ms, 50ms}, {100ms, 200ms}, {1ms, 150ms}, {5000ms, 2000ms}}) {
    nodes.sample(sample);
    EXPECT_EQ(nodes.margin(), margin);
  }
}

TEST_F(NodeAccess, ChangesAreCountedBelowARandomNumber) {
  EXPECT_EQ(nodes.next_change(), 0x1'0000'0001U);
  EXPECT_EQ(nodes.next_change(), 0x1'0000'0002U);
}

TEST_F(NodeAccess, TheCountOfChangesNeverReachesTheMarkOfAFirstValue) {
  for (int i = 0; i < 0xFF'FFFF; ++i) std::ignore = nodes.next_change();
  EXPECT_EQ(nodes.next_change(), 0x2'0000'0001U);
}

TEST_F(NodeAccess, ADeadlineIsALowerBoundOnTheNodesClockWhileThatIsKnown) {
  EXPECT_EQ(deadline_on_node(1s), 0ms);
  ask();
  answer(0, {.kind = ReplyKind::granted, .node_time = 5s});
  host.advance(1s);
  EXPECT_EQ(deadline_on_node(1s), 6980ms);
  EXPECT_EQ(deadline_on_node(-1h), 1ms);
  ask();
  EXPECT_EQ(last_request().sets_until, 0ms);
  run([this] { static_cast<client::Guest&>(nodes).on_clock_stopped(); });
  EXPECT_EQ(deadline_on_node(1s), 0ms);
}

TEST_F(NodeAccess, OnlyAnExecutedRequestOfAVotingNodeWithAReadableRecordCounts) {
  const core::Reply settles = core::test::renewable({ReplyKind::held});
  const struct {
    core::Reply reply;
    std::string text;
    bool trusts_settling;
    bool counts;
  } rows[] = {{{ReplyKind::held}, other_holder, false, true},
              {{ReplyKind::held}, "?", false, false},
              {settles, other_holder, false, false},
              {settles, other_holder, true, true},
              {{.kind = ReplyKind::held, .standing = core::Standing::rejected()}, other_holder, true, false},
              {{ReplyKind::unknown, Cause::settling}, other_holder, true, false},
              {{ReplyKind::failed, Cause::settling}, other_holder, true, false}};
  for (const auto& row : rows) {
    const SharedRound round = ask({.key = "n", .request = {}, .trusts_settling = row.trusts_settling});
    EXPECT_EQ(host.sent.back().tag.round, row.trusts_settling ? client::Guest::kPeek : client::Guest::kVote);
    answer(0, row.reply, row.text);
    EXPECT_EQ(round->counted.count(), row.counts ? 1 : 0) << &row - rows;
    EXPECT_EQ(round->at(core::node_at(0)).reply.kind, row.text == "?" ? ReplyKind::failed : row.reply.kind);
  }
}

TEST_F(NodeAccess, TheAnswerToARequestOfTheLibraryHasNoRecord) {
  const SharedRound plain = ask({.key = "n", .request = {}, .plain_request = core::LookRequest{}});
  answer(0, {ReplyKind::held});
  EXPECT_EQ(plain->counted.count(), 1);
}

TEST_F(NodeAccess, OnlyAnswersToWritesAreReportedAsWritten) {
  int writes = 0;
  nodes.written = [&](auto&&...) { ++writes; };
  for (const Round& round : {Round{"n", {.step = Step::write}}, Round{"n", {}},
                             Round{"n", {.step = Step::write}, {}, core::LookRequest{}}}) {
    ask(round);
    answer(0, {ReplyKind::granted});
  }
  EXPECT_EQ(writes, 1);
}

TEST_F(NodeAccess, ARoundKeepsItsRecordsUntilItIsDecidedAndIsFreedAfterTheLastAnswer) {
  const std::weak_ptr<Round> round = ask({.key = "n", .request = {}, .judge = [] {}}, {}, 3);
  const auto body = [&] { return round.lock()->at(core::node_at(0)).found.record.value().body; };
  answer(0, {ReplyKind::held}, other_holder);
  EXPECT_EQ(body(), "body");
  round.lock()->judge = nullptr;
  time_out(2);
  answer(1, {ReplyKind::granted});
  EXPECT_EQ(body(), "");
  answer(2, {ReplyKind::granted});
  EXPECT_TRUE(round.expired());
  EXPECT_EQ(ask({"n", {}}, {}, 0).use_count(), 1) << "no node is asked";
}

TEST_F(NodeAccess, ANodeGetsNoRequestsBeyond32MegabytesWithoutAnAnswer) {
  ask({std::string(), {}, {std::string(32U << 20U, 'x')}});
  EXPECT_EQ(ask()->at(core::node_at(0)).reply.cause, Cause::backlog);
  EXPECT_EQ(host.sent.size(), 1U);
  answer(0, {ReplyKind::granted});
  ask();
  EXPECT_EQ(host.sent.size(), 2U);
}

TEST_F(NodeAccess, AFailureNamesWhatTheNodesSaid) {
  const SharedRound round = ask({"n", {}}, {}, 3);
  for (const int node : {0, 1, 2}) answer(node, {ReplyKind::failed, Cause::wrong_type}, "WRONGTYPE");
  EXPECT_TRUE(test::mentions(nodes.failure(*round), {"WRONGTYPE"}));
  const SharedRound refused = ask({"n", {}}, {}, 3);
  for (const int node : {0, 1, 2}) answer(node, {ReplyKind::unknown, Cause::mismatch});
  EXPECT_TRUE(nodes.failure(*refused).starts_with("ERR "));
}

TEST_F(NodeAccess, AnAlarmThatIsClearedOrDestroyedNeitherRingsNorKeepsItsFunction) {
  const auto rings = std::make_shared<int>();
  std::optional<Nodes::Alarm> alarm(nodes);
  for (const bool destroys : {false, true}) {
    run([&] { alarm->set(host.now() + 1s, [rings] { ++*rings; }); });
    run([&] { destroys ? alarm.reset() : alarm->clear(); });
    host.advance(1s);
    EXPECT_EQ(*rings, 0);
    EXPECT_EQ(rings.use_count(), 1);
  }
}

TEST_F(NodeAccess, AfterClosingNothingIsSentCalledOrKept) {
  const auto calls = std::make_shared<int>();
  const auto count = [calls](auto&&...) { ++*calls; };
  const SharedRound round = ask({.key = "n", .request = {}, .judge = count, .watch = count});
  Nodes::Alarm alarm(nodes);
  run([&] { alarm.set(host.now() + 1s, count); });
  nodes.clock_stopped = [&] { ++*calls; };
  nodes.later([&] { ++*calls; });
  nodes.close();
  nodes.later(count);
  alarm.set(host.now(), count);
  EXPECT_EQ(calls.use_count(), 2);
  host.event([&](auto& /*client*/) {
    nodes.ask(std::make_shared<Round>(), nodes.all());
    nodes.remove_key(*round, core::node_at(0));
    static_cast<client::Guest&>(nodes).on_clock_stopped();
  });
  answer(0, {ReplyKind::granted});
  host.advance(2s);
  EXPECT_EQ(*calls, 0);
  EXPECT_TRUE(round->counted.empty());
  EXPECT_EQ(host.sent.size(), 1U);
  host.client.reset();
}

class NodeAccessWithGuard : public client::test::ClientGuardTest {
 protected:
  void TearDown() override {
    nodes.close();
    host.client.reset();
  }
  void ask_and_answer(Step step, ReplyKind kind, Millis time_left) {
    nodes.later([&] { nodes.ask(std::make_shared<Round>(Round{"n", {.step = step}}), NodeSet::first(1)); });
    host.finish_iteration();
    host.event([&](client::Client& client) { client.on_check(core::node_at(0), reading(0)); });
    host.answer(core::node_at(0), {kind, Cause::none, time_left}, core::found_text({}));
  }

  Nodes nodes{*host.client};
};

TEST_F(NodeAccessWithGuard, AnotherKeyThatOutlivesMaxTtlIsTrimmedAtMostEvery20Ms) {
  ask_and_answer(Step::write, ReplyKind::granted, 1h);
  ask_and_answer(Step::read, ReplyKind::held, 30'302ms);
  for (const auto& [pause, trims] : {std::pair{0ms, 1U}, {19ms, 1U}, {1ms, 2U}}) {
    host.advance(pause);
    ask_and_answer(Step::read, ReplyKind::held, 30'303ms);
    EXPECT_EQ(host.trims.size(), trims);
  }
}

TEST_F(NodeAccessWithGuard, ARequestKeepsTheGuardVerifyingTheNodes) {
  host.advance(2s);
  EXPECT_TRUE(host.verifications.empty());
  ask_and_answer(Step::read, ReplyKind::granted, 1s);
  host.advance(2s);
  EXPECT_FALSE(host.verifications.empty());
}

TEST_F(NodeAccessWithGuard, TheFirstWriteTakesItsDeadlineFromTheGuardsReadingOfTheClock) {
  nodes.later([&] {
    nodes.ask(std::make_shared<Round>(Round{"n", {.step = Step::write}}), NodeSet::first(1),
              {NodeSet::first(1), host.now() + 1s});
  });
  host.finish_iteration();
  EXPECT_EQ(core::value_request(host.sent.back().request).value().sets_until, reading(0).node_time + 990ms);
}

}  // namespace
}  // namespace redlock::keeper
