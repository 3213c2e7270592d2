// Tests that slow programs neither queue up in front of others nor starve.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "agent/keeper/operations/operations.h"
#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class SlowPrograms : public KeeperDriver {
 protected:
  // A program that appends `name` to `order`. Unless its rank is 0, it keeps the agent busy for 10 ms.
  Program program(char name, std::uint64_t rank) {
    const auto work = [=, this](Transaction&) {
      order += name;
      if (rank != 0) first.host.stop(10ms, 10ms);
      return Reply::ok();
    };
    Program made{{}, 0, work};
    made.rank = [rank](std::uint64_t) { return rank; };
    return made;
  }
  void start(char name, std::uint64_t rank) {
    operations.start(program(name, rank), [this](const Reply&, auto) { ++answers; });
  }

  Operations operations{first.keeper->nodes, first.locks()};
  std::string order;
  int answers = 0;
};

TEST_F(SlowPrograms, RunAfterFastOnesByRankAndRestInBetween) {
  start('c', 2);
  start('d', 2);
  start('b', 1);
  start('a', 0);
  pass(3ms);
  EXPECT_EQ(order, "ab");
  start('x', 0);
  pass(3ms);
  EXPECT_EQ(order, "abx");
  pass(50ms);
  EXPECT_EQ(order, "abxcd");
  EXPECT_EQ(answers, 5);
}

TEST_F(SlowPrograms, AnyNumberOfThemIsPassedAtOnce) {
  for (int i = 0; i < 1000; ++i) start('s', 1);
  start('a', 0);
  first.host.one_iteration_end();
  EXPECT_EQ(order, "a");
}

TEST_F(SlowPrograms, GetNoDryRun) {
  EXPECT_FALSE(operations.would_take(program('a', 0)));
  EXPECT_TRUE(operations.would_take(program('s', 1)));
  EXPECT_EQ(order, "a");
}

}  // namespace
}  // namespace redlock::keeper
