// A report has a time only if that time says how long the answer will last.
#include "lock/client/interface/reports.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include "tests/lock/core/shorthand.h"

namespace redlock::client {
namespace {

TEST(Reports, AKeysTtlIsNotReportedAsTheTimeUntilANodeIsVerified) {
  const core::Millis ttl{900000};
  core::Votes votes(2, core::Round{1}, {});
  core::Reply held = core::test::held(ttl);
  votes.record(core::node_at(0), held, false, {});
  held.reject(Cause::unverified);
  votes.record(core::node_at(1), held, false, {});

  const auto nodes = Reports(std::make_shared<const Labels>(Labels{"a", "b"}), votes, {}).list();
  EXPECT_EQ(nodes[0].time_left, ttl);
  EXPECT_EQ(nodes[1].time_left, std::nullopt);
}

}  // namespace
}  // namespace redlock::client
