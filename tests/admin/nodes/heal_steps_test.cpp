// `redlock init --heal` keeps a node closed until the leases of its other settings are over.
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesHeal : public NodesDriver {
 protected:
  // A client has used the node as a deployment of its own.
  void stray(std::size_t n, Millis max_ttl = 10s) {
    settings(n) = {1, max_ttl, core::Deployment("default")};
    nodes[n].state.voters = "";
    named.push_back(urls[n]);
  }
  std::string run() {
    return outcomes(heal(options, std::exchange(named, {}), {[this](Millis wait) { announced = wait; }}));
  }

  std::vector<std::string> named;
  Millis announced{0};
};

TEST_F(NodesHeal, NodesStayClosedForTheLongestOfTheirLeasesAndThenSettle) {
  for (const std::size_t longer : {0U, 1U}) {
    start(5);
    stray(longer, 50s);
    stray(1 - longer, 2s);
    nodes[1].state.reading.was_replica = true;
    ASSERT_EQ(run(), "mmuuu done");
    EXPECT_EQ(announced, 50502ms);
    EXPECT_EQ(writes(), 4U);
    for (const std::size_t n : {0U, 1U}) {
      EXPECT_EQ(nodes[n].marks.at(0).mark.settings,
                (core::DeploymentSettings{5, 50s, core::Deployment("being-reconfigured")}));
      EXPECT_NEAR(nodes[n].marked_at / 1.0ms, 50502 + 500, 500);
      EXPECT_EQ(settings(n), settings_of(options));
      EXPECT_TRUE(nodes[n].marks.at(1).reconfigure);
      EXPECT_FALSE(nodes[n].marks.at(1).as_client);
      EXPECT_EQ(nodes[n].marks.at(1).grace, n == 1 ? 12s : 0s);
      EXPECT_EQ(result.nodes[n].settling, n == 1 ? 62502ms : 50502ms);
    }
  }
}

TEST_F(NodesHeal, TheWaitFollowsTheSlowestOfOurClockAndThoseOfTheHealedNodes) {
  for (const Millis step : {-4s, 4s}) {
    start(5);
    stray(0);
    stray(1);
    at(1s, [step] {
      nodes[0].clock_offset = step;
      nodes[1].clock_offset = 4s;
      nodes[2].clock_offset = -20s;
    });
    EXPECT_EQ(outcomes(heal(options, named)), "mmuuu done");
    EXPECT_NEAR(nodes[1].marked_at / 1.0ms, (step < 0s ? 14102 : 10102) + 500, 500);
  }
}

TEST_F(NodesHeal, ANodeWhoseClientsShareOurMajoritiesNeedsNoWait) {
  settings(0).max_ttl = 10s;
  named = {urls[0]};
  EXPECT_EQ(run(), "muu done");
  EXPECT_EQ(writes(), 1U);
  EXPECT_EQ(nodes[0].settles_until, 30302ms);
}

TEST_F(NodesHeal, ANodeThatStillSettlesIsReclaimedOnlyIfItIsUnchanged) {
  stray(0);
  nodes[0].settles_until = 5s;
  nodes[0].state.reading.replicas = 1;
  const core::Mark theirs = nodes[0].state.reading.mark;
  EXPECT_EQ(run(), "muu done");
  EXPECT_EQ(nodes[0].marks.at(0).as_client,
            (core::GuardOrder{.why = core::Why::reclaim,
                              .expected = theirs,
                              .mark = {{1, 0}, {2, 0}, 0, settings_of(options)},
                              .grace = 12s}));
}

TEST_F(NodesHeal, OneNodeThatHasVotedMakesAllWait) {
  for (const std::size_t settling : {0U, 1U}) {
    start(5);
    stray(0);
    stray(1);
    nodes[settling].settles_until = 5s;
    EXPECT_EQ(run(), "mmuuu done");
    EXPECT_GE(nodes[settling].marked_at, 10102ms);
    EXPECT_FALSE(nodes[settling].marks.at(0).as_client);
  }
}

