// Which waiting calls one grant serves: a cohort of writers, or readers that enter together
// (docs/internals/waiting.md; rules S14 and L8).
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::EnterRequest;
using core::RemoveRequest;

using SharedGrants = AnsweringNodes;

TEST_F(SharedGrants, ALeasePassesFromATryOrAWaiterUnlessTheOrderIsStrict) {
  for (const bool cohorts : {true, false})
    for (const core::Millis wait : {0ms, 5000ms}) {
      make([&](ClientConfig& config) {
        config.cohorts = cohorts;
        config.log = nullptr;
      });
      const Caller& first = start("x", {.wait = wait});
      const Caller& next = get("x");
      nodes->client->release(first.call, nullptr, false, TokenIs::secret);
      serve();
      EXPECT_EQ(next.lease.value().was_passed, cohorts);
    }
}

TEST_F(SharedGrants, ACohortTakesOneFencingTokenForEachMember) {
  alter = [](const Sent& /*one*/, core::Reply& reply) { reply.skipped = 5; };
  const Caller& holder = start("a", {.fencing = true});
  get("a");
  EXPECT_EQ(holder.lease.value().fencing, 'a' * 1000 - 1);
  const Caller& both = start("bc", {.fencing = true});
  get("c");
  EXPECT_EQ(both.lease.value().fencing, 'c' * 1000) << "a call for several locks has no cohort";
}

TEST_F(SharedGrants, ALeaseThatHasPassedOnServesNoOtherCall) {
  Caller& first = start("x");
  const Caller& next = start("x");
  const Caller& both = get("xy");
  release(first, TokenIs::secret);
  EXPECT_EQ(error_of(start("x", {.wait = 0s})), ErrorCode::contended);
  EXPECT_TRUE(next.lease);
  EXPECT_EQ(both.answers, 0);
}

TEST_F(SharedGrants, OnlyAReaderInStrictOrderKeepsThePositionOfItsCall) {
  for (const bool cohorts : {true, false})
    for (const core::Sharing sharing : {core::Sharing::readers, core::Sharing::exclusive}) {
      make([&](ClientConfig& config) { config.cohorts = cohorts; });
      taken = {'x'};
      Caller& holder = get("x");
      set_free('x');
      call({}, sharing);
      nodes->advance(10ms);
      release(holder);
      const core::Micros age = !cohorts && sharing == core::Sharing::readers ? 10ms : 0ms;
      EXPECT_EQ(latest<EnterRequest>('x').arrival, (nodes->time.boot - age).count());
    }
}

TEST_F(SharedGrants, FreePermitsAreRequestedTogether) {
  for (int i = 0; i < 6; ++i) call({}, core::permits(4));
  answer_round();
  EXPECT_EQ(requests_for('x'), "join join join join");
}

TEST_F(SharedGrants, AfterAWaitPermitsAreRequestedOneByOne) {
  taken = {'x'};
  for (int i = 0; i < 3; ++i) call({}, core::permits(4));
  serve();
  set_free('x');
  EXPECT_EQ(locks_in<core::JoinRequest>(), "xx");
}

TEST_F(SharedGrants, APermitGoesToTheOldestCallThatAsksForTheSame) {
  for (const core::Millis ttl : {5000ms, 6000ms}) {
    make_without_queues();
    call({}, core::permits(4));
    const Caller& older = call({.ttl = 5s}, core::permits(4));
    const Caller& newer = call({.ttl = ttl}, core::permits(4));
    answer_round();
    each(kHeld);
    each(kGranted);
    EXPECT_EQ(older.lease.has_value(), ttl == 5s);
    EXPECT_EQ(newer.lease.has_value(), ttl != 5s);
  }
}

TEST_F(SharedGrants, AReaderWithoutAPositionMakesAnAttempt) {
  read();
  read();
  serve();
  EXPECT_EQ(requests_for('x'), "join join");
  make([](ClientConfig& config) { config.cohorts = false; });
  taken = {'x'};
  read();
  read();
  serve();
  hand_over(core::Share::reader);
  EXPECT_EQ(requests_for('x'), "join enter join");
}

