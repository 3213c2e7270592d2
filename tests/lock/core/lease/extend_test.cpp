// One round of requests that extend a lease (docs/internals/protocol.md, "Hold"). The lease gets a new end
// only if a majority grants it before the old end. A round never shortens a lease and never revives one. Tags
// such as `// S3` name rules of docs/internals/protocol.md.
#include "lock/core/lease/extend.h"

#include <gtest/gtest.h>

#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::apart;
using test::at;

constexpr Round kExtensionRound{7};

Extend round_of(int n, Actions& out, std::optional<Instant> old_end = at(6s), Millis ttl = 10s) {
  return {n, test::token(9), ttl, old_end, kExtensionRound, at(0us), out};
}

TEST(Extend, SetsMissingKeysAgainOnlyIfTheOldEndIsKnown) {
  Actions out;
  static_cast<void>(round_of(3, out));
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2} round=7 extend token=9 ttl=10000ms heal"}));
  static_cast<void>(round_of(3, out, std::nullopt));
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2} round=7 extend token=9 ttl=10000ms"}));
}

TEST(Extend, NeverShortensALease) {
  struct Row {
    Micros old_end;
    Millis ttl;
    Micros end;
  };
  for (const Row& row :
       {Row{6s, 10s, 9898ms}, Row{9898ms, 10s, 9898ms}, Row{20s, 10s, 20s}, Row{6s, 1s, 6s}}) {
    Actions out;
    Extend round = round_of(3, out, at(row.old_end), row.ttl);
    round.on_reply(node_at(0), kExtensionRound, test::granted(), at(10ms));
    EXPECT_EQ(round.outcome(), Extend::Outcome::pending);
    round.on_reply(node_at(1), kExtensionRound, test::granted(), at(20ms));
    EXPECT_EQ(round.outcome(), Extend::Outcome::extended);
    EXPECT_EQ(round.valid_until(), at(row.end));
  }
}

TEST(Extend, CountsFromItsT0AndNotFromTheAnswers) {
  Actions out;
  Extend round = round_of(1, out);
  round.on_reply(node_at(0), kExtensionRound, test::granted(), at(5s));
  EXPECT_EQ(round.valid_until(), at(9898ms));
}

// The vote that completes the majority arrives at `now`. The lease ends at 6 s, so a vote after that must not
// extend it.
TEST(Extend, NeverRevivesALease) {
  struct Row {
    Instant now;
    Extend::Outcome outcome;
  };
  for (const Row& row :
       {Row{at(5999999us), Extend::Outcome::extended}, Row{at(6s), Extend::Outcome::unknown},
        Row{at(7s), Extend::Outcome::unknown}, Row{apart(1s, 5s, 0us), Extend::Outcome::unknown},
        Row{apart(1s, 0us, 5s), Extend::Outcome::unknown},
        Row{apart(1s, 4999ms, 0us), Extend::Outcome::extended}}) {
    Actions out;
    Extend round = round_of(3, out);
    round.on_reply(node_at(0), kExtensionRound, test::granted(), at(1ms));
    round.on_reply(node_at(1), kExtensionRound, test::granted(), row.now);
    EXPECT_EQ(round.outcome(), row.outcome) << testing::PrintToString(row.now);
    EXPECT_TRUE(row.outcome == Extend::Outcome::extended || round.reason() == ErrorCode::too_slow);
  }
}

TEST(Extend, IsTooLateWhenItsOwnEndHasPassed) {
  Actions out;
  Extend round = round_of(3, out, at(6s), 100ms);
  EXPECT_EQ(round.deadline(at(0us)), at(97ms));
  round.on_reply(node_at(0), kExtensionRound, test::granted(), at(1ms));
  round.on_reply(node_at(1), kExtensionRound, test::granted(), at(97ms));
  EXPECT_EQ(round.outcome(), Extend::Outcome::unknown);
}

TEST(Extend, EndsByItselfAtTheOldEnd) {
  Actions out;
  Extend round = round_of(3, out);
  EXPECT_EQ(round.deadline(at(0us)), at(6s));
  round.on_wake(at(5999ms));
  EXPECT_EQ(round.outcome(), Extend::Outcome::pending);
  round.on_wake(at(6s));
  EXPECT_EQ(round.outcome(), Extend::Outcome::unknown);
}

TEST(Extend, VotesOfOtherRoundsDoNotCount) {  // S3
  Actions out;
  const Extend before = round_of(1, out);
  for (const Round other : {Round{6}, Round{8}}) {
    Extend round = before;
    round.on_reply(node_at(0), other, test::granted(), at(1ms));
    round.on_reply(node_at(0), other, test::held(), at(1ms));
    EXPECT_EQ(round, before);
  }
}

