// A take that cannot win sets no keys on settling nodes, where they would block a holder's renewal (L7).
#include <gtest/gtest.h>

#include <string>

#include "agent/keeper/keeper.h"
#include "tests/lock/client/guarded_client.h"

namespace redlock::keeper {
namespace {

using namespace std::chrono_literals;

class TakeWhileSettling : public client::test::ClientGuardTest {
 protected:
  void TearDown() override {
    keeper.nodes.close();
    host.client.reset();
  }
  // Returns the nodes on which a take may set its key.
  NodeSet take_while(NodeSet settling) {
    settling.each([&](Node node) {
      core::Reading check = reading(core::index(node));
      check.settling = true;
      check.settling_left = 5s;
      host.event([&](client::Client& client) { client.on_check(node, check); });
    });
    keeper.nodes.later([this] {
      keeper.locks.make({Change::Kind::take, "n", "a", 10s}, [](const auto&) {});
    });
    host.finish_iteration();
    NodeSet asked;
    NodeSet setting;
    for (const auto& one : host.sent) {
      const auto request = core::value_request(one.request);
      if (!request) continue;
      asked.add(one.node);
      if (request->sets_key) setting.add(one.node);
    }
    EXPECT_EQ(asked, NodeSet::first(3));
    return setting;
  }

  Keeper keeper{*host.client, [](const std::string& value) { return value; }, nullptr};
};

TEST_F(TakeWhileSettling, ASettlingMajorityGetsNoKeys) {
  EXPECT_EQ(take_while(NodeSet::first(2)), NodeSet::of(core::node_at(2)));
}

TEST_F(TakeWhileSettling, ASettlingMinorityGetsItsCopy) {
  EXPECT_EQ(take_while(NodeSet::first(1)), NodeSet::first(3));
}

}  // namespace
}  // namespace redlock::keeper