TEST_F(SharedGrants, ReadersDoNotEnterWithAPermit) {
  call({}, core::permits(5));
  read();
  read();
  each({.kind = core::ReplyKind::granted, .share = core::Share{1}});
  EXPECT_EQ(requests_for('x'), "join join");
}

TEST_F(SharedGrants, AReaderThatIsRefusedMakesAnOrdinaryRequestNext) {
  for (int i = 0; i < 3; ++i) read();
  answer_round();
  each(kHeld);
  answer_round();
  taken = {'x'};
  serve();
  EXPECT_EQ(requests_for('x'), "join join join join enter");
}

TEST_F(SharedGrants, NoOtherRequestStartsWhileAReaderIsAsking) {
  read();
  const Caller& refused = read();
  read();
  answer_round();
  const Caller& writer = start("x", {.wait = 0s});
  each(kHeld);
  cancel(refused);
  EXPECT_EQ(requests_for('x'), "join join join");
  serve();
  EXPECT_TRUE(writer.lease);
}

TEST_F(SharedGrants, AReaderThatTimesOutHasTheAnswersToItsOwnRequest) {
  read();
  const Caller& late = read({.wait = 100ms});
  answer_round();
  nodes->advance(100ms);
  EXPECT_EQ(late.error.value().nodes.size(), 3U);
}

TEST_F(SharedGrants, EachReaderThatEntersIsACauseForTheWriterBehind) {
  read();
  read();
  const Caller& writer = start("x", {.wait = 100ms});
  answer_round();
  nodes->advance(80ms);
  answer_round();
  nodes->advance(20ms);
  EXPECT_EQ(error_of(writer), ErrorCode::contended);
}

TEST_F(SharedGrants, IfTooManyReadersWaitThoseWithTimeLeftAskFirst) {  // L13, L14
  read();
  std::vector<const Caller*> waiting;
  for (int i = 0; i < 200; ++i) waiting.push_back(&read({.wait = i < 130 ? 100ms : 10s}));
  answer_round();
  nodes->advance(90ms);
  answer_round();
  nodes->advance(10ms);
  EXPECT_EQ(error_of(*waiting[100]), ErrorCode::too_slow);
  EXPECT_EQ(requests_for('x').find("remove"), std::string::npos);
  serve();
  EXPECT_TRUE(waiting.back()->lease);
}

TEST_F(SharedGrants, AfterARefusalPermitsAreRequestedInSmallGroupsThatGrow) {  // L12
  for (int i = 0; i < 20; ++i) call({}, core::permits(100));
  answer_round();
  taken = {'x'};
  answer_round();
  taken.clear();
  answer_round();
  EXPECT_EQ(nodes->outstanding(core::node_at(0)), 1U);
  for (const std::size_t group : {2U, 4U, 8U}) {
    answer_round();
    EXPECT_EQ(nodes->outstanding(core::node_at(0)), group);
  }
}

TEST_F(SharedGrants, NoReaderEntersOnceTheClientCloses) {
  read().then = [this] { nodes->client->close(); };
  read();
  serve();
  EXPECT_EQ(requests_for('x'), "join remove");
}

TEST_F(SharedGrants, TheKeysOfAReaderThatGivesUpMayGoToThisClient) {
  taken = {'x'};
  const Caller& reader = read();
  serve();
  cancel(reader);
  EXPECT_EQ(latest<RemoveRequest>('x').waiter, core::kNobody);
}

TEST_F(SharedGrants, AReaderKeepsTheShareThatItHasWon) {
  make_without_queues();
  read();
  read();
  const Caller& newer = read();
  answer_round();
  each(kHeld);
  each({.kind = core::ReplyKind::granted, .share = core::Share::reader});
  EXPECT_TRUE(newer.lease);
}

