// One call for a lock, from its start to the lease (docs/internals/protocol.md, "Acquire", steps 4 and 5):
// attempts, retries, the deadline and cancelling. Tags such as `// S2` name rules of
// docs/internals/protocol.md.
#include "lock/core/session.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "tests/lock/core/session/session_driver.h"

namespace redlock::core {
namespace {

using test::kNothing;
using namespace std::chrono_literals;
using test::at;
using test::Lines;
using test::SessionDriver;
using Phase = Session::Phase;

Session::Setup three(Millis ttl = 10s) {
  Session::Setup setup;
  setup.nodes = 3;
  setup.ttl = ttl;
  return setup;
}

TEST(Session, AsksForATokenThenForVotesThenHolds) {
  SessionDriver call(three());
  EXPECT_EQ(call.deadline(), -1us);
  EXPECT_EQ(call.begin(), (Lines{"want_attempt"}));
  EXPECT_EQ(call.attempt(), (Lines{"send {0,1,2} round=1 acquire token=1 ttl=10000ms"}));
  call.now = 5ms;
  EXPECT_EQ(call.reply(2, test::granted()), kNothing);
  EXPECT_EQ(call.reply(0, test::granted()), (Lines{"granted until=18009898000us"}));
  EXPECT_EQ(call.session.phase(), Phase::held);
  EXPECT_EQ(call.session.valid_until(), at(10s - 102ms));
}

TEST(Session, ValidityCountsFromTheAttemptEvent) {  // S2
  SessionDriver call(three());
  call.begin();
  call.now = 40ms;
  call.attempt();
  call.now = 90ms;
  call.reply(0, test::granted());
  call.reply(1, test::granted());
  EXPECT_EQ(call.session.valid_until(), at(40ms + 10s - 102ms));
}

TEST(Session, ASingleTryIsOneAttemptAndRemovesItsKeys) {
  auto setup = three();
  setup.mode = CallMode::try_lock;
  SessionDriver call(setup);
  call.begin();
  call.attempt();
  call.reply(0, test::granted());
  call.reply(1, test::held());
  EXPECT_EQ(call.reply(2, test::held()),
            (Lines{"clean remove token=1 touched={0} broken={}", "failed contended"}));
  EXPECT_EQ(call.session.phase(), Phase::ended);
  EXPECT_EQ(call.deadline(), -1us);
}

TEST(Session, RetriesUnderANewTokenAndAsksForTheTimeLeft) {
  SessionDriver call(three());
  call.begin();
  call.attempt(777);
  call.reply(0, test::granted());
  call.reply(1, test::held());
  EXPECT_EQ(call.reply(2, test::held()), (Lines{"clean remove token=1 touched={0} broken={}"}));
  EXPECT_EQ(call.session.phase(), Phase::backing_off);
  const Micros retry = call.deadline();
  EXPECT_GT(retry, 0us);
  EXPECT_EQ(call.wake_at(retry - 1us), kNothing);
  EXPECT_EQ(call.wake_at(retry), (Lines{"want_attempt"}));
  EXPECT_EQ(call.attempt(), (Lines{"send {0,1,2} round=2 acquire token=2 ttl=10000ms time_left"}));
  // Late grants of the first attempt do not count.
  EXPECT_EQ(call.reply_of(Round{1}, 2, test::granted()), kNothing);
  EXPECT_EQ(call.reply_of(Round{1}, 1, test::granted()), kNothing);
  EXPECT_EQ(call.session.phase(), Phase::attempting);
  call.reply(0, test::granted());
  EXPECT_EQ(call.reply(1, test::granted()).size(), 1U);
  EXPECT_EQ(call.session.token(), test::token(2));
}

TEST(Session, DoesNotSleepPastTheHoldersEnd) {
  SessionDriver call(three());
  call.begin();
  for (int i = 0; i < 8; ++i) {
    call.attempt(~std::uint64_t{0} >> 1);
    for (const int node : {0, 1}) call.reply(node, test::held(30ms));
    EXPECT_LE(call.deadline(), call.now + 35ms);
    EXPECT_EQ(call.wake_at(call.deadline()), (Lines{"want_attempt"}));
  }
}

TEST(Session, AnUnansweredAttemptEndsWithItsTtl) {
  auto setup = three(100ms);
  setup.mode = CallMode::try_lock;
  SessionDriver call(setup);
  call.begin();
  call.attempt();
  EXPECT_EQ(call.deadline(), 97ms);
  EXPECT_EQ(call.wake_at(97ms), (Lines{"clean remove token=1 touched={0,1,2} broken={}", "failed too_slow"}));
}

TEST(Session, AWrongPasswordEndsTheWait) {
  SessionDriver call(three());
  call.begin();
  call.attempt();
  call.reply(0, test::failed(Cause::authentication));
  EXPECT_EQ(call.reply(1, test::failed(Cause::authentication)),
            (Lines{"clean remove token=1 touched={2} broken={}", "failed denied"}));
}

TEST(Session, RemovesKeysWhereTheNodeMayHaveSetOne) {
  SessionDriver call(Session::Setup{.nodes = 5, .ttl = 10s, .mode = CallMode::try_lock});
  call.begin();
  call.attempt();
  call.reply(0, test::granted());
  call.reply(1, test::not_connected());
  call.reply(2, test::held());
  // This is the third node that does not grant, so the attempt is lost before node 4 answers.
  call.reply(3, test::disconnected());
  EXPECT_EQ(call.session.phase(), Phase::ended);
  EXPECT_EQ(test::text_of(call.last[call.last.size() - 2]),
            "clean remove token=1 touched={0,3,4} broken={3}");
}

// The first attempt of this call fails, and the second one wins. The test repeats the call, and cancels it
// one step later each time. Until the lock is held, that must end the call at once and remove all keys.
TEST(Session, CancelEndsTheWaitAfterEveryPrefix) {
  using Move = std::function<void(SessionDriver&)>;
  const std::vector<Move> moves = {
      [](auto& c) { c.begin(); },
      [](auto& c) { c.attempt(); },
      [](auto& c) { c.reply(0, test::granted()); },
      [](auto& c) { c.reply(1, test::held()); },
      [](auto& c) { c.reply(2, test::held()); },
      [](auto& c) { c.wake_at(c.deadline()); },
      [](auto& c) { c.attempt(); },
      [](auto& c) { c.reply(0, test::granted()); },
      [](auto& c) { c.reply(1, test::timed_out()); },
      [](auto& c) { c.reply(2, test::granted()); },
      [](auto& c) { c.reply_of(Round{2}, 1, test::granted()); },
  };
  for (std::size_t prefix = 0; prefix <= moves.size(); ++prefix) {
    SessionDriver call(three());
    for (std::size_t i = 0; i < prefix; ++i) moves[i](call);
    const Phase before = call.session.phase();
    const Lines lines = call.cancel();
    if (before == Phase::held) {
      EXPECT_EQ(lines, kNothing) << prefix;
      EXPECT_EQ(call.session.phase(), Phase::held);
      continue;
    }
    ASSERT_FALSE(lines.empty()) << prefix;
    EXPECT_EQ(lines.back(), "failed cancelled") << prefix;
    EXPECT_EQ(lines.size(), before == Phase::attempting ? 2U : 1U) << prefix;
    EXPECT_EQ(call.session.phase(), Phase::ended);
    // Nothing happens afterwards, and the keys of each token were removed exactly once.
    EXPECT_EQ(call.cancel(), kNothing);
    EXPECT_EQ(call.release(), kNothing);
    EXPECT_EQ(call.wake_at(1h), kNothing);
    EXPECT_EQ(call.reply(2, test::granted()), kNothing);
    std::uint64_t cleaned = 0;
    for (const Action& action : call.last) cleaned += action.kind == ActionKind::clean ? 1 : 0;
    EXPECT_EQ(cleaned, call.tokens) << prefix;
  }
}

TEST(Session, ALeaseThatIsAlreadyOverIsNotGranted) {
  auto setup = three(100ms);
  setup.mode = CallMode::try_lock;
  SessionDriver call(setup);
  call.begin();
  call.attempt();
  call.now = 97ms;
  call.reply(0, test::granted());
  EXPECT_EQ(call.reply(1, test::granted()),
            (Lines{"clean remove token=1 touched={0,1,2} broken={}", "failed too_slow"}));
}

TEST(Session, ATryHasADeadlineOnlyWhileItAsksForTheLock) {
  Acquisition call({.nodes = 1, .ttl = 10s, .mode = CallMode::try_lock});
  Actions out;
  EXPECT_EQ(call.deadline(at(0us)), std::nullopt);
  call.step({.kind = EventKind::begin}, at(0us), out);
  EXPECT_EQ(call.deadline(at(0us)), at(30s));
  call.step({.kind = EventKind::attempt, .token = test::token(1)}, at(0us), out);
  call.step({.kind = EventKind::reply, .round = Round{1}, .reply = test::granted()}, at(1ms), out);
  ASSERT_EQ(call.state(), Acquisition::State::won);
  EXPECT_EQ(call.deadline(at(1ms)), std::nullopt);
}

TEST(Session, AFailedTryDoesNotFailAgainAndHasNothingToExtend) {
  SessionDriver call({.nodes = 1, .ttl = 10s, .mode = CallMode::try_lock});
  call.begin();
  call.attempt();
  EXPECT_EQ(call.reply(0, test::held()), Lines{"failed contended"});
  EXPECT_EQ(call.wake_at(1h), kNothing);
  EXPECT_EQ(call.extend(10s), Lines{"extend_failed lost"});
}

TEST(Session, EarlyWakesAreHarmless) {
  SessionDriver call(three());
  call.begin();
  call.attempt();
  const Session before = call.session;
  for (int i = 0; i < 5; ++i) EXPECT_EQ(call.wake(), kNothing);
  EXPECT_EQ(call.session, before);
}

}  // namespace
}  // namespace redlock::core