// How many nodes have given each answer so far. `others` counts the nodes where another token has the key.
struct Answers {
  int grants = 0, others = 0, unknown = 0, missing = 0, failed = 0, late = 0;
};

// Tries every sequence of answers. Without `knows_end`, the client is adopting a lease and does not know its
// end. A missing key may then have expired, so it counts against the lease.
void every_order(const Extend& round, bool knows_end, int n, int next, const Answers& known, int& decisions) {
  const int q = n / 2 + 1;
  const int blocking = n - q + 1;
  const int against = known.others + (knows_end ? 0 : known.missing);
  const int no_grant = known.others + known.missing + known.unknown + known.failed;
  if (known.grants >= q) {
    ASSERT_EQ(round.outcome(), Extend::Outcome::extended);
  } else if (against >= blocking) {
    ASSERT_EQ(round.outcome(), Extend::Outcome::lost);
    ASSERT_EQ(round.reason(), ErrorCode::lost);
  } else if (no_grant >= blocking && !knows_end && against + n - next >= blocking) {
    ASSERT_EQ(round.outcome(), Extend::Outcome::pending)
        << "those who know only the token want to know if it is over";
  } else if (no_grant - known.late >= blocking) {
    ASSERT_EQ(round.outcome(), Extend::Outcome::unknown);
    ASSERT_NE(round.reason(), ErrorCode::lost);
    ASSERT_NE(round.reason(), ErrorCode::contended);
  } else {
    ASSERT_EQ(round.outcome(), Extend::Outcome::pending);
  }
  if (round.outcome() == Extend::Outcome::extended || round.outcome() == Extend::Outcome::lost || next == n) {
    ++decisions;
    return;
  }
  // The test goes on after an unknown outcome: later answers can still show that another token has a
  // majority.
  for (const Reply& reply : {test::granted(), test::held(), test::missing(), test::failed(),
                             test::timed_out(), test::disconnected(), test::not_connected()}) {
    Answers then = known;
    switch (reply.kind) {
      case ReplyKind::granted:
        ++then.grants;
        break;
      case ReplyKind::held:
        ++then.others;
        break;
      case ReplyKind::missing:
        ++then.missing;
        break;
      case ReplyKind::failed:
        ++then.failed;
        break;
      case ReplyKind::unknown:
        ++then.unknown;
        break;
    }
    if (reply == test::timed_out() || reply == test::disconnected()) ++then.late;
    Extend copy = round;
    copy.on_reply(node_at(next), kExtensionRound, reply, at(Micros{1000 * (next + 1)}));
    every_order(copy, knows_end, n, next + 1, then, decisions);
  }
}

TEST(Extend, HasThreeOutcomesInEveryOrder) {
  for (const bool knows_end : {true, false}) {
    for (int n = 1; n <= 5; ++n) {
      Actions out;
      int decisions = 0;
      every_order(round_of(n, out, knows_end ? std::optional(at(6s)) : std::nullopt), knows_end, n, 0, {},
                  decisions);
      EXPECT_GE(decisions, 7) << n;
    }
  }
}

TEST(Extend, ATimeoutMayStillBecomeAGrantBeforeTheDecision) {
  Actions out;
  Extend round = round_of(3, out);
  round.on_reply(node_at(0), kExtensionRound, test::timed_out(), at(50ms));
  round.on_reply(node_at(0), kExtensionRound, test::granted(), at(60ms));
  EXPECT_EQ(round.outcome(), Extend::Outcome::pending);
  round.on_reply(node_at(1), kExtensionRound, test::granted(), at(70ms));
  EXPECT_EQ(round.outcome(), Extend::Outcome::extended);
}

TEST(Extend, LateGrantsStillExtendTheLeaseUntilItsOldEnd) {
  for (const bool in_time : {true, false}) {
    Actions out;
    Extend round = round_of(3, out, at(5s));
    round.on_reply(node_at(0), kExtensionRound, test::timed_out(), at(50ms));
    round.on_reply(node_at(1), kExtensionRound, test::timed_out(), at(50ms));
    EXPECT_EQ(round.outcome(), Extend::Outcome::pending);
    round.on_reply(node_at(0), kExtensionRound, test::granted(), at(60ms));
    round.on_reply(node_at(1), kExtensionRound, test::granted(), in_time ? at(70ms) : at(5s));
    EXPECT_EQ(round.outcome(), in_time ? Extend::Outcome::extended : Extend::Outcome::unknown);
  }
}

}  // namespace
}  // namespace redlock::core
