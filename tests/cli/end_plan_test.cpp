// Checks when a command gets SIGTERM and SIGKILL, and which options are refused.
#include "cli/settings/end_plan.h"

#include <gtest/gtest.h>

#include "tests/support/mentions.h"

namespace redlock::cli {
namespace {

using namespace std::chrono_literals;
using Due = EndPlan::Due;
using redlock::test::mentions;

TEST(EndPlan, DefaultGraceIsATenth) {
  const auto plan = make_end_plan(10s, {}, {});
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->grace, 1s);
  EXPECT_EQ(plan->kill_margin, 500ms);
}

TEST(EndPlan, AShorterHoldCountsInsteadOfTtl) {
  const auto plan = make_end_plan(10s, 1s, {});
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->grace, 100ms);
  EXPECT_EQ(plan->kill_margin, 50ms);
  const auto longer = make_end_plan(10s, 1h, {});
  ASSERT_TRUE(longer);
  EXPECT_EQ(longer->grace, 1s);
}

TEST(EndPlan, TheKillMarginIsATwentiethWithinLimits) {
  for (const auto& [ttl, margin] : {std::pair(100ms, 10ms), {220ms, 11ms}, {9980ms, 499ms}, {60000ms, 500ms}})
    EXPECT_EQ(make_end_plan(ttl, {}, {}).value().kill_margin, margin);
}

TEST(EndPlan, FirstTermThenKill) {
  const EndPlan plan{.grace = 100ms, .kill_margin = 50ms};
  EXPECT_EQ(plan.due(1s), Due::nothing);
  EXPECT_EQ(plan.due(151ms), Due::nothing);
  EXPECT_EQ(plan.due(150ms), Due::term);
  EXPECT_EQ(plan.due(51ms), Due::term);
  EXPECT_EQ(plan.due(50ms), Due::kill);
  EXPECT_EQ(plan.due(0ms), Due::kill);
}

TEST(EndPlan, WithoutGraceThereIsNoSigterm) {
  const auto plan = make_end_plan(10s, {}, 0ms);
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->due(501ms), Due::nothing);
  EXPECT_EQ(plan->due(500ms), Due::kill);
}

TEST(EndPlan, EveryPlanLeavesTheFirstHalfAlone) {
  for (auto ttl = 100ms; ttl <= 2s; ttl += 1ms) {
    const auto plan = make_end_plan(ttl, {}, {});
    ASSERT_TRUE(plan) << ttl.count();
    EXPECT_LE(plan->term_at(), ttl / 2) << ttl.count();
    EXPECT_GT(plan->kill_margin, 0ms);
    EXPECT_GT(plan->grace, 0ms);
  }
}

TEST(EndPlan, WhatCannotWorkIsRefused) {
  EXPECT_TRUE(mentions(make_end_plan(10s, {}, 4501ms).error(),
                       {"--grace", "4501ms", "--ttl 10s", "maximum", "4500ms"}));
  EXPECT_TRUE(make_end_plan(10s, {}, 4500ms));
  EXPECT_TRUE(mentions(make_end_plan(10s, 1s, 600ms).error(),
                       {"--grace", "600ms", "--max-hold 1s", "maximum", "450ms"}));
  EXPECT_TRUE(mentions(make_end_plan(99ms, {}, {}).error(), {"--ttl", "99ms", "minimum", "100ms"}));
  EXPECT_TRUE(mentions(make_end_plan(99ms, 99ms, {}).error(), {"--ttl"}));
  EXPECT_TRUE(mentions(make_end_plan(1s, 0ms, {}).error(), {"--max-hold", "0s", "minimum", "100ms"}));
}

}  // namespace
}  // namespace redlock::cli
