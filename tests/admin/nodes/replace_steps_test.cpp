// When `redlock replace` lets the new node vote.
#include "tests/admin/nodes/replace_driver.h"

namespace redlock::admin {
namespace {

TEST_F(NodesReplace, TheNewNodeJoinsWhenTheOldNodesLeasesAreOver) {
  nodes[0].clock_offset = 1h;
  nodes[1].state.reading.replicas = 1;
  ASSERT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(30302ms));
  EXPECT_EQ(nodes[0].settles_until, 10000h);
  EXPECT_FALSE(nodes[1].settles_until);
  EXPECT_EQ(nodes[3].settles_until, 30302ms);
  EXPECT_FALSE(nodes[3].marks.at(0).settles_anew);
  EXPECT_EQ(replaced.nodes, (std::vector{label(3), label(1), label(2)}));
  EXPECT_TRUE(replaced.changed);
  EXPECT_EQ(reports.front().stage, Stage::leaving);
  EXPECT_EQ(reports.at(2).stage, Stage::waiting);
  EXPECT_EQ(reports.at(2).left, 30302ms);
  EXPECT_EQ(reports.back().stage, Stage::joining);

  make_unreadable(0);
  ASSERT_EQ(run(), "done");
  EXPECT_FALSE(replaced.changed);
}

TEST_F(NodesReplace, AnOldNodeThatMayHaveReplicasAddsTheGrace) {
  const std::vector<std::function<void()>> doubts{[] { nodes[0].state.reading.replicas = 1; },
                                                  [] { nodes[0].state.reading.was_replica = true; },
                                                  [] { at(5s, [] { make_unreadable(0); }); },
                                                  [this] {
                                                    make_unreadable(0);
                                                    old_is_off = true;
                                                  }};
  wants_reports = false;
  for (const auto& doubt : doubts) {
    start(3);
    doubt();
    EXPECT_EQ(run(), "done");
    EXPECT_TRUE(joined_at(42302ms));
  }
}

TEST_F(NodesReplace, AnOldNodeWithAnOrdinarySettlingIsStillRetired) {
  nodes[0].settles_until = 5000h;
  run(1s);
  EXPECT_EQ(nodes[0].settles_until, 10000h);
}

TEST_F(NodesReplace, TheWaitStartsAgainIfTheOldNodeMayHaveVoted) {
  at(10s, [] { nodes[0].settles_until.reset(); });
  EXPECT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(40302ms));
}

TEST_F(NodesReplace, TheWaitStartsAgainIfTheListChanges) {
  at(10s, [this] {
    list = copy_on(1).list;
    list.changes += 4;
    store_list();
  });
  EXPECT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(40302ms));
}

TEST_F(NodesReplace, ARepeatedCallWaitsInFull) {
  EXPECT_EQ(run(10s), "cancelled");
  nodes[0].state.voters = "";
  nodes[0].refuses_writes = true;  // no obstacle, since it has been retired
  EXPECT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(40302ms));
  EXPECT_LE(nodes[0].refused_writes, 2);
}

TEST_F(NodesReplace, TheOldNodeLeavesOnlyIfTheOtherMastersAreAMajority) {
  for (const bool is_replica : {false, true}) {
    start(3);
    nodes[2].state.reading.master = !is_replica;
    if (!is_replica) nodes[2].on_probe = [](NodeProbe& probe) { probe.fail(Cause::loading, {}); };
    EXPECT_EQ(run(1s), "cancelled");
    EXPECT_EQ(copy_on(1).list, list);
    EXPECT_FALSE(nodes[0].settles_until);
    EXPECT_EQ(reports.back().missing, std::vector{label(2)});
  }
}

TEST_F(NodesReplace, AMinorityMayBeDownOrEmpty) {
  start(5);
  flush(3);
  make_unreadable(4);
  EXPECT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(30302ms));
  EXPECT_TRUE(reports.front().missing.empty());
}

TEST_F(NodesReplace, ANodeThatRefusesWritesIsAskedAgainEveryTwoSeconds) {
  nodes[2].refuses_writes = true;
  at(5s, [] { nodes[2].refuses_writes = false; });
  EXPECT_EQ(run(), "done");
  EXPECT_EQ(nodes[2].refused_writes, 3);
  EXPECT_TRUE(joined_at(36302ms));
}

