// What keeps `redlock replace` from starting.
#include "lock/config/text/setting_name.h"
#include "tests/admin/nodes/replace_driver.h"

namespace redlock::admin {
namespace {

TEST_F(NodesReplace, EveryNodeMustHaveOurSettingsAndAReadableList) {
  for (std::size_t n = 0; n < 3; ++n) {
    settings(n).max_ttl = 50s;
    EXPECT_TRUE(is_refused({label(n), "50s"}));
    nodes[n].state.voters.reset();
    EXPECT_TRUE(is_refused({label(n), "redlock:voters"}));
    nodes[n].on_probe = [](NodeProbe& probe) { probe.database = true; };
    EXPECT_TRUE(is_refused({label(n), "database"}));
  }
}

TEST_F(NodesReplace, TheNewNodeMustBeAbleToVote) {
  make_unreadable(3);
  EXPECT_TRUE(is_refused({label(3), "reachable"}));
  nodes[3].state.reading.master = false;
  EXPECT_TRUE(is_refused({label(3), "replica"}));
  nodes[3].state.evicts = true;
  EXPECT_TRUE(is_refused({label(3), "maxmemory-policy"}));
  nodes[3].refuses_writes = true;
  EXPECT_TRUE(is_refused({label(3), "MISCONF"}));
  for (std::size_t n = 0; n < 3; ++n) {
    nodes[3].state = nodes[n].state;
    EXPECT_TRUE(is_refused({label(3), label(n)}));
  }
}

TEST_F(NodesReplace, ALostAnswerOfTheNewNodeIsNoRefusal) {
  answer_mark(3, {{}, false, Cause::timed_out, "no answer"});
  EXPECT_EQ(run(1s), "cancelled");
}

TEST_F(NodesReplace, TheNewNodeMustNotVoteInAnotherDeployment) {
  nodes[3].state.reading = nodes[0].state.reading;
  settings(3).nodes = 5;
  EXPECT_TRUE(is_refused({label(3), "flush"}));
  const core::VoterList theirs{8, 0, 0, {{{name(3)}}, {{name(4)}}}};
  for (const std::size_t place : {0U, 1U}) {
    store(3, place, theirs);
    EXPECT_TRUE(is_refused({label(3), "flush"}));
  }
  store(3, std::nullopt, theirs);
  EXPECT_EQ(run(1s), "cancelled");
  start(3);
  store(3, 0, theirs);
  restart(3);
  EXPECT_EQ(run(1s), "cancelled");
}

TEST_F(NodesReplace, AnOldNodeThatRunsMustBeRetired) {
  make_unreadable(0);
  EXPECT_TRUE(is_refused({label(0), "set old_is_off"}));
  make_unreadable(0);
  options::program_setting_name = [](std::string_view /*field*/) { return std::string("--flag"); };
  EXPECT_TRUE(is_refused({"with --flag"}));
  options::program_setting_name = nullptr;
  old_is_off = true;
  make_unreadable(0, Cause::permission);
  EXPECT_TRUE(is_refused({label(0), "permission"}));
  nodes[0].refuses_writes = true;
  EXPECT_TRUE(mentions(run(), {label(0), "MISCONF"}));
  store(0, 0, copy_on(1).list);
  EXPECT_TRUE(mentions(run(), {label(0), "MISCONF"}));
}

TEST_F(NodesReplace, OldMustVoteAndNewMustNot) {
  old_node = urls[4];
  EXPECT_TRUE(is_refused({label(4), label(0)}));
  old_node = urls[3];
  EXPECT_TRUE(is_refused({"OLD", "NEW"}));
  old_node = "nonsense://";
  EXPECT_TRUE(is_refused({"OLD"}));
  new_node = std::exchange(old_node, {});
  EXPECT_TRUE(is_refused({"NEW"}));
  for (NodeInMemory& node : nodes) node.state.voters = "";
  new_node = urls[1];
  EXPECT_TRUE(mentions(run(), {"OLD", "NEW"}));
  new_node.reset();
  EXPECT_EQ(run(), "done");
}

TEST_F(NodesReplace, ItNeedsThreeToFourteenNodesAndTheGuard) {
  start(15);
  EXPECT_TRUE(is_refused({"15"}));
  start(1);
  EXPECT_TRUE(is_refused({"only"}));
  start(2);
  EXPECT_TRUE(is_refused({"two-node"}));
  options.guard.enabled = false;
  EXPECT_TRUE(is_refused({"guard"}));
  options.guard.enabled = true;
  options.max_ttl = 0s;
  EXPECT_TRUE(is_refused({"max_ttl"}));
}

}  // namespace
}  // namespace redlock::admin
