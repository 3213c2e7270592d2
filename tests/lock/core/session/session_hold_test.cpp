// A lease from its grant to its end (docs/internals/protocol.md, "Hold"): the watchdog, extensions by the
// caller, loss, `max_hold` and release. Tags such as `// S2` name rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "tests/lock/core/session/session_driver.h"
#include "tests/support/substrings.h"

namespace redlock::core {
namespace {

using test::kEnd;
using test::kNothing;
using test::nodes;
using namespace std::chrono_literals;
using test::apart;
using test::at;
using test::Lines;
using test::SessionDriver;
using Phase = Session::Phase;

bool has(const Lines& lines, const std::string& line) {
  return std::find(lines.begin(), lines.end(), line) != lines.end();
}

TEST(Watchdog, ExtendsAtAThirdOfTtlCountedFromT0) {
  SessionDriver lease(nodes(3));
  lease.hold(500ms);
  const Micros due = lease.deadline();
  EXPECT_EQ(due, 3333333us);
  EXPECT_EQ(lease.wake_at(due - 1us), kNothing);
  EXPECT_EQ(lease.wake_at(due), (Lines{"send {0,1,2} round=2 extend token=1 ttl=10000ms heal"}));
  lease.now = 3500ms;
  lease.reply(0, test::granted());
  EXPECT_EQ(lease.reply(1, test::granted()).size(), 1U);
  EXPECT_EQ(lease.session.valid_until(), at(due + kEnd));  // ttl - drift after the extension began
  EXPECT_EQ(lease.deadline(), due + 3333333us);
}

TEST(Watchdog, CanBeSwitchedOff) {
  auto setup = nodes(3);
  setup.watchdog = false;
  SessionDriver lease(setup);
  lease.hold();
  EXPECT_GT(lease.deadline(), 9800ms);
  EXPECT_EQ(lease.wake_at(5s), kNothing);
}

TEST(Watchdog, RetriesUnansweredExtensionsUntilTheLeaseEnds) {
  SessionDriver lease(nodes(3));
  lease.hold();
  int rounds = 0;
  Lines lines;
  while (lease.session.phase() == Phase::held) {
    lines = lease.wake_at(lease.deadline());
    if (!lines.empty() && lines[0].starts_with("send")) {
      ++rounds;
      lease.now += 50ms;
      for (const int node : {0, 1, 2}) lease.reply(node, test::not_connected());
    }
    ASSERT_LT(rounds, 100);
  }
  EXPECT_GE(rounds, 5);  // a round without an answer does not end the lease
  EXPECT_LE(lease.now, kEnd);
  EXPECT_EQ(lines, (Lines{"lost lost", "clean remove token=1 touched={0,1,2} broken={}"}));
}

// If ten thousand leases are extended at once, the nodes may answer after the timeout. Another round would
// make them even slower, so late answers must count.
TEST(Watchdog, LateAnswersCompleteAnUnansweredExtension) {
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.wake_at(lease.deadline());
  const Micros t0 = lease.now;
  lease.reply(0, test::timed_out());
  lease.reply(1, test::timed_out());
  lease.now += 100ms;
  EXPECT_EQ(lease.reply(0, test::granted()), Lines{});
  const Lines told = lease.reply(1, test::granted());
  ASSERT_EQ(told.size(), 1U);
  EXPECT_TRUE(told[0].starts_with("auto_extended")) << told[0];
  EXPECT_EQ(lease.reply(2, test::granted()), Lines{}) << "once";
  EXPECT_EQ(lease.deadline(), t0 + Micros{lease.session.setup().ttl} / 3);
}

TEST(Watchdog, VotesOfTheRoundBeforeDoNotCount) {  // S3
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.wake_at(lease.deadline());
  for (const int node : {0, 1}) lease.reply(node, test::not_connected());
  lease.wake_at(lease.deadline());
  ASSERT_EQ(lease.session.round(), Round{3});
  lease.reply(2, test::granted());
  lease.reply_of(Round{2}, 0, test::granted());
  lease.reply_of(Round{2}, 1, test::granted());
  EXPECT_EQ(lease.session.valid_until(), at(kEnd));
  lease.reply(0, test::granted());
  EXPECT_GT(lease.session.valid_until().boot, at(kEnd).boot);
}

TEST(Watchdog, VotesOfTheAttemptDoNotCountForAnExtension) {
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.wake_at(lease.deadline());
  lease.reply_of(Round{1}, 2, test::granted());
  lease.reply(0, test::granted());
  EXPECT_EQ(lease.session.valid_until(), at(kEnd));
}

TEST(Loss, IsReportedFirstAfterAPauseOfTheProcess) {  // L4
  for (const Instant now : {at(kEnd), at(kEnd + 1h), apart(4s, kEnd - 4s, 0us), apart(4s, 0us, kEnd - 4s)}) {
    SessionDriver lease(nodes(3));
    lease.hold();
    lease.wake_at(lease.deadline());
    lease.reply(0, test::granted());
    Event grant;
    grant.kind = EventKind::reply;
    grant.node = node_at(1);
    grant.round = lease.session.round();
    grant.reply = test::granted();
    lease.session.step(grant, now, lease.actions);  // a grant arrives in the same step
    EXPECT_EQ(test::take(lease.actions),
              (Lines{"lost lost", "clean remove token=1 touched={0,1,2} broken={}"}));
    EXPECT_EQ(lease.session.phase(), Phase::ended);
  }
}

TEST(Loss, IsReportedNoLaterThanValidityEnds) {
  auto setup = nodes(3);
  setup.watchdog = false;
  SessionDriver lease(setup);
  lease.hold();
  const Micros due = lease.deadline();
  EXPECT_LE(due, kEnd);
  EXPECT_GE(due, kEnd - 5ms);
  EXPECT_EQ(lease.wake_at(due - 1us), kNothing);
  EXPECT_TRUE(has(lease.wake_at(due), "lost lost"));
}

// The lease is lost as soon as too many nodes have the key with another token, so that no majority is left.
// Timeouts in between do not matter.
TEST(Loss, IsReportedAtOnceIfOtherTokensLeaveNoMajority) {
  for (int n = 1; n <= 5; ++n) {
    const int blocking = n - quorum_of(n) + 1;
    for (int code = 0; code < (1 << n); ++code) {  // bit set: another token has the key; else timed out
      SessionDriver lease(nodes(n));
      lease.hold();
      lease.wake_at(lease.deadline());
      int foreign = 0;
      for (int i = 0; i < n && lease.session.phase() == Phase::held; ++i) {
        const bool held = ((code >> i) & 1) != 0;
        foreign += held ? 1 : 0;
        const Lines lines = lease.reply(i, held ? test::held() : test::timed_out());
        EXPECT_EQ(has(lines, "lost lost"), foreign >= blocking) << n << " nodes, code " << code;
      }
      EXPECT_EQ(lease.session.phase() == Phase::ended, foreign >= blocking);
    }
  }
}

TEST(Loss, RefusalsForOtherReasonsAreNotLoss) {
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.wake_at(lease.deadline());
  for (const int node : {0, 1, 2}) EXPECT_EQ(lease.reply(node, test::failed()), kNothing);
  EXPECT_EQ(lease.session.phase(), Phase::held);
}

TEST(MaxHold, EndsTheLeaseWhateverTheWatchdogDoes) {
  auto setup = nodes(3);
  setup.max_hold = 15s;
  SessionDriver lease(setup);
  lease.hold();
  int heartbeats = 0;
  while (lease.session.phase() == Phase::held) {
    const Lines lines = lease.wake_at(lease.deadline());
    if (!lines.empty() && lines[0].starts_with("send")) {
      ++heartbeats;
      for (const int node : {0, 1}) lease.reply(node, test::granted());
      EXPECT_LE(lease.session.valid_until().boot, at(15s).boot);
    }
  }
  EXPECT_EQ(heartbeats, 2);  // at 3.3 s and 6.7 s; after that, the lease already lasts until max_hold
  EXPECT_LE(lease.now, 15s);
  EXPECT_GE(lease.now, 15s - 5ms);
}

TEST(MaxHold, ShorterThanTtlCutsTheFirstValidity) {
  auto setup = nodes(3);
  setup.max_hold = 2s;
  SessionDriver lease(setup);
  lease.hold();
  EXPECT_EQ(lease.session.valid_until(), at(2s));
}

TEST(MinHold, KeepsTheKeysForTheRestOfIt) {
  auto setup = nodes(3);
  setup.min_hold = 5s;
  SessionDriver lease(setup);
  lease.hold(500ms);
  lease.now = 2s;
  lease.step({.kind = EventKind::release});
  ASSERT_FALSE(lease.last.empty());
  EXPECT_EQ(lease.last.back().kind, ActionKind::clean);
  EXPECT_EQ(lease.last.back().end, at(5500ms)) << "from the grant on";
}

TEST(MinHold, DoesNotApplyOnceItHasPassedOrTheLeaseIsLost) {
  for (const auto kind : {EventKind::release, EventKind::invalidate}) {
    auto setup = nodes(3);
    setup.min_hold = 5s;
    SessionDriver lease(setup);
    lease.hold(500ms);
    lease.now = kind == EventKind::release ? 5500ms : 2s;
    lease.step({.kind = kind});
    ASSERT_FALSE(lease.last.empty());
    EXPECT_EQ(lease.last.back().kind, ActionKind::clean);
    EXPECT_EQ(lease.last.back().end, Instant{});
  }
}

TEST(ByHand, ExtendsAndReportsOnce) {
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.now = 1s;
  EXPECT_EQ(lease.extend(20s), (Lines{"send {0,1,2} round=2 extend token=1 ttl=20000ms heal"}));
  lease.reply(0, test::granted());
  EXPECT_EQ(lease.reply(2, test::granted()), (Lines{"extended until=18020798000us"}));
  EXPECT_EQ(lease.reply(1, test::granted()), kNothing);
}

TEST(ByHand, AShorterTtlDoesNotShortenTheLease) {
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.now = 1s;
  lease.extend(1s);
  for (const int node : {0, 1}) lease.reply(node, test::granted());
  EXPECT_EQ(lease.session.valid_until(), at(kEnd));
}

// A short extension near the old end leaves little validity. The watchdog must extend the lease
// before that ends.
TEST(ByHand, TheWatchdogExtendsInTimeAfterAShortExtension) {
  SessionDriver lease(nodes(3));
  lease.hold();
  while (lease.now < 9500ms) {
    lease.wake_at(lease.deadline());
    for (const int node : {0, 1}) lease.reply(node, test::not_connected());
  }
  ASSERT_EQ(lease.session.phase(), Phase::held);
  lease.extend(1s);
  for (const int node : {0, 1}) lease.reply(node, test::granted());
  ASSERT_GT(lease.session.valid_until().boot, at(kEnd).boot);
  EXPECT_LT(lease.deadline(), lease.session.valid_until().boot - test::kStart.boot - 100ms);
  EXPECT_TRUE(lease.wake_at(lease.deadline()).front().starts_with("send"));
}

TEST(ByHand, WaitsForTheWatchdogsRound) {
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.wake_at(lease.deadline());
  EXPECT_EQ(lease.extend(10s), kNothing);
  lease.reply(0, test::granted());
  const Lines lines = lease.reply(1, test::granted());
  ASSERT_EQ(lines.size(), 2U);
  EXPECT_TRUE(lines[0].starts_with("auto_extended"));
  EXPECT_EQ(lines[1], "send {0,1,2} round=3 extend token=1 ttl=10000ms heal");
  lease.reply_of(Round{2}, 2, test::granted());  // answers the watchdog, and does not count for the caller
  lease.reply(0, test::granted());
  EXPECT_EQ(lease.session.phase(), Phase::held);
  EXPECT_TRUE(lease.reply(1, test::granted()).front().starts_with("extended"));
}

TEST(ByHand, AnUnansweredExtensionLeavesTheEndAsItWas) {
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.extend(10s);
  lease.reply(0, test::timed_out());
  EXPECT_EQ(lease.reply(1, test::timed_out()), Lines{});
  EXPECT_EQ(lease.wake_at(5001ms), (Lines{"extend_failed too_slow"}));
  EXPECT_EQ(lease.session.valid_until(), at(kEnd));
  EXPECT_EQ(lease.session.phase(), Phase::held);
}

// The steps in `moves` begin extensions and answer them. The test ends the lease after each possible number
// of steps: by a release, or because its time is over. The extension that the caller asked for must get
// exactly one result. Nothing may be sent after the end.
TEST(Hold, EndsOnceAndSendsNothingAfterwardsFromEveryState) {
  using Move = std::function<Lines(SessionDriver&)>;
  const std::vector<Move> moves = {
      [](auto& c) { return c.wake_at(c.deadline()); },
      [](auto& c) { return c.reply(0, test::granted()); },
      [](auto& c) { return c.extend(10s); },
      [](auto& c) { return c.reply(1, test::timed_out()); },
      [](auto& c) { return c.reply_of(Round{2}, 2, test::granted()); },
      [](auto& c) { return c.reply(0, test::granted()); },
      [](auto& c) { return c.reply(1, test::disconnected()); },
      [](auto& c) { return c.reply(2, test::granted()); },
      [](auto& c) { return c.wake_at(c.deadline()); },
  };
  for (std::size_t prefix = 0; prefix <= moves.size(); ++prefix) {
    for (const bool released : {true, false}) {
      SessionDriver lease(nodes(3));
      lease.hold();
      std::size_t answered = 0;
      const auto count = [&](const Lines& lines) {
        for (const auto& line : lines)
          answered += line.starts_with("extended") || line.starts_with("extend_failed") ? 1U : 0U;
      };
      for (std::size_t i = 0; i < prefix; ++i) count(moves[i](lease));
      ASSERT_EQ(lease.session.phase(), Phase::held) << prefix;
      const Lines lines = released ? lease.release() : lease.wake_at(1h);
      count(lines);
      EXPECT_EQ(answered, prefix > 2 ? 1U : 0U) << prefix;
      EXPECT_EQ(has(lines, "lost lost"), !released);
      EXPECT_TRUE(lines.back().starts_with(released ? "clean release token=1" : "clean remove token=1"));
      EXPECT_THAT(lines.back(), HasSubstr("touched={0,1,2}"));
      for (const auto& line : lines) EXPECT_FALSE(line.starts_with("send")) << line;
      EXPECT_EQ(lease.session.phase(), Phase::ended);
      EXPECT_EQ(lease.deadline(), -1us);
      EXPECT_EQ(lease.reply(0, test::granted()), kNothing);
      EXPECT_EQ(lease.wake_at(2h), kNothing);
      EXPECT_EQ(lease.release(), kNothing);
      EXPECT_EQ(lease.extend(1s), (Lines{"extend_failed lost"}));
    }
  }
}

TEST(Hold, TheWriteSetRemembersWhereAConnectionBroke) {  // docs/internals/protocol.md, "Acquire", step 4
  SessionDriver lease(nodes(3));
  lease.hold();
  lease.reply(2, test::held());
  lease.wake_at(lease.deadline());
  lease.reply(0, test::granted());
  lease.reply(1, test::disconnected());
  lease.reply(2, test::granted());  // the node has the key again
  EXPECT_EQ(lease.release(), (Lines{"clean release token=1 touched={0,1,2} broken={1}"}));
}

}  // namespace
}  // namespace redlock::core
