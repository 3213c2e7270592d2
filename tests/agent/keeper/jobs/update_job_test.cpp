// Tests that a change of a lock's value or TTL is made at most once, and that its result is true.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "tests/agent/keeper/jobs/job_driver.h"

namespace redlock::keeper {
namespace {

class UpdateJobTest : public JobDriver {
 protected:
  using Kind = Value::Kind;

  // The agent has not written this lock.
  void hold_elsewhere(Millis ttl = 10s) {
    hold(ttl);
    lock->forget();
  }
  void near_the_end_of_the_lease(Micros left) {
    stall(core::remaining(lock->known->valid_until, first.host.now()) - left);
  }
};

TEST_F(UpdateJobTest, TheLastWriterSetsTheTtlAndItsLeaseInOneRound) {
  for (const auto& [ttl, lease] : {std::pair{19'800ms, 19'850}, {990ms, 1040}}) {
    hold();
    pass(1s);
    EXPECT_EQ(make(extension(ttl, "b")), "write: made");
    EXPECT_EQ(ttl_on(0), (ttl + ttl / 99 + 53ms).count());
    EXPECT_EQ(value_on(0).text, "b");
    EXPECT_EQ(value_on(0).changes, 2U);
    EXPECT_EQ(millis_until(outcome.valid_until), lease);
    const LastWrite& known = lock->known.value();
    EXPECT_EQ(known.affirmed, first.host.now());
    EXPECT_TRUE(known.confirmed);
    EXPECT_FALSE(known.shortens);
  }
}

TEST_F(UpdateJobTest, AFailedShorteningStillShortensTheLeaseAndIsNotRepeatedAsOne) {
  hold();
  down("01");
  EXPECT_EQ(make(extension(990ms)), "write: NOQUORUM");
  EXPECT_EQ(millis_until(lock->known.value().valid_until), 1040);
  EXPECT_FALSE(lock->known->confirmed);
  EXPECT_FALSE(lock->known->shortens);
}

TEST_F(UpdateJobTest, ANewValueMayKeepTheTtl) {
  for (const Millis ttl : {10s, 30s}) {
    hold(ttl);
    pass(1s);
    const auto left = ttl_on(0);
    Change change = extension(1ms, "b");
    change.keeps_ttl = true;
    EXPECT_EQ(make(change), "write: made");
    EXPECT_FALSE(asked[0].request.shortens);
    EXPECT_EQ(ttl_on(0), left);
  }
}

TEST_F(UpdateJobTest, TheRecordShowsWhetherTheValueHasEverChanged) {
  hold();
  for (const auto& [value, is_first] : {std::pair{"a", true}, {"a", true}, {"b", false}, {"b", false}}) {
    Change change = extension(10s, value);
    change.change = value_on(0).id();
    make(change);
    EXPECT_EQ(value_on(0).has_first_value(), is_first);
  }
  hold();
  Change unchecked = extension();
  unchecked.change.reset();
  make(unchecked);
  EXPECT_FALSE(value_on(0).has_first_value());
}

TEST_F(UpdateJobTest, ALockWithoutARecordGetsOneAndALeaseGetsExactlyItsTtl) {
  const Change change{
      .kind = Change::Kind::extend, .name = "n", .value = "note", .ttl = 1980ms, .token = token};
  set_keys("012", token, 1s);
  EXPECT_EQ(make(change, true), "promise write: made");
  EXPECT_EQ(value_on(0), (Value{.kind = Kind::lease, .since = 5s, .text = "note"}));
  EXPECT_EQ(ttl_on(0), 1980);
  EXPECT_FALSE(asked[1].request.shortens);
}

TEST_F(UpdateJobTest, ANotedLockKeepsItsValueInTheNote) {
  store("012", kSeen, {.kind = Kind::noted});
  set_keys("012", token, 1s);
  EXPECT_EQ(make({.kind = Change::Kind::extend, .name = "n", .value = "a", .ttl = 1980ms, .token = token}),
            "promise write: made");
  EXPECT_EQ(value_on(0).kind, Kind::noted);
  EXPECT_EQ(value_on(0).text, "");
  EXPECT_EQ(ttl_on(0), 2053);
}

TEST_F(UpdateJobTest, OnlyAChangeThatChecksNothingBuildsOnAnUnconfirmedWrite) {
  for (const bool checks : {true, false}) {
    hold();
    lock->known->confirmed = false;
    Change change = extension();
    if (!checks) change.change.reset();
    EXPECT_EQ(make(change), checks ? "promise write: made" : "write: made");
  }
}

TEST_F(UpdateJobTest, AChangeOfAnotherVersionIsRefusedOnlyOnceAMajorityHasTheNewest) {
  hold_elsewhere();
  store("0", {{}, 9}, changed(value_on(0)), 5s);
  EXPECT_EQ(make(extension()), "promise write: refused");
  EXPECT_EQ(value_on(2).text, "b");
  EXPECT_EQ(asked[1].request.ttl, 5001ms);
  EXPECT_EQ(make(extension()), "promise write: refused");
  EXPECT_EQ(asked[0].request.version.epoch.round, 2U);
}

TEST_F(UpdateJobTest, OnlyAWrongGuessOfTheEpochIsCorrectedWithoutAPause) {
  hold_elsewhere();
  promise("012", 5);
  EXPECT_EQ(make(extension()), "promise promise write: made");
  hold_elsewhere();
  promise("012", 1);
  EXPECT_EQ(make(extension()), "promise ... promise write: made");
  hold_elsewhere();
  promise("012", 5);
  before(2, [this] { promise("012", 9); });
  EXPECT_EQ(make(extension()), "promise promise ... promise write: made");
  hold();
  down("012", Cause::unverified);
  before(2, [this] { down(""), promise("012"); });
  before(3, [this] { promise("012", 9); });
  EXPECT_EQ(make(extension()), "write ... promise promise ... promise write: made");
  hold_elsewhere();
  promise("012", 1);
  before(2, [this] { promise("012", 2); });
  before(3, [this] { promise("012", 9); });
  before(4, [this] { promise("012", 19); });
  EXPECT_EQ(make(extension()), "promise ... promise ... promise promise ... promise write: made");
}

TEST_F(UpdateJobTest, AChangeThatAReleaseHasBuiltOnWasMade) {
  hold();
  promise("12");
  before(2, [this] {
    Value tombstone = value_on(0);
    tombstone.kind = Value::Kind::released;
    store("012", kRivalsWrite, tombstone);
  });
  EXPECT_EQ(make(extension(10s, "b")), "write promise: made");
}

TEST_F(UpdateJobTest, AChangeInDoubtAsksAgainWhileAnotherAgentHasALaterEpoch) {
  hold();
  promise("12");
  before(2, [this] { delete_keys("012"), promise("0", 9); });
  EXPECT_EQ(make(extension(10s, "b")), "write promise ... promise: refused");
}

TEST_F(UpdateJobTest, AnInterruptedChangeIsMadeOnce) {
  for (const char* refusing : {"01", "12"}) {
    hold();
    promise(refusing);
    EXPECT_EQ(make(extension(10s, "b")), "write promise write: made");
    EXPECT_EQ(value_on(1).changes, 2U);
    EXPECT_EQ(value_on(1).text, "b");
  }
}

TEST_F(UpdateJobTest, AChangeThatIsInterruptedAgainPauses) {
  hold();
  promise("012");
  before(3, [this] { promise("012", 9); });
  EXPECT_EQ(make(extension()), "write promise write ... promise write: made");
  hold();
  down("012", Cause::unverified);
  before(2, [this] { down(""); });
  before(3, [this] { promise("012"); });
  EXPECT_EQ(make(extension()), "write ... promise write ... promise write: made");
}

TEST_F(UpdateJobTest, AChangeThatAnotherAgentHasCompletedIsMadeEvenIfItSeemedRefused) {
  hold();
  store("01", kRivalsWrite, changed(value_on(0)));
  before(3, [this] { store("012", {{9, 0, 0}, 4}, changed(value_on(2))); });
  EXPECT_EQ(make(extension()), "write promise write ... promise write: made");
}

TEST_F(UpdateJobTest, AChangeIsInDoubtIfTheRecordMayHaveForgottenIt) {  // A3
  for (const std::uint64_t others : {15U, 16U}) {
    hold();
    Value value = value_on(0);
    value.changes = 2;
    for (std::uint64_t agent = 1; agent <= others; ++agent) value.add(agent << 32U);
    store("012", kRivalsWrite, value);
    EXPECT_EQ(make(extension()), others == 16 ? "write promise: ERR" : "write promise write: refused");
    EXPECT_EQ(lock->known.has_value(), others != 16);
  }
}

TEST_F(UpdateJobTest, AChangeIsInDoubtOnceItsRecordsMayHaveExpired) {  // A3
  hold(30s);
  promise("012");
  first.host.jitter = 0;
  before(2, [this] { stall(20s); });
  before(3, [this] { promise("012", 9), stall(9700ms); });
  EXPECT_EQ(make(extension(30s)), "write promise ... write ... promise: ERR");
}

TEST_F(UpdateJobTest, ALockThatIsAboutToExpireIsLeftToExpire) {
  const struct {
    Micros round_trip;
    Micros left;
    bool is_made;
  } rows[] = {{0ms, 1001us, true}, {0ms, 1000us, false}, {100ms, 25'001us, true}, {100ms, 25ms, false}};
  for (const auto& row : rows) {
    hold(99ms);
    first.keeper->nodes.sample(row.round_trip);
    near_the_end_of_the_lease(row.left);
    make(extension());
    EXPECT_EQ(asked.at(0).name, row.is_made ? "write" : "promise");
  }
  hold(99ms);
  lock->forget();
  set_keys("012", token, 3ms);
  before(2, [this] {
    EXPECT_FALSE(lock->known);
    delete_keys("012");
  });
  EXPECT_EQ(make(extension()), "promise ... promise: refused");
}

TEST_F(UpdateJobTest, LeasesAndChangesUnderWayAreWrittenUntilTheEnd) {
  hold();
  near_the_end_of_the_lease(1ms);
  EXPECT_EQ(make(extension(), true), "write: made");
  hold();
  promise("012");
  set_keys("012", token, 3ms);
  EXPECT_EQ(make(extension()), "write promise write: made");
}

TEST_F(UpdateJobTest, TheLastWriterSetsTheKeysThatItsMajorityLacks) {
  hold();
  wipe("2");
  down("1");
  EXPECT_EQ(make(extension()), "write write+keys: made");
  hold();
  wipe("1");
  down("2");
  before(2, [this] { set_keys("1", kRival); });
  before(3, [this] { wipe("1"); });
  EXPECT_EQ(make(extension()), "write write+keys ... write+keys: made");
}

TEST_F(UpdateJobTest, WithoutALeaseNoKeyIsSet) {
  hold(30s);
  wipe("1");
  down("2");
  before(1, [this] { stall(29'699ms); });
  before(2, [this] { down(""); });
  EXPECT_EQ(make(extension(30s)), "write ... promise write: made");
  EXPECT_EQ(keys_of(token), 2);
}

TEST_F(UpdateJobTest, AfterAPauseOfTheClockTheLastWriteIsNotTrusted) {
  hold();
  before(1, [this] { lock->forget(); });
  EXPECT_EQ(make(extension()), "write: NOQUORUM");
  hold();
  set_keys("1", kRival);
  down("2");
  start<UpdateJob>(extension(), false);
  lock->forget();
  down("");
  EXPECT_EQ(finish(), "write write+keys ... promise write: made");
}

TEST_F(UpdateJobTest, ALockThatHadEndedRefusesTheChange) {
  hold();
  wipe("012");
  EXPECT_EQ(make(extension()), "write: refused");
  EXPECT_FALSE(lock->known);
  EXPECT_EQ(make(extension()), "promise: refused");
}

TEST_F(UpdateJobTest, AChangeThatMayHaveBeenSeenBeforeTheLockEndedIsInDoubt) {  // A3
  hold();
  promise("12");
  before(2, [this] { store("012", kRivalsWrite, value_on(0)), delete_keys("012"); });
  EXPECT_EQ(make(extension()), "write promise: ERR");
}

TEST_F(UpdateJobTest, AfterASlowShorteningOnlyAPromiseShowsThatTheLockHadEndedBefore) {
  for (const auto& [age, expected] :
       {std::pair{0ms, "write ... promise: refused"}, {1ms, "write: refused"}}) {
    hold(9900ms);
    pass(age);
    wipe("12");
    before(1, [this] { stall(25ms); });
    EXPECT_EQ(make(extension(9899ms)), expected) << "1 ms less is only rounding";
  }
}

TEST_F(UpdateJobTest, AChangeThatWasSentTwiceIsRecognizedByItsFirstCopy) {
  hold();
  promise("01");
  Value first_copy;
  before(2, [&] { first_copy = value_on(2); });
  before(3, [&] { store("012", {{9, 0, 0}, 4}, changed(first_copy)); });
  EXPECT_EQ(make(extension()), "write promise write ... promise write: made");
}

TEST_F(UpdateJobTest, AChangeOfWhichAnyCopyShortenedTheLockMayHaveMadeItALeftover) {  // A3
  for (const Millis ttl : {5s, 20s}) {
    hold();
    promise("012");
    before(2, [this] { set_keys("012", token, 1s); });
    before(3, [this] { store("012", {{9, 0, 0}, 4}, {.kind = Kind::released, .text = "leftover"}); });
    make(extension(ttl));
    EXPECT_EQ(result, ttl == 5s ? "ERR" : "refused");
  }
}

TEST_F(UpdateJobTest, AChangeInDoubtAsksAgainAtMostEightTimes) {
  hold();
  first.host.jitter = 0;
  promise("12");
  std::uint32_t round = 100;
  before(2, [&] {
    delete_keys("012");
    each_round = [&] { promise("0", round += 10); };
  });
  make(extension(10s, "b"));
  EXPECT_EQ(result, "ERR");
  EXPECT_EQ(asked.size(), 10U);
}

}  // namespace
}  // namespace redlock::keeper
