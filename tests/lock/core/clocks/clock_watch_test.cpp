// The exact limits and conclusions of clock_watch.h. Round trips take no time here. Within a second, a gain
// of 5 ms shows only against other nodes, one of 70 ms also against our clock, and one of 1 s is a step.
#include "lock/core/clocks/clock_watch.h"

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

struct Clocks {
  explicit Clocks(int count, Instant start = kStart)
      : watch(count, 30s), all(NodeSet::first(count)), now(start) {}
  // All nodes were sampled a second ago.
  static Clocks known(int count, Instant start = kStart) {
    Clocks clocks(count, start);
    clocks.sample(clocks.all);
    clocks.wait(1s);
    return clocks;
  }

  void wait(Micros time) { now = now + time; }
  void sample(int node, Micros gain = 0us) {
    Micros& gained = gains.at(static_cast<std::size_t>(node));
    gained += gain;
    watch.add(node_at(node), {now, now, now.boot + (node + 1) * 1h + gained}, now);
  }
  void sample(NodeSet which, Micros gain = 0us) {
    which.each([&](Node node) { sample(index(node), gain); });
  }
  // Runs an inquiry to its end.
  ClockFindings conclude(NodeSet reachable) {
    ClockFindings found = watch.investigate(reachable, now);
    const NodeSet faulty = found.faulty;
    if (found.to_sample.empty()) return found;
    sample(found.to_sample);
    found = watch.investigate(reachable, now);
    EXPECT_TRUE(found.to_sample.empty());
    found.faulty = found.faulty | faulty;
    return found;
  }
  [[nodiscard]] NodeSet distrusted() const {
    return all.where([this](Node node) { return watch.distrusted_until(node, now).has_value(); });
  }

  ClockWatch watch;
  NodeSet all;
  Instant now;
  std::array<Micros, 5> gains{};
};

// Three nodes, of which the first was blamed just now.
Clocks after_blame() {
  Clocks clocks = Clocks::known(3);
  clocks.sample(0, 5ms);
  clocks.sample(nodes({1, 2}));
  EXPECT_EQ(clocks.conclude(clocks.all).faulty, nodes({0}));
  EXPECT_FALSE(clocks.watch.has_doubts());
  EXPECT_FALSE(clocks.watch.deadline());
  return clocks;
}

TEST(ClockLimits, ANodeMayDifferFromUsByOnePercent) {  // I2
  for (const Micros gain : {10105us, -10105us, 10106us, -10106us}) {
    Clocks clocks = Clocks::known(1);
    clocks.sample(0, gain);
    EXPECT_EQ(clocks.watch.has_doubts(), std::chrono::abs(gain) == 10106us) << gain.count();
  }
}

TEST(ClockLimits, ANodeMayReadItsClockAtAnyMomentOfARoundTrip) {
  for (const Micros gain : {-112126us, -112125us, 11115us, 11116us}) {
    ClockWatch watch(1, 30s);
    watch.add(kA, {kStart, kStart, 0s}, kStart);
    watch.add(kA, {kStart + 1s, kStart + 1100ms, 1100ms + gain}, kStart + 1100ms);
    EXPECT_EQ(watch.has_doubts(), gain == -112126us || gain == 11116us) << gain.count();
  }
}

TEST(ClockLimits, NodesMayDifferFromEachOtherByOneInAThousand) {
  for (const Instant start : {kStart, Instant{}}) {
    for (const Micros gain : {1004us, -1004us, 1005us, -1005us}) {
      Clocks clocks = Clocks::known(5, start);
      clocks.sample(nodes({0, 1, 3, 4}));
      clocks.sample(2, gain);
      EXPECT_EQ(clocks.watch.has_doubts(), std::chrono::abs(gain) == 1005us) << gain.count();
    }
  }
}

TEST(ClockLimits, TwoNodesMayReadTheirClocksAtAnyMomentsOfTheirRoundTrips) {
  for (const Micros lead : {-144us, -143us, 8893us, 8894us}) {
    ClockWatch watch(2, 30s);
    for (const Node node : {kA, kB}) watch.add(node, {kStart, kStart, 0s}, kStart);
    watch.add(kA, {at(1000ms), at(1002ms), 1s}, at(1002ms));
    watch.add(kB, {at(1003ms), at(1007ms), 1s + lead}, at(1007ms));
    EXPECT_EQ(watch.has_doubts(), lead == -144us || lead == 8894us) << lead.count();
  }
}

