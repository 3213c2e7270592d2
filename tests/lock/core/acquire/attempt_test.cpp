// One attempt to get a lock, which is one request to each node (docs/internals/protocol.md, "Acquire", steps
// 1 to 3). The tests try every order of all answers of up to five nodes, and clocks that disagree. The quorum
// is q. T0 is the time before the first request. Tags such as `// S2` name rules of
// docs/internals/protocol.md.
#include "lock/core/acquire/attempt.h"

#include <gtest/gtest.h>

#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::apart;
using test::at;

constexpr Round kAttemptRound{4};
Actions sink;  // stays empty: without a fencing token, an attempt sends nothing after its first requests

Attempt attempt(int n, Millis ttl, Actions& out, Millis min_validity = 0ms) {
  return {{n, ttl, min_validity, false}, test::token(9), kAttemptRound, at(0us), out};
}

TEST(Attempt, AsksEveryNodeAtOnce) {
  Actions out;
  static_cast<void>(attempt(5, 10s, out));
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2,3,4} round=4 acquire token=9 ttl=10000ms"}));
  const Attempt asks_time({3, 1s, 0ms, true}, test::token(1), Round{1}, at(0us), out);
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2} round=1 acquire token=1 ttl=1000ms time_left"}));
}

// The answers so far, and the verdict that must follow from them. Counted without the code under test.
struct Known {
  int grants = 0, refusals = 0, unknown = 0, late = 0, held = 0;
  [[nodiscard]] Verdict verdict(int n) const {
    const int q = n / 2 + 1;
    if (grants >= q) return Verdict::won;
    const bool awaits_majority = late > 0 && grants + held < q && n - (refusals + unknown - held - late) >= q;
    return refusals + unknown >= n - q + 1 && !awaits_majority ? Verdict::lost : Verdict::pending;
  }
};

// Tries every order of all answers. The nodes differ only in what they have answered so far. So at each step
// it is enough to try two of them: one that has not answered yet, and one that timed out and now answers
// late.
class EveryOrder {
 public:
  explicit EveryOrder(int n) : n_(n) {}

  void walk(const Attempt& machine, Known known, int next, std::vector<int> late, Micros time) {
    if (known.verdict(n_) != Verdict::pending) {
      after_decision(machine, known, next, late, time);
      return;
    }
    if (next < n_) {
      for (const Reply& reply : {test::granted(), test::held(), test::failed(), test::timed_out(),
                                 test::disconnected(), test::not_connected()}) {
        Known then = known;
        if (reply.kind == ReplyKind::granted) {
          ++then.grants;
        } else if (reply.kind == ReplyKind::unknown) {
          ++then.unknown;
        } else {
          ++then.refusals;
        }
        auto waiting = late;
        if (reply == test::timed_out()) waiting.push_back(next);
        then.late = static_cast<int>(waiting.size());
        if (reply.kind == ReplyKind::held) ++then.held;
        go(machine, next, reply, then, next + 1, std::move(waiting), time);
      }
    }
    if (!late.empty()) {
      const int node = late.front();
      late.erase(late.begin());
      for (const Reply& reply : {test::granted(), test::held(), test::disconnected()}) {
        Known then = known;
        if (reply.kind != ReplyKind::unknown) --then.unknown;
        if (reply.kind == ReplyKind::granted) ++then.grants;
        if (reply.kind == ReplyKind::held) ++then.refusals;
        if (reply.kind == ReplyKind::held) ++then.held;
        --then.late;
        go(machine, node, reply, then, next, late, time);
      }
    }
  }

  [[nodiscard]] int decisions() const { return decisions_; }

 private:
  void go(Attempt machine, int node, const Reply& reply, const Known& known, int next, std::vector<int> late,
          Micros time) {
    time += 1ms;
    machine.on_reply(node_at(node), kAttemptRound, reply, at(time), sink);
    ASSERT_EQ(machine.verdict(), known.verdict(n_)) << n_ << " nodes, " << known.grants << " grants";
    walk(machine, known, next, std::move(late), time);
  }

  void after_decision(const Attempt& machine, const Known& known, int next, const std::vector<int>& late,
                      Micros time) {
    ++decisions_;
    if (known.verdict(n_) == Verdict::won) {
      ASSERT_EQ(known.grants, n_ / 2 + 1);  // the attempt is won at the q-th grant, not later
      ASSERT_EQ(machine.valid_until(), vote_end(at(0us), 1s));
    }
    // Answers that come after the decision change nothing.
    Attempt same = machine;
    if (next < n_) same.on_reply(node_at(next), kAttemptRound, test::granted(), at(time + 1ms), sink);
    if (!late.empty())
      same.on_reply(node_at(late.front()), kAttemptRound, test::granted(), at(time + 1ms), sink);
    same.on_wake(at(10s));
    ASSERT_EQ(same, machine);
  }

  int n_;
  int decisions_ = 0;
};

TEST(Attempt, DecidesAsEarlyAsTheVotesAllowInEveryOrder) {
  for (int n = 1; n <= 5; ++n) {
    Actions out;
    EveryOrder orders(n);
    orders.walk(attempt(n, 1s, out), {}, 0, {}, 0us);
    EXPECT_GT(orders.decisions(), 5) << n;
    EXPECT_GT(orders.decisions(), n == 5 ? 1000 : 0);
  }
}

