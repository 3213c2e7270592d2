// Which votes count once the guard, the marks and the list of nodes are combined. Tags such as `// S12` name
// rules of docs/internals/protocol.md.
#include "tests/lock/client/votes/node_guard_driver.h"
#include "tests/lock/core/printing.h"

namespace redlock::client::test {
namespace {

class NodeGuardVotes : public NodeGuardTest {
 protected:
  // Node A has voted, and settles now. Returns whether it renews that vote in a write with a verification.
  bool renews() {
    settle(kA);
    verify(kA);
    return vote(kA, true).renewable();
  }
  core::Reply hand_over(Node node) { return judge_hand_over(node, {}, &reading(node), host.time); }
};

TEST_F(NodeGuardVotes, ARenewalNeedsAListThatWasReadAfterTheVote) {  // S12
  connect();
  EXPECT_TRUE(renews());
  pass(1us);
  EXPECT_EQ(vote(kA, true), uncounted(Cause::settling, 3s));
  verify(kB);
  EXPECT_FALSE(vote(kA, true).renewable()) << "the list of another node proves nothing";
  EXPECT_TRUE(renews());
}

TEST_F(NodeGuardVotes, NodesWithoutListsRenewAfterAPlainCheck) {
  for (const Node node : {kA, kB, kC}) report(node).voters.reset();
  connect();
  settle(kA);
  pass(1ms);
  EXPECT_TRUE(vote(kA, true).renewable());
}

TEST_F(NodeGuardVotes, ARenewalNeedsTheConsentOfTheGuardTheListAndTheMarks) {  // S12
  const auto renews_after = [&](auto change) {
    reset();
    connect();
    change();
    verify(kC);
    return renews();
  };
  EXPECT_FALSE(renews_after([&] { report(kA).reading.master = false; }));
  EXPECT_FALSE(renews_after([&] { report(kA).voters = ""; }));
  EXPECT_FALSE(renews_after([&] { mark_foreign(kC, true); }));
  EXPECT_FALSE(renews_after([&] { report(kC).reading.mark.settings.nodes = 1; }));
  EXPECT_TRUE(renews_after([&] { mark_foreign(kC); })) << "all majorities still overlap";
}

TEST_F(NodeGuardVotes, EveryKindOfVoteIsJudgedButNoFailure) {  // S7
  connect();
  settle(kA);
  vote(kA);
  for (const core::Reply& reply : {core::test::granted(), core::test::held(), core::test::missing()})
    EXPECT_FALSE(judge(kA, reply).counted()) << reply;
  for (const core::Reply& reply : {core::test::failed(), core::test::timed_out()})
    EXPECT_EQ(judge(kA, reply), reply);
  EXPECT_EQ(judge(kB, counts), uncounted(Cause::unverified)) << "it has answered no check";
}

TEST_F(NodeGuardVotes, OnlyCountedVotesOfAnOpenClientWaitForTheList) {  // S11
  connect({kA});
  EXPECT_TRUE(NodeGuard::must_wait(vote(kA)));
  EXPECT_FALSE(NodeGuard::must_wait(counts));
  EXPECT_FALSE(NodeGuard::must_wait(uncounted(Cause::settling)));
  EXPECT_FALSE(NodeGuard::must_wait(core::test::failed()));
  guard->close();
  EXPECT_EQ(vote(kA), uncounted(Cause::unverified));
  connect({kB});
  EXPECT_EQ(vote(kA), counts);
}

TEST_F(NodeGuardVotes, CopiesOfTheListExpireAfterTwoSecondsOnEitherClock) {  // S11
  const auto expires_by = [&](auto event) {
    reset();
    connect();
    host.time = host.time + 2s;
    event();
    EXPECT_FALSE(guard->undecided());
    host.time.raw += 1us;
    event();
    return guard->undecided();
  };
  EXPECT_TRUE(expires_by([&] { vote(kA); }));
  EXPECT_TRUE(expires_by([&] { verify(kA); }));
  EXPECT_TRUE(expires_by([&] { static_cast<void>(hand_over(kA)); }));
}

TEST_F(NodeGuardVotes, TheAgeOfACopyCountsFromItsRequest) {
  connect({kA});
  reading(kB);
  host.time = report(kB).reading.received = host.time + 2001ms;
  verify(kA);
  guard->on_identified(kB, report(kB).server);
  guard->on_verified(kB, &report(kB));
  EXPECT_TRUE(guard->undecided());
}

TEST_F(NodeGuardVotes, OnlyASuccessfulVerificationOfOurOwnNodeReportsAList) {
  const auto decides_after = [&](auto change) {
    reset();
    connect({kA, kB});
    change();
    connect({kB});
    return !guard->undecided();
  };
  EXPECT_FALSE(decides_after([&] { mark_foreign(kB); }));
  EXPECT_FALSE(decides_after([&] { report(kB) = report(kA); }));
  EXPECT_TRUE(decides_after([&] { erase(kB); }));
  EXPECT_FALSE(decides_after([&] {
    reset();
    connect({kA});
    report(kB).reading.failed = Cause::permission;
  }));
}

TEST_F(NodeGuardVotes, SettlingNodesWithoutAListDoNotDecideWhoVotes) {  // S11
  for (const Node node : {kB, kC}) settle(node);
  connect();
  EXPECT_FALSE(guard->undecided());
  report(kB).voters = "";
  verify(kB);
  EXPECT_FALSE(guard->undecided());
  report(kC).voters = "";
  verify(kC);
  EXPECT_TRUE(guard->undecided());
  report(kC).reading.settling = false;
  verify(kC);
  EXPECT_FALSE(guard->undecided());
}

TEST_F(NodeGuardVotes, AnUnlistedNodeIsReportedAsSettlingUnlessThatNeverEnds) {  // S11
  store(abx);
  connect({kC});
  EXPECT_TRUE(NodeGuard::must_wait(vote(kC))) << "the vote waits for the other copies";
  connect({kA, kB});
  EXPECT_EQ(vote(kC), uncounted(Cause::not_listed));
  EXPECT_FALSE(guard->votes(kC, reading(kC)));
  EXPECT_TRUE(guard->votes(kA, reading(kA)));
  settle(kC, 10 * kMaxTtl);
  EXPECT_EQ(vote(kC), uncounted(Cause::settling, 10 * kMaxTtl));
  settle(kC, 10 * kMaxTtl + 1ms);
  EXPECT_EQ(vote(kC), uncounted(Cause::not_listed));
}

TEST_F(NodeGuardVotes, AForeignMarkRefusesNewLocksButNotExtensions) {  // I3
  mark_foreign(kC);
  connect();
  EXPECT_EQ(vote(kA), uncounted(Cause::mismatch));
  EXPECT_EQ(hand_over(kA), uncounted(Cause::mismatch));
  EXPECT_FALSE(guard->votes(kA, reading(kA)));
  EXPECT_EQ(vote(kA, true), counts);
  EXPECT_EQ(vote(kC, true), uncounted(Cause::settling, kMaxTtl));
  EXPECT_EQ(guard->withheld(kA), std::nullopt);
  EXPECT_EQ(
      guard->withheld(kC),
      (core::Reply{.cause = Cause::mismatch, .nothing_sent = true, .standing = core::Standing::rejected()}));
  guard->on_node_down(kC);
  EXPECT_EQ(vote(kA), counts);
}

TEST_F(NodeGuardVotes, AForeignMarkEndsCallsOnlyWhileItsNodeAnswers) {  // I3
  mark_foreign(kC);
  connect();
  pass(core::Guard::kVerifiedFor);
  connect({kA, kB});
  EXPECT_EQ(vote(kA), uncounted(Cause::mismatch));
  pass(1ms);
  EXPECT_EQ(vote(kA), uncounted(Cause::unverified)) << "the node may have been healed";
  EXPECT_EQ(guard->withheld(kC).value().cause, Cause::unverified);
  verify(kC);
  EXPECT_EQ(vote(kA), uncounted(Cause::mismatch));
}

TEST_F(NodeGuardVotes, AnIdleClientReportsBadMarksWithItsFirstCheck) {  // I3
  connect();
  pass(1h, false);
  mark_foreign(kC);
  EXPECT_EQ(vote(kC), uncounted(Cause::mismatch));

  reset();
  connect();
  pass(1h, false);
  for (const Node node : {kB, kC}) report(node).reading.mark_state = core::MarkState::garbled;
  vote(kB);
  EXPECT_EQ(vote(kC), uncounted(Cause::mismatch));
}

TEST_F(NodeGuardVotes, ANodeWithAForeignMarkNeverVotesWhileOthersDo) {  // I3
  connect();
  vote(kC);
  mark_foreign(kC, true);
  verify(kC);
  EXPECT_TRUE(guard->undecided()) << "calls wait for the order";
  EXPECT_EQ(judge(kC, counts), uncounted(Cause::settling, kMaxTtl));
  EXPECT_EQ(guard->withheld(kC).value().time_left, kMaxTtl);

  reset();
  connect();
  mark_foreign(kC, true);
  EXPECT_EQ(hand_over(kC), uncounted(Cause::settling, kMaxTtl)) << "only the message shows the mark";
}

TEST_F(NodeGuardVotes, AnAliasHasNoVoteAndItsMarkIsIgnored) {  // S6
  report(kC) = report(kA);
  connect();
  EXPECT_EQ(vote(kA), counts);
  mark_foreign(kC);
  verify(kC);
  EXPECT_EQ(vote(kC), uncounted(Cause::same_server));
  EXPECT_EQ(hand_over(kC), uncounted(Cause::same_server));
  EXPECT_EQ(guard->withheld(kC).value().cause, Cause::same_server);
  EXPECT_EQ(vote(kB), counts);
}

TEST_F(NodeGuardVotes, WhatWasReadAtAnAddressIsForgottenWhenItBecomesAnAlias) {
  Cause latest = Cause::none;
  guard->set_hooks(
      {.on_verdict = [&](Node, const auto&, core::NodeVerdict verdict) { latest = verdict.cause; }});
  store(abx);
  connect();
  EXPECT_EQ(latest, Cause::not_listed);
  report(kC) = report(kA);
  connect({kC});
  EXPECT_EQ(latest, Cause::same_server);
}

TEST_F(NodeGuardVotes, WithoutTheGuardListsAndMarksAreIgnored) {
  config.guard.on = false;
  reset();
  settle(kA);
  report(kA).voters = "";
  mark_foreign(kB);
  connect({kA, kB});
  EXPECT_FALSE(guard->undecided());
  EXPECT_EQ(guard->withheld(kB), std::nullopt);
}

TEST_F(NodeGuardVotes, WithoutTheGuardOnlyAnAliasStopsVotes) {  // S6
  config.guard.on = false;
  reset();
  store(abx);
  settle(kC);
  mark_foreign(kB);
  for (const Node node : {kA, kB, kC}) guard->on_identified(node, report(node).server);
  EXPECT_EQ(judge(kC, counts), counts);
  EXPECT_EQ(judge_hand_over(kC, {}, nullptr, {}), counts);
  guard->on_identified(kC, report(kA).server);
  EXPECT_EQ(judge(kB, counts), uncounted(Cause::same_server));
  EXPECT_EQ(judge_hand_over(kB, {}, nullptr, {}), uncounted(Cause::same_server));
  EXPECT_EQ(guard->withheld(kC), std::nullopt);
}

TEST_F(NodeGuardVotes, AHandOverNeedsACheckAndAKnownHeartbeat) {  // S7
  connect();
  const core::HandOverMessage message{.fencing = 9, .share = core::Share{2}};
  EXPECT_EQ(judge_hand_over(kA, message, &reading(kA), host.time),
            core::test::judged({.kind = core::ReplyKind::granted, .fencing = 9, .share = core::Share{2}}));
  EXPECT_EQ(judge_hand_over(kA, {}, nullptr, host.time), uncounted(Cause::unverified));
  EXPECT_EQ(judge_hand_over(kA, {}, &reading(kA), {}), uncounted(Cause::unverified));
  settle(kA);
  EXPECT_EQ(hand_over(kA), uncounted(Cause::settling, 3s));
}

TEST_F(NodeGuardVotes, AHandOverReportsTheFencingTokensThatTheNodeSkipped) {
  connect();
  core::HandOverMessage message{.fencing = 9};
  message.skipped = 4;
  EXPECT_EQ(judge_hand_over(kA, message, &reading(kA), host.time).skipped, 4);
}

TEST_F(NodeGuardVotes, AHandOverIsAsOldAsItsHeartbeat) {  // S7
  connect();
  host.time = host.time + 2001ms;
  for (const Node node : {kB, kC}) verify(node);
  EXPECT_EQ(judge_hand_over(kA, {}, &reading(kA), host.time - 1ms), counts);
  EXPECT_EQ(hand_over(kA), uncounted(Cause::unverified));
}

TEST_F(NodeGuardVotes, AHandOverOfAnUnlistedNodeNeverCounts) {  // S11
  store(abx);
  connect();
  EXPECT_EQ(hand_over(kC), uncounted(Cause::not_listed));
  host.time = host.time + 3s;
  for (const Node node : {kA, kB}) verify(node);
  EXPECT_EQ(hand_over(kC), uncounted(Cause::unverified));
}

TEST_F(NodeGuardVotes, AWrongClockOfTheClientWithholdsRequestsAndIsLogged) {  // I2
  for (const bool is_fast : {false, true}) {
    reset();
    connect();
    host.time = host.time + 1s;
    clocks_ahead += is_fast ? -500ms : 500ms;
    for (int round = 0; round < 2; ++round)
      for (const Node node : {kA, kB, kC}) verify(node);
    EXPECT_EQ(std::ranges::count(asked(), "invalidate") > 0, !is_fast);
    EXPECT_EQ(guard->withheld(kA), (core::Reply{core::ReplyKind::unknown, Cause::own_clock, kMaxTtl, true,
                                                core::Standing::rejected()}));
    ASSERT_EQ(logged.size(), 1U);
    EXPECT_TRUE(mentions(logged[0], {is_fast ? "faster" : "slower"}));
  }
}

TEST_F(NodeGuardVotes, OneNodeThatGainsTimeEndsLeasesButIsNoReasonToBlameTheClient) {
  connect({kA});
  for (int second = 0; second < 5; ++second) {
    host.time = host.time + 1s;
    clocks_ahead += 15ms;
    verify(kA);
  }
  EXPECT_GT(std::ranges::count(asked(), "invalidate"), 0);
  EXPECT_EQ(guard->withheld(kB), std::nullopt);
  for (const std::string& line : logged) EXPECT_FALSE(mentions(line, {"slower"}));
}

TEST_F(NodeGuardVotes, AListCountsByItsAgeWhenTheVoteWasRequested) {  // S11
  connect();
  const core::Instant read = host.time;
  host.time = read + 2s + 1us;
  verify(kA);
  EXPECT_TRUE(NodeGuard::must_wait(vote(kA)));
  EXPECT_EQ(guard->lists_as_of(), host.time);
  host.time = read + 5s;
  guard->age_lists(read + 2s);
  EXPECT_FALSE(guard->undecided());
  guard->age_lists(read + 2s + 1us);
  EXPECT_TRUE(guard->lacks_lists());
}

TEST_F(NodeGuardVotes, AnErrorNamesEvictionsAndTheLimitOfErrorCodes) {
  report(kA).eviction = report(kB).eviction = core::Eviction::counted;
  report(kA).receipt.evicted = report(kC).receipt.evicted = 1;
  report(kB).at_error_limit = true;
  connect();
  EXPECT_TRUE(mentions(guard->why_uncounted(kA, Cause::settling), {"evicted", "maxmemory"}));
  EXPECT_TRUE(mentions(guard->why_uncounted(kB, Cause::evicting), {"128", "CONFIG RESETSTAT"}));
  EXPECT_TRUE(mentions(guard->why_uncounted(kA, Cause::evicting), {"guard=off"}));
  EXPECT_EQ(guard->why_uncounted(kB, Cause::settling), "");
  EXPECT_EQ(guard->why_uncounted(kC, Cause::settling), "") << "its policy has been corrected";
}

TEST_F(NodeGuardVotes, AnErrorSaysWhyAVoteDoesNotCount) {
  store(abx);
  connect();
  EXPECT_TRUE(mentions(guard->why_uncounted(kA, Cause::permission), {"MGET", "TIME", "INFO"}));
  EXPECT_TRUE(mentions(guard->why_uncounted(kA, Cause::other), {"MGET", "lacks", "guard=off"}));
  EXPECT_TRUE(mentions(guard->why_uncounted(kA, Cause::no_owner), {"masters"}));
  EXPECT_TRUE(mentions(guard->why_uncounted(kC, Cause::not_listed), {"a, b, x", "with a, b, c"}));
  EXPECT_EQ(guard->why_uncounted(kA, Cause::unverified), "");
  for (const char* successor : {"c", "y"}) {
    reset();
    store({7, 1, 0, {{{"a"}}, {{"b"}}, {{"x"}, true, successor}}});
    connect();
    EXPECT_EQ(bool{mentions(guard->why_uncounted(kC, Cause::not_listed), {"redlock replace"})},
              *successor == 'c');
  }
  report(kA).missing.add(core::InfoLine::run_id);
  report(kB).reading.mark_state = core::MarkState::garbled;
  mark_foreign(kC);
  connect();
  EXPECT_TRUE(mentions(guard->why_uncounted(kA, Cause::unverified), {"run_id", "Valkey"}));
  EXPECT_EQ(guard->why_uncounted(kA, Cause::settling), "");
  EXPECT_TRUE(mentions(guard->why_uncounted(kB, Cause::unverified), {"redlock:guard"}));
  EXPECT_TRUE(mentions(guard->why_uncounted(kC, Cause::mismatch), {"1h", "30s"}));
}

TEST_F(NodeGuardVotes, AVoteDoesNotCountIfItsNodeHasBecomeAnAliasSinceTheCheck) {  // S6
  connect();
  ASSERT_EQ(vote(kA), counts);
  guard->on_identified(kA, report(kB).server);
  EXPECT_EQ(judge(kA, {core::ReplyKind::granted}), uncounted(Cause::same_server));
}

TEST_F(NodeGuardVotes, TheCheckOfAHandOverIsIgnoredWhileListsAreMissing) {
  connect({kA});
  erase(kA);
  EXPECT_EQ(judge_hand_over(kA, {}, &reading(kA), host.time), uncounted(Cause::unverified));
  EXPECT_FALSE(guard->has_commands());
}

}  // namespace
}  // namespace redlock::client::test
