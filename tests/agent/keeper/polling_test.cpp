// Tests when an agent joins the wait queue on behalf of a client that polls, and when it leaves it.
#include <gtest/gtest.h>

#include <cstddef>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class KeeperPolling : public KeeperDriver {
 protected:
  static constexpr Token kOfLibrary{9, 9};

  void library_acquires(Millis ttl) { on_all_nodes(core::AcquireRequest{kOfLibrary, ttl}); }
  // The client tries so often, 200 ms apart, and is always refused.
  void poll(int tries) {
    for (int i = 0; i < tries; ++i) {
      ASSERT_FALSE(take(first, "a").made);
      pass(200ms);
    }
  }
  std::size_t queued() { return nodes[0].live_entries(now()).size(); }
  bool is_free() { return nodes[0].keys(now()).empty(); }
};

TEST_F(KeeperPolling, OnlyTheSecondRefusalShowsThatAClientPolls) {
  library_acquires(20s);
  poll(1);
  EXPECT_EQ(queued(), 0U);
  poll(1);
  EXPECT_EQ(queued(), 1U);
}

TEST_F(KeeperPolling, ClientsOfAgentsDoNotQueueForEachOther) {
  ASSERT_TRUE(take(second, "b").made);
  poll(3);
  EXPECT_EQ(queued(), 0U);
}

TEST_F(KeeperPolling, TheAgentLeavesTheQueueAfterTwiceTheClientsInterval) {
  library_acquires(20s);
  poll(2);
  pass(240ms);
  EXPECT_EQ(queued(), 1U);
  pass(20ms);
  EXPECT_EQ(queued(), 0U);
}

TEST_F(KeeperPolling, AFreeLockIsKeptForTheNextTry) {
  library_acquires(450ms);
  poll(3);
  EXPECT_FALSE(is_free());
  EXPECT_FALSE(take(second, "b").made);
  const Outcome taken = take(first, "a", 20s);
  EXPECT_TRUE(taken.made);
  pass(5s);
  EXPECT_EQ(keys_of(taken.token), 3);
  EXPECT_EQ(look(second).value().value, "a");
}

TEST_F(KeeperPolling, AKeptLockIsReleasedIfTheClientStopsPolling) {
  library_acquires(450ms);
  poll(3);
  ASSERT_FALSE(is_free());
  pass(300ms);
  EXPECT_TRUE(is_free());
}

}  // namespace
}  // namespace redlock::keeper
