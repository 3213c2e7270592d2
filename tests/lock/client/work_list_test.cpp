// Each piece of work is done once, and in order. Work that is added during a run waits for the next run.
#include "lock/client/loop/work_list.h"

#include <gtest/gtest.h>

#include <vector>

namespace redlock::client {
namespace {

TEST(WorkList, WorkIsDoneOnceAndInOrder) {
  WorkList<int> list;
  for (int i = 1; i <= 3; ++i) list.add(i);
  std::vector<int> done;
  for (int i = 0; i < 2; ++i) list.work_off([&](int work) { done.push_back(work); });
  EXPECT_EQ(done, (std::vector<int>{1, 2, 3}));
}

TEST(WorkList, WorkAddedMeanwhileWaitsForTheNextTime) {
  WorkList<int> list;
  list.add(1);
  int done = 0;
  const auto adds_more = [&](int) {
    ++done;
    EXPECT_TRUE(list.empty()) << "what is being worked off does not wait any more";
    list.add(2);
  };
  list.work_off(adds_more);
  EXPECT_EQ(done, 1);
  EXPECT_FALSE(list.empty());
}

}  // namespace
}  // namespace redlock::client
