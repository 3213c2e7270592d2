// How an attempt to get a lock chooses its fencing token (docs/internals/protocol.md, "Fencing tokens"). Each
// node that grants the lock returns the value of its counter. The token is the q-th smallest of these values,
// where q is the quorum. If fewer than q nodes have stored at least the token, a second round raises their
// counters.
#include "lock/core/vote/fencing.h"

#include <gtest/gtest.h>

#include <numeric>

#include "lock/core/acquire/attempt.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using namespace std::chrono_literals;
using test::at;
using test::counted;

constexpr Round kFencedRound{4};
constexpr Millis kMaxTtl{1};

Attempt fenced_attempt(int n, Fencing proposal, Actions& out, Millis min_validity = 0ms) {
  return {{n, 10s, min_validity, false, proposal, kMaxTtl}, test::token(9), kFencedRound, at(0us), out};
}

TEST(Counters, TheTokenIsTheLargestOfTheSmallestQ) {
  Counters counters;
  counters.counted(node_at(0), 7);
  counters.counted(node_at(2), 5);
  EXPECT_EQ(counters.token(2), 7);
  EXPECT_EQ(counters.reached(7), test::nodes({0}));
  counters.counted(node_at(1), 6);
  EXPECT_EQ(counters.token(2), 6);
  EXPECT_EQ(counters.reached(6), test::nodes({0, 1}));
  counters.confirmed(node_at(2), 6);
  EXPECT_EQ(counters.reached(6), test::nodes({0, 1, 2}));
  counters.confirmed(node_at(2), 4);  // a late answer with a lower value does not undo the higher one
  EXPECT_EQ(counters.reached(6), test::nodes({0, 1, 2}));
}

TEST(Counters, ValuesAndProposalsStayWhereDoublesAreExact) {
  EXPECT_TRUE(usable(1));
  EXPECT_TRUE(usable(9007199254740991));
  EXPECT_FALSE(usable(0));
  EXPECT_FALSE(usable(-1));
  EXPECT_FALSE(usable(9007199254740992));
  EXPECT_EQ(proposal(Micros{1790000000000000}), 1790000000000000);
  EXPECT_EQ(proposal(Micros{-5}), 1);
  EXPECT_EQ(proposal(Micros::max()), 9007199254740991);
}

TEST(FencedAcquire, AsksForACounterAlongWithTheVote) {
  Actions out;
  static_cast<void>(fenced_attempt(3, 77, out));
  ASSERT_EQ(out.size(), 1U);
  EXPECT_EQ(std::get<AcquireRequest>(out[0].request).max_ttl, kMaxTtl);
  EXPECT_EQ(test::take(out), (test::Lines{"send {0,1,2} round=4 acquire token=9 ttl=10000ms fencing=77"}));
}

// The result that must follow from the answers so far. Counted without the code under test.
struct Expected {
  int q = 0;
  std::vector<Fencing> values;  // the counters in the grants so far
  std::vector<Fencing> stored;  // what these nodes are known to have stored

  [[nodiscard]] Fencing token() const {
    auto sorted = values;
    std::sort(sorted.begin(), sorted.end());
    return sorted.at(static_cast<std::size_t>(q - 1));
  }
  [[nodiscard]] bool won() const {
    if (static_cast<int>(values.size()) < q) return false;
    return std::count_if(stored.begin(), stored.end(), [&](Fencing s) { return s >= token(); }) >= q;
  }
};

