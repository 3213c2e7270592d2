// How a Client connects its guard with calls, leases, the observer and the guest.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "redlock/observer.h"
#include "tests/lock/client/votes/guard_events.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {
namespace {

using core::node_at;

// ---- extensions

TEST_F(GuardEvents, OnlyTheHolderExtendsALeaseDuringAChangeOfSettings) {  // I1
  join_all();
  hold(caller);
  core::Verification changed = listed(2);
  changed.reading.mark.settings.max_ttl = 1h;
  verify(2, &changed);
  caller.extend();
  extend_by_token();
  Caller other(host);
  other.acquire("y");
  host.finish_iteration();
  for (const int node : {0, 1, 0, 1, 0, 1}) answer(node, kGranted, reading(node));
  EXPECT_TRUE(caller.extended);
  EXPECT_FALSE(other.lease);
  EXPECT_EQ(by_token, std::vector{false});
}

TEST_F(GuardEvents, AMigratingSlotRenewsOnlyTheRedirectedExtensionOfAHolder) {  // C8
  make([](ClientConfig& config) { config.node_labels = {"slot"}; });
  core::Verification slot = verification(0);
  slot.reading.mark.settings.nodes = 1;
  slot.reading.ownership = core::Ownership{host.time, host.time, 1, {3, 3}};
  slot.reading.lost = slot.reading.mark.lost = core::with_epoch(0, 1);
  join(0, slot);
  caller.acquire("x");
  host.finish_iteration();
  answer(0, kGranted, slot.reading);
  ++slot.reading.lost;
  slot.reading.failed = Cause::no_owner;
  verify(0, &slot);
  for (const Cause cause : {Cause::no_owner, Cause::out_of_memory}) {
    caller.extend();
    extend_by_token();
    extend_by_token();
    for (int i = 0; i < 3; ++i) answer(0, {core::ReplyKind::failed, cause}, slot.reading);
    EXPECT_EQ(caller.extended, cause == Cause::no_owner);
  }
  EXPECT_EQ(by_token, std::vector(4, false));

  // The original TTL would end before the slot's settling does, but the new one would not.
  host.time = host.time + 5s;
  caller.extend(30s);
  answer(0, {core::ReplyKind::failed, Cause::no_owner}, slot.reading);
  EXPECT_EQ(caller.extended, false);
}

TEST_F(GuardEvents, ALeaseIsLostOnlyIfOneExtensionMissesItsKeyOnAMajorityOfVoters) {  // S17
  constexpr core::Reply kRestored{.kind = core::ReplyKind::granted, .restored = true};
  const auto extends = [&](const std::vector<core::Reply>& replies, bool settling = false) {
    const auto before = caller.extensions;
    caller.extend();
    host.finish_iteration();
    for (int node = 0; const core::Reply& reply : replies) {
      core::Reading check = reading(node);
      check.settling = settling;
      answer(node++, reply, check);
    }
    answer_all(kGranted);  // the holder's note
    EXPECT_EQ(caller.extensions, before + 1);
    return caller.extended;
  };
  join_all();
  hold(caller);
  EXPECT_EQ(extends({kRestored, kGranted, kGranted}), true);
  EXPECT_EQ(extends({kGranted, kRestored, kGranted}), true);
  EXPECT_EQ(extends({kRestored, kRestored, kRestored}, true), true);
  EXPECT_EQ(extends({kRestored, kRestored, kGranted}), false);
  EXPECT_TRUE(redlock::test::mentions(caller.error.value().detail, {"deleted"}));
}

TEST_F(GuardEvents, OnlyTheHolderOfAnOrdinaryLockLetsNodesTrimItsKey) {  // I1
  join_all();
  caller.acquire({.name = *LockName::make("x"), .adopted = {{Token{9, 9}, {}}}});
  host.finish_iteration();
  answer(0, kHeldForAnHour, reading(0));
  EXPECT_TRUE(host.trims.empty()) << "an adoption lock outlasts max_ttl";
  for (const int node : {1, 2}) answer(node, kGranted, reading(node));
  ASSERT_EQ(host.sent.size(), 9U);
  for (const std::size_t i : {3U, 6U}) EXPECT_FALSE(host.sent[i].as<core::ExtendRequest>().trims_ttl);
  for (int i = 0; i < 2; ++i) answer_all(kGranted);
  caller.extend(30s);
  host.finish_iteration();
  EXPECT_TRUE(host.sent.at(9).as<core::ExtendRequest>().trims_ttl);
}

// ---- votes that are held back

TEST_F(GuardEvents, VotesAreDecidedAsSoonAsAReclaimFails) {
  vote_during_a_reclaim();
  const core::Verification found = listed(0);
  verify(0, &found);
  EXPECT_FALSE(removes_keys());
  host.event([](Client& client) { client.on_order_result(node_at(2), core::OrderResult::failed); });
  EXPECT_EQ(caller.error.value().code, ErrorCode::invalid);
}

TEST_F(GuardEvents, VotesAwaitAReclaimOnlyUntilAVerificationFails) {
  vote_during_a_reclaim();
  verify(0, nullptr);
  EXPECT_TRUE(removes_keys());
}

TEST_F(GuardEvents, VotesAwaitAReclaimOnlyUntilTheNextVerificationIsDue) {
  vote_during_a_reclaim();
  host.advance(1s);
  EXPECT_TRUE(removes_keys());
}

TEST_F(GuardEvents, AVoteIsJudgedByTheListsOfTheTimeOfItsRequest) {  // L10
  join(0, listed(0));
  caller.acquire("x");
  host.finish_iteration();
  core::Reading late = reading(1);
  answer(0, kGranted, reading(0));
  host.stop(3s, 3s);
  join(1, listed(1));
  late.received = host.time;
  answer(1, kGranted, late);
  EXPECT_TRUE(caller.lease);
}

TEST_F(GuardEvents, TheVoteForAnExtensionByTokenWaitsForSlowLists) {
  join(0, listed(0));
  extend_by_token();
  answer(0, kGranted, reading(0));
  verify(0, nullptr);
  join(1, listed(1));
  answer(1, kGranted, reading(1));
  EXPECT_EQ(by_token, std::vector{true});
}

TEST_F(GuardEvents, AVoteThatNoRoundAwaitsDoesNotCountLater) {
  join(0, listed(0));
  caller.acquire("x");
  host.finish_iteration();
  answer(0, kHeldForAnHour, reading(0));
  for (const int node : {1, 2}) host.answer(node_at(node), kDown);
  verify(0, nullptr);
  join(1, listed(1));
  EXPECT_TRUE(host.trims.empty());
}

TEST_F(GuardEvents, TheGuardExplainsOnlyRejectedVotesThatHaveNoMessage) {
  join_all();
  caller.acquire("x", {.wait = 0s});
  host.finish_iteration();
  host.answer(node_at(0), {core::ReplyKind::failed, Cause::other});
  core::Reading failed = reading(1);
  failed.failed = Cause::other;
  host.event([&](Client& client) { client.on_check(node_at(1), failed); });
  host.answer(node_at(1), kGranted, "own");
  EXPECT_EQ(caller.error.value().nodes.at(0).text, "");
  EXPECT_EQ(caller.error.value().nodes.at(1).text, "own");
}

// ---- verifications and clocks

TEST_F(GuardEvents, NodesAreVerifiedWhileALockWithoutALeaseLasts) {
  join_all();
  caller.acquire("x", {.min_hold = 5s});
  answer_all(kGranted);
  caller.release();
  answer_all(kGranted);
  EXPECT_EQ(seconds_in_use(), 4);
  extend_by_token(8s);
  extend_by_token(2s);
  for (int i = 0; i < 2; ++i) answer_all(kDown);
  EXPECT_EQ(seconds_in_use(), 7);
}

TEST_F(GuardEvents, NodesAreVerifiedDuringTheMinimumHoldOfSeveralLocks) {
  join_all();
  const std::vector names{*LockName::make("a"), *LockName::make("b")};
  caller.acquire({.name = names[0], .options = {.min_hold = 5s}, .all = names});
  for (int i = 0; i < 2; ++i) answer_all(kGranted);
  caller.release();
  for (int i = 0; i < 2; ++i) answer_all(kGranted);
  EXPECT_EQ(seconds_in_use(), 4);
}

TEST_F(GuardEvents, NodesAreVerifiedWhileTheGuestMayHaveALock) {
  join_all();
  hold(caller);
  host.event([&](Client& client) { EXPECT_TRUE(client.abandon(caller.call)); });
  EXPECT_EQ(seconds_in_use(), 29);
}

TEST_F(GuardEvents, NeitherANodeThatIsDownNorAClosedClientIsVerified) {
  join_all();
  host.client->stay_in_use(10s);
  host.event([](Client& client) { client.on_node_down(node_at(2)); });
  host.advance(1s);
  EXPECT_EQ(host.verifications.size(), 2U);
  answer_verifications();
  host.client->close();
  host.finish_iteration();
  EXPECT_LE(seconds_in_use(), 1);
}

TEST_F(GuardEvents, ReadingTheClocksMayEndTheLeasesOfCallersAndOfTheGuest) {  // L4
  join_all();
  hold(caller);
  clock_ahead = 40s;
  for (int i = 0; i < 6; ++i) {
    if (i == 3) host.stop(10ms, 10ms);
    const core::Reading clock = reading(i % 3);
    host.event([&](Client& client) { client.on_clock_read(node_at(i % 3), &clock); });
  }
  EXPECT_EQ(caller.losses, 1);
  EXPECT_EQ(guest.clock_stops, 1);
}

TEST_F(GuardEvents, AWaiterTakesItsPositionFromChecksAndVerifiesADoubtfulHandOver) {
  make([](ClientConfig& config) { config.waiter = core::Waiter{77}; });
  join_all();
  for (int i = 0; i < 3; ++i) {
    core::Reading check = reading(i);
    host.event([&](Client& client) { client.on_check(node_at(i), check); });
    check.failed = Cause::other;
    check.node_time = 0s;
    host.event([&](Client& client) { client.on_check(node_at(i), check); });
  }
  caller.acquire("x");
  host.finish_iteration();
  host.stop(1ms, 1ms);
  for (const int node : {0, 1}) {
    core::Reading slower = reading(node);
    slower.sent = host.time - 1ms;
    answer(node, kHeld, slower);
  }
  const auto entry = host.sent.back().as<core::EnterRequest>();
  EXPECT_EQ(entry.arrival, reading(0).node_time.count());
  answer_verifications();
  core::Reading forgot = reading(0);
  forgot.mark_state = core::MarkState::missing;
  host.event([&](Client& client) {
    client.on_hand_over(node_at(0), "x", {entry.token, entry.heartbeat}, &forgot);
  });
  EXPECT_EQ(host.verifications, std::vector{node_at(0)});
}

// ---- the observer and the guest

TEST_F(GuardEvents, TheObserverAndTheHooksLearnWhetherANodeVotes) {
  const auto observer = std::make_shared<RecordingObserver>();
  make([&](ClientConfig& config) { config.observer = observer; });
  int verdicts = 0;
  host.client->set_guard_hooks({.on_verdict = [&](const auto&...) { ++verdicts; }});
  join_all();
  EXPECT_EQ(verdicts, 3);
  EXPECT_EQ(observer->node.voting, 3);
  core::Verification settling = listed(0);
  settling.reading.settling = true;
  settling.reading.sent = host.time - 1ms;
  verify(0, &settling);
  EXPECT_FALSE(observer->node.votes);
  EXPECT_EQ(observer->node.round_trip, 1ms);
  verify(1, nullptr);
  EXPECT_EQ(observer->node.voting, 1);
  EXPECT_FALSE(observer->node.round_trip);
}

TEST_F(GuardEvents, TheObserverLearnsOfAbandonedLeasesAndRefusedCalls) {
  const auto observer = std::make_shared<RecordingObserver>();
  make([&](ClientConfig& config) { config.observer = observer; });
  join_all();
  hold(caller);
  host.event([&](Client& client) { EXPECT_TRUE(client.abandon(caller.call)); });
  EXPECT_EQ(observer->lock, LockEventKind::detached);
  caller.acquire("redlock:guard");
  EXPECT_EQ(observer->lock, LockEventKind::refused);
}

TEST_F(GuardEvents, TheGuestsVotesAreJudgedAndOnlyAPeekKeepsWhatASettlingNodeSaid) {
  join_all();
  core::Reading settling = reading(0);
  settling.settling = true;
  settling.settling_left = 3s;
  core::Reading replica = reading(0);
  replica.master = false;
  using Seen = std::tuple<bool, core::Millis, std::string>;  // whether it counts, its time_left and its text
  const auto seen = [&](core::Round round, const core::Reading& check) {
    reply_to_guest(0, round, kHeldForAnHour, check);
    const auto [reply, text] = std::exchange(guest.replies, {}).at(0);
    return Seen{reply.counted(), reply.time_left, text};
  };
  EXPECT_EQ(seen(Guest::kVote, reading(0)), Seen(true, 1h, "own"));
  EXPECT_EQ(seen(Guest::kNoVote, reading(0)), Seen(false, 1h, "own"));
  EXPECT_EQ(seen(Guest::kVote, settling), Seen(false, 3s, ""));
  EXPECT_EQ(seen(Guest::kPeek, settling), Seen(false, 1h, "own"));
  EXPECT_EQ(seen(Guest::kPeek, replica), Seen(false, 1h, ""));
}

TEST_F(GuardEvents, TheGuestsVotesWaitForListsForASecond) {
  join(0, listed(0));
  caller.acquire("x");  // its request has the same numbers as the guest's
  host.finish_iteration();
  reply_to_guest(0, Guest::kVote, kGranted, reading(0));
  EXPECT_TRUE(guest.replies.empty());
  verify(1, nullptr);
  EXPECT_TRUE(guest.replies.empty()) << "a distant node may still report its list";
  host.stop(1s, 1s);
  verify(1, nullptr);
  EXPECT_EQ(guest.replies.at(0).first.cause, Cause::unverified);
}

TEST_F(GuardEvents, TheGuestHasTimersAndMayTrimKeys) {
  join_all();
  guest.scheduler->set_timer({Machine::guest, 4}, host.time);
  host.wake();
  EXPECT_EQ(guest.timers, std::vector{4U});
  reply_to_guest(0, Guest::kVote, kHeldForAnHour, reading(0));
  host.client->trim(node_at(0), "x", guest.replies.at(0).first);
  EXPECT_EQ(host.trims.size(), 1U);
}

TEST_F(GuardEvents, AListThatAWriteReturnsCountsAtOnce) {  // S11
  join_all();
  list = {1, 2, 0, {{{"node 1"}, false}, {{"node 2"}, false}, {{"another"}, false}}};
  const std::string stored = listed(0).voters.value();
  host.event([&](Client& client) { client.on_voters(node_at(0), &stored); });
  reply_to_guest(2, Guest::kVote, kGranted, reading(2));
  EXPECT_EQ(guest.replies.at(0).first.cause, Cause::not_listed);
}

}  // namespace
}  // namespace redlock::client::test
