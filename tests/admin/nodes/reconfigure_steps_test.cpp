// `redlock init --reconfigure` closes all nodes before any gets the new settings.
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesReconfigure : public NodesDriver {
 protected:
  std::string run(bool old_is_off = false) { return outcomes(reconfigure(options, {old_is_off})); }
  static bool is_closed(std::size_t n) { return settings(n).deployment.view() == "being-reconfigured"; }
};

TEST_F(NodesReconfigure, EvenNewNodesSettleForTheLongestMaxTtl) {
  settings(1).max_ttl = 50s;
  nodes[2].state.reading.was_replica = true;
  nodes[4].settles_until = 90s;
  options.nodes = urls;
  options.max_ttl = 10s;
  ASSERT_EQ(run(), "mmmmm done");
  for (std::size_t n = 0; const Millis settling : {50502ms, 50502ms, 62502ms, 50502ms, 90000ms}) {
    ASSERT_EQ(nodes[n].marks.size(), 2U);
    EXPECT_EQ(nodes[n].marks[0].mark.settings,
              (core::DeploymentSettings{5, 50s, core::Deployment("being-reconfigured")}));
    EXPECT_EQ(nodes[n].marks[1].settling, settling);
    EXPECT_EQ(settings(n), settings_of(options));
    EXPECT_EQ(nodes[n].settles_until, settling);
    EXPECT_EQ(result.nodes[n].settling, settling);
    EXPECT_EQ(copy_on(n).place, n);
    EXPECT_EQ(copy_on(n++).list, copy_on(0).list);
  }
  EXPECT_NE(copy_on(0).list.id, list.id);
  EXPECT_TRUE(result.notes.empty());
}

TEST_F(NodesReconfigure, NoNodeOpensUnlessAllWereClosed) {
  for (const MarkAnswer& answer : {kNoAnswer, kChangedMeanwhile})
    for (std::size_t failing = 0; failing < 3; ++failing) {
      start(3);
      answer_mark(failing, answer);
      EXPECT_EQ(run(), "fff");
      for (std::size_t n = 0; n < 3; ++n) {
        EXPECT_EQ(is_closed(n), n != failing);
        EXPECT_TRUE(mentions(text(n), {n != failing    ? "reject"
                                       : answer.result ? "concurrently"
                                                       : "reconfigure"}));
      }
    }
}

TEST_F(NodesReconfigure, ANodeThatStaysClosedFailsTheCall) {
  for (const MarkAnswer& answer : {kNoAnswer, kChangedMeanwhile}) {
    start(3);
    answer_mark(1, answer, 1);
    EXPECT_EQ(run(), "mfm");
  }
}

TEST_F(NodesReconfigure, DroppingAMajorityNeedsConfirmation) {
  options.nodes = {urls[0], urls[3], urls[4]};
  EXPECT_EQ(run(), "rrr");
  EXPECT_TRUE(mentions(text(0), {"out " + label(1) + ", " + label(2), "--old-is-off"}));
  nodes[0].state.voters = "";
  EXPECT_EQ(run(), "rrr");
  EXPECT_TRUE(mentions(text(0), {"2"}));
  EXPECT_EQ(writes(), 0U);
  EXPECT_EQ(run(true), "mmm done");
}

TEST_F(NodesReconfigure, NodesThatMayStillRunGetANote) {
  options.nodes[2] = urls[3];
  EXPECT_EQ(run(), "mmm done");
  EXPECT_TRUE(test::any_mentions(result.notes, {label(2)}));
  for (const bool old_is_off : {false, true}) {
    start(3);
    options.nodes = {urls[3], urls[4]};
    EXPECT_EQ(run(old_is_off), "mm done");
    EXPECT_EQ(result.notes.empty(), old_is_off);
  }
}

TEST_F(NodesReconfigure, ALockThatOutlastsTheSettlingPreventsAChangeOfTheNodes) {
  for (const Millis ttl : {30000ms, 33000ms}) {
    options.max_ttl = 30s;
    start(3);
    options.nodes = urls;
    options.max_ttl = 10s;
    long_lock("kk", ttl);
    EXPECT_EQ(run(true), ttl == 30s ? "mmmmm done" : "rrrrr");
  }
  EXPECT_TRUE(mentions(text(0), {"'job-1'", "redlock break"}));
  EXPECT_EQ(writes(), 0U);
}

TEST_F(NodesReconfigure, ALockGrantedJustBeforeTheNodesCloseKeepsThemClosed) {
  options.nodes = urls;
  nodes[4].on_mark = [] {
    long_lock("kk");
    return std::nullopt;
  };
  EXPECT_EQ(run(), "fffff");
  for (std::size_t n = 0; n < 5; ++n) EXPECT_TRUE(is_closed(n));
}

TEST_F(NodesReconfigure, ALongLockDoesNotPreventAChangeOfMaxTtl) {
  long_lock("kk-");
  nodes[2].index_error = Cause::permission;
  options.max_ttl = 5min;
  EXPECT_EQ(run(), "mmm done");
}

TEST_F(NodesReconfigure, AChangeOfTheNodesNeedsTheIndexOfEachNode) {
  options.nodes = urls;
  nodes[1].index_error = Cause::permission;
  EXPECT_EQ(run(), "rrrrr");
  nodes[1].index_error = Cause::none;
  EXPECT_EQ(run(), "mmmmm done");
}

}  // namespace
}  // namespace redlock::admin
