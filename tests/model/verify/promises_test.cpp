// Hand-written requests, votes and reports to holders. The checker must report those that break a rule, and
// accept those that only just keep it. There are 3 nodes and the ttl is 10 s. So a lease may be valid until
// T0 + 9.898 s, where T0 is the time before the first request.
//
// A round is one request to every node. A heartbeat is the round with which a waiting client renews its queue
// entries.
#include "tests/support/verify/promises.h"

#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace redlock::verify {
namespace {

using namespace std::chrono_literals;
using Kind = Promises::Kind;

constexpr TokenId kToken{1, 7};
constexpr TrueTime kTtl = 9898ms;

class PromisesTest : public testing::Test {
 protected:
  bool send(Kind kind, std::uint64_t round, TrueTime at, const std::string& who = "p",
            TrueTime timeout = 50ms) {
    return promises_.sent(who, kToken, {kind, {1, 1, round}, {at, at + 100s}, 10s, timeout});
  }
  void votes(std::uint64_t round, int count, bool may_count = true) {
    for (int node = 0; node < count; ++node) promises_.voted(kToken, {1, 1, round}, node, may_count);
  }
  // The holder's two clocks differ by 100 s, so that a checker that confuses them fails.
  static Promises::Report report(TrueTime end, TrueTime read) {
    return {{end, end + 100s}, {read, read + 100s}, read, end + 5ms};
  }
  void grant(TrueTime at = 1s) {
    send(Kind::vote, 1, at);
    votes(1, 2);
    promises_.granted("p", kToken, report(at + kTtl, at + 1ms), 0us);
  }
  void expect(const std::string& only) {
    ASSERT_EQ(violations_.size(), only.empty() ? 0U : 1U) << (violations_.empty() ? "" : violations_.back());
    if (!only.empty()) {
      EXPECT_EQ(violations_[0].rfind(only, 0), 0U) << violations_[0];
    }
  }

