// Tests when a take wins, and how the keys of one that fails are withdrawn.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>

#include "tests/agent/keeper/jobs/job_driver.h"
#include "tests/support/mentions.h"

namespace redlock::keeper {
namespace {

class AcquireJobTest : public JobDriver {
 protected:
  // The take gets one vote and one refusal, and may have a vote that the agent has not heard.
  void split_in_doubt() {
    reset();
    set_keys("1", kRival);
    down("2", Cause::disconnected);
  }
  // A read has found the take on nodes 0 and 2.
  void raise_version() {
    down("");
    store("02", kSeen, value_on(0), Millis{ttl_on(0)});
  }
  void split() {
    set_keys("0", kRival);
    set_keys("1", kThird);
  }
  void answer_late(int node, Millis delay) {
    on_reply = [=, this](int from, auto& /*reply*/) {
      if (from != node) return;
      stall(delay);
      on_reply = nullptr;
    };
  }
  [[nodiscard]] auto takes() const { return std::ranges::count(asked, "take", &Asked::name); }
};

TEST_F(AcquireJobTest, AFreeLockIsTakenInOneRoundAndItsLeaseCountsFromTheRequest) {  // A1, S2
  answer_late(1, 20ms);
  const Instant sent = first.host.now();
  const Millis began = clock();
  EXPECT_EQ(acquire(9900ms), "take: made");
  EXPECT_EQ(asked[0].request.ttl, 10'053ms);
  EXPECT_EQ(asked[0].request.sets_until, began + 9850ms);
  EXPECT_EQ(value_on(0), (Value{Value::Kind::stored, 0ms, 153ms, 5s, 1, {outcome.change}, "a"}));
  EXPECT_EQ(outcome.valid_until, sent + 9'950'470us);
  const LastWrite& known = lock->known.value();
  EXPECT_EQ(known.affirmed, sent);
  EXPECT_EQ(known.key_end, sent + 10'053ms);
  EXPECT_TRUE(known.confirmed);
  EXPECT_FALSE(known.stray);
}

TEST_F(AcquireJobTest, NodesThatRefusedAWinningTakeAreRememberedAsLacking) {
  for (const char* node : {"0", "2"}) {
    reset();
    set_keys(node, kRival);
    EXPECT_EQ(acquire(), "take: made");
    EXPECT_EQ(lock->known.value().lacking, of(node));
  }
  reset();
  down("0");
  acquire();
  EXPECT_EQ(lock->known.value().touched, of("12"));
}

TEST_F(AcquireJobTest, ARefusedTakeIsWithdrawnOnlyWhereItSetAKeyAndHandsOverNothing) {
  for (const auto& [holders, expected] : {std::pair{"12", "take withdraw@0: refused"},
                                          {"01", "take withdraw@2: refused"},
                                          {"012", "take: refused"}}) {
    reset();
    set_keys(holders, kRival);
    EXPECT_EQ(acquire(), expected);
    EXPECT_TRUE(outcome.contested);
    EXPECT_EQ(keys_of(token), 0);
    EXPECT_TRUE(asked.size() == 1 || asked[1].request.hand_over == core::HandOver::nobody);
  }
}

TEST_F(AcquireJobTest, ANodeWhoseConnectionBrokeGetsATombstone) {
  set_keys("01", kRival);
  down("2", Cause::disconnected);
  EXPECT_EQ(acquire(), "take withdraw+tombstone@2: refused");
}

TEST_F(AcquireJobTest, ANodeThatTimesOutGetsOneWithdrawalBehindTheTake) {
  set_keys("01", kRival);
  hung = of("2");
  EXPECT_EQ(acquire(), "take: refused");
  time_out(2);
  EXPECT_EQ(first.host.outstanding(core::node_at(2)), 2U);
  hung = {};
  EXPECT_EQ(rounds_in(1ms), "withdraw@2");
}

TEST_F(AcquireJobTest, ATakeWithoutAQuorumIsWithdrawn) {
  down("12");
  EXPECT_EQ(acquire(), "take withdraw@0: NOQUORUM");
  down("12", Cause::disconnected);
  EXPECT_EQ(acquire(), "take withdraw+tombstone: NOQUORUM");
  EXPECT_EQ(asked[1].request.hand_over, core::HandOver::nobody);
  EXPECT_EQ(keys_of(token), 0);
}

TEST_F(AcquireJobTest, OnlyATokenThatBlocksFourAttemptsInARowCountsAsAHolder) {
  set_keys("0", kRival);
  down("1");
  EXPECT_TRUE(acquire().ends_with(": refused"));
  EXPECT_EQ(takes(), 4);
  before(5, [this] { set_keys("0", {9, 9}); });
  EXPECT_TRUE(acquire().ends_with(": refused"));
  EXPECT_EQ(takes(), 6);
  split();
  down("");
  before(3, [this] { set_keys("0", {9, 9}), set_keys("1", kRival); });
  before(5, [this] { set_keys("0", kThird); });
  before(7, [this] { down("0"); });
  EXPECT_TRUE(acquire().ends_with(": refused"));
  EXPECT_EQ(takes(), 4);
}

TEST_F(AcquireJobTest, KeysThatCannotHaveAMajorityAreAwaitedForASecondAndThenAnError) {  // A3
  split();
  const Micros began = now();
  EXPECT_TRUE(acquire().ends_with(": NOQUORUM"));
  EXPECT_GE(now() - began, 1s);
  EXPECT_EQ(keys_of(token), 0);
  set_keys("1", kThird, 900ms);
  EXPECT_TRUE(acquire().ends_with(": made"));
}

TEST_F(AcquireJobTest, TheErrorForKeysWithoutAMajoritySaysThatTheLockIsFree) {
  split();
  const auto refused = KeeperDriver::make(first, {Change::Kind::take, "n", "a", 10s});
  ASSERT_FALSE(refused);
  EXPECT_TRUE(test::mentions(refused.error(), {"NOQUORUM", "'n'", "free", "expire"}));
}

TEST_F(AcquireJobTest, ATakeThatCouldStillBeWithdrawnIsMadeFirmBeforeItCausesARefusal) {  // A2
  const auto rival_takes = [this](Token rival) {
    token = rival;
    store("012", kTaken, {.text = "b"});
  };
  rival_takes(kRival);
  EXPECT_EQ(acquire(), "take read write: refused");
  EXPECT_EQ(nodes[0].data.values.at(kRival).record.version, kSeen);
  EXPECT_EQ(acquire(), "take: refused");
  rival_takes(kThird);
  before(2, [this] { wipe("012"); });
  EXPECT_EQ(acquire(), "take read ... take: made");
  EXPECT_EQ(acquire(), "take: refused") << "the agent has granted this one itself";
}

TEST_F(AcquireJobTest, ALockThatChangesHandsFasterThanItIsReadIsRefused) {
  for (const std::size_t round : {1U, 3U, 5U}) {
    before(round, [this] { token = kRival, store("012", kTaken, {.text = "b"}); });
    before(round + 1, [this] { wipe("012"); });
  }
  EXPECT_EQ(acquire(), "take read ... take read ... take: refused");
}

// Further takes would keep the holder's release waiting.
TEST_F(AcquireJobTest, ATakeRecognizesItsAgentsLockBesideARivalsKey) {  // A1
  for (const char* const rivals_node : {"0", "1"}) {
    hold();
    set_keys(rivals_node, kRival);
    down("2");
    before(2, [this] { down(""); });
    EXPECT_EQ(acquire(), "take write: refused") << rivals_node;
  }
}

TEST_F(AcquireJobTest, NodesThatRefuseWithoutAKeyShowNoHolder) {
  each_round = [this] { clock_ahead[0] = clock_ahead[1] += 1min; };
  before(11, [this] { each_round = nullptr; });
  EXPECT_TRUE(acquire().ends_with(": made"));
  EXPECT_GT(takes(), 4);
}

TEST_F(AcquireJobTest, AMajorityThatComesTooLateIsWithdrawnAndCountsAsNoObstacle) {
  split();
  before(7, [this] { wipe("1"), answer_late(2, 70ms); });
  EXPECT_TRUE(acquire(10ms).ends_with("take ... withdraw+tombstone ... take: made"));
}

TEST_F(AcquireJobTest, ACounterIsAnErrorUnlessAnotherClientHoldsItsLock) {
  for (auto& node : nodes) node.data.counter_markers[kKey] = clock() + 1h;
  EXPECT_EQ(acquire(), "take: ERR");
  set_keys("012", kRival);
  EXPECT_EQ(acquire(), "take: refused");
}

TEST_F(AcquireJobTest, ATakeThatMayHaveAMajorityIsRetriedOnlyOnceItsWithdrawalIsConfirmed) {
  split_in_doubt();
  before(2, [this] { down(""), wipe("1"); });
  EXPECT_EQ(acquire(), "take withdraw+tombstone ... take: made");
  EXPECT_NE(asked[0].request.token, outcome.token);
  split_in_doubt();
  before(2, [this] { down("012", Cause::unverified); });
  before(3, [this] { down(""), wipe("1"); });
  before(4, [this] { down("012", Cause::unverified); });
  before(5, [this] { down(""); });
  EXPECT_EQ(acquire(), "take withdraw+tombstone ... withdraw+tombstone ... take ... take: made");
}

TEST_F(AcquireJobTest, AWithdrawalProvesNothingOnceTheRecordsMayHaveExpired) {
  split_in_doubt();
  before(2, [this] { down(""), stall(29'700ms); });
  EXPECT_EQ(acquire(), "take withdraw+tombstone: NOQUORUM");
}

TEST_F(AcquireJobTest, ATakeThatAReadHasReportedIsCompleted) {  // A2
  split_in_doubt();
  before(2, [this] { raise_version(); });
  EXPECT_EQ(acquire(), "take withdraw+tombstone write+keys: made");
  EXPECT_EQ(asked[2].request.version, kSeen);
  EXPECT_TRUE(lock->known.value().stray);
  split_in_doubt();
  before(2, [this] { raise_version(); });
  EXPECT_EQ(acquire(30s), "take withdraw+tombstone write+keys: made");
}

TEST_F(AcquireJobTest, NoWithdrawalFollowsACompletedTake) {
  split_in_doubt();
  before(2, [this] { record_on(0).version = kSeen; });
  before(3, [this] { wipe("1"); });
  EXPECT_EQ(acquire(), "take withdraw+tombstone write+keys: made");
  lock->forget();
  EXPECT_EQ(rounds_in(100ms), "");
}

TEST_F(AcquireJobTest, ATakeThatAReadHasReportedIsNeverWithdrawnAgain) {
  const std::pair<Event, const char*> rows[] = {
      {[this] { down("2"); }, "take withdraw+tombstone write+keys ... write+keys: made"},
      {[this] { down("02"); }, "take withdraw+tombstone write+keys: NOQUORUM"},
      {[this] { wipe("0"), set_keys("0", kRival); }, "take withdraw+tombstone write+keys: NOQUORUM"}};
  for (const auto& [event, expected] : rows) {
    split_in_doubt();
    before(2, [this] { raise_version(); });
    before(3, event);
    before(4, [this] { down(""); });
    EXPECT_EQ(acquire(), expected);
  }
}

TEST_F(AcquireJobTest, ATakeThatAnotherAgentHasChangedIsGranted) {
  const auto change = [this] { down(""), store("02", kRivalsWrite, value_on(0), 10s); };
  split_in_doubt();
  before(2, change);
  EXPECT_EQ(acquire(), "take withdraw+tombstone promise promise write: made");
  split_in_doubt();
  before(2, [this] { raise_version(); });
  before(3, change);
  EXPECT_EQ(acquire(), "take withdraw+tombstone write+keys promise promise write: made");
}

TEST_F(AcquireJobTest, ARefusedWithdrawalIsAnErrorIfNoReadHasRaisedTheVersionOrItIsTooLate) {
  split_in_doubt();
  before(2, [this] { down(""), store("02", next_version(kSeen), value_on(0), 10s); });
  EXPECT_EQ(acquire(), "take withdraw+tombstone: NOQUORUM");
  split_in_doubt();
  before(2, [this] { raise_version(), stall(10'100ms); });
  EXPECT_EQ(acquire(), "take withdraw+tombstone: NOQUORUM");
}

TEST_F(AcquireJobTest, ATakeThatAnotherAgentHasWrittenIsGrantedIfItIsStillHeld) {
  const std::pair<Event, const char*> rows[] = {
      {[] {}, "take withdraw+tombstone promise promise write: made"},
      {[this] { delete_keys("02"); }, "take withdraw+tombstone promise promise: NOQUORUM"},
      {[this] { down("01"); }, "take withdraw+tombstone promise: NOQUORUM"}};
  for (const auto& [event, expected] : rows) {
    split_in_doubt();
    before(2, [this] { down(""), store("02", kRivalsWrite, value_on(0), 30s); });
    before(3, event);
    EXPECT_EQ(acquire(30s), expected);
    EXPECT_TRUE(result != "made" || outcome.change == value_on(0).id());
  }
}

TEST_F(AcquireJobTest, UnverifiedNodesGetTheSameTakeAgainUntilItsDeadline) {
  down("01", Cause::unverified);
  before(2, [this] { down("0"); });
  EXPECT_EQ(acquire(), "take ... take: made");
  EXPECT_EQ(asked[0].request.token, outcome.token);
  EXPECT_TRUE(lock->known.value().stray);
  EXPECT_EQ(lock->known.value().touched, of("012"));
  reset();
  down("01", Cause::unverified);
  before(1, [this] { stall(60ms); });
  before(2, [this] { down(""); });
  EXPECT_EQ(acquire(10ms), "take ... withdraw+tombstone: NOQUORUM");
}

TEST_F(AcquireJobTest, AFreshAttemptAfterARepeatedOneNeedsNoTombstone) {
  split();
  down("01", Cause::unverified);
  before(2, [this] { down(""); });
  before(4, [this] { wipe("01"); });
  EXPECT_EQ(acquire(), "take ... take withdraw+tombstone ... take: made");
  EXPECT_FALSE(lock->known.value().stray);
}

TEST_F(AcquireJobTest, ALockThatWasKeptForAPollerGetsTheTtlOfItsClient) {
  const Token kept = core::for_poller(kThird);
  set_keys("012", kept, 4s);
  EXPECT_EQ(acquire(99ms, kept), "take: made");
  EXPECT_EQ(outcome.token, kept);
  EXPECT_EQ(ttl_on(0), 153);
}

TEST_F(AcquireJobTest, AKeptLockThatIsLostIsHandedOverOnAllNodes) {
  set_keys("01", kRival);
  EXPECT_EQ(acquire(10s, core::for_poller(kThird)), "take withdraw+tombstone: refused");
  EXPECT_EQ(asked[1].request.hand_over, core::HandOver::ours);
}

}  // namespace
}  // namespace redlock::keeper
