// Tests what a read reports, and how it makes sure that no later read contradicts it.
#include <gtest/gtest.h>

#include <array>
#include <functional>
#include <string>
#include <utility>

#include "lock/core/messages/holder_note.h"
#include "tests/agent/keeper/jobs/job_driver.h"

namespace redlock::keeper {
namespace {

class ReadJobTest : public JobDriver {
 protected:
  std::string read() {
    start<ReadJob>();
    return finish();
  }
  // The modelled nodes store no notes.
  void show(const std::function<void(int node, core::Found&)>& edit) {
    on_reply = [edit](int node, record::ValueResult& reply) {
      auto found = core::read_found(reply.text);
      if (!found) return;
      edit(node, *found);
      reply.text = core::found_text(*found);
    };
  }

  const Value short_lock{.slack = 100ms, .changes = 1, .ids = {3}, .text = "a"};
  const Value long_lock{.rest = 1h, .changes = 1, .ids = {3}, .text = "a"};
};

TEST_F(ReadJobTest, ALockIsFreeAfterOneQuickReadOrTwoSlowOnes) {
  each_round = [this] { stall(9999us); };
  EXPECT_EQ(read(), "read: free");
  EXPECT_EQ(seen.state, KeyState{KeyState::Kind::missing});
  each_round = [this] { stall(10ms); };
  EXPECT_EQ(read(), "read ... read: free");
}

TEST_F(ReadJobTest, ItReportsTheRecordAndTheTtlOfAMajority) {
  store("0", kSeen, short_lock, 9s);
  store("12", kSeen, short_lock, 5s);
  show([](int node, core::Found& found) { found.waiting = node == 0 ? 4 : 2; });
  EXPECT_EQ(read(), "read: held");
  EXPECT_EQ(seen.state, (KeyState{KeyState::Kind::held, token, "a", 4900ms, 3}));
  EXPECT_EQ(seen.key_ttl, 5s);
  EXPECT_EQ(seen.waiting, 4U);
}

TEST_F(ReadJobTest, AStoredLongLockHasItsShortestTtl) {
  store("0", kSeen, long_lock, 24s);
  store("12", kSeen, long_lock, -5s);
  EXPECT_EQ(read(), "read: held");
  EXPECT_EQ(seen.state.left, 1h - 5s);
}

TEST_F(ReadJobTest, ALockWithoutARecordHasNoValueAndLosesOnlyTheDrift) {
  for (const auto& [ttl, left] : {std::pair{10'000ms, 9900ms}, {1ms, 1ms}}) {
    set_keys("012", kRival, ttl);
    read();
    EXPECT_EQ(seen.state, (KeyState{KeyState::Kind::held, kRival, {}, left}));
  }
}

TEST_F(ReadJobTest, TheNoteHasTheValueOnlyIfTheRecordSaysSo) {
  show([](int /*node*/, core::Found& found) {
    found.note = core::holder_text("1\nhost\nprogram", 1s, "", "old");
  });
  set_keys("012", token);
  read();
  EXPECT_EQ(seen.state.value, std::nullopt) << "a leader's lock looks like this";
  EXPECT_FALSE(seen.state.noted);
  using Kind = Value::Kind;
  for (const auto& [kind, value] :
       {std::pair{Kind::noted, "old"}, {Kind::stored, "a"}, {Kind::lease, "none"}}) {
    store("012", kSeen, {.kind = kind, .text = "a"});
    read();
    EXPECT_EQ(seen.state.value.value_or("none"), value);
    EXPECT_EQ(seen.state.noted, kind == Kind::noted);
  }
}

TEST_F(ReadJobTest, TheNoteIsThatOfTheNewestRecordOrElseTheLongest) {
  const struct {
    const char* newest;
    std::array<const char*, kNodes> notes;
    const char* expected;
  } rows[] = {{"1", {"older", "new", ""}, "new"},
              {"1", {"older", "", ""}, "older"},
              {"0", {"new", "old", ""}, "new"},
              {"0", {"", "older", ""}, "older"}};
  for (const auto& row : rows) {
    store("012", kSeen, short_lock);
    store(row.newest, {{}, 4}, short_lock);
    show([&](int node, core::Found& found) { found.note = row.notes.at(static_cast<std::size_t>(node)); });
    read();
    EXPECT_EQ(seen.note, row.expected);
  }
}

TEST_F(ReadJobTest, ALockThatIsOnlyKeptForAPollerIsFree) {
  token = core::for_poller(token);
  set_keys("012", token);
  EXPECT_EQ(read(), "read: free");
  EXPECT_TRUE(seen.state.is_reserved);
  store("012", kSeen, short_lock);
  EXPECT_EQ(read(), "read: held");
}

TEST_F(ReadJobTest, AMarkerShowsACounterUnlessAClientHasStoredAValue) {
  nodes[0].data.counter_markers[kKey] = clock() + 1h;
  read();
  EXPECT_TRUE(seen.state.is_counter);
  set_keys("012", token);
  read();
  EXPECT_TRUE(seen.state.is_counter);
  store("012", kSeen, short_lock);
  read();
  EXPECT_FALSE(seen.state.is_counter);
}

TEST_F(ReadJobTest, ACorruptRecordIsAnError) {
  store("012", kSeen, short_lock);
  record_on(0).body = "?";
  EXPECT_EQ(read(), "read: ERR");
}

TEST_F(ReadJobTest, TheNewestRecordIsReportedOnlyOnceAMajorityHasItForGood) {  // A2
  store("012", kTaken, short_lock);
  EXPECT_EQ(read(), "read write: held");
  EXPECT_EQ(record_on(2).version, kSeen);
  store("1", kRivalsWrite, changed(short_lock), 20s);
  EXPECT_EQ(read(), "read write: held");
  EXPECT_EQ(seen.state.value, "b");
  EXPECT_EQ(record_on(2).version, kRivalsWrite);
  EXPECT_EQ(ttl_on(2), 20'001);
}

TEST_F(ReadJobTest, ANodeThatHasMissedAnExtensionDoesNotLowerTheTtl) {  // A1
  store("012", kSeen, short_lock, 1s);
  store("12", kRivalsWrite, changed(short_lock), 20s);
  down("2");
  EXPECT_EQ(read(), "read write: held");
  EXPECT_EQ(seen.state.left, short_lock.left(20s));
}

TEST_F(ReadJobTest, ItInterruptsAnotherEpochOnlyAfterTwoRetries) {
  store("012", kTaken, short_lock);
  promise("012");
  EXPECT_EQ(read(), "read write ... read write ... read write promise promise write ... read: held");
}

TEST_F(ReadJobTest, ItTakesNoEpochIfKeysMerelyDisappear) {
  for (const std::size_t round : {1U, 3U, 5U}) {
    before(round, [this] { store("012", kTaken, short_lock); });
    before(round + 1, [this] { wipe("012"); });
  }
  EXPECT_EQ(read(), "read write ... read write ... read write ... read: free");
}

TEST_F(ReadJobTest, AStoredLongLockGetsItsFullTtlFirstButItsTakerHasTimeForThat) {
  for (const core::Version version : {kSeen, kTaken}) {
    store("012", version, long_lock, 30s);
    set_keys("012", token, 30s);
    EXPECT_EQ(read(), std::string(version == kTaken ? "read ... read ... " : "") +
                          "read promise write ... read: held");
    EXPECT_EQ(pauses().back(), version == kTaken ? 4 : 1);
    EXPECT_GT(ttl_on(0), 3'600'000);
    reset();
  }
}

TEST_F(ReadJobTest, TheLastWriterSetsTheKeyThatAnUndecidedReadMissesAtEveryOtherTry) {
  hold();
  wipe("1");
  down("2");
  EXPECT_EQ(read(), "read write write+keys ... read: held");
  hold();
  wipe("1");
  down("2");
  before(2, [this] { down("12"); });
  before(3, [this] { down("2"); });
  EXPECT_EQ(read(), "read write ... read ... read write write+keys ... read: held");
}

TEST_F(ReadJobTest, TheAgentForgetsItsWriteOnlyIfTheNodesShowALaterOne) {
  hold();
  EXPECT_EQ(read(), "read: held");
  EXPECT_TRUE(lock->known);
  store("012", kRivalsWrite, changed(value_on(0)));
  lock->known->confirmed = false;
  read();
  lock->known.value().confirmed = true;
  read();
  EXPECT_FALSE(lock->known);
}

TEST_F(ReadJobTest, TheAgentForgetsALockThatIsGone) {
  hold();
  wipe("012");
  EXPECT_EQ(read(), "read: free");
  EXPECT_FALSE(lock->known);
}

TEST_F(ReadJobTest, SpreadingARecordKeepsTheNameOfItsHolder) {
  hold();
  store("0", kRivalsWrite, changed(value_on(0)));
  down("2");
  const std::string holder = core::holder_identity("web", "shop", 7);
  on_reply = [&](int /*node*/, record::ValueResult& reply) {
    if (reply.reply.kind == core::ReplyKind::held) reply.text += core::holder_text(holder, 1s, "");
  };
  read();
  EXPECT_NE(asked.at(1).texts.note.find(holder), std::string::npos);
}

}  // namespace
}  // namespace redlock::keeper
