// The common lease of several locks: how it begins, is extended, and ends (rule S9).
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::ExtendRequest;
using core::KeepRequest;
using core::RaiseRequest;
using core::RemoveRequest;

class CommonLeaseTest : public AnsweringNodes {
 protected:
  // The nodes grant `a` after a wait, and `b` 10 ms later.
  Caller& get_in_turn(const AcquireOptions& options) {
    taken = {'a'};
    Caller& both = get("ab", options);
    nodes->advance(10ms);
    set_free('a');
    serve();
    return both;
  }
  // The nodes grant `a` 80 ms after it was requested. The request for `b` is still open.
  Caller& collect_slowly(const AcquireOptions& options) {
    Caller& holder = get("a");
    Caller& both = get("ab", options);
    release(holder);
    nodes->advance(80ms);
    answer_round();
    return both;
  }
};

TEST_F(CommonLeaseTest, ItEndsWithItsFirstLock) {
  Caller& both = get_in_turn({.ttl = 1s, .wait = 200ms});
  ASSERT_TRUE(both.lease);
  EXPECT_EQ(millis_until(both.lease->valid_until), 978);
  EXPECT_EQ(both.lease->token, latest<core::EnterRequest>('a').token);
  EXPECT_EQ(both.lease->nodes.list().size(), 3U);
  EXPECT_EQ(locks_in<ExtendRequest>(), "");
  pass(330ms);
  EXPECT_EQ(both.heartbeats, 1);
  pass(10ms);
  EXPECT_EQ(both.heartbeats, 2);
}

TEST_F(CommonLeaseTest, WithoutAWatchdogAllLocksStartWithAFullTtl) {
  get("cd", {.watchdog = false});
  Caller& both = get_in_turn({.ttl = 1s, .watchdog = false});
  EXPECT_EQ(millis_until(both.lease.value().valid_until), 988);
  pass(988ms);
  EXPECT_EQ(locks_in<ExtendRequest>(), "ab");
  EXPECT_EQ(both.losses, 1);
}

TEST_F(CommonLeaseTest, ALockWithTooLittleTimeLeftIsExtendedFirst) {
  taken = {'a'};
  Caller& both = get("ab", {.ttl = 1s, .min_validity = 973ms});
  nodes->advance(10ms);
  set_free('a');
  pass(5ms);
  EXPECT_EQ(locks_in<ExtendRequest>(), "a");
  EXPECT_EQ(millis_until(both.lease.value().valid_until), 983);
}

TEST_F(CommonLeaseTest, AFailedExtensionGrantsNothingAndTheCallWaitsOn) {
  for (const core::Reply& refusal : {kNotConnected, kHeld}) {
    make({});
    refuse<ExtendRequest>('a', refusal);
    Caller& both = get_in_turn({.ttl = 1s, .watchdog = false});
    alter = nullptr;
    pass(200ms);
    EXPECT_EQ(error_of(both), std::nullopt);
    EXPECT_TRUE(both.lease);
    EXPECT_GT(locks_in<RemoveRequest>().size(), 2U);
  }
}

TEST_F(CommonLeaseTest, AllCountersMustReachTheFencingTokenInTime) {
  for (const core::Millis delay : {87ms, 88ms}) {
    make({});
    Caller& all =
        start("abc", {.ttl = 1s, .wait = 0s, .min_validity = 900ms, .fencing = true, .try_timeout = 1s});
    answer_round();
    EXPECT_EQ(locks_in<RaiseRequest>(), "ab");
    nodes->stop(delay, delay);
    serve();
    EXPECT_EQ(error_of(all), delay == 88ms ? std::optional(ErrorCode::too_slow) : std::nullopt);
  }
  refuse<RaiseRequest>('b', kNotConnected);
  EXPECT_EQ(error_of(get("abc", {.wait = 0s, .fencing = true})), ErrorCode::no_quorum);
}

TEST_F(CommonLeaseTest, ASecondTryForgetsTheRoundsAndTheTokenOfTheFirst) {
  refuse<RaiseRequest>('a', kNotConnected);
  Caller& both = get("ab", {.fencing = true});
  alter = [](const Sent& /*one*/, core::Reply& reply) { reply.fencing = 5000; };
  pass(1s);
  EXPECT_EQ(both.lease.value().fencing, 5000);
}

TEST_F(CommonLeaseTest, ALockThatIsLostBeforeTheGrantIsAcquiredAgain) {
  Caller& both = start("ab");
  each(kGranted);
  lose('a');
  serve();
  ASSERT_TRUE(both.lease);
  EXPECT_EQ(locks_in<core::AcquireRequest>(), "abab");
  EXPECT_EQ(both.losses, 0);
  lose('b');
  serve();
  EXPECT_EQ(both.losses, 1);
  EXPECT_TRUE(is_idle());
}

