// When calls end, and which cause they name (rules L2, L10 and L13 in docs/internals/protocol.md).
#include <gtest/gtest.h>

#include "tests/lock/client/queueing_client.h"

namespace redlock::client::test {
namespace {

class ClientDeadline : public QueueingClient {
 protected:
  // Two nodes leave the oldest request unanswered. The third grants it.
  void majority_hangs() {
    nodes->advance(50ms);
    for (int i = 0; i < 2; ++i) EXPECT_TRUE(nodes->answer(core::node_at(i), kTimedOut));
    nodes->answer(core::node_at(2), kGranted);
    nodes->finish_iteration();
  }
  // Whether `done` becomes true exactly after `time`.
  bool takes(core::Micros time, const std::function<bool()>& done) {
    nodes->advance(time - 1us);
    if (done()) return false;
    nodes->advance(1us);
    return done();
  }
  bool fails_after(core::Micros time, const Caller& caller) {
    return takes(time, [&] { return caller.error.has_value(); });
  }
  Caller& try_lock(AcquireOptions options = {}) {
    options.wait = 0ms;
    return call(options);
  }
};

TEST_F(ClientDeadline, ACallBehindAnotherIsContendedEvenWhileTheLockChangesHands) {
  Caller& holder = call();
  each(kGranted);
  const Caller& next = call({.wait = 10ms});
  const Caller& behind = call({.wait = 11ms});
  nodes->advance(9ms);
  holder.release();
  nodes->finish_iteration();
  nodes->advance(2ms);
  EXPECT_EQ(error_of(next), ErrorCode::contended);
  EXPECT_EQ(error_of(behind), ErrorCode::contended);
}

TEST_F(ClientDeadline, CallsBlameLateNodesOnlyIfTheyHaveWaitedMainlyForThem) {
  Caller& holder = call();
  each(kGranted);
  const Caller& early = call({.wait = 500ms});
  const Caller& late = call({.wait = 800ms});
  nodes->advance(400ms);
  holder.release();
  nodes->finish_iteration();
  each(kGranted);
  majority_hangs();
  nodes->advance(350ms);
  EXPECT_EQ(error_of(early), ErrorCode::contended);
  EXPECT_EQ(error_of(late), ErrorCode::too_slow);
}

TEST_F(ClientDeadline, ATryBehindAWaiterDoesNotFailForBrokenConnections) {  // L10
  call();
  join_queue();
  const auto heartbeat_gets = [&](const core::Reply& reply) {
    for (int i = 0; i < 200 && nodes->outstanding(core::node_at(0)) == 0; ++i) nodes->advance(10ms);
    each(reply);
  };
  heartbeat_gets({core::ReplyKind::unknown, Cause::disconnected});
  const Caller& tries = try_lock();
  EXPECT_EQ(error_of(tries), std::nullopt);
  heartbeat_gets(queued());
  EXPECT_EQ(error_of(tries), ErrorCode::contended);
  heartbeat_gets({core::ReplyKind::unknown, Cause::not_connected});
  EXPECT_EQ(error_of(try_lock()), ErrorCode::no_quorum);
}

TEST_F(ClientDeadline, APatientCallEndsOnlyIfNodesFailAtTwoDeadlines) {
  const Caller& patient = call({.name = *LockName::make("x"), .options = {.wait = 2s}, .patient = true});
  const Caller& behind = call({.name = *LockName::make("x"), .options = {.wait = 2s}, .patient = true});
  join_queue();
  for (int i = 0; i < 600; ++i) {
    nodes->advance(100ms);
    answer_all(queued());
  }
  EXPECT_TRUE(sent<core::RemoveRequest>().empty()) << "it has kept its position";
  for (int i = 0; i < 2; ++i) nodes->break_connection(core::node_at(i));
  EXPECT_TRUE(fails_after(4s, patient));
  EXPECT_EQ(error_of(patient), ErrorCode::no_quorum);
  EXPECT_EQ(error_of(behind), ErrorCode::no_quorum);
}

TEST_F(ClientDeadline, ATryBehindAnotherIsContendedOnlyOnceSomebodyHasTheLock) {
  call();
  const Caller& second = try_lock();
  EXPECT_EQ(second.answers, 0);
  each(kHeld);
  EXPECT_EQ(error_of(second), ErrorCode::contended);
  EXPECT_EQ(error_of(try_lock()), ErrorCode::contended);
}

TEST_F(ClientDeadline, TriesShareTheErrorOfNodesThatAreDown) {
  const Caller& first = try_lock();
  const Caller& second = try_lock();
  each({core::ReplyKind::failed, Cause::read_only});
  EXPECT_EQ(error_of(first), ErrorCode::no_quorum);
  EXPECT_EQ(error_of(second), ErrorCode::no_quorum);
  EXPECT_EQ(sent<core::AcquireRequest>().size(), 1U);
}

TEST_F(ClientDeadline, ATryBehindAWaiterEndsAtItsOwnDeadline) {
  call();
  majority_hangs();
  const Caller& behind = try_lock();
  EXPECT_TRUE(fails_after(7500ms, behind));
  EXPECT_EQ(error_of(behind), ErrorCode::too_slow);
  EXPECT_EQ(error_of(try_lock()), ErrorCode::too_slow) << "the next one fails at once";
}

TEST_F(ClientDeadline, AMinorityOfKeysIsNoHolderWhileTheOtherNodesAreLate) {
  call();
  const Caller& behind = try_lock({.try_timeout = 1s});
  nodes->answer(core::node_at(0), kHeld);
  for (int i = 1; i < 3; ++i) nodes->answer(core::node_at(i), kTimedOut);
  EXPECT_TRUE(fails_after(1s, behind));
  EXPECT_EQ(error_of(behind), ErrorCode::too_slow);
}

TEST_F(ClientDeadline, AfterAFullSilenceTriesFailAtOnceUntilTheNodesAnswer) {
  const Caller& first = try_lock();
  majority_hangs();
  const Caller& second = try_lock();
  EXPECT_TRUE(fails_after(7450ms, first));
  EXPECT_EQ(error_of(first), ErrorCode::too_slow);
  EXPECT_EQ(error_of(second), ErrorCode::too_slow);
  const Caller& other = call({*LockName::make("other"), {.wait = 0ms}});
  ASSERT_EQ(error_of(other), ErrorCode::too_slow);
  EXPECT_EQ(other.error->nodes.at(0).cause, Cause::timed_out);
  EXPECT_EQ(sent<core::AcquireRequest>().size(), 1U);

  EXPECT_EQ(call({*LockName::make("longer"), {.ttl = 11s, .wait = 0ms}}).answers, 0);
  nodes->answer(core::node_at(0), kGranted);
  EXPECT_EQ(try_lock().answers, 0);
}

TEST_F(ClientDeadline, NodesMayHangRightAfterTheyHaveHandedTheLockOver) {
  const Caller& waiter = call({.wait = 500ms, .watchdog = false});
  join_queue();
  hand_over();
  majority_hangs();
  EXPECT_TRUE(fails_after(450ms, waiter));
  EXPECT_EQ(error_of(waiter), ErrorCode::too_slow);
}

TEST_F(ClientDeadline, NodesMayHangBeforeTheyStoreTheFencingTokenOfAHandOver) {
  const Caller& early = call({.wait = 20ms, .fencing = true});
  const Caller& waiter = call({.wait = 500ms, .fencing = true});
  join_queue();
  const core::EnterRequest entry = sent<core::EnterRequest>().back();
  for (int i = 0; i < 2; ++i) {
    const core::HandOverMessage message{entry.token, entry.heartbeat, 100 + i};
    nodes->event([&](Client& client) { client.on_hand_over(core::node_at(i), "lock:x", message, nullptr); });
  }
  nodes->advance(50ms);
  EXPECT_EQ(error_of(early), ErrorCode::contended) << "the nodes were not late yet";
  ASSERT_TRUE(nodes->answer(core::node_at(0), kTimedOut));
  EXPECT_TRUE(fails_after(450ms, waiter));
  EXPECT_EQ(error_of(waiter), ErrorCode::too_slow);
}

TEST_F(ClientDeadline, TheSilenceCountsFromTheLastReplyOfTheNodes) {
  call({.fencing = true});
  for (int i = 0; i < 3; ++i) nodes->answer(core::node_at(i), kTimedOut);
  nodes->advance(3s);
  core::Reply granted = kGranted;
  for (int i = 0; i < 3; ++i) {
    granted.fencing = 100 + i;  // they differ, so a second round must raise the counters
    nodes->answer(core::node_at(i), granted);
  }
  nodes->finish_iteration();
  ASSERT_EQ(sent<core::RaiseRequest>().size(), 1U);
  for (int i = 0; i < 3; ++i) nodes->answer(core::node_at(i), kTimedOut);
  nodes->advance(999ms);
  EXPECT_EQ(call({*LockName::make("y"), {.wait = 0ms, .try_timeout = 1s}}).answers, 0);
}

TEST_F(ClientDeadline, TriesThatEndBeforeTheNodeTimeoutAlsoLearnOfTheSilence) {
  EXPECT_TRUE(fails_after(20ms, try_lock({.try_timeout = 20ms})));
  EXPECT_TRUE(fails_after(20ms, try_lock({.try_timeout = 20ms}))) << "the nodes are not late yet";
  majority_hangs();
  EXPECT_EQ(error_of(try_lock({.try_timeout = 20ms})), ErrorCode::too_slow);
  nodes->answer(core::node_at(0), kGranted);
  EXPECT_EQ(try_lock({.try_timeout = 20ms}).answers, 0);
}

TEST_F(ClientDeadline, AHolderIsForgottenIfEachRequestIsWithdrawnUnanswered) {
  const Caller& first = call({.wait = 100ms});
  join_queue();
  for (int i = 1; i <= 20; ++i) {
    nodes->advance(10ms);
    call({.ttl = 5s + i * 1ms, .wait = 100ms});
  }
  nodes->advance(100ms);
  EXPECT_EQ(error_of(first), ErrorCode::contended);
  EXPECT_EQ(error_of(*callers.at(4)), ErrorCode::contended);
  EXPECT_EQ(error_of(*callers.at(5)), ErrorCode::too_slow) << "half its wait after the holder was last seen";
  EXPECT_EQ(error_of(*callers.back()), ErrorCode::too_slow);
}

TEST_F(ClientDeadline, ACallForSeveralLocksTakesNoLocalWaiterForAHolder) {
  call();
  core::LockRequest request{*LockName::make("x"), {.wait = 30ms}};
  request.all = {request.name, *LockName::make("y")};
  const Caller& several = call(request);
  EXPECT_TRUE(fails_after(30ms, several));
  EXPECT_EQ(error_of(several), ErrorCode::too_slow);
}

TEST_F(ClientDeadline, ALimitedLeaseDoesNotCountFromTheStalledRequestOfAnotherCall) {
  for (const AcquireOptions& limited : {AcquireOptions{.max_hold = 3s}, AcquireOptions{.watchdog = false}}) {
    callers.clear();
    make([](ClientConfig&) {});
    call({.wait = 1s, .watchdog = limited.watchdog});
    majority_hangs();
    call(limited);
    nodes->advance(950ms);
    EXPECT_EQ(sent<core::AcquireRequest>().size(), 2U);
  }
}

TEST_F(ClientDeadline, NodesThatCannotBeConnectedAreSilentUntilOneIsUp) {
  const Caller& first = try_lock({.try_timeout = 4ms});
  for (int i = 0; i < 2; ++i) {
    nodes->event([&](Client& client) { client.on_node_down(core::node_at(i)); });
    nodes->answer(core::node_at(i), {core::ReplyKind::unknown, Cause::connecting});
  }
  EXPECT_TRUE(fails_after(4ms, first));
  EXPECT_EQ(error_of(try_lock({.try_timeout = 4ms})), ErrorCode::no_quorum);
  nodes->node_up(core::node_at(1));
  EXPECT_EQ(try_lock({.try_timeout = 4ms}).answers, 0);
}

TEST_F(ClientDeadline, ANodeThatHasReconnectedIsNotSilent) {
  try_lock({.try_timeout = 4ms});
  for (int i = 0; i < 2; ++i) nodes->answer(core::node_at(i), {core::ReplyKind::unknown, Cause::connecting});
  nodes->advance(4ms);
  EXPECT_EQ(try_lock({.try_timeout = 4ms}).answers, 0);
}

TEST_F(ClientDeadline, TheTryTimeoutAlsoLimitsSplitVotesAndSeveralLocks) {
  const Caller& split = try_lock({.try_timeout = 100ms});
  nodes->answer(core::node_at(0), kGranted);
  for (int i = 1; i < 3; ++i) nodes->answer(core::node_at(i), kHeld);
  EXPECT_TRUE(fails_after(100ms, split));

  core::LockRequest several{*LockName::make("a"), {.wait = 0ms, .try_timeout = 100ms}};
  several.all = {several.name, *LockName::make("b")};
  EXPECT_TRUE(fails_after(100ms, call(several)));
}

TEST_F(ClientDeadline, AnUnlockWaitsOnlyUntilAMajorityIsLate) {
  const Caller& holder = call();
  each(kGranted);
  std::optional<Released> result;
  nodes->client->release(
      holder.call, [&](Released released, const Reports&) { result = released; }, false, TokenIs::secret,
      ReleaseWait::node_timeout);
  nodes->finish_iteration();
  nodes->answer(core::node_at(0), kTimedOut);
  EXPECT_FALSE(result);
  nodes->answer(core::node_at(1), kTimedOut);
  EXPECT_EQ(result, Released::unknown);
  EXPECT_FALSE(nodes->client->quiet()) << "the removal goes on";
}

class ClientDeadlineLongTtl : public ClientDeadline {
 protected:
  ClientDeadlineLongTtl() {
    make([](ClientConfig& config) { config.max_ttl = 10h; });
  }
  Caller& hold() {
    Caller& holder = call({.ttl = 10h});
    each(kGranted);
    return holder;
  }
};

TEST_F(ClientDeadlineLongTtl, ATryWaitsAsLongAsWithTheDefaultMaxTtl) {
  const Caller& tries = try_lock({.ttl = 10h});
  majority_hangs();
  EXPECT_TRUE(fails_after(22450ms, tries));
  EXPECT_EQ(nodes->sent.front().cap, 7500ms);
}

TEST_F(ClientDeadlineLongTtl, SoDoesAnExtension) {
  Caller& holder = hold();
  holder.extend();
  nodes->finish_iteration();
  EXPECT_TRUE(fails_after(15s, holder));
}

TEST_F(ClientDeadlineLongTtl, SoDoesAnExtensionByToken) {
  bool is_answered = false;
  nodes->client->extend_by_token(*LockName::make("x"), {1, 1}, 10h,
                                 [&](const auto&, const auto&) { is_answered = true; });
  nodes->finish_iteration();
  majority_hangs();
  EXPECT_TRUE(takes(14950ms, [&] { return is_answered; }));
}

TEST_F(ClientDeadlineLongTtl, SoDoesARelease) {
  Caller& holder = hold();
  holder.release();
  nodes->finish_iteration();
  EXPECT_TRUE(takes(7500ms, [&] { return holder.releases == 1; }));
}

}  // namespace
}  // namespace redlock::client::test
