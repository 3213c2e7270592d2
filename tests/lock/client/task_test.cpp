// A task keeps its function object when it moves, calls it in place, and destroys it once.
#include "lock/client/loop/task.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

namespace redlock::client {
namespace {

TEST(Task, RunsAfterItWasMoved) {
  auto told = std::make_shared<int>(0);
  {
    std::vector<Task<64>> tasks;
    // The vector grows and moves its tasks.
    for (int i = 1; i <= 10; ++i) tasks.emplace_back([told, i] { *told += i; });
    for (auto& task : tasks) task();
    EXPECT_EQ(*told, 55);
    EXPECT_EQ(told.use_count(), 11);
  }
  EXPECT_EQ(told.use_count(), 1);
}

TEST(Task, HoldsWhatCannotBeCopied) {
  int told = 0;
  Task<32> first([number = std::make_unique<int>(7), &told]() mutable {
    told = *number;
    number.reset();
  });
  Task<32> second(std::move(first));
  second();
  EXPECT_EQ(told, 7);
}

TEST(Task, DestroysAFunctionThatWasNeverCalled) {
  auto held = std::make_shared<int>(0);
  {
    const Task<32> never([held] { ++*held; });
  }
  EXPECT_EQ(held.use_count(), 1);
  EXPECT_EQ(*held, 0);
}

}  // namespace
}  // namespace redlock::client
