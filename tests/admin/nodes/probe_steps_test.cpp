// When `redlock probe` lets a rolling restart go on, and when it may write to node 0.
#include "redlock/probe.h"
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class ProbeSteps : public NodesDriver {
 protected:
  ProbeSteps() { begin(); }

  void begin() {
    start(3, "postgresql");
    nodes[0].on_verify = [](core::Verification& found) { found.voters.reset(); };
  }
  Probed run(Millis wait = 0s) { return probe(options, {.node = urls[0], .wait = wait}).value(); }
  // The first result of a probe that stays.
  Probed sidecar() {
    std::stop_source stop;
    return probe(options, {.node = urls[0],
                           .stay = true,
                           .stop = stop.get_token(),
                           .progress = [&](const Probed&) { stop.request_stop(); }})
        .value();
  }
};

TEST_F(ProbeSteps, ARestartedNodeIsReadyWhenItHasSettled) {
  EXPECT_TRUE(run().votes);
  restart(0);
  restart(1);
  EXPECT_FALSE(run(10s).votes);
  EXPECT_TRUE(run(60s).votes);
  EXPECT_NEAR(now() / 1.0ms, 30302 + 100, 100);
  EXPECT_EQ(writes(), 1U);
}

TEST_F(ProbeSteps, TheGuardMustConfirmTheServerThatWasSurveyed) {
  const std::vector<std::function<void(core::Verification&)>> doubts{
      {},
      [](core::Verification& found) {
        found.server = {9, 9};
      },
      [](core::Verification& found) {
        found.server = found.reading.mark.server = {9, 9};
      },
      [](core::Verification& found) { found.reading.master = false; }};
  for (const auto& doubt : doubts) {
    nodes[0].on_verify = doubt;
    EXPECT_FALSE(run().votes);
    EXPECT_EQ(writes(), 0U);
  }
}

TEST_F(ProbeSteps, AServerThatMayBeAnotherNodeIsNotReady) {
  make_unreadable(1);
  store(0, 1, list);
  EXPECT_TRUE(mentions(run().why, {label(1)}));
  begin();
  ++list.id;
  store(1, 1, list);
  EXPECT_TRUE(run().votes);
  store(2, 2, list);
  EXPECT_FALSE(run().votes);
  make_unreadable(1);
  make_unreadable(2);
  list.nodes[0].names = {"elsewhere"};
  store(0, 0, list);
  EXPECT_FALSE(run().votes);
}

TEST_F(ProbeSteps, AnEmptyNodeIsNotMarkedBeforeAMajorityHasShownItsSettings) {
  flush(0);
  nodes[2].delay = 900ms;
  settings(2).nodes = 1;
  EXPECT_TRUE(mentions(run().why, {label(2)}));
  EXPECT_EQ(writes(), 0U);
}

TEST_F(ProbeSteps, ANodeThatLacksALongLockIsReady) {
  long_lock("-kk");
  EXPECT_TRUE(run().votes);
  EXPECT_TRUE(sidecar().votes);
  EXPECT_TRUE(nodes[1].index_pages.empty());
}

TEST_F(ProbeSteps, ANodeThatTheGuardAcceptsMustAlsoGrantATrialVote) {
  for (const auto reply : {core::ReplyKind::failed, core::ReplyKind::held}) {
    nodes[0].reply = reply;
    const Probed found = run();
    EXPECT_FALSE(found.votes);
    EXPECT_EQ(found.state, GuardState::refused);
  }
}

TEST_F(ProbeSteps, ANodeIsReadyWhileTheOthersHang) {
  nodes[1].hangs = nodes[2].hangs = true;
  EXPECT_TRUE(run().votes);
}

}  // namespace
}  // namespace redlock::admin
