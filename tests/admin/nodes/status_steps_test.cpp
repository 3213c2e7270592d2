// When `redlock status` reports a quorum.
#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesStatus : public NodesDriver {
 protected:
  Status read() { return status(options, {.count_locks = false}).value(); }
};

TEST_F(NodesStatus, HalfOfTheNodesAreNoQuorum) {
  start(4);
  restart(0);
  EXPECT_TRUE(read().ready);
  nodes[3].refuses_writes = true;
  EXPECT_EQ(read().voting, 2);
  EXPECT_FALSE(read().ready);
  EXPECT_FALSE(read().ready_in);
}

TEST_F(NodesStatus, TheQuorumReturnsWithTheLastNodeThatItNeeds) {
  start(5);
  for (std::size_t n = 0; const Millis end : {20s, 25s, 5s, 10s}) nodes[n++].settles_until = end;
  EXPECT_EQ(read().ready_in, 10s);
  flush(2);
  flush(3);
  EXPECT_EQ(read().ready_in, 25s);
}

TEST_F(NodesStatus, NoNodeVotesIfClientsRefuseTheDeployment) {
  settings(2).nodes = 1;
  EXPECT_EQ(read().voting, 0);
}

}  // namespace
}  // namespace redlock::admin
