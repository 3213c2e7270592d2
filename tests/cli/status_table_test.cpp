// The line below the table of `redlock status` says what to do if too few nodes vote.
#include "cli/display/status_table.h"

#include <gtest/gtest.h>

#include <string>

#include "cli/display/table.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

using redlock::test::mentions;

TEST(StatusTable, SaysThatNodesLoadTheirData) {
  admin::Status status;
  status.quorum = 1;
  admin::NodeStatus& node = status.nodes.emplace_back();
  node.node = "a:1";
  node.state = admin::GuardState::refused;
  node.cause = Cause::permission;
  EXPECT_THAT(status_table({status}, 0, false, VerdictAt::end), Not(HasSubstr("wait")));
  node.cause = Cause::loading;
  const std::string text = status_table({status}, 0, false, VerdictAt::end);
  EXPECT_TRUE(mentions(text, {"1 needed", "wait", "loading"}));
}

TEST(StatusTable, OffersInitForUnmarkedNodes) {
  admin::Status status;
  status.quorum = 1;
  admin::NodeStatus& node = status.nodes.emplace_back();
  node.node = "a:1";
  node.state = admin::GuardState::unmarked;
  const std::string text = status_table({status}, 0, false, VerdictAt::end);
  const std::string verdict = text.substr(text.rfind("not ready"));
  EXPECT_TRUE(mentions(verdict, {"quarantine", "'redlock init'"}));
}

TEST(StatusTable, LongNamesOfSlotAndMasterFit80Columns) {
  admin::StatusWithMasters found{{}, {"orders-0002-001.orders.abc123.euw1.cache.example.org:6379"}};
  found.status.nodes.emplace_back().node = "clustercfg.orders.abc123.euw1.cache.example.org:6379/locks-1";
  const std::string text = status_table(found, 80, false);
  const std::size_t row = text.find('\n') + 1;
  EXPECT_LE(columns_of(text.substr(row, text.find('\n', row) - row)), 80U) << text;
  for (const char* part : {"/locks-1", "orders-0002-001"}) EXPECT_THAT(text, HasSubstr(part));
}

}  // namespace
}  // namespace redlock::cli
