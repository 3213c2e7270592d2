// Which replies show that a node has stored a fencing token (rules S5 and S9 in docs/internals/protocol.md).
#include "lock/core/vote/counter_raise.h"

#include "lock/core/vote/fencing.h"
#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

TEST(CounterRaise, NeedsAMajorityThatHasTheKeyAndStoredTheToken) {
  struct Row {
    Reply reply;
    Round round;
    Verdict verdict;
    ErrorCode reason = ErrorCode::no_quorum;
  };
  const Reply settling{
      .kind = ReplyKind::granted, .cause = Cause::settling, .standing = Standing::rejected(), .fencing = 50};
  for (const Row& row :
       {Row{counted(50), Round{4}, Verdict::won}, Row{counted(51), Round{4}, Verdict::won},
        Row{counted(49), Round{4}, Verdict::lost}, Row{counted(50), Round{3}, Verdict::pending},
        Row{test::judged({.kind = ReplyKind::missing, .fencing = 50}), Round{4}, Verdict::lost},
        Row{held(), Round{4}, Verdict::lost, ErrorCode::contended},
        Row{settling, Round{4}, Verdict::lost, ErrorCode::settling}}) {
    SCOPED_TRACE(testing::PrintToString(row.reply));
    Actions out;
    CounterRaise raise(3, token(1), 50, 30s, 10s, Round{4}, at(0s), out);
    EXPECT_EQ(out, Actions{send_action(nodes({0, 1, 2}), Round{4}, RaiseRequest{token(1), 50, 30s}, 10s)});
    raise.on_reply(kA, row.round, row.reply, at(1ms));
    EXPECT_EQ(raise.verdict(), Verdict::pending);
    raise.on_reply(kB, row.round, row.reply, at(1ms));
    EXPECT_EQ(raise.verdict(), row.verdict);
    if (row.verdict == Verdict::lost) {
      EXPECT_EQ(raise.reason(), row.reason);
    }
  }
}

TEST(StoredCounters, NeverFallUnlessTheNodeIsForgotten) {
  Counters counters;
  counters.confirmed(kA, 9);
  counters.counted(kA, 5);
  counters.counted(kB, 8);
  counters.confirmed(kB, 6);
  EXPECT_EQ(counters.reached(8), nodes({0, 1}));
  EXPECT_EQ(counters.reached(9), nodes({0}));
  EXPECT_EQ(counters.token(1), 5);
  counters.forget(kA);
  EXPECT_EQ(counters.reached(1), nodes({1}));
  EXPECT_EQ(counters.token(1), 8);
}

}  // namespace
}  // namespace redlock::core::test