TEST_F(CommonLeaseTest, AfterALossTheOtherLocksAreNeitherExtendedNorFreed) {  // S4
  for (const bool closes : {false, true}) {
    make({});
    taken = {};
    Caller& both = get("ab");
    lose('a');
    serve();
    pass(5s);
    EXPECT_EQ(both.losses, 1);
    EXPECT_EQ(requests_for('b'), "acquire");
    closes ? nodes->client->close() : both.release();
    serve();
    EXPECT_EQ(requests_for('b'), "acquire remove");
    EXPECT_TRUE(is_idle());
  }
}

TEST_F(CommonLeaseTest, AtMaxHoldAllLocksAreFreed) {
  get("ab", {.max_hold = 50ms});
  pass(50ms);
  EXPECT_EQ(locks_in<RemoveRequest>(), "ab");
}

TEST_F(CommonLeaseTest, TheLimitsAndTheFencingTokenApplyToEveryLock) {
  Caller& both = get("ab", {.max_hold = 5s, .fencing = true, .min_hold = 2s});
  EXPECT_EQ(millis_until(both.lease.value().valid_until), 5000);
  both.extend();
  serve();
  EXPECT_EQ(latest<ExtendRequest>('a').fencing, 'b' * 1000);
  nodes->client->release(both.call, nullptr);
  serve();
  EXPECT_EQ(locks_in<KeepRequest>(), "ab");
}