  std::vector<std::string> violations_;
  Promises promises_{3, [this](std::string text) { violations_.push_back(std::move(text)); }};
};

TEST_F(PromisesTest, AGrantByAQuorumAtTheLatestEndIsFine) {
  grant();
  expect("");
}

// Two heartbeats, sent one second apart, get one vote each. The two votes are a quorum only until the end
// that the earlier heartbeat allows.
TEST_F(PromisesTest, VotesOfSeveralHeartbeatsCountTogetherUntilTheirOwnEnds) {
  send(Kind::heartbeat, 1, 1s);
  send(Kind::heartbeat, 2, 2s);
  promises_.voted(kToken, {1, 1, 1}, 0, true);
  promises_.voted(kToken, {1, 1, 2}, 1, true);
  promises_.granted("p", kToken, report(1s + kTtl, 3s), 0us);
  expect("");
}

TEST_F(PromisesTest, S7CatchesAVoteThatCountsLongerThanItsHeartbeatAllows) {
  send(Kind::heartbeat, 1, 1s);
  send(Kind::heartbeat, 2, 2s);
  promises_.voted(kToken, {1, 1, 1}, 0, true);
  promises_.voted(kToken, {1, 1, 2}, 1, true);
  promises_.granted("p", kToken, report(1s + kTtl + 1us, 3s), 0us);
  expect("S7");
}

// A node that votes for two heartbeats counts once.
TEST_F(PromisesTest, S6CountsEachNodeOnceHoweverManyHeartbeatsItAnswers) {
  send(Kind::heartbeat, 1, 1s);
  send(Kind::heartbeat, 2, 2s);
  promises_.voted(kToken, {1, 1, 1}, 0, true);
  promises_.voted(kToken, {1, 1, 2}, 0, true);
  promises_.granted("p", kToken, report(1s + kTtl, 3s), 0us);
  expect("S7");
}

// An extension needs a quorum in its own round. Votes for earlier heartbeats do not count.
TEST_F(PromisesTest, S3CatchesAnExtensionByVotesForHeartbeats) {
  send(Kind::heartbeat, 1, 1s);
  promises_.voted(kToken, {1, 1, 1}, 0, true);
  promises_.voted(kToken, {1, 1, 1}, 1, true);
  promises_.granted("p", kToken, report(1s + kTtl, 2s), 0us);
  send(Kind::vote, 2, 3s);
  promises_.voted(kToken, {1, 1, 2}, 2, true);
  promises_.extended("p", kToken, report(3s + kTtl, 4s));
  expect("S7");
}

// The second node handed the lock over after it had lost its data, so its vote does not count.
TEST_F(PromisesTest, S7CatchesAHandOverByANodeThatMayNotVote) {
  send(Kind::heartbeat, 1, 1s);
  promises_.voted(kToken, {1, 1, 1}, 0, true);
  promises_.voted(kToken, {1, 1, 1}, 1, false);
  promises_.granted("p", kToken, report(1s + kTtl, 2s), 0us);
  expect("S7");
}

TEST_F(PromisesTest, S2CatchesAnEndThatIsAMicrosecondTooLate) {
  send(Kind::vote, 1, 1s);
  votes(1, 3);
  promises_.granted("p", kToken, report(1s + kTtl + 1us, 2s), 0us);
  ASSERT_FALSE(violations_.empty());
  EXPECT_EQ(violations_[0], "S2: p was granted with an end beyond T0 + ttl - drift by 1 us");
}

TEST_F(PromisesTest, S2LimitsTheEndOnBothClocks) {
  send(Kind::vote, 1, 1s);
  votes(1, 3);
  auto wrong = report(1s + kTtl, 2s);
  wrong.end.raw += 1us;
  promises_.granted("p", kToken, wrong, 0us);
  ASSERT_FALSE(violations_.empty());
  EXPECT_EQ(violations_[0].rfind("S2: ", 0), 0U);
}

TEST_F(PromisesTest, S2TakesT0FromTheFirstSendOfTheRound) {
  EXPECT_TRUE(send(Kind::vote, 1, 1s));
  EXPECT_FALSE(send(Kind::vote, 1, 2s));
  votes(1, 3);
  promises_.granted("p", kToken, report(2s + kTtl, 3s), 0us);
  ASSERT_FALSE(violations_.empty());
  EXPECT_EQ(violations_[0].rfind("S2: ", 0), 0U);
}

TEST_F(PromisesTest, S2CatchesAGrantWithTooLittleValidity) {
  for (const auto& [read, min, wrong] :
       {std::tuple{1s + kTtl, 0us, true}, {1s + kTtl - 1us, 0us, false}, {1s + kTtl - 1us, 2us, true}}) {
    violations_.clear();
    promises_ = {3, [this](std::string text) { violations_.push_back(std::move(text)); }};
    send(Kind::vote, 1, 1s);
    votes(1, 2);
    promises_.granted("p", kToken, report(1s + kTtl, read), min);
    expect(wrong ? "S2: " : "");
  }
}

TEST_F(PromisesTest, S2AGrantIsOverWhenEitherClockSaysSo) {
  send(Kind::vote, 1, 1s);
  votes(1, 2);
  auto over = report(1s + kTtl, 2s);
  over.read.raw = over.end.raw;
  promises_.granted("p", kToken, over, 0us);
  expect("S2: p was granted a lease with 0 us left");
}

TEST_F(PromisesTest, S7CatchesAGrantWithOneVoteTooFew) {
  send(Kind::vote, 1, 1s);
  votes(1, 1);
  promises_.granted("p", kToken, report(1s + kTtl, 2s), 0us);
  expect("S7: ");
}

TEST_F(PromisesTest, S7VotesThatMayNotCountAndTheSameNodeTwiceAreNoQuorum) {
  send(Kind::vote, 1, 1s);
  votes(1, 3, false);
  votes(1, 1);
  votes(1, 1);
  promises_.granted("p", kToken, report(1s + kTtl, 2s), 0us);
  expect("S7: ");
}

TEST_F(PromisesTest, S7VotesOfAnotherRoundDoNotCount) {
  send(Kind::vote, 1, 1s);
  votes(1, 1);
  send(Kind::vote, 2, 2s);
  promises_.voted(kToken, {1, 1, 2}, 1, true);
  promises_.granted("p", kToken, report(1s + kTtl, 3s), 0us);
  expect("S7: ");
}

TEST_F(PromisesTest, S7ReportsTheRoundThatTheEndComesFrom) {
  send(Kind::vote, 1, 1s);
  send(Kind::vote, 2, 2s);
  votes(2, 2);
  const auto source = promises_.granted("p", kToken, report(2s + kTtl, 3s), 0us);
  EXPECT_FALSE(source.in_force);
  EXPECT_EQ(source.round, 1U);
  expect("");
}

TEST_F(PromisesTest, S3AnUnconfirmedExtensionLeavesTheOldEndInForce) {
  grant();
  send(Kind::vote, 2, 3s);
  votes(2, 1);
  const auto same = promises_.extended("p", kToken, report(1s + kTtl, 4s));
  ASSERT_TRUE(same);
  EXPECT_TRUE(same->in_force);
  expect("");
  promises_.extended("p", kToken, report(3s + kTtl, 4s));
  expect("S7: ");
}

TEST_F(PromisesTest, S3CatchesShortening) {
  grant();
  promises_.extended("p", kToken, report(1s + kTtl - 1us, 4s));
  expect("S3: an extension shortened t1.7");
}

TEST_F(PromisesTest, S3CatchesRevival) {
  for (const auto late : {0us, 1us}) {
    violations_.clear();
    promises_ = {3, [this](std::string text) { violations_.push_back(std::move(text)); }};
    grant();
    send(Kind::vote, 2, 5s);
    votes(2, 2);
    auto at_the_end = report(5s + kTtl, 6s);
    at_the_end.own = 1s + kTtl + 5ms + late;
    promises_.extended("p", kToken, at_the_end);
    expect(late > 0us ? "S3: an expired lease was revived" : "");
  }
}

TEST_F(PromisesTest, S3CatchesAnExtensionAfterTheRemovalBegan) {
  grant();
  send(Kind::clean_up, 2, 3s);
  expect("");
  send(Kind::clean_up, 3, 4s);
  expect("");
  send(Kind::confirm, 4, 4s);
  expect("S3: p raises t1.7 after its clean-up began");
}

TEST_F(PromisesTest, S4CatchesARequestForAnotherClientsToken) {
  send(Kind::vote, 1, 1s);
  send(Kind::clean_up, 2, 2s, "q");
  expect("S4: q sends for a token of another process");
}

TEST_F(PromisesTest, TheNodeTimeoutIsAtMostAQuarterOfTheTtl) {
  send(Kind::vote, 1, 1s, "p", 2500ms);
  expect("");
  send(Kind::vote, 1, 1s, "p", 2500001us);
  expect("a node may take longer than ttl/4");
}

TEST_F(PromisesTest, L4AcceptsALossThatIsReportedInTimeAndOnce) {
  grant();
  EXPECT_TRUE(promises_.lost("p", kToken, 1s + kTtl + 5ms));
  expect("");
  promises_.finish();
  expect("");
  promises_.lost("p", kToken, 1s + kTtl);
  expect("lost after its end");
}

TEST_F(PromisesTest, L4CatchesALossThatIsReportedAMicrosecondLate) {
  grant();
  promises_.lost("p", kToken, 1s + kTtl + 5ms + 1us);
  expect("L4: p was told of the loss of t1.7");
}

TEST_F(PromisesTest, L4CatchesALossThatIsNeverReported) {
  grant();
  promises_.finish();
  expect("L4: nobody was told that t1.7 is over");
}

TEST_F(PromisesTest, L4TheDeathOfAnotherProcessEndsNoLease) {
  grant();
  promises_.died("q");
  promises_.finish();
  expect("L4: ");
}

TEST_F(PromisesTest, AfterDeathReleaseOrDetachNoLossNeedBeReported) {
  grant();
  promises_.died("q");
  promises_.died("p");
  promises_.finish();
  expect("");
  promises_ = {3, [this](std::string text) { violations_.push_back(std::move(text)); }};
  grant();
  promises_.let_go("p", kToken);
  EXPECT_FALSE(promises_.lost("p", kToken, 99s));
  EXPECT_FALSE(promises_.extended("p", kToken, report(1s, 99s)));
  promises_.finish();
  expect("");
}

TEST_F(PromisesTest, AnAdoptionNeedsARoundOfItsOwn) {
  grant();
  promises_.let_go("p", kToken);
  promises_.adopts(kToken);
  promises_.granted("p", kToken, report(1s + kTtl, 4s), 0us);
  ASSERT_EQ(violations_.size(),
            2U);  // also S2: the process that adopts has sent no round that allows this end
  EXPECT_EQ(violations_[1].rfind("S7: ", 0), 0U);
}

TEST_F(PromisesTest, CatchesASecondGrantAndOneWithoutARequest) {
  grant();
  promises_.granted("p", kToken, report(1s + kTtl, 2s), 0us);
  ASSERT_FALSE(violations_.empty());
  EXPECT_EQ(violations_[0], "granted twice: t1.7");
  violations_.clear();
  promises_.granted("p", {1, 8}, report(1s, 0s), 0us);
  expect("p was granted a token that was never sent");
}

}  // namespace
}  // namespace redlock::verify
