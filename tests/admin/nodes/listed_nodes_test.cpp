// Finding the nodes that vote when the client's settings are outdated.
#include "admin/nodes/listed_nodes.h"

#include "tests/admin/nodes/nodes_driver.h"

namespace redlock::admin {
namespace {

class NodesListed : public NodesDriver {
 protected:
  std::vector<std::string> found() { return nodes_that_vote(options).value().urls; }
};

TEST_F(NodesListed, TheNewestListOfOurDeploymentDecides) {
  list.nodes[0].names = {"/run/redis.sock", "user@127.0.0.1:9", "elsewhere/localhost:1", name(3)};
  ++list.changes;
  store(1, 1, list, "other");
  EXPECT_EQ(found(), options.nodes);
  store(1, 1, list);
  EXPECT_EQ(found(), (std::vector{urls[3], urls[1], urls[2]}));
  nodes[1].on_probe = [](NodeProbe& probe) { probe.fail(Cause::loading, {}); };
  options.nodes[1].insert(8, ":its-own@");
  EXPECT_EQ(found(), options.nodes);
}

TEST_F(NodesListed, ANodeWithAnotherNameIsKnownByItsCopyUntilItRestarts) {
  list.nodes[1].names = {"elsewhere/localhost:1"};
  store_list();
  store(0, std::nullopt, list);
  EXPECT_EQ(found(), options.nodes);
  restart(1);
  EXPECT_EQ(found(), (std::vector{urls[0], urls[2]}));
}

TEST_F(NodesListed, AnAliasDoesNotStandInForItsServer) {
  nodes[0].state = nodes[1].state;
  EXPECT_EQ(found(), options.nodes);
}

TEST(NodesAddress, ItInheritsWhatItLacksFromTheFirstTcpUrl) {
  const std::vector<std::string> urls{"nonsense://", "unix:///run/r.sock", "rediss://me:a%40b@one:1/3",
                                      "redis://two:2"};
  EXPECT_EQ(url_like(urls, "new"), "rediss://me:a%40b@new:6379/3");
  EXPECT_EQ(url_like(urls, "you:c@new:9/4"), "rediss://you:c@new:9/4");
  EXPECT_EQ(url_like({urls[3]}, "new:9"), "redis://new:9/0");
  EXPECT_EQ(url_like({urls[1]}, "new:9"), "redis://new:9");
  EXPECT_EQ(url_like(urls, "new:port"), "redis://new:port");
  for (const char* complete : {"redis://new", "new:9,ssl=true"})
    EXPECT_EQ(url_like(urls, complete), complete);
}

TEST(NodesAddress, ASlotInheritsTheUrlOfItsCluster) {
  const std::vector<std::string> urls{"redis+cluster://one:1/a", "redis+cluster://:secret@two:2,three:3/b"};
  EXPECT_EQ(url_like(urls, "locks@two:2"), "redis+cluster://:secret@two:2,three:3/locks");
  EXPECT_EQ(url_like(urls, "new:port"), "redis://new:port");
}

TEST(NodesAddress, ANodeIsAddedOnce) {
  std::vector<std::string> urls{"nonsense://", "redis://:secret@one"};
  EXPECT_EQ(add_node(urls, "redis://one:6379"), 1U);
  EXPECT_EQ(add_node(urls, "redis://one:6380"), 2U);
  EXPECT_EQ(urls.size(), 3U);
  EXPECT_EQ(add_node(urls, "nonsense://"), 0U);
  EXPECT_EQ(add_node(urls, "nonsense://two"), 3U);
}

}  // namespace
}  // namespace redlock::admin
