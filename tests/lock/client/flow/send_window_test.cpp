// How many requests may be in flight (rule L14). The simulator's floods and routine operation test the whole;
// these tests show each rule of the window alone.
#include "lock/client/flow/send_window.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

// Calls wait for 600 ms, so the target is 200 ms.
class SendWindowTest : public testing::Test {
 protected:
  static constexpr core::NodeSet kAll = core::NodeSet::first(3);
  static constexpr core::Reply kDown{core::ReplyKind::unknown, Cause::not_connected};
  static constexpr int kInitial = 250;

  SendWindowTest() { window.protect(ttl, host.time); }

  void send(int requests) {
    for (int i = 0; i < requests; ++i) {
      window.expect(wait);
      window.protect(ttl, host.time);
      window.on_sent(kAll, host.time);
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
  [[nodiscard]] int in_flight() const { return window.limit() - window.room(); }
  // A burst shows nodes that need 4 ms for each request. The window stays full.
  void overload() {
    for (int i = 0; i < 2 * kInitial; ++i) {
      send(window.room());
      serve(1, 4ms);
    }
  }
  // Keeps the window full for so many round trips.
  void fill(int rounds, core::Micros round_trip) {
    for (int round = 0; round < rounds; ++round) {
      const int requests = window.room();
      send(requests);
      host.advance(round_trip);
      serve(requests);
    }
  }
  // Calls arrive at 1,000 per second, while the round trip rises from 20 ms within 2 s. Returns how many of
  // them found no room.
  int stream(core::Micros final_round_trip) {
    std::deque<core::Instant> replies;
    int throttled = 0;
    for (int ms = 0; ms < 4000; ++ms, host.advance(1ms)) {
      for (; !replies.empty() && core::passed(replies.front(), host.time); replies.pop_front()) serve(1);
      if (!window.has_room() && ++throttled > 0) continue;
      send(1);
      replies.push_back(host.time + (20ms + (final_round_trip - 20ms) * std::min(ms, 2000) / 2000));
    }
    return throttled;
  }

  core::Millis ttl = 10s;
  core::Millis wait = 600ms;
  FakeHost host{3};
  SendWindow window{host, 3};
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

TEST_F(SendWindowTest, AnOutageOfAllNodesKeepsTheLimitAtItsSmallestInitialValue) {
  overload();
  const int limit = SendWindow::kMinInitial;
  for (int node = 0, open = in_flight(); node < 3; ++node) reply(node, open, kDown);
  for (int round = 0; round < 10; ++round, host.advance(500ms)) {
    send(limit);
    EXPECT_FALSE(window.has_room());
    for (int node = 0; node < 3; ++node) reply(node, limit, kDown);
  }
  EXPECT_EQ(window.limit(), limit);
}

TEST_F(SendWindowTest, TheInitialLimitFollowsTheShortestTtl) {
  EXPECT_EQ(window.limit(), kInitial);
  window.protect(4s, host.time);
  EXPECT_EQ(window.limit(), 100);
  window.protect(100ms, host.time);
  EXPECT_EQ(window.limit(), 32);
}

TEST_F(SendWindowTest, AnOverdueRequestLowersTheLimitOnlyBeforeAnyWasAnswered) {
  send(40);
  reply(0, 1, kTimedOut);
  EXPECT_EQ(window.limit(), 40);
  serve(40);
  EXPECT_EQ(window.limit(), 80);
  host.advance(1s);
  send(40);
  reply(0, 1, kTimedOut);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, AnOverdueRequestWithoutAFloodLowersTheLimitOnlyUntilTheFirstAnswer) {
  send(2);
  reply(0, 1, kTimedOut);
  EXPECT_EQ(window.limit(), 32);
  serve(1);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, AnOverdueRequestLowersNothingIfTheClientHasBeenIdleSinceItConnected) {
  window.on_node_up(core::node_at(0));
  host.advance(1s);
  send(40);
  reply(0, 1, kTimedOut);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, ANodeThatIsDownDoesNotHideThatTheClientHasBeenIdle) {
  window.on_node_up(core::node_at(0));
  host.advance(1s);
  send(1);
  reply(2, 1, kDown);
  send(40);
  reply(0, 1, kTimedOut);
  EXPECT_EQ(window.limit(), kInitial);
}

TEST_F(SendWindowTest, AFullWindowDoublesWhileTheNodesKeepUp) {
  fill(2, 10ms);
  EXPECT_EQ(window.limit(), 4 * kInitial);
  fill(10, 10ms);
  EXPECT_EQ(window.limit(), SendWindow::kMax);
}

TEST_F(SendWindowTest, TheLimitFallsToWhatTheNodesAnswerInAThirdOfTheWait) {
  overload();
  EXPECT_NEAR(window.limit(), 50, 1);
}

TEST_F(SendWindowTest, AShortTtlLowersTheTarget) {
  ttl = 600ms;
  send(32);
  serve(22, 10ms);
  EXPECT_NEAR(window.limit(), 10, 1);
}

TEST_F(SendWindowTest, ATtlOfLessThanSixRoundTripsIsIgnored) {
  send(1);
  serve(1, 40ms);
  window.protect(239ms, host.time);
  EXPECT_EQ(window.limit(), kInitial);
  host.advance(1s);
  send(1);  // after an idle period, the round trip is measured anew
  window.protect(239ms, host.time);
  EXPECT_EQ(window.limit(), kInitial);
  window.protect(240ms, host.time);
  EXPECT_EQ(window.limit(), 32);
}

TEST_F(SendWindowTest, ALatencyBeyondTheWaitLowersTheLimitAlthoughNoCallIsThrottled) {
  send(50);
  serve(1, 200ms);  // the round trip
  // The queue grows by one request, or 4 ms, in each step.
  while (window.latency() <= wait) {
    ASSERT_GE(window.limit(), kInitial);
    for (int i = 0; i < 4; ++i) {
      send(i == 0 ? 2 : 1);
      serve(1, 4ms);
    }
  }
  EXPECT_LT(window.limit(), 160);
}

TEST_F(SendWindowTest, AFewCallsOnAVerySlowNetworkAreNotThrottled) {
  send(3);
  for (int round = 0; round < 10; ++round) {
    serve(1, ttl / 9);  // each request takes a third of the TTL
    send(1);
    ASSERT_TRUE(window.has_room());
  }
}

TEST_F(SendWindowTest, IdlenessRestoresTheInitialLimit) {
  for (const bool has_grown : {true, false}) {
    has_grown ? fill(2, 10ms) : overload();
    serve(in_flight());
    host.advance(1s);
    send(1);
    EXPECT_EQ(window.limit(), kInitial);
    serve(1);
  }
}

TEST_F(SendWindowTest, AStallIsNoQueue) {
  send(200);
  serve(20, 10us);
  host.advance(1500ms);
  serve(180, 10us);
  EXPECT_GE(window.limit(), kInitial);
}

TEST_F(SendWindowTest, ARoundTripBeyondTheTargetLetsTheLimitGrow) {
  fill(3, 500ms);
  EXPECT_GT(window.limit(), 3 * kInitial);
}

TEST_F(SendWindowTest, AGradualRiseOfTheRoundTripThrottlesNoCall) {
  wait = 3s;
  EXPECT_EQ(stream(600ms), 0);
}

TEST_F(SendWindowTest, AReductionIsJudgedOnlyByAWholeBatchThatFollowsTheReleases) {
  fill(1, 20ms);
  fill(2, 400ms);
  EXPECT_NEAR(window.limit(), 500.0 / 4, 2) << "the middle of the second batch is no quarter of the first";
  fill(2, 400ms);
  EXPECT_NEAR(window.limit(), 500.0 / 16, 2) << "the last batch was the first with a quarter of the load";
}

TEST_F(SendWindowTest, AFloodThatBrieflyLeavesRoomKeepsTheStrictTarget) {
  overload();
  serve(in_flight() - 1, 4ms);
  send(1);
  serve(1, 4ms);
  host.advance(100ms);
  send(30);
  serve(1);
  host.advance(400ms);
  serve(30);
  EXPECT_EQ(window.limit(), 30 / 2 + 1);
}

TEST_F(SendWindowTest, ABurstWithoutAQueueLeavesNoStrictTarget) {
  wait = 1s;
  fill(1, 300ms);
  for (const auto round_trip : {320ms, 320ms, 420ms}) {
    send(100);
    host.advance(round_trip / 2);
    serve(in_flight() - 100);
    send(1);
    host.advance(round_trip / 2);
    serve(100);
  }
  EXPECT_GE(window.limit(), kInitial);
}

TEST_F(SendWindowTest, ARoundTripOfNearlyAThirdOfTheTtlIsNoQueue) {
  ttl = 1s;
  fill(1, 300ms);
  fill(20, 300ms);
  EXPECT_GT(window.limit(), 32);
}

TEST_F(SendWindowTest, ALoneRequestShowsThatTheLatencyIsForeign) {
  ttl = 1s;
  host.advance(1s);
  send(1);
  serve(1, 300ms);
  fill(1, 300ms);
  EXPECT_GE(window.limit(), 32);
}

TEST_F(SendWindowTest, AReductionThatDoesNotLowerTheLatencyIsUndone) {
  wait = 3s;
  fill(1, 20ms);
  int lowest = window.limit();
  for (int round = 0; round < 16; ++round) {
    fill(1, 500ms);
    lowest = std::min(lowest, window.limit());
  }
  EXPECT_LT(lowest, kInitial);
  EXPECT_GT(window.limit(), 4 * kInitial);
}

}  // namespace
}  // namespace redlock::client::test
