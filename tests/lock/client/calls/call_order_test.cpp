// Which of a client's calls gets a lock first, and when a call for several locks yields (rule L6).
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::AcquireRequest;
using core::EnterRequest;
using core::RemoveRequest;

class CallOrder : public AnsweringNodes {
 protected:
  // Returns a call that holds the first of these locks, and waits for the second.
  Caller& collect(const std::string& locks, const AcquireOptions& options = {}) {
    taken.insert(locks.begin(), locks.end());
    Caller& caller = get(locks, options);
    nodes->advance(1ms);
    set_free(locks.front());
    serve();
    return caller;
  }
  // Hands the lease of `a` to the guest while these calls wait.
  void hold_back(const std::vector<core::LockRequest>& waiting) {
    make({});
    Caller& holder = get("a");
    for (const core::LockRequest& request : waiting) call(request);
    nodes->event([&](Client& client) { EXPECT_TRUE(client.abandon(holder.call, true)); });
    nodes->sent.clear();
  }
};

TEST_F(CallOrder, ACallForSeveralLocksWaitsAtThePositionOfItsStart) {
  const core::Arrival began = nodes->time.boot.count();
  Caller& both = collect("ab");
  EXPECT_FALSE(sent<EnterRequest>().front().take_free);
  EXPECT_EQ(latest<EnterRequest>('b').arrival, began);
  nodes->client->cancel(both.call);
  serve();
  EXPECT_EQ(error_of(both), ErrorCode::cancelled);
  EXPECT_TRUE(both.error.value().nodes.empty());
  EXPECT_TRUE(is_idle());
}

TEST_F(CallOrder, ItYieldsOnlyToAnEarlierWaiterOnAMajority) {
  const auto yields_to = [this](std::optional<core::Arrival> ahead_by, int on_nodes) {
    make({});
    const core::Arrival arrival = ahead_by ? nodes->time.boot.count() - *ahead_by : core::kNoArrival;
    alter = [=](const Sent& one, core::Reply& reply) {
      if (!one.is<core::LookRequest>()) return;
      reply = core::index(one.node) < on_nodes ? kGranted : kHeld;
      reply.arrival = arrival;
    };
    collect("ab", {.min_hold = 1s});
    nodes->sent.clear();
    pass(5ms);
    EXPECT_EQ(locks_in<core::LookRequest>(), "a");
    return locks_in<RemoveRequest>() == "a";
  };
  EXPECT_TRUE(yields_to(1, 2));
  EXPECT_FALSE(yields_to(1, 1));
  EXPECT_FALSE(yields_to(0, 3));
  EXPECT_FALSE(yields_to(std::nullopt, 3));
}

TEST_F(CallOrder, ItYieldsAtOnceToAnEarlierCallOfTheSameClient) {
  taken = {'a'};
  Caller& earlier = get("ab");
  pass(1s);  // its claim on b lapses
  collect("bc");
  const std::size_t before = nodes->sent.size();
  set_free('a');
  EXPECT_TRUE(nodes->sent.at(before).is<EnterRequest>()) << "it is in the queue before the release";
  serve();
  EXPECT_TRUE(earlier.lease);
  EXPECT_EQ(latest<RemoveRequest>('b').waiter, core::kNobody);
}

TEST_F(CallOrder, ItKeepsItsLockFromALaterCall) {
  Caller& earlier = collect("ab");
  Caller& later = get("ac");
  EXPECT_FALSE(later.lease);
  set_free('b');
  EXPECT_TRUE(earlier.lease);
}

TEST_F(CallOrder, ItTakesOverTheRequestOfALaterCall) {
  taken = {'a', 'b'};
  const core::Arrival began = nodes->time.boot.count();
  Caller& earlier = get("ab");
  pass(600ms);
  Caller& later = get("b");
  set_free('a');
  pass(10ms);
  EXPECT_EQ(latest<EnterRequest>('b').arrival, began);
  set_free('b');
  EXPECT_TRUE(earlier.lease);
  EXPECT_FALSE(later.lease);
}