TEST(Attempt, AStalledAttemptRepeatsItsRequestUnderTheSameRound) {  // L10
  Actions out;
  Attempt stalled = attempt(3, 10s, out);
  const Request request = out.front().request;
  out.clear();
  stalled.on_reply(node_at(0), kAttemptRound, test::not_connected(), at(1ms), out);
  EXPECT_EQ(stalled.repeat_at(), std::nullopt);
  stalled.on_reply(node_at(1), kAttemptRound, test::timed_out(), at(2ms), out);
  EXPECT_EQ(stalled.repeat_at(), at(5ms));
  stalled.ask_again({}, at(40ms), out);
  EXPECT_EQ(stalled.repeat_at(), at(50ms));
  stalled.ask_again(NodeSet::of(node_at(0)), at(4s), out);
  EXPECT_EQ(stalled.repeat_at(), at(4500ms));
  EXPECT_EQ(out, Actions{send_action(NodeSet::of(node_at(0)), kAttemptRound, request, 10s)});
  EXPECT_EQ(stalled.deadline(), at(7500ms));
}

TEST(Attempt, ALostAttemptRepeatsNothing) {  // L10
  Actions out;
  Attempt machine = attempt(1, 10s, out);
  machine.on_reply(node_at(0), kAttemptRound, test::timed_out(), at(1ms), out);
  ASSERT_TRUE(machine.is_stalled());
  machine.on_wake(machine.deadline());
  ASSERT_EQ(machine.verdict(), Verdict::lost);
  EXPECT_EQ(machine.repeat_at(), std::nullopt);
}

TEST(Attempt, AStalledSecondRoundDoesNotRepeatTheFirst) {  // L10
  Actions out;
  Attempt machine({3, 10s, 0ms, false, 5, 30s}, test::token(9), kAttemptRound, at(0us), out);
  machine.on_reply(node_at(0), kAttemptRound, test::counted(5), at(1ms), out);
  machine.on_reply(node_at(1), kAttemptRound, test::counted(9), at(1ms), out);
  const Round second = machine.last_round();
  ASSERT_TRUE(machine.raised_in(second));
  for (const int node : {0, 2}) machine.on_reply(node_at(node), second, test::timed_out(), at(50ms), out);
  ASSERT_TRUE(machine.is_stalled());
  EXPECT_EQ(machine.repeat_at(), std::nullopt);
}

TEST(Attempt, AHungNodeDelaysNothing) {  // L1
  Actions out;
  Attempt machine = attempt(5, 10s, out);
  for (const int node : {4, 2, 0})
    machine.on_reply(node_at(node), kAttemptRound, test::granted(), at(2ms), sink);
  EXPECT_EQ(machine.verdict(), Verdict::won);
}

TEST(Attempt, VotesOfOtherRoundsDoNotCount) {
  Actions out;
  const Attempt before = attempt(1, 10s, out);
  for (const Round other : {Round{0}, Round{3}, Round{5}}) {
    Attempt machine = before;
    machine.on_reply(node_at(0), other, test::granted(), at(1ms), sink);
    EXPECT_EQ(machine, before);
  }
}

// The q-th grant arrives at `now`. The lock is won only if both clocks leave more than min_validity (S2).
TEST(Attempt, GrantsOnlyWithEnoughValidityLeft) {
  struct Row {
    Instant now;
    Millis min_validity;
    Verdict verdict;
  };
  // ttl 100 ms, drift 3 ms: valid until 97 ms.
  for (const Row& row : {Row{at(1ms), 0ms, Verdict::won}, Row{at(96999us), 0ms, Verdict::won},
                         Row{at(97ms), 0ms, Verdict::lost}, Row{at(98ms), 0ms, Verdict::lost},
                         Row{at(46999us), 50ms, Verdict::won}, Row{at(47ms), 50ms, Verdict::lost},
                         Row{at(48ms), 50ms, Verdict::lost},
                         Row{apart(10ms, 87ms, 0us), 0ms, Verdict::lost},  // the machine was suspended
                         Row{apart(10ms, 0us, 87ms), 0ms, Verdict::lost},  // the boot clock lags
                         Row{apart(10ms, 86999us, 0us), 0ms, Verdict::won}}) {
    Actions out;
    Attempt machine = attempt(3, 100ms, out, row.min_validity);
    machine.on_reply(node_at(0), kAttemptRound, test::granted(), at(1ms), sink);
    machine.on_reply(node_at(1), kAttemptRound, test::granted(), row.now, sink);
    EXPECT_EQ(machine.verdict(), row.verdict) << testing::PrintToString(row.now);
    if (row.verdict == Verdict::won) {
      EXPECT_EQ(machine.valid_until(), at(97ms));
    } else {
      EXPECT_EQ(machine.reason(), ErrorCode::too_slow);
    }
  }
}

TEST(Attempt, ValidityCountsFromT0AndNotFromTheAnswers) {  // S2
  Actions out;
  Attempt machine = attempt(3, 10s, out);
  machine.on_reply(node_at(0), kAttemptRound, test::granted(), at(2s), sink);
  machine.on_reply(node_at(1), kAttemptRound, test::granted(), at(4s), sink);
  EXPECT_EQ(machine.valid_until(), at(10s - 102ms));
}

TEST(Attempt, EndsWhenItsVotesWouldHaveEnded) {
  Actions out;
  Attempt machine = attempt(3, 100ms, out);
  EXPECT_EQ(machine.deadline(), at(97ms));
  machine.on_reply(node_at(0), kAttemptRound, test::granted(), at(1ms), sink);
  machine.on_wake(at(96ms));
  EXPECT_EQ(machine.verdict(), Verdict::pending);
  machine.on_wake(at(97ms));
  EXPECT_EQ(machine.verdict(), Verdict::lost);
  EXPECT_EQ(machine.reason(), ErrorCode::too_slow);
}

TEST(AcquireDeathTest, RefusesATtlThatIsNotLongerThanItsDrift) {
  Actions out;
  EXPECT_DEATH(attempt(3, 2ms, out), "drift");
}

}  // namespace
}  // namespace redlock::core
