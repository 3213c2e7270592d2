// How one node is exchanged for another while clients use their lists (rule S11 in
// docs/internals/protocol.md). At no time may more servers vote than there are nodes.
#include "tests/lock/core/guard/voters_driver.h"
#include "tests/support/mentions.h"

namespace redlock::core {
namespace {

using ReplacementTest = VotersTest;
using redlock::test::mentions;

TEST_F(ReplacementTest, ANodeIsReplaced) {
  using Kind = ReplacementStep::Kind;
  verify(right);
  verify(wrong);
  EXPECT_EQ(step("e", "x", false).kind, Kind::write);  // all nodes learn that e is leaving
  verify(right);
  EXPECT_EQ(unlisted(right), "e");
  EXPECT_FALSE(servers["e"].settles) << "only when it knows that it is leaving";
  EXPECT_EQ(step("e", "x", false).kind, Kind::write);
  EXPECT_TRUE(servers["e"].settles);
  EXPECT_EQ(step("e", "x", false).kind, Kind::wait);
  EXPECT_EQ(step("e", "x", false).kind, Kind::wait);
  verify(wrong);
  EXPECT_EQ(unlisted(wrong), "x") << "locks that need the vote of e may still last";
  EXPECT_EQ(step("e", "x", true).kind, Kind::write);
  EXPECT_EQ(step("e", "x", true).kind, Kind::done);
  verify(wrong);
  verify(right);
  EXPECT_EQ(unlisted(wrong), "");
  EXPECT_EQ(unlisted(right), "e");
  // The old server comes back without its data. It is no node any more.
  const Server used = servers["e"];
  empty("e");
  Client old_list(right.names);
  verify(old_list);
  EXPECT_EQ(unlisted(old_list), "e");
  servers["e"] = used;
  EXPECT_EQ(step("e", "x", false).kind, Kind::done) << "repeating the command changes nothing";
  EXPECT_TRUE(mentions(step("y", "x", false).why, {"'y'", "a, b, c, d, x"}));
}

TEST_F(ReplacementTest, AReplacementEndsWhenTheNewNodeKnowsTheList) {
  using Kind = ReplacementStep::Kind;
  verify(right);
  for (const bool waited : {false, false}) step("e", "x", waited);
  EXPECT_EQ(step("e", "x", true, {"x"}).kind, Kind::nodes);
  EXPECT_EQ(step("e", "x", true, {"x"}).kind, Kind::nodes);
  EXPECT_EQ(step("e", "x", false).kind, Kind::write);
  EXPECT_EQ(step("e", "x", false).kind, Kind::done);
}

// Clients on the nodes' own hosts name theirs "localhost".
TEST_F(ReplacementTest, AReplacedNodeIsNotTakenForAnotherWithTheSameFurtherName) {
  verify(right);
  Client on_d{{"a", "b", "c", "localhost", "e"}};
  called["localhost"] = "d";
  verify(on_d);
  verify(right);
  Client on_e{{"a", "b", "c", "d", "localhost"}};
  called["localhost"] = "e";
  verify(on_e);
  for (const bool waited : {false, false, true, true}) {
    step("e", "x", waited);
    verify(right);
  }
  EXPECT_EQ(unlisted(right), "e");
  Client restarted(on_e.names);
  verify(restarted);
  EXPECT_EQ(unlisted(restarted), "localhost");
  verify(right);
  EXPECT_EQ(unlisted(right), "e");
}

// The same, but the old server comes back without data, and the other one with that name may not answer.
TEST_F(ReplacementTest, AFurtherNameIsOfOneNodeOnly) {
  verify(right);
  Client on_d{{"a", "b", "c", "localhost", "e"}};
  called["localhost"] = "d";
  verify(on_d);
  verify(right);
  for (const bool waited : {false, false, true, true}) step("e", "x", waited);
  empty("e");
  called["localhost"] = "e";
  using Names = std::vector<std::string>;
  for (const Names& answer : {Names{"a", "b", "c", "localhost"}, Names{}}) {
    Client on_e{{"a", "b", "c", "d", "localhost"}};
    verify(on_e, answer);
    EXPECT_EQ(unlisted(on_e), "localhost");
  }
}

// A client whose names are all new trusts servers without a list. So it must add its names although one node
// has left.
TEST_F(ReplacementTest, AReplacedNodeThatWasEmptiedDoesNotVoteUnderAnotherName) {
  verify(right);
  for (const bool waited : {false, false, true, true}) step("e", "x", waited);
  called = {{"1", "a"}, {"2", "b"}, {"3", "c"}, {"4", "d"}, {"5", "e"}};
  Client others{{"1", "2", "3", "4", "5"}};
  verify(others);
  empty("e");
  Client restarted(others.names);
  verify(restarted);
  EXPECT_EQ(unlisted(restarted), "5");
}

TEST_F(ReplacementTest, OneReplacementAtATime) {
  using Kind = ReplacementStep::Kind;
  verify(right);
  step("e", "x", false);
  const auto other = step("d", "y", false);
  EXPECT_EQ(other.kind, Kind::refused);
  EXPECT_TRUE(mentions(other.why, {"'e'", "replaced", "'x'"}));
  EXPECT_EQ(step("e", "y", true).why, other.why);
  EXPECT_EQ(step("x", "e", true).why, other.why) << "it cannot be undone before it is complete";
}

TEST_F(ReplacementTest, TheNodeItselfKnowsBestWhichOneItIs) {
  verify(right);
  Client on_d{{"a", "b", "c", "localhost", "e"}};
  called["localhost"] = "d";
  verify(on_d);
  verify(right);
  // On the host of e, this name leads to e.
  servers["localhost"] = servers["e"];
  step("localhost", "x", false);
  EXPECT_TRUE(parse_voters(servers["a"].text)->list.nodes[4].leaving);
}

// The program was stopped for long. Meanwhile somebody else replaced the node, and replaced it back.
TEST_F(ReplacementTest, AWaitIsForOneStateOfTheList) {
  using Kind = ReplacementStep::Kind;
  verify(right);
  while (step("e", "x", false).kind != Kind::wait) continue;
  const ListState before = step("e", "x", false).list;
  while (step("e", "x", true).kind != Kind::done) continue;
  while (step("x", "e", true).kind != Kind::done) continue;
  servers["e"].settles = servers["x"].settles = false;
  left_with = before;
  EXPECT_EQ(step("e", "x", true).kind, Kind::write);
  EXPECT_EQ(step("e", "x", true).kind, Kind::write);
  EXPECT_EQ(step("e", "x", true).kind, Kind::wait);
}

TEST_F(ReplacementTest, AStepNamesTheNodesThatItWaitsFor) {
  verify(right);
  EXPECT_EQ(step("e", "x", false, {"a", "b"}).missing, (std::vector<std::string>{"a", "b"}));
}

TEST_F(ReplacementTest, ANodeWhoseVoteIsNeededStays) {
  using Kind = ReplacementStep::Kind;
  verify(right);
  EXPECT_EQ(step("e", "x", false, {"a", "b"}).kind, Kind::nodes);
  verify(right);
  EXPECT_EQ(unlisted(right), "");
}

TEST_F(ReplacementTest, TheNewNodeCanHelpIfOthersFailMeanwhile) {
  using Kind = ReplacementStep::Kind;
  verify(right);
  while (step("e", "x", false).kind != Kind::wait) continue;
  EXPECT_EQ(step("e", "x", false, {"a", "b"}).kind, Kind::wait);
  EXPECT_EQ(step("e", "x", true, {"a", "b"}).kind, Kind::write);
  EXPECT_EQ(step("e", "x", true, {"a", "b"}).kind, Kind::done);
}

TEST_F(ReplacementTest, AReplacementNeedsAMajorityThatKnowsIt) {
  using Kind = ReplacementStep::Kind;
  verify(right);
  EXPECT_EQ(step("e", "x", false, {"b", "c", "e"}).kind, Kind::nodes);
  EXPECT_EQ(step("e", "x", true, {"b", "c", "e"}).kind, Kind::nodes);
  EXPECT_EQ(step("e", "x", false, {"b", "e"}).kind, Kind::write);
  EXPECT_EQ(step("e", "x", false, {"b", "e"}).kind, Kind::wait);
  EXPECT_EQ(step("e", "x", false).kind, Kind::write) << "b and e have to learn it, too";
}

TEST_F(ReplacementTest, AnImpossibleReplacementSaysWhy) {
  verify(right);
  EXPECT_TRUE(mentions(step("y", "x", false).why, {"'y'", "a, b, c, d, e"}));
  EXPECT_TRUE(mentions(step("e", "a", false).why, {"'a'", "already"}));
}

TEST_F(ReplacementTest, NodesOfAnOlderVersionGetTheirListWithTheFirstReplacement) {
  using Kind = ReplacementStep::Kind;
  EXPECT_EQ(step("e", "x", false, {"e"}).kind, Kind::write);
  EXPECT_EQ(step("e", "x", false, {"e"}).kind, Kind::wait);
  EXPECT_EQ(step("e", "x", true, {"e"}).kind, Kind::write);
  EXPECT_EQ(step("e", "x", true, {"e"}).kind, Kind::done);
  verify(wrong);
  EXPECT_EQ(unlisted(wrong), "");
}

}  // namespace
}  // namespace redlock::core