TEST_F(NodesReplace, TheCallEndsOnlyWhenTheNewNodeHasSettled) {
  at(5s, [] { make_unreadable(3); });
  at(10s, [] {
    nodes[3].on_probe = {};
    nodes[3].refuses_writes = true;
    settings(3).nodes = 1;
  });
  at(20s, [] { nodes[3].refuses_writes = false; });
  EXPECT_EQ(run(), "done");
  EXPECT_GE(now(), 50302ms);
  EXPECT_EQ(nodes[3].marks.size(), 2U);
}

TEST_F(NodesReplace, ARetiredNodeCanReturn) {
  ASSERT_EQ(run(), "done");
  old_node = urls[3];
  new_node = urls[0];
  EXPECT_EQ(run(), "done");
  EXPECT_EQ(nodes[0].settles_until, nodes[0].marked_at + 30302ms);
}

TEST_F(NodesReplace, AnOldAddressThatLeadsToAnotherNodeCountsAsSilent) {
  nodes[0].on_probe = [](NodeProbe& probe) { probe.found = nodes[1].state; };
  EXPECT_TRUE(mentions(run(), {"old_is_off"}));
  old_is_off = true;
  EXPECT_EQ(run(), "done");
  EXPECT_FALSE(nodes[0].settles_until);
  EXPECT_TRUE(joined_at(42302ms));
}

TEST_F(NodesReplace, ANodeWithAnotherNameOrAnothersDataIsNoAlias) {
  list.nodes[1].names = {"elsewhere/localhost:1"};
  store_list();
  nodes[2].state.voters = nodes[0].state.voters;
  EXPECT_EQ(run(), "done");
}

TEST_F(NodesReplace, TheOldNodeMayHaveNoAddressOnThisMachine) {
  old_node = list.nodes[0].names[0] = "elsewhere/localhost:1";
  store_list();
  options.nodes[0] = urls[3];
  EXPECT_TRUE(mentions(run(), {*old_node, "old_is_off"}));
  old_is_off = true;
  EXPECT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(42302ms));
}

TEST_F(NodesReplace, ALongLockOnAnyNodePreventsTheReplacement) {
  for (const char* layout : {"kkk", "k--", "--k"}) {
    long_lock(layout);
    EXPECT_TRUE(is_refused({"'job-1'", "redlock break"})) << layout;
  }
  make_unreadable(0);
  old_is_off = true;
  long_lock("-k-");
  EXPECT_TRUE(is_refused({"'job-1'"}));
}

TEST_F(NodesReplace, AnIndexThatCannotBeReadPreventsTheReplacement) {
  nodes[2].index_error = Cause::permission;
  EXPECT_TRUE(is_refused({label(2), "redlock:index1:*"}));
}

TEST_F(NodesReplace, StaleEntriesAndKeysOnTheNewNodeDoNotCount) {
  long_lock("kkk", 0s, 1);
  long_lock("kkk", 30s, 2);
  long_lock("---k", 1h, 3);
  EXPECT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(30302ms));
}

TEST_F(NodesReplace, AKeyWithinTheAgentsMarginOnlyDelaysTheReplacement) {
  long_lock("kk-", 32302ms);  // it keeps this TTL, as if it were extended all the time
  EXPECT_EQ(run(), "done");
  EXPECT_TRUE(joined_at(34302ms));
}

TEST_F(NodesReplace, LongLocksAreCheckedAgainOnceTheOldNodeHasLeft) {
  nodes[3].on_mark = [] {
    long_lock("kk-");
    return std::nullopt;
  };
  EXPECT_TRUE(mentions(run(), {"'job-1'", "stopped voting"}));
  EXPECT_TRUE(mentions(run(), {"'job-1'"}));
  EXPECT_FALSE(copy_on(1).list.find(name(3)));
  nodes[0].index.clear();
  nodes[1].index.clear();
  EXPECT_EQ(run(), "done");
}

TEST_F(NodesReplace, OutdatedSettingsFindTheCurrentNodes) {
  ASSERT_EQ(run(), "done");
  old_node = urls[1];
  new_node = urls[4];
  ASSERT_EQ(run(), "done");
  EXPECT_EQ(replaced.nodes, (std::vector{label(3), label(4), label(2)}));
}

TEST_F(NodesReplace, ANodeWhoseCopyPredatesItsPlaceIsNoAlias) {
  const core::VoterList former = list;
  list.changes += 2;
  store_list();
  store(2, std::nullopt, former);
  EXPECT_EQ(run(), "done");
}

}  // namespace
}  // namespace redlock::admin