TEST_F(SharedGrants, ACallThatPassesItsPermitOnGetsTheOlderCallsRequest) {  // L5
  call({}, core::permits(4));
  const Caller& older = call({}, core::permits(4));
  const Caller& newer = call({}, core::permits(4));
  answer_round();
  nodes->answer(core::node_at(0), kHeld);
  for (const int node : {1, 0, 1}) nodes->answer(core::node_at(node), kGranted);
  nodes->finish_iteration();
  EXPECT_TRUE(older.lease && !newer.lease);
  nodes->answer(core::node_at(2), kGranted);
  nodes->finish_iteration();
  EXPECT_TRUE(newer.lease);
}

TEST_F(SharedGrants, PermitsAreRequestedTogetherIfTheQueueOnTheNodesWasEmpty) {
  taken = {'x'};
  Caller& holder = get("x");
  set_free('x');
  for (int i = 0; i < 3; ++i) call({}, core::permits(4));
  release(holder);
  answer_round();
  EXPECT_EQ(locks_in<core::JoinRequest>(), "xx");
}

TEST_F(SharedGrants, AfterARefusalReadersStillEnterTogether) {
  for (int i = 0; i < 10; ++i) read();
  answer_round();
  taken = {'x'};
  answer_round();
  taken.clear();
  answer_round();
  EXPECT_EQ(nodes->outstanding(core::node_at(0)), 8U);
}

TEST_F(SharedGrants, ACallThatHasOnlyWaitedForFreeSharesBlamesTheNodes) {  // L13
  for (const core::Millis held_for : {0ms, 60ms, 90ms}) {
    make_without_queues();
    Caller& writer = get("x");
    read();
    read();
    const Caller& last = read({.wait = 100ms});
    nodes->advance(held_for);
    release(writer);
    if (held_for < 90ms) answer_round();
    nodes->advance(90ms - held_for);
    each(kGranted);
    nodes->advance(10ms);
    EXPECT_EQ(error_of(last), held_for == 0ms ? ErrorCode::too_slow : ErrorCode::contended);
  }
}

TEST_F(SharedGrants, ACallBlamesTheOtherCallersOnlyIfThePermitsAreTooFewForAll) {  // L13
  for (const int permits : {9, 10}) {
    make_without_queues();
    for (int i = 0; i < 9; ++i) call({}, core::permits(permits));
    const Caller& last = call({.wait = 100ms}, core::permits(permits));
    nodes->advance(90ms);
    answer_round();
    nodes->advance(10ms);
    EXPECT_EQ(error_of(last), permits == 9 ? ErrorCode::contended : ErrorCode::too_slow);
  }
}

TEST_F(SharedGrants, AReaderIsNotInTheWayOfTheNext) {  // L13
  read();
  const Caller& next = read({.wait = 100ms});
  nodes->advance(90ms);
  answer_round();
  nodes->advance(10ms);
  EXPECT_EQ(error_of(next), ErrorCode::too_slow);
}

TEST_F(SharedGrants, ARefusedRequestShowsThatTheSharesWereNotFree) {  // L13
  for (int i = 0; i < 2; ++i) call({}, core::permits(100));
  answer_round();
  const Caller& next = call({.wait = 100ms}, core::permits(100));  // too late to join the others
  answer_round();
  taken = {'x'};
  serve();
  pass(100ms);
  EXPECT_EQ(error_of(next), ErrorCode::contended);
}

TEST_F(SharedGrants, ARefusedJoinerShowsThatTheSharesWereNotFree) {  // L13
  read();
  read();
  const Caller& refused = read({.wait = 100ms});
  answer_round();
  nodes->advance(90ms);
  each(kGranted);
  each(kHeld);
  nodes->advance(10ms);
  EXPECT_EQ(error_of(refused), ErrorCode::contended);
}

}  // namespace
}  // namespace redlock::client::test
