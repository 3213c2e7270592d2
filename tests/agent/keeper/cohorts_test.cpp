// Tests how one agent serves its own waiters for REDLOCK.ACQUIRE and INCR in cohorts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agent/keeper/locks/leases.h"
#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

using testing::ElementsAre;
using testing::SizeIs;

class KeeperCohorts : public KeeperDriver {
 protected:
  // Each waiter has its own connection.
  void wait_together(const std::vector<Millis>& waits) {
    run(first, [&] {
      for (const Millis wait : waits)
        leases().acquire(++connections, {{name}, {.ttl = 10s, .wait = wait}}, [this](const auto& lease) {
          if (lease && *lease) tokens.push_back((*lease)->token);
        });
    });
  }
  std::optional<bool> release_through(Agent& agent, Token token) {
    std::optional<bool> had;
    run(agent, [&] {
      agent.keeper->leases.release(name, token, [&](const auto& result) { had = result.value(); });
    });
    return had;
  }
  void count() {
    leases().count(name,
                   [this](const auto& number) { numbers.push_back(number.value_or(core::kNoFencing)); });
  }
  Leases& leases() { return first.keeper->leases; }

  const LockName name = *LockName::make("n");
  std::uint64_t connections = 0;
  std::vector<Token> tokens;
  std::vector<core::Fencing> numbers;
};

TEST_F(KeeperCohorts, TheNextWaiterNeedsOnlyOneAttempt) {
  wait_together({5s, 5s});
  pass(19ms);
  EXPECT_EQ(requests_of(first), kNodes);
  EXPECT_EQ(release_through(first, tokens.at(0)), true);
  EXPECT_THAT(tokens, SizeIs(2));
  EXPECT_EQ(requests_of(first), 2 * kNodes);
}

TEST_F(KeeperCohorts, AFormerHolderCannotReleaseItsSuccessorsLock) {
  wait_together({5s, 5s});
  EXPECT_EQ(release_through(first, tokens.at(0)), true);
  EXPECT_EQ(release_through(first, tokens.at(0)), false);
  EXPECT_EQ(release_through(second, tokens.at(0)), false);
  EXPECT_EQ(keys_of(tokens.at(1)), kNodes);
  EXPECT_EQ(release_through(second, tokens.at(1)), true);
}

TEST_F(KeeperCohorts, AWaiterIsHeldBackOnlyWhileACohortMayLast) {
  wait_together({5s, 5s});
  EXPECT_EQ(release_through(second, tokens.at(0)), true);
  pass(20ms);
  EXPECT_THAT(tokens, SizeIs(2));
}

TEST_F(KeeperCohorts, AWaiterWithLittleTimeAsksTheNodesAtOnce) {
  wait_together({5s, 15ms});
  EXPECT_GT(requests_of(first), kNodes);
}

TEST_F(KeeperCohorts, TheCohortGoesOnWhileTheOldestWaitersTimeOut) {  // L12
  wait_together({5s, 5ms, 6ms, 5s});
  pass(10ms);
  EXPECT_EQ(requests_of(first), kNodes);
  EXPECT_EQ(release_through(first, tokens.at(0)), true);
  EXPECT_THAT(tokens, SizeIs(2));
  EXPECT_EQ(requests_of(first), 2 * kNodes);
}

TEST_F(KeeperCohorts, TheAttemptOfAMemberThatGivesUpServesNoLaterCall) {  // L8
  wait_together({5s, 45ms});
  wait_together({5s});
  hung = NodeSet::first(kNodes);
  run(first, [&] { leases().release(name, tokens.at(0), [](const auto&) {}); });
  const Token attempt = core::token_of(first.host.sent.back().request);
  run(first, [&] { leases().end(2); });
  hung = {};
  pass(10ms);
  ASSERT_THAT(tokens, SizeIs(2));
  EXPECT_NE(tokens[1], attempt);
}

TEST_F(KeeperCohorts, ConcurrentIncrementsShareOneLeaseAndOneMarker) {
  run(first, [&] {
    for (int i = 0; i < 10; ++i) count();
  });
  ASSERT_THAT(numbers, SizeIs(10));
  EXPECT_GT(numbers.front(), core::kNoFencing);
  EXPECT_EQ(std::ranges::adjacent_find(numbers, std::greater_equal{}), numbers.end());
  EXPECT_EQ(requests_of(first), 3 * kNodes);
  EXPECT_TRUE(look(second).value().is_counter);
}

TEST_F(KeeperCohorts, NoIncrementSucceedsWithoutTheMarker) {
  run(first, [&] {
    count();
    count();
    // The nodes grant this lock after the counter's, and before they get the marker.
    leases().acquire(1, {{*LockName::make("other")}, {.ttl = 10s}},
                     [this](const auto&) { settling = NodeSet::first(kNodes); });
  });
  pass(6s);
  EXPECT_THAT(numbers, ElementsAre(core::kNoFencing, core::kNoFencing));
}

}  // namespace
}  // namespace redlock::keeper
