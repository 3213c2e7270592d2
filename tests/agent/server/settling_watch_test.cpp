// When the agent says that no lock can be given because nodes settle.
#include "agent/server/base/settling_watch.h"

#include <gtest/gtest.h>

namespace redlock::agent {
namespace {

using std::chrono::seconds;

TEST(SettlingWatch, SaysOnceWhenNoMajorityIsLeftAndAgainTheNextTime) {
  SettlingWatch watch(5);
  const SettlingWatch::Clock::time_point start{seconds{1000}};
  for (const auto now : {start, start + seconds{100}}) {
    EXPECT_EQ(watch.on_node(0, seconds{30}, now), std::nullopt);
    EXPECT_EQ(watch.on_node(1, seconds{20}, now), std::nullopt);
    EXPECT_EQ(watch.on_node(2, seconds{0}, now), std::nullopt);
    EXPECT_EQ(watch.on_node(3, seconds{25}, now), seconds{20});
    EXPECT_EQ(watch.on_node(4, seconds{30}, now + seconds{1}), std::nullopt);
  }
}

TEST(SettlingWatch, HalfOfAnEvenNumberIsTooMany) {
  SettlingWatch watch(4);
  const SettlingWatch::Clock::time_point now{seconds{1000}};
  EXPECT_EQ(watch.on_node(0, seconds{30}, now), std::nullopt);
  EXPECT_EQ(watch.on_node(1, seconds{30}, now), seconds{30});
}

}  // namespace
}  // namespace redlock::agent