TEST_F(CommonLeaseTest, AnExtensionNeedsAllLocks) {
  Caller& both = get("ab");
  std::optional<core::Instant> end;
  ASSERT_TRUE(nodes->client->extend(both.call, 20s, [&](const auto& result) { end = result.value(); }));
  nodes->finish_iteration();
  each(kGranted);
  EXPECT_EQ(both.heartbeats, 0);
  both.extend();
  EXPECT_EQ(both.refused.value().code, ErrorCode::overloaded);
  serve();
  EXPECT_EQ(locks_in<ExtendRequest>(), "ab");
  EXPECT_EQ(millis_until(end.value()), 19'798);
  EXPECT_EQ(both.heartbeats, 1);
  refuse<ExtendRequest>('a', kNotConnected);
  for (const core::Reply& second :
       {kGranted, core::Reply{core::ReplyKind::failed, Cause::permission}, kHeld}) {
    refuse<ExtendRequest>('b', second);
    both.extend();
    serve();
    EXPECT_FALSE(both.extended);
    EXPECT_EQ(error_of(both), second == kHeld ? ErrorCode::lost : ErrorCode::no_quorum);
  }
  EXPECT_EQ(both.extensions, 3);
}

TEST_F(CommonLeaseTest, AnExtensionThatAReleaseOvertakesReportsALoss) {
  Caller& both = get("ab");
  both.extend();
  nodes->finish_iteration();
  each(kGranted);
  both.release();
  each(kGranted);
  EXPECT_EQ(error_of(both), ErrorCode::lost);
}

TEST_F(CommonLeaseTest, AReleaseReportsTheWorstResult) {
  for (const char gone : {'a', 'b', '-'}) {
    alter = nullptr;
    refuse<RemoveRequest>(gone, kHeld);
    std::vector<Released> results;
    nodes->client->release(get("ab").call, [&](Released result, const Reports& reports) {
      results.push_back(result);
      EXPECT_EQ(reports.list().size(), 3U);
    });
    serve();
    EXPECT_EQ(results, std::vector{gone == '-' ? Released::released : Released::already_gone});
  }
  EXPECT_TRUE(is_idle());
}

TEST_F(CommonLeaseTest, CallsBeforeTheGrantOrAfterTheEndChangeNothing) {
  Caller& both = start("ab");
  each(kGranted);
  for (const int count : {1, 2}) {
    nodes->client->detach(both.call);
    both.extend();
    both.release();
    serve();
    EXPECT_EQ(both.releases, count);
    EXPECT_EQ(both.released, Released::already_gone);
    EXPECT_EQ(both.extensions, count);
    nodes->client->cancel(both.call);
    serve();
    EXPECT_EQ(locks_in<ExtendRequest>(), count == 1 ? "" : "ab");
  }
  EXPECT_EQ(both.answers, 1);
  EXPECT_EQ(locks_in<RemoveRequest>(), "");
}

TEST_F(CommonLeaseTest, EventsAreOptional) {
  make([](ClientConfig& config) { config.log = nullptr; });
  for (const std::string locks : {"ab", "a"}) {
    taken = {};
    ASSERT_TRUE(
        nodes->client->acquire(request_for(locks), [](const auto& lease) { EXPECT_TRUE(lease); }, {}));
    serve();
    pass(4s);
    taken = {'a'};
    pass(4s);
    EXPECT_TRUE(is_idle());
  }
}

TEST_F(CommonLeaseTest, AClosedClientExtendsNothing) {
  Caller& both = get("ab");
  start("cd", {.wait = 5s, .fencing = true});
  answer_round();
  nodes->client->close();
  for (int i = 0; i < 2; ++i) {
    both.extend();
    EXPECT_EQ(both.refused.value().code, ErrorCode::closed);
  }
  EXPECT_TRUE(get("ab").refused);
  EXPECT_TRUE(is_idle());
}

TEST_F(CommonLeaseTest, ALockThatHasAgedWhileTheOthersWereCollectedIsExtended) {
  for (const core::Millis delay : {7ms, 8ms}) {
    make({});
    const Caller& both = collect_slowly({.ttl = 1s, .min_validity = 900ms});
    pass(delay);
    EXPECT_TRUE(both.lease);
    EXPECT_EQ(locks_in<ExtendRequest>(), delay == 8ms ? "a" : "");
  }
}

TEST_F(CommonLeaseTest, AClientThatClosesGrantsNoLeaseThatItCannotExtendFirst) {
  const Caller& both = collect_slowly({.watchdog = false});
  nodes->client->close();
  each(kGranted);
  EXPECT_EQ(error_of(both), ErrorCode::closed);
}

TEST_F(CommonLeaseTest, TheAnswerToALookIsNoAnswerToTheRaiseOfACounter) {
  const Caller& both = collect_slowly({.fencing = true});
  pass(10ms);
  EXPECT_EQ(requests_for('a'), "acquire remove acquire look raise");
  EXPECT_TRUE(both.lease);
}

TEST_F(CommonLeaseTest, TheDeadlineAlsoLimitsTheRaiseOfCounters) {
  const Caller& both = start("ab", {.wait = 0s, .fencing = true, .try_timeout = 100ms});
  answer_round();
  nodes->advance(100ms);
  EXPECT_EQ(error_of(both), ErrorCode::too_slow);
}

TEST_F(CommonLeaseTest, ItsReportsAreAboutTheFirstLock) {
  alter = [](const Sent& one, core::Reply& reply) {
    if (one.key.back() == 'a' && one.node == core::node_at(0)) reply = kHeld;
  };
  EXPECT_EQ(get("ab").lease.value().nodes.list().at(0).vote, Vote::refused);
}

TEST_F(CommonLeaseTest, ItEndsAtMaxHoldWithoutFurtherReplies) {
  const Caller& both = start("ab", {.max_hold = 50ms});
  for (const int node : {0, 1, 0, 1}) nodes->answer(core::node_at(node), kGranted);
  nodes->advance(50ms);
  EXPECT_EQ(both.losses, 1);
}

TEST_F(CommonLeaseTest, ItsEndMovesWithTheLockThatEndsFirstOnEitherClock) {
  for (const core::Millis boot : {0ms, 5000ms}) {
    make({});
    Caller& both = get("ab", {.watchdog = false});
    const auto extend_without = [&](char failing, core::Millis ttl) {
      alter = nullptr;
      refuse<ExtendRequest>(failing, kNotConnected);
      both.extend(ttl);
      serve();
      return both.heartbeats;
    };
    EXPECT_EQ(extend_without('b', 20s), 0);
    nodes->stop(boot, 5s - boot);
    EXPECT_EQ(extend_without('a', 16s), 1);
    EXPECT_EQ(extend_without('b', 30s), 2);
  }
}

TEST_F(CommonLeaseTest, AnExtensionThatFindsALockLostHasTheNodesAnswers) {
  Caller& both = get("ab");
  taken = {'a', 'b'};
  both.extend();
  serve();
  EXPECT_EQ(both.error.value().nodes.size(), 3U);
}

TEST_F(CommonLeaseTest, ALossRightAfterTheReleaseIsReportedOnlyAsItsResult) {
  Caller& both = get("ab");
  both.release();
  lose('a');
  nodes->client->detach(both.call);
  serve();
  EXPECT_EQ(both.losses, 0);
  EXPECT_EQ(both.released, Released::already_gone);
  EXPECT_EQ(locks_in<RemoveRequest>().size(), 2U);
}

TEST_F(CommonLeaseTest, AReleaseNeedsNoCallback) {
  make([](ClientConfig& config) { config.log = nullptr; });
  nodes->client->release(get("ab").call, nullptr);
  serve();
  EXPECT_EQ(locks_in<RemoveRequest>(), "ab");
}

}  // namespace
}  // namespace redlock::client::test
