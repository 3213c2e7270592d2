// Tests that a release is reported once, and that it removes the keys on all nodes.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "tests/agent/keeper/jobs/job_driver.h"

namespace redlock::keeper {
namespace {

class ReleaseJobTest : public JobDriver {
 protected:
  using Kind = Value::Kind;

  // The release deletes the key on node 0, is refused by node 1, and does not reach node 2.
  void interrupt() {
    hold();
    promise("1");
    lock->known->touched = of("01");
    down("2");
  }
  // The tombstone with which an agent of version 0.8 removes leftover keys.
  Value leftover() {
    return {.kind = Kind::released, .changes = 1, .ids = {taken.change}, .text = "leftover"};
  }
  void release_in_background(NodeSet touched) {
    const SharedRound release = release_of(*lock, token, {{}, 4}, value_on(0));
    lock->forget();
    run(first,
        [&] { (removing = std::make_shared<Removal>(context.nodes, *release, touched))->send(of("012")); });
  }

  std::shared_ptr<Removal> removing;
};

TEST_F(ReleaseJobTest, ATombstoneIsLeftOnlyIfAWriteCouldReviveTheLock) {
  hold();
  EXPECT_EQ(make(removal()), "release: made");
  EXPECT_EQ(asked[0].request.proposal, 5'000'000);
  EXPECT_FALSE(lock->known);
  hold();
  lock->known->stray = true;
  EXPECT_EQ(make(removal(), true), "release+tombstone: made");
  EXPECT_EQ(value_on(0).kind, Kind::released);
  EXPECT_EQ(value_on(0).text, "");
  EXPECT_EQ(value_on(0).changes, 2U);
  hold();
  lock->forget();
  EXPECT_EQ(make(removal()), "promise release+tombstone: made");
  hold(30s);
  EXPECT_EQ(make(removal()), "release: made");
}

TEST_F(ReleaseJobTest, OnlyTheFirstTryKeepsTheLockForASuccessor) {
  for (const bool has_successor : {true, false}) {
    hold();
    promise("012");
    Change change = removal();
    change.has_successor = has_successor;
    EXPECT_EQ(make(change), "release promise release+tombstone: made");
    EXPECT_EQ(asked[0].request.hand_over, has_successor ? core::HandOver::nobody : core::HandOver::ours);
    EXPECT_EQ(asked[2].request.hand_over, core::HandOver::ours);
  }
}

TEST_F(ReleaseJobTest, AReleaseThatNeedsAPromiseKeepsTheLockForNobody) {  // L8
  store("012", kSeen, Value{.text = "a"});
  Change change = removal();
  change.has_successor = true;
  EXPECT_EQ(make(change), "promise release+tombstone: made");
  EXPECT_EQ(asked[1].request.hand_over, core::HandOver::ours);
}

TEST_F(ReleaseJobTest, AMajorityWithoutAllKeysCountsOnlyWhileItWouldRememberAnotherRelease) {
  for (const auto& [delay, expected] :
       {std::pair{29'699ms, "release: made"}, {29'700ms, "release: NOQUORUM"}}) {
    hold(30s);
    wipe("1");
    down("2");
    before(1, [this, delay = delay] { stall(delay); });
    EXPECT_EQ(make(removal()), expected);
  }
}

TEST_F(ReleaseJobTest, ALockWithoutKeysWasNotHeldUnlessTheyMayHaveExpiredDuringTheRelease) {
  for (const auto& [delay, expected] : {std::pair{50ms, "release: refused"}, {200ms, "release: made"}}) {
    hold(99ms);
    before(1, [this, delay = delay] { stall(delay), wipe("012"), down("2"); });
    EXPECT_EQ(make(removal()), expected);
  }
  EXPECT_EQ(make(removal()), "promise: refused");
}

TEST_F(ReleaseJobTest, AnInterruptedReleaseThatHasDeletedKeysIsFinished) {
  interrupt();
  EXPECT_EQ(make(removal()), "release promise release+tombstone: made");
  EXPECT_EQ(keys_of(token), 1);
  EXPECT_EQ(value_on(1).changes, 2U);
  interrupt();
  before(2, [this] { stall(29'700ms); });
  EXPECT_EQ(make(removal()), "release promise: NOQUORUM");
}

TEST_F(ReleaseJobTest, OfTwoReleasesOnlyOneIsReportedButTheRemovalOfLeftoversIsNone) {
  for (const std::string text : {"", "leftover"}) {
    interrupt();
    store("1", kRivalsWrite, text.empty() ? changed(value_on(1), Kind::released, "") : leftover());
    make(removal());
    EXPECT_EQ(result, text.empty() ? "refused" : "made");
    EXPECT_EQ(value_on(0).text, "");
  }
  hold();
  store("012", kRivalsWrite, leftover());
  hung = of("2");
  lock->known->touched = {};
  make(removal());
  EXPECT_EQ(result, "made") << "the silent node may have deleted the key";
  interrupt();
  store("012", kRivalsWrite, leftover());
  down("0");
  make(removal());
  EXPECT_EQ(result, "refused");
  EXPECT_EQ(value_on(1).text, "leftover");
}

TEST_F(ReleaseJobTest, ItsTombstoneLeavesOutAnUpdateThatNoMajorityCanHave) {  // A2
  hold();
  const Value update = changed(value_on(2), Kind::stored, "b");
  promise("12");
  before(2, [&] { delete_keys("1"), store("2", kRivalsWrite, update); });
  make(removal());
  EXPECT_EQ(result, "made");
  EXPECT_FALSE(value_on(2).has(update.id()));
}

TEST_F(ReleaseJobTest, ARefusalBySettlingNodesIsInDoubtWhileAnotherNodeMayDeleteTheKey) {  // V4
  for (const Cause cause : {Cause::disconnected, Cause::not_connected}) {
    hold();
    set_keys("2", kRival);
    settling = of("2");
    down("1", cause);
    wipe("0");
    make(removal());
    EXPECT_EQ(result, "refused");
    EXPECT_EQ(outcome.doubt.starts_with("NOQUORUM"), cause == Cause::disconnected);
  }
}

TEST_F(ReleaseJobTest, ItIsRefusedIfSettlingNodesShowThatTheAgentRememberedAnOutdatedLock) {
  const struct {
    Event event;
    bool is_lease;
    const char* expected;
  } rows[] = {
      {[] {}, false, "refused"},
      {[] {}, true, "NOQUORUM"},
      {[this] { lock->forget(); }, false, "NOQUORUM"},
      {[this] { set_keys("0", token); }, false, "NOQUORUM"},
      {[this] { wipe("01"); }, false, "NOQUORUM"},
      {[this] { settling = {}, down("12"); }, false, "NOQUORUM"},
      {[this] { settling = of("0"), promise("12"), before(2, [this] { down("12"); }); }, false, "NOQUORUM"}};
  for (const auto& row : rows) {
    hold();
    set_keys("012", kRival);
    settling = of("01");
    row.event();
    make(removal(), row.is_lease);
    EXPECT_EQ(result, row.expected) << &row - rows;
  }
}

TEST_F(ReleaseJobTest, AKeyThatAPromiseProtectsIsRemovedOnceAMajorityHasAcceptedTheRelease) {
  const std::pair<const char*, const char*> rows[] = {
      {"0", "release remove@0"}, {"2", "release remove@2"}, {"02", "release"}};
  for (const auto& [refusing, expected] : rows) {
    hold();
    promise(refusing);
    release_in_background(of("012"));
    EXPECT_EQ(rounds(), expected);
    EXPECT_EQ(keys_of(token), of(refusing).count() == 1 ? 0 : 2);
  }
  hold();
  promise("2");
  down("2");
  release_in_background(of("012"));
  down("");
  EXPECT_EQ(rounds_in(10ms), "release ... release+tombstone@2 remove@2");
}

TEST_F(ReleaseJobTest, ANodeThatMayHaveTheKeyIsAskedAgainLessAndLessOftenForMaxTtl) {  // L3
  hold();
  down("012");
  release_in_background(of("12"));
  rounds_in(40s);
  Pauses doubling{10, 20, 40, 80, 160, 320, 640};
  doubling.resize(36, 1000);
  EXPECT_EQ(pauses(), doubling);
  EXPECT_EQ(asked.back().name, "release+tombstone@12");
}

TEST_F(ReleaseJobTest, ANodeIsAskedAgainAfterAnErrorButNotAfterATimeout) {
  hold();
  on_reply = [](int node, auto& reply) {
    if (node == 1) reply = {{core::ReplyKind::failed, Cause::wrong_type}};
  };
  hung = of("2");
  release_in_background(of("012"));
  time_out(2);
  EXPECT_EQ(rounds_in(10ms), "release ... release+tombstone@1");
}

TEST_F(ReleaseJobTest, AStoppedRemovalSendsNothingMore) {
  hold();
  down("12");
  hung = of("2");
  release_in_background(of("012"));
  run(first, [this] { removing->stop(); });
  hung = {};
  EXPECT_EQ(rounds_in(100ms), "release");
  hold();
  down("2");
  hung = of("2");
  release_in_background(of("012"));
  run(first, [this] { removing->stop(); });
  hung = {};
  EXPECT_EQ(rounds_in(100ms), "release");
}

TEST_F(ReleaseJobTest, APromiseShowsThatNoOtherReleaseWasForgotten) {
  hold();
  lock->forget();
  before(2, [this] { wipe("1"), down("2"); });
  EXPECT_EQ(make(removal()), "promise release+tombstone: made");
}

}  // namespace
}  // namespace redlock::keeper
