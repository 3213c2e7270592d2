// How many acquisitions may be in flight (rule L14). The simulator's floods and routine operation test the
// whole; these tests show each rule of the window alone.
#include "lock/client/nodes/send_window.h"

#include <gtest/gtest.h>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

// The TTL is 1.6 s, so the first evidence is a rise by 100 ms with work for 400 ms in flight. Calls wait for
// 600 ms, of which a sixth is the same.
class SendWindowTest : public testing::Test {
 protected:
  static constexpr core::NodeSet kAll = core::NodeSet::first(3);
  static constexpr core::Reply kDown{core::ReplyKind::unknown, Cause::not_connected};
  static constexpr int kInitial = 320;

  SendWindowTest() { window.protect(1600ms, host.time); }

  void send(int requests, core::Millis ttl = 1600ms) {
    for (int i = 0; i < requests; ++i) {
      window.expect(600ms);
      window.protect(ttl, host.time);
      window.on_sent(kAll);
    }
  }
  void reply(int node, int requests, const core::Reply& reply = kGranted) {
    for (int i = 0; i < requests; ++i) window.on_reply(core::node_at(node), reply);
  }
  // All nodes answer so many requests, each after `pause`.
  void serve(int requests, core::Micros pause = 0us) {
    for (int i = 0; i < requests; ++i) {
      host.advance(pause);
      for (int node = 0; node < 3; ++node) reply(node, 1);
    }
  }
  // A burst shows nodes that need 4 ms for each request.
  void overload() {
    send(255);
    serve(255, 4ms);
    ASSERT_LT(window.limit(), 30);
  }
  // Keeps the window full for so many round trips.
  void fill(int rounds, core::Micros round_trip) {
    for (int round = 0; round < rounds; ++round) {
      const int requests = window.limit();
      send(requests);
      host.advance(round_trip);
      serve(requests);
    }
  }

  FakeHost host{3};
  SendWindow window{host, 3, 256};
};

TEST_F(SendWindowTest, OnlyFinalRepliesOfAMajorityMakeRoom) {
  send(kInitial - 1);
  EXPECT_TRUE(window.has_room());
  send(1);
  reply(0, kInitial);
  reply(1, kInitial, kTimedOut);
  EXPECT_FALSE(window.has_room());
  reply(1, 1);
  EXPECT_TRUE(window.has_room());
}

TEST_F(SendWindowTest, ANodeThatIsDownMakesNoRoomAndAnOutageFloodsNoRemainingNode) {
  send(kInitial);
  reply(0, kInitial, kDown);
  reply(1, 1);
  EXPECT_FALSE(window.has_room());
  reply(1, 1, kDown);
  EXPECT_FALSE(window.has_room());
  reply(2, 1);
  EXPECT_TRUE(window.has_room());
}

TEST_F(SendWindowTest, AnOutageOfAllNodesHoldsNothingBack) {
  send(kInitial);
  for (int node = 0; node < 3; ++node) reply(node, 1, kDown);
  send(kInitial);
  EXPECT_TRUE(window.has_room());
}

TEST_F(SendWindowTest, TheInitialLimitFollowsTheShortestTtl) {
  host.advance(2s);
  send(1, 10s);
  EXPECT_EQ(window.limit(), 2000);
  send(1, 4s);
  EXPECT_EQ(window.limit(), 800);
  send(1, 100ms);
  EXPECT_EQ(window.limit(), 256);
}

TEST_F(SendWindowTest, WithALongTtlARiseByTheCallsWaitIsEvidence) {
  host.advance(2s);
  send(200, 30s);
  serve(150, 4ms);
  EXPECT_EQ(window.limit(), 6000);
  serve(50, 4ms);
  EXPECT_LT(window.limit(), 30);
}

TEST_F(SendWindowTest, ALimitThatHasGrownStaysWhileTheLoadNeedsIt) {
  fill(2, 10ms);
  send(2 * kInitial);
  host.advance(2s);
  send(1);
  EXPECT_EQ(window.limit(), 4 * kInitial);
}

TEST_F(SendWindowTest, AQueueThatBuildsUpLowersTheLimitToWhatTheNodesAnswerInASixthOfTheWait) {
  send(255);
  serve(25, 4ms);
  EXPECT_EQ(window.limit(), kInitial);
  serve(230, 4ms);
  EXPECT_NEAR(window.limit(), 25, 1);
}

TEST_F(SendWindowTest, ARiseIsNoEvidenceWhileTheRequestsInFlightEndangerNoLease) {
  send(200);
  serve(200, 2ms);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, AStallIsNoEvidence) {
  send(255);
  serve(20, 10us);
  host.advance(5s);
  serve(235, 10us);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, ANearNodeThatHangsIsNoEvidence) {
  send(255);
  for (const int node : {0, 1}) reply(node, 100);
  reply(1, 155);
  host.advance(500ms);
  reply(2, 255);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, APastStallHidesNoLaterQueue) {
  send(20);
  serve(10);
  host.advance(1s);
  for (int i = 0; i < 500; ++i) {
    send(1);
    serve(1, 10ms);
  }
  send(245);
  serve(255, 4ms);
  EXPECT_LT(window.limit(), kInitial);
}

TEST_F(SendWindowTest, RequestsFromBeforeAReductionDoNotLowerTheLimitAgain) {
  send(255);
  serve(60, 4ms);
  const int limit = window.limit();
  serve(195, 20ms);
  EXPECT_EQ(window.limit(), limit);
}

TEST_F(SendWindowTest, AFullWindowDoublesUntilThereIsEvidence) {
  fill(2, 10ms);
  EXPECT_EQ(window.limit(), 4 * kInitial);
  fill(10, 10ms);
  EXPECT_EQ(window.limit(), SendWindow::kMax);
}

TEST_F(SendWindowTest, ALoweredLimitGrowsSlowlyAtFirstButRecoversOnASlowerNetwork) {
  overload();
  fill(3, 400ms);
  EXPECT_LT(window.limit(), 40);
  fill(10, 400ms);
  EXPECT_GT(window.limit(), 1000);
}

TEST_F(SendWindowTest, ALimitIsForgottenASecondAfterItWasLastReached) {
  overload();
  fill(1, 1ms);
  host.advance(998ms);
  send(1);
  EXPECT_LT(window.limit(), 30);
  host.advance(2ms);
  send(1);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, ALimitOutlastsAnOutageOnlyIfCallsKeepArriving) {
  const auto limit_after_outage = [&](core::Micros between_calls) {
    for (int call = 0; call < 10; ++call) {
      send(1);
      for (int node = 0; node < 3; ++node) reply(node, 1, kDown);
      host.advance(between_calls);
    }
    for (int node = 0; node < 3; ++node) window.on_node_up(core::node_at(node));
    send(1);
    return window.limit();
  };
  overload();
  EXPECT_LT(limit_after_outage(500ms), 30);
  serve(1);
  EXPECT_EQ(limit_after_outage(2s), kInitial);
}

TEST_F(SendWindowTest, ALimitIsNotForgottenWhileTheQueueDrains) {
  send(255);
  serve(255, 20ms);
  send(1);
  EXPECT_LT(window.limit(), 10);
}

}  // namespace
}  // namespace redlock::client::test