TEST_F(CallOrder, ItAttemptsNothingWhileOthersWaitForOneOfItsLocks) {
  get("b");
  get("ab");
  EXPECT_EQ(locks_in<AcquireRequest>(), "ba");
  EXPECT_EQ(locks_in<RemoveRequest>(), "a");
  get("cb");
  EXPECT_EQ(locks_in<AcquireRequest>(), "ba");
}

TEST_F(CallOrder, ALockThatAwaitsTheOthersIsExtendedWhateverTheOptionsSay) {
  taken = {'a', 'b'};
  Caller& both = get("ab", {.ttl = 300ms, .max_hold = 100ms, .watchdog = false});
  set_free('a');
  for (int i = 0; i < 40; ++i) pass(50ms);  // it gives a up, and earns a longer idle timeout
  taken.insert('a');
  const Token token = latest<EnterRequest>('b').token;
  set_free('b');
  for (int i = 0; i < 8; ++i) pass(50ms);
  set_free('a');
  serve();
  EXPECT_EQ(both.lease.value().all.at(1), token);
}

TEST_F(CallOrder, TheEarlierOfATryAndAWaiterAsks) {
  for (const bool try_is_first : {true, false}) {
    make({});
    Caller earlier(*nodes), later(*nodes);
    earlier.acquire("a", {.wait = try_is_first ? 0s : 5s});
    later.acquire("a", {.wait = try_is_first ? 5s : 0s});
    serve();
    EXPECT_TRUE(earlier.lease);
    EXPECT_FALSE(later.lease);
  }
}

TEST_F(CallOrder, TriesForAShareAskTheNodesThemselves) {
  Caller& one = call({.wait = 0s}, core::Sharing::readers);
  Caller& two = call({.wait = 0s}, core::Sharing::readers);
  Caller& brief = call({.wait = 0s, .try_timeout = 10ms}, core::Sharing::readers);
  EXPECT_EQ(locks_in<core::JoinRequest>(), "xxx");
  pass(10ms);
  EXPECT_TRUE(one.lease && two.lease);
  EXPECT_EQ(error_of(brief), ErrorCode::too_slow);
  EXPECT_EQ(locks_in<RemoveRequest>(), "x");
  get("x");
  taken = {'x'};
  Caller& refused = call({.wait = 0s}, core::Sharing::readers);
  serve();
  EXPECT_EQ(error_of(refused), ErrorCode::contended);
}

TEST_F(CallOrder, TheLimitsCountEveryPendingCall) {
  make([](ClientConfig& config) {
    config.max_pending_calls = 2;
    config.max_waiters_per_name = 0;
  });
  start("a", {.wait = 0s});
  EXPECT_TRUE(start("a").refused);
  EXPECT_FALSE(call({*LockName::make("redlock:b")}).refused);
  EXPECT_TRUE(start("c").refused);
  make([](ClientConfig& config) { config.prefix = ""; });
  EXPECT_FALSE(start("a").refused);
}

TEST_F(CallOrder, AnAbandonedAttemptServesOnlyACallWithTheSameTokenPrefix) {
  Caller& former = start("a");
  Caller& next = call({.name = *LockName::make("a"), .token_prefix = 7});
  for (int i = 0; i < 2; ++i) nodes->client->cancel(former.call);
  serve();
  EXPECT_EQ(next.lease.value().token.high >> 32U, 7U);
}

TEST_F(CallOrder, OnlyAWaiterForOneWholeLockSucceedsTheGuest) {
  for (const core::LockRequest& other :
       {request_for("ab"), {*LockName::make("a"), {}, core::Sharing::readers}}) {
    hold_back({other});
    EXPECT_FALSE(nodes->client->has_successor("a"));
    nodes->finish_iteration();
    EXPECT_FALSE(nodes->sent.empty());
  }
  hold_back({request_for("a"), request_for("ab")});
  EXPECT_TRUE(nodes->client->has_successor("a"));
  nodes->client->cancel(callers.at(callers.size() - 2)->call);
  nodes->finish_iteration();
  EXPECT_FALSE(nodes->sent.empty());
  hold_back({request_for("a")});
  EXPECT_EQ(error_of(start("a", {.wait = 0s})), ErrorCode::contended);
  nodes->client->close();
  EXPECT_FALSE(nodes->client->has_successor("a"));
  serve();
  EXPECT_TRUE(is_idle());
}

