// The votes and requests of a client with dev=true (rule I6).
#include <gtest/gtest.h>

#include <vector>

#include "tests/lock/client/votes/node_guard_driver.h"

namespace redlock::client::test {
namespace {

class NodeGuardInDevelopment : public NodeGuardTest {
 protected:
  // Only node A has the mark of a guarded client.
  NodeGuardInDevelopment() {
    config.guard.on = false;
    config.development = true;
    config.conversion_advice = "advice";
    reset();
    erase(kB);
    erase(kC);
    connect();
  }
};

TEST_F(NodeGuardInDevelopment, AMarkStopsAllNodesUntilACheckFindsItDeleted) {
  EXPECT_EQ(guard->withheld(kB).value().cause, Cause::mismatch);
  EXPECT_EQ(vote(kB), uncounted(Cause::mismatch));
  EXPECT_EQ(guard->why_uncounted(kB, Cause::mismatch), "advice");
  EXPECT_EQ(guard->why_uncounted(kB, Cause::connecting), "");
  erase(kA);
  EXPECT_EQ(vote(kA), counts);
  EXPECT_FALSE(guard->withheld(kB));
  EXPECT_EQ(judge(kA, {.kind = core::ReplyKind::granted, .restored = true}), counts);  // S17
}

TEST_F(NodeGuardInDevelopment, ARestartDoesNotCountAsDeletingTheMark) {
  erase(kA);
  report(kA).server = {7, 7};
  connect({kA});
  EXPECT_EQ(vote(kA), uncounted(Cause::mismatch));
}

TEST_F(NodeGuardInDevelopment, AMarkedNodeIsReadFourTimesASecond) {
  EXPECT_TRUE(pass(0ms));
  EXPECT_EQ(asked(), Lines{"verify a"});
  verify(kA);
  EXPECT_FALSE(pass(249ms));
  EXPECT_TRUE(pass(1ms));
  erase(kA);
  verify(kA);
  EXPECT_FALSE(pass(1s));
}

TEST_F(NodeGuardInDevelopment, OnlyTheMarkedNodeIsReportedAsMismatched) {
  std::vector<Cause> verdicts;
  guard->set_hooks({.on_verdict = [&](Node, const auto&, core::NodeVerdict verdict) {
    verdicts.push_back(verdict.cause);
  }});
  connect({kA, kB});
  EXPECT_EQ(verdicts, (std::vector{Cause::mismatch, Cause::none}));
}

TEST_F(NodeGuardInDevelopment, AMarkThatACheckFindsStartsTheTimer) {
  erase(kA);
  verify(kA);
  report(kA).reading.mark_state = core::MarkState::present;
  guard->on_check(kA, reading(kA));
  EXPECT_TRUE(pass(0ms));
}

}  // namespace
}  // namespace redlock::client::test