TEST_F(NodesHeal, ANodeThatDoesNotStayClosedIsNotHealed) {
  for (const Cause cause : {Cause::none, Cause::loading}) {
    start(5);
    stray(0);
    stray(1);
    at(10s, [cause] {
      if (cause == Cause::none) return flush(0);
      nodes[0].on_probe = [cause](NodeProbe& probe) { probe.fail(cause, {}); };
    });
    EXPECT_EQ(run(), "ffuuu");
    EXPECT_EQ(writes(), 2U);
    EXPECT_EQ(result.nodes[0].cause, cause);
    EXPECT_TRUE(mentions(text(0), {cause == Cause::none ? "concurrently" : "loading"}));
  }
}

TEST_F(NodesHeal, TheWaitBeginsOnlyWhenTheNodeHasConfirmedAndShownItsMark) {
  for (const bool is_confirmed : {false, true}) {
    start(3);
    stray(0);
    is_confirmed
        ? void(nodes[0].on_probe = [](NodeProbe& probe) { probe.found.reading.mark.settings.nodes = 1; })
        : answer_mark(0, kNoAnswer);
    EXPECT_EQ(run(), "fuu");
    EXPECT_EQ(result.nodes[0].cause, is_confirmed ? Cause::none : Cause::timed_out);
    EXPECT_EQ(announced, 0ms);
  }
}

TEST_F(NodesHeal, AFailureOfTheLastWriteFailsTheCall) {
  start(5);
  stray(0);
  stray(1);
  answer_mark(0, kChangedMeanwhile, 1);
  EXPECT_EQ(run(), "fmuuu");
}

TEST_F(NodesHeal, ALongLockOnAnyNodeRefusesTheCall) {
  stray(1);
  long_lock("k--");
  EXPECT_EQ(run(), "uru");
  EXPECT_TRUE(mentions(text(1), {"'job-1'", "redlock break"}));
  EXPECT_EQ(writes(), 0U);
}

TEST_F(NodesHeal, ALongLockThatOutlastsTheWaitKeepsTheNodeClosed) {
  for (const Millis ttl : {10102ms, 13000ms}) {
    start(3);
    stray(1);
    long_lock("k--", 30s, 2);
    nodes[1].on_mark = [ttl] {
      long_lock("-k-", ttl);
      return std::nullopt;
    };
    EXPECT_EQ(run(), ttl == 10102ms ? "umu done" : "ufu");
  }
  EXPECT_TRUE(mentions(text(1), {"'job-1'"}));
  EXPECT_EQ(writes(), 1U);
}

TEST_F(NodesHeal, TheIndexMustBeReadBeforeAndAfterTheNodesClose) {
  start(5);
  stray(0);
  stray(1);
  nodes[1].on_mark = [] {
    nodes[1].index_error = Cause::timed_out;
    return std::nullopt;
  };
  EXPECT_EQ(run(), "ffuuu");
  start(5);
  stray(0);
  nodes[4].index_error = Cause::permission;
  EXPECT_EQ(run(), "ruuuu");
}

TEST_F(NodesHeal, AMajorityMustHaveOurSettings) {
  start(4);
  stray(0);
  flush(1);
  EXPECT_EQ(run(), "ruuu");
  EXPECT_TRUE(mentions(text(0), {"--reconfigure"}));
  start(4);
  stray(0);
  restart(1);
  nodes[2].settles_until = 5s;
  EXPECT_EQ(run(), "muuu done");
}

TEST_F(NodesHeal, OneRefusedNodeStopsTheCall) {
  start(7);
  make_unreadable(0);
  options.nodes[2] = urls[7];
  nodes[7].state.reading.mark_state = core::MarkState::present;
  named = {urls[0], urls[1]};
  stray(7);
  stray(3);
  EXPECT_EQ(run(), "rrruuuu");
  EXPECT_TRUE(mentions(text(0), {"reachable"}));
  EXPECT_TRUE(mentions(text(1), {"nothing"}));
  EXPECT_TRUE(mentions(text(2), {"another deployment"}));
  EXPECT_EQ(writes(), 0U);
}

TEST_F(NodesHeal, InvalidCallsAreRefused) {
  EXPECT_EQ(run(), "invalid");
  EXPECT_EQ(outcomes(heal(options, {urls[3]})), "invalid");
  EXPECT_EQ(outcomes(heal(without_guard(options), {urls[0]})), "invalid");
  options.max_ttl = 0s;
  EXPECT_EQ(outcomes(heal(options, {urls[0]})), "invalid");
}

}  // namespace
}  // namespace redlock::admin
