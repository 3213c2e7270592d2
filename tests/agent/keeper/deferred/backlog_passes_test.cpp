// When the backlog runs a failed program, and to which versions of a lock its change applies (rule A6).
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/agent/keeper/deferred/backlog_driver.h"

namespace redlock::keeper {
namespace {

TEST_F(BacklogPasses, AReleaseIsMadeBeforeTheAnswerAndPublishesOnlyOnSuccess) {
  shown = voting("me", 2s);
  store.outcome = Outcome{};
  EXPECT_EQ(add(failed(script({{"DEL", "n"}, {"PUBLISH", "channel", "free"}}))), "release v1; ");
  EXPECT_EQ(answers, 1);
  EXPECT_FALSE(backlog.has_any({"m"}));
  store.outcome = Outcome{true};
  EXPECT_EQ(after(249ms), "");
  EXPECT_EQ(after(1ms), "release v1; ");
  EXPECT_EQ(store.peeks, (std::vector{Token{}, ScriptedStore::kToken}));
  EXPECT_EQ(published, "free");
  EXPECT_EQ(dropped, "");
  EXPECT_FALSE(is_pending());
}

TEST_F(BacklogPasses, AVersionThatAppearsAfterTheAnswerIsLeftAlone) {
  shown = voting("me", 1h);
  store.hangs = "n";
  fail({"DEL", "n"});
  pass(199ms);
  EXPECT_EQ(answers, 0);
  pass(1ms);
  EXPECT_EQ(answers, 1);
  store.resume();
  EXPECT_EQ(after(1s), "");
  EXPECT_EQ(answers, 1);
  EXPECT_EQ(dropped, "n");
}

TEST_F(BacklogPasses, TheAgentsOwnWriteIsKnownToBeEarlier) {
  for (const std::string value : {"me", "you"}) {
    store.written = Sighting(ScriptedStore::kToken, 1, value);
    shown = {};
    fail({"DEL", "n"});
    EXPECT_EQ(next_pass(voting("me", 2s)), value == "me" ? "release v1; " : "");
  }
  EXPECT_EQ(runs, 2);
}

TEST_F(BacklogPasses, AProgramRunsAgainOnlyIfTheLockLooksDifferent) {
  shown = in_doubt("me", 2s);
  add(failed(if_owner("you", {"DEL", "n"})));
  pass(250ms);
  EXPECT_EQ(runs, 1);
  shown.state.token = {2, 2};
  pass(250ms);
  shown.state.change = 2;
  pass(250ms);
  shown.is_decided = true;
  pass(250ms);
  EXPECT_EQ(runs, 4);
  EXPECT_FALSE(is_pending());
}

TEST_F(BacklogPasses, OnlyTheLatestEightProgramsWait) {
  store.written = Sighting(ScriptedStore::kToken, 1, "me");
  add(failed(script({{"DEL", "m", "n"}}, {"m", "n"})));
  for (int i = 0; i < 8; ++i) add(failed(if_owner("you", {"DEL", "n"})));
  EXPECT_EQ(next_pass(voting("me", 2s)), "");
  EXPECT_EQ(runs, 8);
  EXPECT_FALSE(backlog.has_any({"m", "n"}));
}

TEST_F(BacklogPasses, OnePassRunsAtMost32Programs) {
  // The first pass is only for the first program, since its peek was sent before the others came.
  const auto passes_for = [this](int programs) {
    store.peeks.clear();
    store.hangs = "n";
    for (int i = 0; i < programs; ++i) add(failed(if_owner("you", {"DEL", "n"})));
    run(first, [this] { store.resume(); });
    return store.peeks.size();
  };
  shown = voting("me", 2s);
  EXPECT_EQ(passes_for(33), 2U);
  EXPECT_EQ(passes_for(34), 3U);
  EXPECT_EQ(passes_for(50), 3U);
  EXPECT_EQ(runs, 33 + 34 + 50);
  shown = {};
  EXPECT_EQ(passes_for(50), 2U);
}

TEST_F(BacklogPasses, AProgramWaitsForAllItsLocks) {
  shown = voting("me", 2s);
  store.shown["m"] = voting("me", 2s, 2);
  store.hangs = "m";
  add(failed(script({{"DEL", "m", "n"}}, {"m", "n"})));
  EXPECT_EQ(answers, 0);
  store.resume();
  EXPECT_EQ(after(1ms), "release v2; release v1; ");
  EXPECT_EQ(store.peeks.size(), 4U);
  EXPECT_EQ(answers, 1);
  EXPECT_EQ(runs, 1);
}

TEST_F(BacklogPasses, CatchingUpIgnoresLocksWithoutABacklog) {
  fail({"DEL", "n"});
  run(first, [this] { backlog.catch_up({"m", "n"}, [this] { ++answers; }); });
  EXPECT_EQ(answers, 2);
}

TEST_F(BacklogPasses, ASlowProgramRunsInTheLane) {
  Program slow = if_owner("me", {"DEL", "n"});
  slow.rank = [](std::uint64_t served) { return served + 1; };
  store.written = Sighting(ScriptedStore::kToken, 3, "me");
  shown = in_doubt("you", 2s);
  add(failed(slow));
  shown.state.change = 2;
  run(first, [this] { backlog.catch_up({"n"}, [] {}); });
  EXPECT_EQ(runs, 0);
  pass(1ms);
  EXPECT_EQ(lane.rank_of(slow.rank), 2U);
  EXPECT_EQ(runs, 2) << "once for each version that it has seen";
  EXPECT_EQ(next_pass(voting("me", 2s, 3)), "release v3; ");
}

TEST_F(BacklogPasses, ATransactionMayHaveWatchedOneOtherVersionOfTheValue) {
  const auto release_if_version = [this](const std::string& version) {
    return add(failed({{"n"}, 0, [=](Transaction& keys) {
                         return keys.watch("n") == ScriptedStore::kToken.to_string() + version
                                    ? keys.execute({"DEL", "n"})
                                    : Reply::nil();
                       }}));
  };
  shown = voting("me", 2s);
  for (const std::uint64_t change : {2U, 3U, 4U})
    shown.sightings.emplace_back(ScriptedStore::kToken, change, change == 2 ? "you" : "me");
  EXPECT_EQ(release_if_version("1"), "release v1; ");
  EXPECT_EQ(release_if_version("2"), "");
  EXPECT_EQ(release_if_version("3"), "release v1; ");
  EXPECT_EQ(release_if_version("4"), "");
}

TEST_F(BacklogPasses, AnAcquisitionNeverReleases) {
  FailedProgram acquisition = failed(script({{"DEL", "n"}}));
  acquisition.acquires = true;
  shown = voting("me", 2s);
  EXPECT_EQ(add(acquisition), "");
  shown = {};
  add(acquisition);
  EXPECT_FALSE(is_pending());
}

TEST_F(BacklogPasses, OnlyChangesOfHeldLocksAreKept) {
  const auto is_kept = [this](void (*alter)(Change&)) {
    FailedProgram program = sent(Change::Kind::release, "me");
    alter(program.sent.changes.front());
    shown = voting("me", 2s);
    return !add(program).empty();
  };
  EXPECT_TRUE(is_kept([](Change& /*change*/) {}));
  EXPECT_FALSE(is_kept([](Change& change) { change.kind = Change::Kind::take; }));
  EXPECT_FALSE(is_kept([](Change& change) { change.is_counter = true; }));
  EXPECT_FALSE(is_kept([](Change& change) { change.change.reset(); }));
  EXPECT_FALSE(is_kept([](Change& change) { change.name = "m"; }));
  EXPECT_FALSE(is_kept([](Change& change) { change.before = stored_text({Contents::Type::signal}); }));
  FailedProgram without_token = sent(Change::Kind::release, "me");
  without_token.sent.changes.front().token = shown.state.token = {};
  EXPECT_EQ(add(without_token), "");
  EXPECT_EQ(runs, 0);
}

TEST_F(BacklogPasses, AChangeThatWasSentAppliesToItsOwnVersion) {
  add(sent(Change::Kind::extend, "me", "new"));
  EXPECT_EQ(next_pass(voting("me", 10s)), "write 10000 v1; ");
  shown = voting("me", 10s, 2);
  EXPECT_EQ(add(sent(Change::Kind::extend, "me", "new")), "")
      << "a later command may have restored the value";
  EXPECT_EQ(add(sent(Change::Kind::release, "me")), "release v2; ");
  shown = voting("me", 30s, 2);
  EXPECT_EQ(add(sent(Change::Kind::extend, "me", "me")), "write 10000 v2; ");
}

TEST_F(BacklogPasses, ANewCountOnlyLengthensTheKeys) {
  shown = voting(hash("1"), 2s);
  EXPECT_EQ(add(sent(Change::Kind::extend, hash("1"), hash("2"))), "lengthen 10000; ");
  FailedProgram reentry = failed(script({{"HINCRBY", "n", "me", "1"}, {"EXPIRE", "n", "10"}}));
  EXPECT_EQ(add(reentry), "lengthen 10000; ");
  shown = voting(hash("1"), 1h);
  EXPECT_EQ(add(reentry), "");
  EXPECT_EQ(fail({"EXPIRE", "n", "20"}), "write 20000 v1; ");
  FailedProgram with_latch = sent(Change::Kind::extend, "1", "2");
  with_latch.sent.changes.push_back({Change::Kind::take, "latch"});
  shown = voting("1", 30s);
  EXPECT_EQ(add(with_latch), "");
  EXPECT_EQ(dropped, "");
  shown.state.left += 1ms;
  add(with_latch);
  EXPECT_EQ(dropped, "n");
}

TEST_F(BacklogPasses, AChangeWithoutATtlIsKeptOnlyForANewValueAndReplacesNoExtension) {
  shown = in_doubt(hash("1"), 2s);
  fail({"HINCRBY", "n", "me", "1"});
  EXPECT_FALSE(is_pending());
  shown = {};
  FailedProgram unchanged = sent(Change::Kind::extend, "me", "me");
  unchanged.sent.changes.front().keeps_ttl = true;
  add(unchanged);
  EXPECT_FALSE(is_pending());
  shown = voting("me", 2s);
  EXPECT_EQ(fail({"SET", "n", "new", "IFEQ", "me", "KEEPTTL"}), "write 2000 v1; ");
  fail({"EXPIRE", "n", "10"});
  EXPECT_EQ(fail({"SET", "n", "new", "IFEQ", "me", "KEEPTTL"}), "lengthen 10000; ");
  FailedProgram release = sent(Change::Kind::release, "me");
  release.sent.changes.front().keeps_ttl = true;
  EXPECT_EQ(add(release), "release v1; ");
}

TEST_F(BacklogPasses, AnExtensionReplacesAReleaseOnlyForAnotherVersion) {
  shown = in_doubt("me", 2s);
  fail({"DEL", "n"});
  EXPECT_EQ(add(sent(Change::Kind::extend, "me", "me")), "");
  backlog.give_up();
  EXPECT_EQ(dropped, "n");
  shown = in_doubt("me", 2s, 2);
  EXPECT_EQ(fail({"EXPIRE", "n", "10"}), "lengthen 10000; ");
  backlog.give_up();
  EXPECT_EQ(dropped, "n") << "an extension is not reported";
}

TEST_F(BacklogPasses, AReleaseInheritsTheVersionsOfAnExtensionWithTheSameValue) {
  for (const std::string value : {"me", "you"}) {
    shown = in_doubt("me", 2s);
    fail({"EXPIRE", "n", "10"});
    shown = {};
    fail({"DEL", "n"});
    EXPECT_EQ(next_pass(voting(value, 2s)), value == "me" ? "release v1; " : "");
  }
}

TEST_F(BacklogPasses, MemoryIsCountedUntilAProgramAndItsChangeHaveEnded) {
  FailedProgram large = failed(script({{"DEL", "n"}}));
  large.program.script = {&large, 1000};
  large.program.bytes = (64U << 20U) - 2024;
  shown = in_doubt("me", 2s);
  add(large);
  EXPECT_EQ(dropped, "");
  add(large);
  EXPECT_EQ(dropped, "n");
  large.acquires = true;
  add(large);
  large.acquires = false;
  next_pass(voting("me", 2s));
  EXPECT_EQ(add(large), "release v1; ");
  EXPECT_EQ(dropped, "n");
  EXPECT_EQ(answers, 4);
}

TEST_F(BacklogPasses, NeedsNoCallbacks) {
  backlog.gave_up = nullptr;
  backlog.publish = nullptr;
  FailedProgram release = failed(script({{"DEL", "n"}, {"PUBLISH", "channel", "free"}}));
  add(release);
  backlog.give_up();
  EXPECT_EQ(next_pass(voting(hash("1"), 1h)), "");
  EXPECT_EQ(add(sent(Change::Kind::extend, hash("1"), hash("2"))), "");
  EXPECT_EQ(add(release), "release v1; ");
  release.program.bytes = Backlog::kMaxBytes;
  EXPECT_EQ(add(release), "");
}

TEST_F(BacklogPasses, AScriptIsCountedWhileAnyProgramUsesIt) {
  shown = voting("me", 2s);
  FailedProgram waiting = failed(script({{"DEL", "m", "n"}}, {"m", "n"}));
  FailedProgram release = failed(script({{"DEL", "n"}}));
  waiting.program.script = release.program.script = {&waiting, 1000};
  add(waiting);
  add(release);
  release.program.script = {};
  release.program.bytes = Backlog::kMaxBytes - 4072;
  EXPECT_EQ(add(release), "release v1; ");
  ++release.program.bytes;
  EXPECT_EQ(add(release), "");
}

TEST_F(BacklogPasses, ThePauseStartsWhenAPassEnds) {
  fail({"DEL", "n"});
  store.hangs = "n";
  fail({"DEL", "n"});
  pass(1s);
  store.resume();
  pass(250ms);
  EXPECT_EQ(store.peeks.size(), 2U);
}

TEST_F(BacklogPasses, TheEndOfAnExtensionLeavesTheReleaseThatHasReplacedIt) {
  shown = voting("me", 30s);
  store.outcome = Outcome{};
  fail({"EXPIRE", "n", "10"});
  store.outcome = Outcome{true};
  store.hangs = "changes";
  add(slowly(script({{"DEL", "n"}})));
  pass(1ms);
  store.resume();
  EXPECT_EQ(after(300ms), "release v1; ");
}

TEST_F(BacklogPasses, AProgramThatIsDroppedInTheLaneDoesNotRun) {
  shown = voting("me", 2s);
  for (int i = 0; i < 9; ++i) add(slowly(if_owner("you", {"DEL", "n"})));
  pass(1ms);
  EXPECT_EQ(runs, 8);
}

TEST_F(BacklogPasses, AProgramForTwoLocksRunsOnceOnWhatItSawFirst) {
  shown = store.shown["m"] = voting("me", 2s);
  store.hangs = "m";
  add(failed(script({{"DEL", "m", "n"}}, {"m", "n"})));
  shown.sightings.emplace_back(ScriptedStore::kToken, 2, "me");
  run(first, [this] { backlog.catch_up({"n"}, [] {}); });
  shown.state.change = 2;
  store.resume();
  EXPECT_EQ(after(1ms), "release v1; ");
  EXPECT_EQ(runs, 1);
}

TEST_F(BacklogPasses, AProgramThatAFullPassHasSkippedWaitsForTheNextOne) {
  shown = voting("me", 2s);
  store.hangs = "n";
  const FailedProgram read = failed({{"n"}, 0, [this](Transaction& keys) {
                                       if (runs == 33) store.hangs = "n";
                                       return keys.execute({"GET", "n"});
                                     }});
  for (int i = 0; i < 33; ++i) add(read);
  FailedProgram release = sent(Change::Kind::release, "me");
  release.names.insert("m");
  add(release);
  store.resume();
  store.shown["m"] = shown;
  EXPECT_EQ(after(300ms), "");
  store.resume();
  EXPECT_EQ(after(1ms), "release v1; ");
}

TEST_F(BacklogPasses, OtherVersionsAreTriedOnlyForTheHolderOfOneLock) {
  store.written = Sighting(ScriptedStore::kToken, 2, "me");
  shown = store.shown["m"] = voting("me", 2s);
  add(failed(script({{"GET", "m"}, {"GET", "n"}}, {"m", "n"})));
  FailedProgram acquisition = failed(script({{"GET", "n"}}));
  acquisition.acquires = true;
  add(acquisition);
  shown.state = {KeyState::Kind::missing};
  fail({"GET", "n"});
  EXPECT_EQ(runs, 3);
}

}  // namespace
}  // namespace redlock::keeper
