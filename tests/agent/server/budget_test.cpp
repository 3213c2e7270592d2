// Tests which runs have to wait in the slow lane, and in which order.
#include "agent/server/lua/budget.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

namespace redlock::agent {
namespace {

using namespace std::chrono_literals;

class AgentBudget : public testing::Test {
 protected:
  void run(Budget::Account& account, Budget::History& script, Ticks used) {
    now += used * kTick;
    budget.charge(account, script, used, false, now);
  }
  std::uint64_t rank(Budget::Account& account, const Budget::History& script, std::uint64_t served = 0) {
    return budget.rank(account, script, served, now);
  }

  Budget budget;
  Budget::Clock::time_point now{1h};
  Budget::Account culprit;
  Budget::Account bystander;
  Budget::History slow_script;
  Budget::History lock_script{.has_run = true};
  Budget::History new_script;
};

TEST_F(AgentBudget, OrdinaryScriptsNeverWaitAtAnyRate) {
  for (int i = 0; i < 100'000; ++i) {
    run(bystander, lock_script, i % 50 == 0 ? 1 : 0);
    ASSERT_EQ(rank(bystander, lock_script), 0U);
  }
  EXPECT_EQ(rank(bystander, new_script), 0U);
}

TEST_F(AgentBudget, SlowRunAffectsItsConnectionAndItsScriptForAWhile) {
  run(culprit, slow_script, 28);
  EXPECT_EQ(rank(bystander, lock_script), 0U);
  EXPECT_GT(rank(bystander, slow_script), Budget::kRankOfANewcomer);
  EXPECT_GT(rank(culprit, lock_script), Budget::kRankOfANewcomer);
  now += 2s;
  EXPECT_EQ(rank(culprit, slow_script), 0U);
}

TEST_F(AgentBudget, AFewTicksByChanceDoNotMakeAScriptSlow) {
  run(culprit, slow_script, 28);
  for (int i = 0; i < 3; ++i) run(bystander, lock_script, 1);
  EXPECT_EQ(rank(bystander, lock_script), 0U);
  Budget::Account other;
  run(other, new_script, 2);
  EXPECT_GT(rank(other, new_script), Budget::kRankOfANewcomer);
}

TEST_F(AgentBudget, ShortRunsAddUpEvenAmongManyOrdinaryOnes) {
  for (int i = 0; i < 200; ++i) {
    run(culprit, slow_script, i % 10 == 0 ? 1 : 0);
    for (int j = 0; j < 100; ++j) run(bystander, lock_script, 0);
  }
  EXPECT_GT(rank(culprit, slow_script), Budget::kRankOfANewcomer);
}

TEST_F(AgentBudget, NewScriptsOnNewConnectionsAddUp) {
  for (int i = 0; i < 10; ++i) {
    Budget::Account account;
    Budget::History script;
    run(account, script, 1);
  }
  EXPECT_NE(rank(culprit, new_script), 0U);
  EXPECT_EQ(rank(bystander, lock_script), 0U);
}

TEST_F(AgentBudget, ConnectionsTakeTurnsAndEachMayTryOneNewScriptFirst) {
  run(culprit, slow_script, 28);
  const std::uint64_t first = rank(culprit, slow_script, 50);
  EXPECT_GT(first, 50U);
  EXPECT_EQ(rank(culprit, slow_script, 50), first + 1);
  Budget::Account other;
  EXPECT_EQ(rank(other, slow_script, 50), first);
  EXPECT_EQ(rank(bystander, new_script, 50), Budget::kRankOfANewcomer);
  EXPECT_EQ(rank(bystander, new_script, 50), first);
  run(bystander, lock_script, 0);
  EXPECT_EQ(rank(bystander, new_script, 50), Budget::kRankOfARegular);
}

TEST_F(AgentBudget, CompilationsAreDeferredForAWhile) {
  budget.charge_compilation(1, now);
  EXPECT_TRUE(budget.may_compile(now));
  budget.charge_compilation(28, now);
  EXPECT_FALSE(budget.may_compile(now));
  EXPECT_TRUE(budget.may_compile(now + 2s));
}

}  // namespace
}  // namespace redlock::agent
