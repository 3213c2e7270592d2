// How many acquisitions may be in flight (rule L14).
#include "lock/client/nodes/send_window.h"

#include <gtest/gtest.h>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

class SendWindowTest : public testing::Test {
 protected:
  static constexpr core::NodeSet kAll = core::NodeSet::first(3);
  static constexpr core::Reply kDown{core::ReplyKind::unknown, Cause::not_connected};

  void send(int requests) {
    window.protect(16s, host.time);
    for (int i = 0; i < requests; ++i) window.on_sent(kAll);
    if (!window.is_light()) window.measure();
  }
  void reply(int node, int requests, const core::Reply& reply = kGranted) {
    for (int i = 0; i < requests; ++i) window.on_reply(core::node_at(node), reply);
  }
  void measure(int requests, core::Micros latency) {
    send(requests);
    host.advance(latency);
    for (int node = 0; node < 3; ++node) reply(node, requests);
  }

  // Fills the window with calls that have `left`, as many callers would.
  void fill(core::Micros left, core::Micros latency) {
    const int requests = window.size(left);
    send(requests);
    window.measure();
    host.advance(latency);
    for (int node = 0; node < 3; ++node) reply(node, requests);
  }

  FakeHost host{3};
  SendWindow window{host, 3};
};

TEST_F(SendWindowTest, OnlyFinalRepliesOfAMajorityMakeRoom) {
  send(SendWindow::kInitial - 1);
  EXPECT_TRUE(window.has_room({}));
  send(1);
  reply(0, SendWindow::kInitial);
  reply(1, SendWindow::kInitial, kTimedOut);
  EXPECT_FALSE(window.has_room({}));
  reply(1, 1);
  EXPECT_TRUE(window.has_room({}));
}

TEST_F(SendWindowTest, NodesAreCongestedIfRequestsQueueForAQuarterOfTheWait) {
  EXPECT_FALSE(window.is_congested(1ms));
  window.on_round_trip(kAll, 50ms);
  measure(SendWindow::kLight, 150ms);
  EXPECT_TRUE(window.is_congested(399ms));
  EXPECT_FALSE(window.is_congested(400ms));
}

TEST_F(SendWindowTest, ANodeThatIsDownMakesNoRoomButAnOutageHoldsNothingBack) {
  send(SendWindow::kInitial);
  reply(0, SendWindow::kInitial, kDown);
  reply(1, 1);
  EXPECT_FALSE(window.has_room({}));
  reply(1, 1, kDown);
  EXPECT_TRUE(window.has_room({}));
}

TEST_F(SendWindowTest, RequestsQueueForAThirdOfTheTimeThatTheCallHasLeft) {
  measure(100, 200ms);
  EXPECT_EQ(window.size(300ms), 50);
  EXPECT_EQ(window.size(60ms), SendWindow::kLight);
  EXPECT_EQ(window.size(30ms), 10);
  EXPECT_EQ(window.size(0ms), 1);
  EXPECT_EQ(window.size({}), 500);
}

TEST_F(SendWindowTest, OneBurstOfRepliesFromSlowNodesOnlyDoublesIt) {
  measure(100, 200ms);
  measure(100, 1ms);
  EXPECT_EQ(window.size(200ms), 200);
  EXPECT_EQ(window.size({}), 500) << "the slow measurement allows as much";
  send(200);
  host.advance(2ms);
  EXPECT_EQ(window.size(200ms), 200) << "the next measurement has only begun";
  for (int node = 0; node < 3; ++node) reply(node, 200);
  EXPECT_EQ(window.size(200ms), SendWindow::kMaxQueued);
}

TEST_F(SendWindowTest, AShortLeaseShrinksItUntilThatLeaseHasExpired) {
  window.protect(1600ms, host.time);
  measure(100, 200ms);
  EXPECT_EQ(window.size({}), 50);
  host.advance(2s);
  send(0);
  EXPECT_EQ(window.size({}), 500);
}

TEST_F(SendWindowTest, AVerySmallWindowGrowsGradually) {
  send(4);
  window.measure();
  for (int node = 0; node < 3; ++node) reply(node, 4);
  EXPECT_EQ(window.size(1s), 6);
}

TEST_F(SendWindowTest, ItShrinksWhileRepliesAreOverdue) {
  measure(100, 1ms);
  send(100);
  host.advance(200ms);
  EXPECT_EQ(window.size(300ms), 50);
}

TEST_F(SendWindowTest, ASlowMinorityDoesNotShrinkIt) {
  send(100);
  reply(0, 100);
  host.advance(100ms);
  reply(1, 100);
  host.advance(5s);
  reply(2, 100);
  EXPECT_EQ(window.size(1500ms), 500);
}

TEST_F(SendWindowTest, DistantNodesGetAWholeBurstEvenAfterALightLoad) {
  window.on_round_trip(core::NodeSet::first(1), 1ms);
  window.on_round_trip(kAll, 100ms);
  EXPECT_GT(window.size(300ms), 5000);
  measure(50, 101ms);
  EXPECT_EQ(window.size(400ms), 5000);
  measure(4000, 400ms);
  EXPECT_EQ(window.size(400ms), 2000);
}

TEST_F(SendWindowTest, ItRecoversAfterTheNetworkHasBecomeSlower) {
  window.on_round_trip(kAll, 1ms);
  measure(SendWindow::kLight, 5s);
  ASSERT_EQ(window.size(180ms), 1);

  for (int round = 0; round < 100; ++round) fill(180ms, 120ms);
  EXPECT_FALSE(window.is_congested(200ms));
  EXPECT_GT(window.size(200ms), 100);

  window.on_round_trip(kAll, 1ms);
  EXPECT_TRUE(window.is_congested(200ms)) << "a faster reply shows that it was queueing after all";
}

TEST_F(SendWindowTest, ItHalvesALightLoadToFindThatTheNetworkHasBecomeSlower) {
  window.on_round_trip(kAll, 1ms);
  measure(SendWindow::kLight, 80ms);
  ASSERT_EQ(window.size(200ms), SendWindow::kLight);

  for (int round = 0; round < 20; ++round) fill(200ms, 80ms);
  EXPECT_GT(window.size(200ms), 1000);
}

TEST_F(SendWindowTest, TheQueueOfOtherClientsIsNotTheRoundTrip) {
  window.on_round_trip(kAll, 1ms);
  measure(SendWindow::kLight, 200ms);
  for (int round = 0; round < 20; ++round) {
    fill(200ms, round % 4 == 0 ? 150ms : 200ms);
    EXPECT_TRUE(window.is_congested(200ms));
  }
}

TEST_F(SendWindowTest, ItsOwnSteadyQueueOnVerySlowNodesIsNotTheRoundTrip) {
  window.on_round_trip(kAll, 1ms);
  measure(SendWindow::kLight, 800ms);
  for (int round = 0; round < 50; ++round) {
    const core::Micros latency = window.size(600ms) * 50ms;
    EXPECT_LE(latency, 400ms);
    fill(600ms, latency);
  }
}

TEST_F(SendWindowTest, NeitherConnectingNorAFewSlowRequestsAreMeasured) {
  measure(SendWindow::kLight - 1, 5s);
  send(100);
  host.advance(5s);
  for (int node = 0; node < 3; ++node) {
    window.on_node_up(core::node_at(node));
    reply(node, 100);
  }
  EXPECT_EQ(window.size(1s), SendWindow::kInitial);
}

}  // namespace
}  // namespace redlock::client::test
