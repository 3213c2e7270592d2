// The line below the table of `redlock status` says what to do if too few nodes vote.
#include "cli/display/status_table.h"

#include <gtest/gtest.h>

#include <string>

namespace redlock::cli {
namespace {

TEST(StatusTable, SaysThatNodesLoadTheirData) {
  admin::Status status;
  status.quorum = 1;
  admin::NodeStatus& node = status.nodes.emplace_back();
  node.node = "a:1";
  node.state = admin::GuardState::refused;
  node.cause = Cause::permission;
  EXPECT_EQ(status_table(status, 0, false, VerdictAt::end).find("wait"), std::string::npos);
  node.cause = Cause::loading;
  const std::string text = status_table(status, 0, false, VerdictAt::end);
  EXPECT_NE(text.find("1 are needed; wait for the nodes that still load their data"), std::string::npos)
      << text;
}

// A node without a mark is new, or has lost its data. After a loss of data, `redlock init` would let the node
// vote too early. So the text must say that the command is only for new nodes.
TEST(StatusTable, OffersInitOnlyForNewNodes) {
  admin::Status status;
  status.quorum = 1;
  admin::NodeStatus& node = status.nodes.emplace_back();
  node.node = "a:1";
  node.state = admin::GuardState::unmarked;
  const std::string text = status_table(status, 0, false, VerdictAt::end);
  EXPECT_NE(text.find("the first client makes them settle. Only new nodes: redlock init"), std::string::npos)
      << text;
}

}  // namespace
}  // namespace redlock::cli