void one_vector(const std::vector<Fencing>& values, const std::vector<int>& order) {
  const int n = static_cast<int>(values.size());
  Actions out;
  Attempt machine = fenced_attempt(n, 1, out);
  out.clear();
  Expected expected{quorum_of(n), {}, {}};
  Fencing raised = kNoFencing;
  NodeSet asked;
  std::vector<int> granted;
  const auto check = [&] {
    ASSERT_EQ(machine.verdict(), expected.won() ? Verdict::won : Verdict::pending);
    ASSERT_TRUE(!expected.won() || machine.fencing() == expected.token());
  };
  for (const int node : order) {
    const Fencing value = values[static_cast<std::size_t>(node)];
    machine.on_reply(node_at(node), kFencedRound, counted(value), at(1ms), out);
    expected.values.push_back(value);
    expected.stored.push_back(value);
    granted.push_back(node);
    check();
    if (expected.won()) return;
    // The q-th grant begins the second round, and there is no third. The second round goes to all nodes that
    // may have stored less than the token.
    if (static_cast<int>(granted.size()) == expected.q) {
      ASSERT_EQ(out.size(), 1U);
      asked = out[0].nodes;
      ASSERT_TRUE(std::holds_alternative<RaiseRequest>(out[0].request));
      raised = std::get<RaiseRequest>(out[0].request).fencing;
      ASSERT_EQ(raised, expected.token());
      NodeSet want = NodeSet::first(n);
      for (std::size_t i = 0; i < granted.size(); ++i)
        if (expected.stored[i] >= raised) want.remove(node_at(granted[i]));
      ASSERT_EQ(asked, want);
      out.clear();
    }
    ASSERT_TRUE(out.empty());
  }
  for (std::size_t i = 0; i < granted.size() && !expected.won(); ++i) {
    if (!asked.has(node_at(granted[i]))) continue;
    expected.stored[i] = std::max(expected.stored[i], raised);
    machine.on_reply(node_at(granted[i]), next(kFencedRound), counted(expected.stored[i]), at(2ms), out);
    check();
  }
  EXPECT_TRUE(expected.won());
}

TEST(FencedAcquire, EveryVectorOfSmallCountersInEveryOrder) {
  for (const int n : {3, 5}) {
    std::vector<Fencing> values(static_cast<std::size_t>(n), 1);
    do {
      std::vector<int> order(static_cast<std::size_t>(n));
      std::iota(order.begin(), order.end(), 0);
      do one_vector(values, order);
      while (!testing::Test::HasFailure() && std::next_permutation(order.begin(), order.end()));
      std::size_t i = 0;
      for (; i < values.size() && ++values[i] > 3; ++i) values[i] = 1;
      if (i == values.size()) break;
    } while (!testing::Test::HasFailure());
  }
}

TEST(FencedAcquire, AVoteWithoutACounterDoesNotCount) {
  Actions out;
  Attempt machine = fenced_attempt(3, 5, out);
  for (const int node : {0, 1}) machine.on_reply(node_at(node), kFencedRound, test::granted(), at(1ms), out);
  EXPECT_EQ(machine.verdict(), Verdict::lost);
  EXPECT_EQ(machine.reason(), ErrorCode::no_quorum);
  EXPECT_EQ(machine.last_votes().answer(node_at(0)).cause, Cause::no_fencing);
}

TEST(FencedAcquire, AnUncountedGrantBringsNoValue) {
  Actions out;
  Attempt machine = fenced_attempt(3, 5, out);
  Reply settling = counted(90);
  settling.reject(Cause::settling);
  machine.on_reply(node_at(0), kFencedRound, settling, at(1ms), out);
  for (const int node : {1, 2}) machine.on_reply(node_at(node), kFencedRound, counted(5), at(1ms), out);
  EXPECT_EQ(machine.verdict(), Verdict::won);
  EXPECT_EQ(machine.fencing(), 5);
}

struct SecondRound {
  SecondRound(Fencing first, Fencing second, Millis min_validity = 0ms)
      : machine(fenced_attempt(3, 5, out, min_validity)) {
    machine.on_reply(node_at(0), kFencedRound, counted(first), at(1ms), out);
    machine.on_reply(node_at(1), kFencedRound, counted(second), at(1ms), out);
    EXPECT_EQ(machine.verdict(), Verdict::pending);
    out.clear();
  }
  Verdict reply(int node, const Reply& reply, Micros when = 2ms, Round round = next(kFencedRound)) {
    machine.on_reply(node_at(node), round, reply, at(when), out);
    return machine.verdict();
  }
  Actions out;
  Attempt machine;
};

TEST(FencedAcquire, TheSecondRoundIsWonOnceAMajorityHasStoredTheToken) {
  SecondRound round(5, 8);
  EXPECT_EQ(round.reply(0, counted(8)), Verdict::won);
  EXPECT_EQ(round.machine.fencing(), 8);
}