TEST(ClockLimits, NodesAreComparedAtMostEvery100Milliseconds) {
  for (const Micros interval : {99999us, 100000us}) {
    Clocks clocks(2);
    clocks.sample(clocks.all);
    clocks.wait(interval);
    clocks.sample(0, 500us);
    clocks.sample(1);
    EXPECT_EQ(clocks.watch.has_doubts(), interval == 100ms);
  }
}

TEST(ClockLimits, OnlySamplesWithinTenMillisecondsAreCompared) {
  for (const Micros gap : {10000us, 10001us}) {
    Clocks clocks = Clocks::known(2);
    clocks.sample(0, 5ms);
    clocks.wait(gap);
    clocks.sample(1);
    EXPECT_EQ(clocks.watch.has_doubts(), gap == 10ms);
  }
}

TEST(ClockLimits, OnlyAForwardStepOfOverAnEighthDiscardsTheVotesInFlight) {
  for (const Micros gain : {125002us, 125003us, -1000000us}) {
    Clocks clocks = Clocks::known(3);
    clocks.sample(0, gain);
    EXPECT_EQ(clocks.watch.is_outdated(clocks.now - 1us), gain == 125003us) << gain.count();
    EXPECT_FALSE(clocks.watch.is_outdated(clocks.now));
  }
}

TEST(ClockDisputes, TheNodeThatGainedIsIgnoredAndItsCountedVoteDiscarded) {
  for (const int gainer : {0, 1}) {
    for (const int first : {0, 1}) {
      Clocks clocks = Clocks::known(3);
      for (const int node : {first, 1 - first}) clocks.sample(node, node == gainer ? 5ms : 0ms);
      EXPECT_EQ(clocks.distrusted(), nodes({gainer}));
      EXPECT_TRUE(clocks.watch.is_disputed(node_at(gainer)));
      EXPECT_EQ(clocks.watch.is_outdated(clocks.now), gainer == first);
      EXPECT_FALSE(clocks.watch.is_outdated(clocks.now + 1us));
      EXPECT_EQ(clocks.watch.deadline(), clocks.now + 1s);
    }
  }
}

TEST(ClockDisputes, ADisputeLastsUntilTheInquiryEndsEvenIfTheClockGoesBack) {
  Clocks clocks = Clocks::known(3);
  clocks.sample(0, 5ms);
  clocks.sample(1);
  clocks.wait(900ms);
  clocks.sample(0, -5ms);
  clocks.sample(1);
  EXPECT_EQ(clocks.watch.investigate(clocks.all, clocks.now).to_sample, nodes({2}));
  EXPECT_EQ(clocks.distrusted(), nodes({0}));
  EXPECT_EQ(clocks.conclude(clocks.all).faulty, NodeSet());
  EXPECT_EQ(clocks.distrusted(), NodeSet());
}

TEST(ClockDisputes, ANodeThatAlsoDisagreesWithUsIsMoreThanDisputed) {
  Clocks clocks = Clocks::known(3);
  clocks.sample(0, 5ms);
  clocks.sample(1);
  clocks.sample(0, 70ms);
  EXPECT_FALSE(clocks.watch.is_disputed(kA));
}

TEST(ClockDisputes, AnOutlierMustDisagreeWithMostOtherNodes) {  // I2
  for (const int reachable : {3, 4}) {
    Clocks clocks = Clocks::known(5);
    clocks.sample(0, 5ms);
    clocks.sample(NodeSet::first(reachable));
    EXPECT_EQ(clocks.conclude(NodeSet::first(reachable)).faulty, reachable == 4 ? nodes({0}) : NodeSet());
  }
}

TEST(ClockDisputes, BlameEndsOnlyTheDisputesWithThatNode) {
  Clocks clocks = Clocks::known(5);
  clocks.gains = {700us, 0us, -700us, -5ms};
  for (int round = 0; round < 2; ++round) clocks.sample(NodeSet::first(4));
  EXPECT_EQ(clocks.distrusted(), nodes({0, 1, 2}));
  EXPECT_EQ(clocks.watch.investigate(clocks.all, clocks.now).faulty, nodes({3}));
  EXPECT_EQ(clocks.distrusted(), nodes({0, 2})) << "they still disagree with each other";
}

