// What the client logs about retries, grants and outages.
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::AcquireRequest;

using CallLog = AnsweringNodes;

TEST_F(CallLog, ARetryIsTracedIfThereIsALog) {
  refuse<AcquireRequest>('x', kNotConnected);
  make([](ClientConfig& config) { config.log = nullptr; });
  get("x");
  std::vector<LogLevel> levels;
  make([&](ClientConfig& config) {
    config.log = [&](LogLevel level, std::string_view /*line*/) { levels.push_back(level); };
  });
  get("x");
  EXPECT_EQ(levels, std::vector{LogLevel::trace});
  get("y");
  EXPECT_EQ(levels.size(), 2U) << "a grant is logged, too";
}

TEST_F(CallLog, AnyGrantEndsAnOutage) {
  constexpr auto kMinOutage = 1s;  // shorter ones are not logged
  refuse<AcquireRequest>('x', kNotConnected);
  get("x");
  pass(kMinOutage - 100ms);
  get("y");
  pass(kMinOutage - 100ms);
  EXPECT_TRUE(nodes->errors.empty());
  pass(kMinOutage);
  EXPECT_EQ(nodes->errors.size(), 1U);
}

}  // namespace
}  // namespace redlock::client::test