TEST(FencedAcquire, ALateGrantCanCompleteTheMajorityThatStoredTheToken) {
  SecondRound round(5, 8);
  EXPECT_EQ(round.reply(2, counted(9), 2ms, kFencedRound), Verdict::won);
  EXPECT_EQ(round.machine.fencing(), 8);
}

// The token is the second smallest value that the nodes return. Nodes 0 and 1 return 5 and 8000000, so it is
// 8000000 at first. Node 0 refuses to store such a large value. Then node 2 returns 5, too. Now the token is
// 5, which a majority has stored.
TEST(FencedAcquire, ALateGrantLowersTheToken) {
  SecondRound round(5, 8000000);
  Reply refused = counted(5);  // the proposed counter is too far ahead of this node's clock
  EXPECT_EQ(round.reply(0, refused), Verdict::pending);
  EXPECT_EQ(round.reply(2, counted(5), 3ms, kFencedRound), Verdict::won);
  EXPECT_EQ(round.machine.fencing(), 5);
}

TEST(FencedAcquire, TheSecondRoundIsLostWithoutAMajority) {
  struct Row {
    Reply reply;
    ErrorCode why;
    Cause cause;
  };
  Reply uncounted = counted(8);
  uncounted.reject(Cause::settling);
  for (const Row& row : {Row{counted(7), ErrorCode::no_quorum, Cause::no_fencing},
                         Row{test::missing(), ErrorCode::no_quorum, Cause::missing},
                         Row{test::held(), ErrorCode::contended, Cause::held},
                         Row{test::timed_out(), ErrorCode::too_slow, Cause::timed_out},
                         Row{uncounted, ErrorCode::settling, Cause::settling}}) {
    SecondRound round(5, 8);
    EXPECT_EQ(round.reply(0, row.reply), Verdict::pending);
    const Verdict verdict = row.cause == Cause::timed_out ? Verdict::pending : Verdict::lost;  // L10
    EXPECT_EQ(round.reply(2, test::disconnected()), verdict) << to_string(row.cause);
    EXPECT_EQ(round.machine.reason(), row.why) << to_string(row.cause);
    EXPECT_EQ(round.machine.last_votes().answer(node_at(0)).cause, row.cause);
  }
}

// Validity counts from T0, the time before the first round. At the end of the second round, the caller's
// minimum must still be left.
TEST(FencedAcquire, TheSecondRoundDoesNotExtendTheValidity) {
  const Micros end = 10s - 102ms;
  SecondRound in_time(5, 8);
  EXPECT_EQ(in_time.reply(0, counted(8), end - 1us), Verdict::won);
  EXPECT_EQ(in_time.machine.valid_until(), at(end));
  SecondRound late(5, 8);
  EXPECT_EQ(late.reply(0, counted(8), end), Verdict::lost);
  EXPECT_EQ(late.machine.reason(), ErrorCode::too_slow);
  SecondRound too_little(5, 8, 1s);
  EXPECT_EQ(too_little.reply(0, counted(8), end - 1s), Verdict::lost);
  SecondRound silent(5, 8);
  silent.machine.on_wake(at(end));
  EXPECT_EQ(silent.machine.verdict(), Verdict::lost);
}

TEST(FencedAcquire, TheSecondRoundSkipsNodesThatRefusedOrWereNotReached) {
  Actions out;
  Attempt machine = fenced_attempt(5, 5, out);
  machine.on_reply(node_at(0), kFencedRound, test::not_connected(), at(1ms), out);
  machine.on_reply(node_at(1), kFencedRound, test::timed_out(), at(1ms), out);
  out.clear();
  machine.on_reply(node_at(2), kFencedRound, counted(5), at(1ms), out);
  machine.on_reply(node_at(3), kFencedRound, counted(6), at(1ms), out);
  machine.on_reply(node_at(4), kFencedRound, counted(5), at(1ms), out);
  EXPECT_EQ(test::take(out), (test::Lines{"send {1,2,4} round=5 raise token=9 fencing=6"}));
}

}  // namespace
}  // namespace redlock::core