TEST(ClockDisputes, ABlamedNodeCausesAtMostOneInquiryASecond) {  // I3
  Clocks clocks = after_blame();
  const Instant next = clocks.now + 1s;
  for (const Micros gain : {0ms, 2ms}) {
    clocks.wait(400ms);
    clocks.sample(0, gain);
    clocks.sample(nodes({1, 2}));
  }
  EXPECT_EQ(clocks.distrusted(), NodeSet());
  EXPECT_EQ(clocks.watch.deadline(), next);
  EXPECT_EQ(clocks.watch.investigate(clocks.all, next - 1us).to_sample, NodeSet());
  clocks.now = next;
  EXPECT_EQ(clocks.conclude(clocks.all).faulty, nodes({0}));
}

TEST(ClockDisputes, BlameEndsWithTheQuarantine) {
  for (const Micros early : {1us, 0us}) {
    Clocks clocks = after_blame();
    clocks.wait(29s);
    clocks.sample(clocks.all);
    clocks.wait(1s - early);
    clocks.sample(0, 5ms);
    clocks.sample(1);
    EXPECT_EQ(clocks.watch.is_disputed(kA), early == 0us);
  }
}

TEST(ClockInquiries, NoneStartsWithoutDoubts) {
  Clocks clocks = Clocks::known(3);
  EXPECT_EQ(clocks.watch.investigate(clocks.all, clocks.now).to_sample, NodeSet());
}

TEST(ClockInquiries, FurtherSuspectsDoNotPostponeTheEnd) {
  Clocks clocks = Clocks::known(3);
  const Instant end = clocks.now + 1s;
  clocks.sample(0, 70ms);
  clocks.wait(500ms);
  clocks.sample(1, 70ms);
  EXPECT_EQ(clocks.watch.deadline(), end);
}

TEST(ClockInquiries, OneWitnessSettlesANodeThatGainedOrStepped) {
  for (const Micros gain : {70ms, -1000ms, -70ms}) {
    Clocks clocks = Clocks::known(5);
    clocks.sample(0, gain);
    clocks.sample(1);
    const NodeSet faulty = gain == -70ms ? NodeSet() : nodes({0});
    EXPECT_EQ(clocks.watch.investigate(clocks.all, clocks.now).faulty, faulty) << gain.count();
    EXPECT_EQ(clocks.distrusted(), nodes({0}) - faulty) << "settling replaces the distrust";
    EXPECT_TRUE(clocks.watch.has_doubts()) << "three nodes have not answered";
  }
}

TEST(ClockInquiries, AnswersStillCountAtTheDeadline) {
  Clocks clocks = Clocks::known(5);
  clocks.sample(0, 70ms);
  clocks.sample(1);
  clocks.wait(1s);
  const ClockFindings found = clocks.conclude(clocks.all);
  EXPECT_EQ(found.faulty, nodes({0}));
  EXPECT_EQ(found.own, Skew::none);
}

TEST(ClockInquiries, AWitnessMustAgreeWithUsAndDisagreeWithTheSuspect) {  // I2
  for (const bool agrees_with_us : {false, true}) {
    Clocks clocks = Clocks::known(5);
    clocks.sample(0, agrees_with_us ? 10106us : 70ms);
    clocks.sample(1, agrees_with_us ? 10105us : 30ms);
    const ClockFindings found = clocks.conclude(nodes({0, 1}));
    EXPECT_EQ(found.faulty, NodeSet());
    EXPECT_EQ(found.own, agrees_with_us ? Skew::none : Skew::behind);
  }
}

TEST(ClockInquiries, WithoutAWitnessTheNumberOfNodesAndTheKindOfChangeDecide) {
  const struct {
    int of;
    std::vector<Micros> gains;  // the other nodes are unreachable
    Skew own;
    bool is_our_fault;
    bool they_settle;
  } rows[] = {
      {5, {70ms, 70ms}, Skew::behind, false, false}, {5, {70ms, 70ms, 70ms}, Skew::behind, true, false},
      {5, {-70ms, -70ms}, Skew::none, false, false}, {5, {-70ms, -70ms, -70ms}, Skew::ahead, true, false},
      {5, {1s, 1s}, Skew::behind, true, true},       {5, {1s, 1s, 1s}, Skew::behind, true, false},
      {3, {1s, 1s}, Skew::behind, true, false},      {3, {1s, 2s}, Skew::behind, true, true},
      {1, {-1s}, Skew::ahead, true, true},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(&row - rows);
    Clocks clocks = Clocks::known(row.of);
    int count = 0;
    for (const Micros gain : row.gains) clocks.sample(count++, gain);
    const NodeSet reachable = NodeSet::first(count);
    const ClockFindings found = clocks.conclude(reachable);
    EXPECT_EQ(found.own, row.own);
    EXPECT_EQ(clocks.watch.own_error_at(), row.is_our_fault ? std::optional(clocks.now) : std::nullopt);
    EXPECT_EQ(found.faulty, row.they_settle ? reachable : NodeSet());
    EXPECT_EQ(clocks.distrusted(), reachable - found.faulty);
  }
}

