// The pauses between attempts to connect.
#include "lock/net/link/reconnect.h"

#include <gtest/gtest.h>

namespace redlock::net {
namespace {

using core::Millis;

TEST(Reconnect, ALostGoodConnectionIsReplacedAtOnce) {
  Reconnect reconnect;
  for (int i = 0; i < 5; ++i) EXPECT_EQ(reconnect.after_loss(std::chrono::minutes(1), 7), Millis{0});
  // If a connection breaks soon after it was opened, the client reconnects at once the first time, and waits
  // the second time.
  Reconnect young;
  EXPECT_EQ(young.after_loss(Millis{1}, 7), Millis{0});
  EXPECT_GT(young.after_loss(Millis{1}, 7), Millis{0});
}

TEST(Reconnect, CallsWaitOnlyBrieflyIfConnectionsKeepBreaking) {
  Reconnect reconnect;
  Millis wait{0};
  for (int i = 0; i < 10; ++i) wait = reconnect.after_loss(Millis{10}, 0);
  EXPECT_EQ(wait, Millis{1000});  // of an idle client
  EXPECT_EQ(Reconnect::hurried(wait, true), Millis{25});
  EXPECT_EQ(Reconnect::hurried(wait, false), Millis{250});
}

TEST(Reconnect, FailuresDoubleThePauseUpToALimit) {
  for (const std::uint64_t jitter : {std::uint64_t{0}, ~std::uint64_t{0}, std::uint64_t{123456789}}) {
    Reconnect reconnect;
    Millis full = Reconnect::kFirstWait;
    for (int i = 0; i < 100; ++i) {
      const Millis wait = reconnect.after_failure(jitter);
      EXPECT_GE(wait, full / 2) << i;
      EXPECT_LE(wait, full) << i;
      full = std::min(full * 2, Reconnect::kMaxWait);
    }
  }
}

TEST(Reconnect, JitterSpreadsThePauses) {
  Reconnect low;
  Reconnect high;
  EXPECT_EQ(low.after_failure(0), Reconnect::kFirstWait / 2);
  EXPECT_EQ(high.after_failure(static_cast<std::uint64_t>(Reconnect::kFirstWait.count()) / 2),
            Reconnect::kFirstWait);
}

TEST(Reconnect, LongAndShortAttemptsTakeTurnsAfterTimeouts) {  // L10
  Reconnect reconnect;
  for (const int seconds : {1, 2, 4, 1}) {
    EXPECT_EQ(reconnect.connect_timeout(Millis{1000}), Millis{seconds * 1000});
    reconnect.timed_out();
  }
  reconnect.connected();
  EXPECT_EQ(reconnect.connect_timeout(Millis{1000}), Millis{1000});
}

TEST(Reconnect, AGoodConnectionResetsThePause) {
  Reconnect reconnect;
  for (int i = 0; i < 10; ++i) reconnect.after_failure(0);
  EXPECT_GE(reconnect.after_loss(Millis{10}, 0), Reconnect::kMaxWait / 2);
  EXPECT_EQ(reconnect.after_loss(Reconnect::kStableAfter, 0), Millis{0});
  EXPECT_EQ(reconnect.after_failure(0), Reconnect::kFirstWait / 2);
}

}  // namespace
}  // namespace redlock::net