TEST_F(CallOrder, WithoutQueuesItReleasesBeforeTheEarlierCallAsks) {
  make_without_queues();
  taken = {'a', 'b', 'c'};
  get("ab");
  nodes->stop(1s, 1s);
  get("bc");
  taken.erase('b');
  pass(3ms);
  nodes->sent.clear();
  taken.erase('a');
  pass(3ms);
  EXPECT_EQ(requests_for('b'), "remove acquire");
}

TEST_F(CallOrder, ACallThatNeedsALockAgainIsNotAheadOfItself) {
  collect("ab");
  nodes->advance(5ms);
  core::Reply earlier = kGranted;
  earlier.arrival = 1;
  for (int i = 0; i < 3; ++i) nodes->answer(core::node_at(i), earlier);
  set_free('b');
  EXPECT_EQ(requests_for('a'), "acquire enter look remove enter");
}

TEST_F(CallOrder, ACallThatIsCancelledNeedNotYield) {
  taken = {'a'};
  const Caller& earlier = get("ab");
  pass(1s);
  nodes->client->cancel(collect("bc").call);
  set_free('a');
  serve();
  EXPECT_TRUE(earlier.lease);
}

TEST_F(CallOrder, ACallThatLosesTheRequestWaitsOnlyLocally) {
  taken = {'a', 'b'};
  get("ab");
  pass(600ms);
  const Caller& later = get("b", {.wait = 50ms});
  set_free('a');
  pass(50ms);
  EXPECT_TRUE(later.error.value().nodes.empty());
}

TEST_F(CallOrder, AnAttemptIsNotOvertakenByALaterTry) {
  Caller tries(*nodes), both(*nodes);
  both.acquire(request_for("ab", {.wait = 5s}));
  tries.acquire(request_for("b", {.wait = 0s}));
  nodes->finish_iteration();
  EXPECT_EQ(locks_in<AcquireRequest>(), "ab");
}

TEST_F(CallOrder, AfterARefusalItEntersTheQueueWithoutAnotherAttempt) {
  taken = {'a'};
  get("ab");
  EXPECT_EQ(requests_for('a'), "acquire enter");
}

TEST_F(CallOrder, ItAttemptsALockThatThisClientHasJustReleased) {
  Caller& holder = get("a");
  get("ab");
  release(holder);
  EXPECT_EQ(requests_for('a'), "acquire remove acquire");
}

TEST_F(CallOrder, ItsAttemptsNeverEnterAQueue) {
  taken = {'a'};
  Caller& holder = get("a");
  set_free('a');
  release(holder);
  start("ab");
  EXPECT_EQ(requests_for('a'), "acquire enter remove acquire");
}

TEST_F(CallOrder, ItsPositionIsFixedByTheNodesTimeWhenItFirstWaits) {
  taken = {'a', 'b', 'z'};
  get("z");
  nodes->advance(250ms);
  core::Micros ahead = 1s;
  alter = [&](const Sent& one, core::Reply& reply) {
    if (one.is<EnterRequest>()) reply.node_time += ahead;
  };
  const core::Arrival began = (nodes->time.boot + ahead).count();
  get("ab");
  EXPECT_EQ(latest<EnterRequest>('a').arrival, began);
  ahead = 2s;
  pass(250ms);
  set_free('a');
  serve();
  EXPECT_EQ(latest<EnterRequest>('b').arrival, began);
}

TEST_F(CallOrder, AfterSplitVotesEvenATryWaitsAtThePositionOfItsStart) {
  taken = {'z'};
  split_votes();
  for (const core::Millis wait : {0ms, 5000ms}) {
    make({});
    get("z");
    const core::Arrival began = nodes->time.boot.count();
    start("ab", {.wait = wait});
    pass(5ms);
    EXPECT_EQ(latest<EnterRequest>('a').arrival, began);
  }
}

TEST_F(CallOrder, MinHoldDoesNotApplyToLocksThatAwaitTheOthers) {
  collect("ab", {.min_hold = 1s});
  nodes->client->close();
  nodes->finish_iteration();
  EXPECT_EQ(requests_for('a'), "acquire enter remove");
}

}  // namespace
}  // namespace redlock::client::test
