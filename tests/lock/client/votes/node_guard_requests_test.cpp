// What the guard of a client sends to the nodes, and when: lists, marks, verifications and trims. Tags such
// as `// I1` name rules of docs/internals/protocol.md.
#include "redlock/observer.h"
#include "tests/lock/client/votes/node_guard_driver.h"

namespace redlock::client::test {
namespace {

using NodeGuardRequests = NodeGuardTest;

// ---- lists

TEST_F(NodeGuardRequests, AMissingListIsWrittenOnceUntilTheNodeAnswers) {
  report(kC).voters = "";
  connect();
  EXPECT_EQ(asked(), Lines{"write c"});
  EXPECT_EQ(host.write, (core::Voters::Write{"", copy(kC, abc)}));
  verify(kC);
  guard->on_voters(kC, nullptr);
  EXPECT_EQ(asked(), Lines{});
  report(kA).reading.failed = Cause::timed_out;
  verify(kA);
  EXPECT_EQ(asked(), Lines{});
  verify(kB);
  EXPECT_EQ(asked(), Lines{"write c"});
}

TEST_F(NodeGuardRequests, TheFirstListSpreadsAtOnceUnlessAnotherClientWroteFirst) {
  for (const bool is_ours : {true, false}) {
    reset();
    for (const Node node : {kA, kB, kC}) report(node).voters = "";
    connect();
    EXPECT_EQ(asked(), Lines{"write a"});
    const std::string stored = is_ours ? host.write.text : copy(kA, abc);
    guard->on_voters(kA, &stored);
    EXPECT_EQ(asked(), is_ours ? Lines{"write b"} : Lines{});
    verify(kC);
    EXPECT_EQ(asked(), is_ours ? Lines{} : Lines{"write b"});
  }
}

TEST_F(NodeGuardRequests, AListIsWrittenOnlyToMarkedMastersByAClientWithoutConflicts) {  // I1
  const auto writes_after = [&](auto change) {
    reset();
    connect();
    report(kB).voters = "";
    change();
    for (const Node node : {kC, kB}) verify(node);
    return std::ranges::count(asked(), "write b") > 0;
  };
  EXPECT_TRUE(writes_after([] {}));
  EXPECT_FALSE(writes_after([&] { report(kB).reading.master = false; }));
  EXPECT_FALSE(writes_after([&] { erase(kB); }));
  EXPECT_FALSE(writes_after([&] { mark_foreign(kC); }));
  EXPECT_FALSE(writes_after([&] { guard->close(); }));
  EXPECT_FALSE(writes_after([&] {
    guard->set_hooks({.may_write = [&](Node node, core::ServerId server) {
      return node != kB || server != report(kB).server;
    }});
  }));
}

TEST_F(NodeGuardRequests, NoListIsWrittenOnTheBasisOfAnOutdatedReading) {  // I1
  const auto retries_after = [&](auto change) {
    reset();
    report(kC).voters = "";
    connect();
    change();
    guard->on_voters(kC, nullptr);
    asked();
    verify(kA);
    return std::ranges::count(asked(), "write c") > 0;
  };
  EXPECT_TRUE(retries_after([] {}));
  EXPECT_FALSE(retries_after([&] { host.time = host.time + 3s; }));
  EXPECT_FALSE(retries_after([&] { guard->on_identified(kB, report(kC).server); })) << "a second address";
  EXPECT_FALSE(retries_after([&] {
    mark_foreign(kC);
    report(kC).reading.master = false;
    verify(kC);
  })) << "a replica of another deployment";
}

TEST_F(NodeGuardRequests, TheListOfAnEmptiedNodeIsReadOnceWhenItHasSettled) {  // S11
  connect();
  vote(kB);
  settle(kC);
  report(kC).voters = "";
  verify(kC);
  vote(kC);
  EXPECT_EQ(asked(), Lines{"write c"});
  report(kC).reading.settling = false;
  for (int attempt = 0; attempt < 2; ++attempt) {
    vote(kC);
    vote(kC);
    EXPECT_EQ(asked(), Lines{"verify c"});
    guard->on_verified(kC, nullptr);
  }
}

TEST_F(NodeGuardRequests, AnUnlistedNodeAnAliasAndACorruptMarkAreLoggedOnce) {
  const auto log_after = [&](auto change) {
    reset();
    change();
    connect();
    verify(kA);
    return logged.size() == 1 ? logged[0] : testing::PrintToString(logged.size());
  };
  EXPECT_TRUE(mentions(log_after([&] { store(abx); }), {"node c", "a, b, x"}));
  EXPECT_TRUE(mentions(log_after([&] { report(kC) = report(kA); }), {"node c", "same server"}));
  EXPECT_TRUE(mentions(log_after([&] { report(kC).reading.mark_state = core::MarkState::garbled; }),
                       {"node c", "--heal"}));
  config.log = nullptr;
  EXPECT_EQ(log_after([&] { store(abx); }), "0");
}

// ---- marks

TEST_F(NodeGuardRequests, AnEmptyNodeIsMarkedOnlyAfterAMajorityWasRead) {  // I1
  erase(kA);
  connect({kA});
  verify(kA);
  EXPECT_EQ(asked(), Lines{});
  connect({kB});
  EXPECT_EQ(asked(), Lines{"order a"});
  EXPECT_EQ(host.order.mark, (core::Mark{report(kA).server, {}, 0, config.guard.settings}));
  EXPECT_EQ(logged.size(), 1U);
  verify(kB);
  EXPECT_EQ(asked(), Lines{});
  EXPECT_FALSE(guard->has_commands());
  guard->on_order_result(kA, core::OrderResult::done);
  run_commands();
  EXPECT_EQ(asked(), Lines{"verify a"});
}

TEST_F(NodeGuardRequests, ADeferredMarkIsDroppedOnlyIfItsOwnNodeChanges) {  // I1
  const auto asked_after = [&](auto change) {
    reset();
    erase(kA);
    connect({kA});
    change();
    connect({kB, kC});
    return asked();
  };
  EXPECT_EQ(asked_after([&] { guard->on_node_down(kB); }), Lines{"order a"});
  EXPECT_EQ(asked_after([&] { guard->on_node_down(kA); }), Lines{});
  EXPECT_EQ(asked_after([&] {
              report(kA).reading.master = false;
              verify(kA);
            }),
            Lines{});
}

TEST_F(NodeGuardRequests, ARestartedNodeSettlesAtOnceAndGetsOneOrderAtATime) {
  report(kA).server = {2, 2};
  connect({kA});
  verify(kA);
  EXPECT_EQ(asked(), Lines{"order a"});
}

TEST_F(NodeGuardRequests, AnOwnerThatFiltersWritesDecidesAloneAndIsAskedAgain) {
  bool allowed = false;
  std::vector<Cause> verdicts;
  guard->set_hooks({[&](Node, core::ServerId server) { return allowed && server == report(kA).server; },
                    [&](Node, const core::Verification&, core::NodeVerdict verdict) {
                      verdicts.push_back(verdict.cause);
                    }});
  erase(kA);
  connect({kA});
  EXPECT_EQ(asked(), Lines{});
  allowed = true;
  verify(kA);
  EXPECT_EQ(asked(), Lines{"order a"});
  connect({kB});
  EXPECT_EQ(verdicts, (std::vector{Cause::settling, Cause::settling, Cause::none}));
}

TEST_F(NodeGuardRequests, AnEndlessSettlingIsShortenedOnlyForANodeThatIsKnownToBeListed) {  // S11
  const auto shortens = [&](std::initializer_list<Node> reached, auto change) {
    reset();
    settle(kC, 10000h);
    change();
    connect(reached);
    return std::ranges::count(asked(), "order c") > 0;
  };
  EXPECT_TRUE(shortens({kA, kC}, [] {}));
  EXPECT_EQ(host.order.why, core::Why::endless);
  EXPECT_FALSE(shortens({kC}, [] {}));
  EXPECT_FALSE(shortens({kA, kC}, [&] { store(abx); }));
  EXPECT_FALSE(shortens({kA, kC}, [&] { report(kA).voters = report(kC).voters = ""; }));
}

TEST_F(NodeGuardRequests, AForeignMarkIsVerifiedAndThenRepairedIfTheOtherNodesVote) {  // I4
  for (const bool others_vote : {true, false}) {
    reset();
    if (!others_vote) settle(kB);
    connect();
    mark_foreign(kC, true);
    vote(kC);
    EXPECT_EQ(asked(), Lines{"verify c"});
    verify(kC);
    EXPECT_EQ(asked(), others_vote ? Lines{"order c"} : Lines{});
    EXPECT_EQ(host.order.why, core::Why::reclaim);
  }
}

TEST_F(NodeGuardRequests, CallsWaitForARepairUntilItFailsOrTheOtherNodesStopVoting) {  // I4
  const auto waits_after = [&](auto change) {
    reset();
    mark_foreign(kC, true);
    connect();
    change();
    return guard->undecided();
  };
  EXPECT_TRUE(waits_after([&] { guard->on_order_result(kC, core::OrderResult::done); }));
  EXPECT_FALSE(waits_after([&] { guard->on_order_result(kC, core::OrderResult::failed); }));
  EXPECT_TRUE(waits_after([&] { vote(kB); }));
  EXPECT_TRUE(waits_after([&] {
    report(kC).reading.mark.settings.max_ttl = 1s;
    store(abc);
    verify(kC);
  })) << "even if extensions could go on";
  EXPECT_FALSE(waits_after([&] {
    settle(kB);
    vote(kB);
  }));
}

// ---- timers and trims

TEST_F(NodeGuardRequests, AnIdleClientKeepsVerifyingOnlyForAnObserverOrAConflict) {
  const auto verifies = [&](bool in_use) {
    connect();
    EXPECT_FALSE(pass(1s - 1us, in_use));
    EXPECT_TRUE(pass(1us, in_use));
    const bool did = std::ranges::count(asked(), "verify a") > 0;
    reset();
    return did;
  };
  EXPECT_TRUE(verifies(true));
  EXPECT_FALSE(verifies(false));
  mark_foreign(kC);
  EXPECT_TRUE(verifies(false));
  config.observer = std::make_shared<Observer>();
  EXPECT_TRUE(verifies(false));
}

TEST_F(NodeGuardRequests, AnIdleClientReadsClocksAndVerifiesASecondAfterItIsUsedAgain) {
  connect();
  pass(1s, false);
  pass(59s, false);
  EXPECT_EQ(asked(), (Lines{"clock a", "clock b", "clock c"}));
  guard->on_clock_read(kA, nullptr);
  for (const Node node : {kB, kC}) guard->on_clock_read(node, &reading(node));
  pass(1s, false);
  EXPECT_EQ(asked(), Lines{"clock a"});
  guard->on_clock_read(kA, &reading(kA));
  pass(1s, false);
  guard->end_rest();
  host.time = host.time + 500ms;
  guard->end_rest();
  EXPECT_TRUE(pass(500ms));
  EXPECT_EQ(asked(), (Lines{"verify a", "verify b", "verify c"}));
}

TEST_F(NodeGuardRequests, AFailedVerificationIsRepeatedAfterASecond) {
  connect({kA});
  pass(1s);
  guard->on_verified(kA, nullptr);
  run_commands();
  pass(1s);
  EXPECT_EQ(asked(), (Lines{"verify a", "verify a"}));
}

TEST_F(NodeGuardRequests, NoTimerIsLeftWithoutAConnectionOrAfterClosing) {
  connect({kA});
  guard->on_node_down(kA);
  EXPECT_FALSE(pass(1h));
  guard->close();
  connect({kA});
  EXPECT_FALSE(pass(1h));
}

TEST_F(NodeGuardRequests, OnlyACountedRefusalThatOutlastsEveryLeaseIsTrimmed) {  // I1
  const auto trims = [&](const core::Reply& reply) {
    guard->trim(kB, "key", reply);
    return asked() == Lines{"trim key to 30s on b"};
  };
  const core::Millis too_long = kMaxTtl + 1ms;
  EXPECT_TRUE(trims(core::test::held(too_long)));
  EXPECT_FALSE(trims(core::test::held(kMaxTtl)));
  EXPECT_FALSE(
      trims({.kind = core::ReplyKind::held, .time_left = too_long, .standing = core::Standing::rejected()}));
  EXPECT_FALSE(trims(core::test::judged({.kind = core::ReplyKind::granted, .time_left = too_long})));
  config.guard.on = false;
  EXPECT_FALSE(trims(core::test::held(too_long)));
}

}  // namespace
}  // namespace redlock::client::test