TEST(ClockInquiries, NodesThatSteppedTogetherNeedNotAnswerAgain) {  // I2
  Clocks clocks = Clocks::known(3);
  clocks.sample(clocks.all, 1s);
  clocks.wait(1s);
  EXPECT_EQ(clocks.conclude(clocks.all).faulty, NodeSet());
}

TEST(ClockInquiries, NodesThatWereNeverComparedAgreeIfTheyStepTheSameWay) {  // I2
  Clocks clocks(3);
  for (const Micros gain : {0s, 1s}) {
    for (const int node : {0, 1, 2}) {
      clocks.wait(20ms);
      clocks.sample(node, gain);
    }
  }
  const ClockFindings found = clocks.conclude(clocks.all);
  EXPECT_EQ(found.faulty, NodeSet());
  EXPECT_EQ(found.own, Skew::behind);
}

TEST(ClockInquiries, NodesFirstSampledAfterAStepCannotVouchForIt) {  // S7
  Clocks clocks(3);
  clocks.sample(0);
  clocks.wait(1s);
  clocks.sample(0, 1s);
  clocks.sample(nodes({1, 2}));
  EXPECT_EQ(clocks.conclude(clocks.all).faulty, nodes({0}));
}

TEST(ClockInquiries, AGainIsNotUndoneByALossBeforeOrAfterIt) {  // S7
  for (const Micros first : {70ms, -70ms}) {
    Clocks clocks = Clocks::known(1);
    clocks.sample(0, first);
    clocks.wait(1s);
    clocks.sample(0, -first);
    EXPECT_EQ(clocks.conclude(clocks.all).faulty, nodes({0})) << first.count();
  }
}

TEST(ClockInquiries, ASuspicionOutlastsAStallOfTheClient) {  // S7
  Clocks clocks = Clocks::known(1);
  clocks.sample(0, 70ms);
  clocks.wait(1min);
  EXPECT_EQ(clocks.watch.distrusted_until(kA, clocks.now), clocks.now + 30s);
  EXPECT_EQ(clocks.conclude(clocks.all).own, Skew::behind);
}

TEST(ClockInquiries, ANodeThatWasNotBlamedIsIgnoredForTheQuarantine) {
  Clocks clocks = Clocks::known(3);
  clocks.sample(0, -70ms);
  const Instant end = clocks.now + 30s;
  clocks.wait(1s);
  clocks.conclude(clocks.all);
  EXPECT_EQ(clocks.watch.distrusted_until(kA, end - 1us), end);
  EXPECT_FALSE(clocks.watch.distrusted_until(kA, end));
}

TEST(ClockInquiries, OurFaultIsReportedOnceAndDoesNotHideThatOfANode) {
  Clocks clocks = Clocks::known(5);
  clocks.sample(clocks.all, 1s);
  EXPECT_EQ(clocks.conclude(clocks.all).own, Skew::behind);
  clocks.wait(1s);
  clocks.sample(0, 5ms);
  clocks.sample(clocks.all);
  const ClockFindings found = clocks.conclude(clocks.all);
  EXPECT_EQ(found.faulty, nodes({0}));
  EXPECT_EQ(found.own, Skew::none);
}

TEST(ClockInquiries, ABlamedNodeIsNoEvidenceAgainstUs) {  // I3
  Clocks clocks = after_blame();
  clocks.wait(1s);
  clocks.sample(0, 70ms);
  EXPECT_EQ(clocks.conclude(nodes({0})).own, Skew::none);
}

TEST(ClockInquiries, AnExplainedStepIsNoEvidenceAgainstUs) {  // I3
  Clocks clocks = Clocks::known(5);
  clocks.sample(0, 1s);
  clocks.sample(1);
  EXPECT_EQ(clocks.watch.investigate(clocks.all, clocks.now).faulty, nodes({0}));
  clocks.sample(2, 70ms);
  EXPECT_EQ(clocks.conclude(nodes({2})).own, Skew::behind);
  EXPECT_FALSE(clocks.watch.own_error_at());
}

}  // namespace
}  // namespace redlock::core::test
