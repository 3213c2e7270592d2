// Which servers a client lets vote, and how a list of nodes spreads (rule S11 in docs/internals/protocol.md).
// Clients with other lists and restarts must never let more servers vote than there are nodes.
#include "tests/lock/core/guard/voters_driver.h"

namespace redlock::core {
namespace {

TEST_F(VotersTest, TheFirstClientStoresItsListOnAllNodes) {
  EXPECT_FALSE(right.voters.undecided()) << "a host without lists never holds votes back";
  EXPECT_EQ(verify(right, {"a", "b"}), 0) << "all nodes have to answer for that";
  EXPECT_TRUE(right.voters.undecided());
  EXPECT_EQ(verify(right), 5);
  EXPECT_FALSE(right.voters.undecided());
  EXPECT_EQ(unlisted(right), "");
  for (const char* name : {"a", "b", "c", "d", "e"})
    EXPECT_TRUE(parse_voters(servers[name].text)->votes()) << name;
  EXPECT_EQ(verify(right), 0);
}

TEST_F(VotersTest, AnotherServerDoesNotVote) {
  verify(right);
  EXPECT_EQ(verify(wrong), 0) << "it must disturb nobody";
  EXPECT_EQ(unlisted(wrong), "x");
  Client cold{{"a", "b", "c", "d", "x"}};
  verify(cold, {"x"});
  EXPECT_TRUE(cold.voters.undecided()) << "x alone cannot tell";
  verify(cold, {"x", "c", "d"});
  EXPECT_FALSE(cold.voters.undecided());
  EXPECT_EQ(unlisted(cold), "x");
}

TEST_F(VotersTest, OfTwoFirstListsOneWins) {
  for (const bool x_is_first : {false, true}) {
    for (auto& [name, server] : servers) empty(name);
    if (x_is_first) servers["x"].id = {0, 1};
    // Both clients read empty nodes, and write at the same time.
    for (Client* client : {&right, &wrong}) {
      *client = Client(client->names);
      for (int i = 0; i < 5; ++i)
        client->voters.read(node_at(i), servers[client->names[static_cast<std::size_t>(i)]].id, "", true);
    }
    for (Client* client : {&wrong, &right})
      for (int i = 0; i < 5; ++i) {
        const auto write = client->voters.write(node_at(i));
        Server& server = servers[client->names[static_cast<std::size_t>(i)]];
        if (write && server.text == write->expected) server.text = write->text;
      }
    for (int i = 0; i < 4; ++i) verify(i % 2 == 0 ? right : wrong);
    EXPECT_EQ(unlisted(right) + unlisted(wrong), parse_voters(servers["a"].text)->list.find("e") ? "x" : "e");
  }
}

TEST_F(VotersTest, ARestartedNodeVotesAgain) {
  verify(right);
  start("e");  // with its data
  verify(right);
  EXPECT_EQ(unlisted(right), "");
  EXPECT_EQ(parse_voters(servers["e"].text)->server, servers["e"].id);
  empty("e");
  Client later{{"e", "d", "c", "b", "a"}};
  EXPECT_EQ(verify(later), 1);
  EXPECT_EQ(unlisted(later), "");
}

TEST_F(VotersTest, AServerWithTheDataOfANodeIsNotThatNode) {
  verify(right);
  servers["x"].text = servers["e"].text;
  verify(wrong);
  EXPECT_EQ(unlisted(wrong), "x");
}

TEST_F(VotersTest, NodesMayHaveSeveralNames) {
  verify(right);
  called = {{"localhost:1", "a"},
            {"localhost:2", "b"},
            {"localhost:3", "c"},
            {"localhost:4", "d"},
            {"localhost:5", "e"}};
  Client local{{"localhost:1", "localhost:2", "localhost:3", "localhost:4", "localhost:5"}};
  verify(local);
  EXPECT_EQ(unlisted(local), "");
  verify(right);
  EXPECT_EQ(unlisted(right), "");
  // The nodes know the new names now, so that this client alone can use a node that was emptied.
  empty("c");
  Client again(local.names);
  verify(again);
  EXPECT_EQ(unlisted(again), "");
  verify(right);
  EXPECT_EQ(unlisted(right), "");
}

TEST_F(VotersTest, AClientRemembersItsNodesWithoutNames) {
  verify(right);
  Client local{{"1", "2", "3", "4", "5"}};
  called = {{"1", "a"}, {"2", "b"}, {"3", "c"}, {"4", "d"}, {"5", "e"}};
  for (int i = 0; i < 5; ++i)  // it reads the lists, and is too slow to add its names
    local.voters.read(node_at(i), servers[called[local.names[static_cast<std::size_t>(i)]]].id,
                      servers[called[local.names[static_cast<std::size_t>(i)]]].text, true);
  empty("c");
  empty("d");
  verify(local);
  EXPECT_EQ(unlisted(local), "");
  verify(right);
  EXPECT_EQ(unlisted(right), "");
}

TEST_F(VotersTest, AClientWithOtherNamesIsServedWhileTheListSpreads) {
  called = {{"1", "a"}, {"2", "b"}, {"3", "c"}, {"4", "d"}, {"5", "e"}};
  verify(right);
  for (const char* name : {"c", "d", "e"}) servers[name].text.clear();
  Client local{{"1", "2", "3", "4", "5"}};
  for (int i = 0; i < 5; ++i) {
    const Server& server = servers[called[local.names[static_cast<std::size_t>(i)]]];
    local.voters.read(node_at(i), server.id, server.text, true);
  }
  EXPECT_EQ(unlisted(local), "");
}

TEST_F(VotersTest, ANodeOfAnotherDeploymentIsLeftAlone) {
  verify(right);
  Client others{{"x", "y", "z"}};
  start("z");
  verify(others);
  const std::string before = servers["x"].text;
  EXPECT_EQ(verify(wrong), 0);
  EXPECT_EQ(unlisted(wrong), "x");
  EXPECT_EQ(servers["x"].text, before);
}

TEST_F(VotersTest, NodesThatHideTheirListDelayNobody) {
  verify(right, {"a"});
  EXPECT_TRUE(right.voters.undecided());
  for (int i = 1; i < 3; ++i) right.voters.read(node_at(i), {9, 9}, std::nullopt, true);
  EXPECT_FALSE(right.voters.undecided());
  EXPECT_EQ(unlisted(right), "");
}

TEST_F(VotersTest, AnIdleClientReadsTheListsAgain) {
  verify(right);
  for (int i = 0; i < 3; ++i) right.voters.expire(node_at(i));
  EXPECT_TRUE(right.voters.undecided());
  verify(right, {"a"});
  EXPECT_FALSE(right.voters.undecided());
}

// After a restart, only the names in the clients' settings say which node a server is.
TEST_F(VotersTest, AClientWithNewNamesLocksNobodyOut) {
  verify(right);
  for (const char* name : {"a", "b", "c", "d", "e"}) start(name);
  called = {{"a.lan", "a"}, {"b.lan", "b"}, {"c.lan", "c"}};
  Client other{{"a.lan", "b.lan", "c.lan", "d", "e"}};
  verify(other);
  verify(right);
  EXPECT_EQ(unlisted(right), "");
  verify(other);
  EXPECT_EQ(unlisted(other), "");
}

// While no name of a client is on the list, it trusts older copies. So it must not add only some of its
// names.
TEST_F(VotersTest, AClientAddsAllItsNewNamesOrNone) {
  verify(right);
  const std::vector<std::string> nodes = {"a", "b", "c", "d", "e"};
  const auto client_of = [&](const std::string& host) {
    std::vector<std::string> names;
    for (const std::string& node : nodes) called[names.emplace_back(host + "/" + node)] = node;
    return Client(names);
  };
  for (const std::string& node : nodes) start(node);
  Client late = client_of("late");
  verify(late, {"late/a", "late/b", "late/c"});
  verify(late);
  EXPECT_EQ(unlisted(late), "");
  for (int host = 0; host < 10; ++host) {  // more than a node can have names
    Client other = client_of(std::to_string(host));
    verify(other);
  }
  for (const bool waited : {false, false, true, true}) step("e", "x", waited);
  called["9/e"] = "x";
  Client last(client_of("9").names);
  called["9/e"] = "x";
  verify(last);
  start("a");
  start("b");
  Client restarted(last.names);
  verify(restarted);
  EXPECT_EQ(unlisted(restarted), "");
}

TEST_F(VotersTest, AClientRemembersTheListThatItsNodesForgot) {
  verify(right);
  verify(wrong);
  for (const char* name : {"a", "b", "c", "d", "e"}) empty(name);
  verify(wrong);
  EXPECT_EQ(unlisted(wrong), "x");
  EXPECT_EQ(verify(right), 5) << "the same list again";
  verify(wrong);
  EXPECT_EQ(unlisted(wrong), "x");
}

TEST_F(VotersTest, OldCopiesDoNotUndoAReplacement) {
  verify(right);
  const auto before = servers;
  for (const bool waited : {false, false, true, true}) step("e", "x", waited);
  verify(right);
  EXPECT_EQ(unlisted(right), "e");
  for (const auto& [name, server] : before) servers[name].text = server.text;
  verify(right);
  EXPECT_EQ(unlisted(right), "e");
}

TEST_F(VotersTest, AListOfALaterVersionIsLeftAlone) {
  verify(right);
  servers["b"].text = "voters2 something";
  EXPECT_EQ(verify(right), 0);
  EXPECT_EQ(verify(right), 0);
  EXPECT_EQ(unlisted(right), "") << "the other nodes list it";
}

}  // namespace
}  // namespace redlock::core
