// Servers with lists of the nodes that vote, for the tests of how clients read, write and change these lists.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/rules/replacement.h"
#include "lock/core/guard/voters.h"

namespace redlock::core {

// Servers by their names, and clients that read and write the lists on them.
class VotersTest : public testing::Test {
 protected:
  struct Server {
    ServerId id;
    std::string text;
    bool settles = false;
  };
  struct Client {
    std::vector<std::string> names;
    Voters voters;
    explicit Client(std::vector<std::string> list)
        : names(std::move(list)), voters({Deployment("shop"), names}) {}
  };

  VotersTest() {
    for (const char* name : {"a", "b", "c", "d", "e", "x", "y"}) start(name);
  }
  void start(const std::string& name) { servers[name].id = {++runs, 1}; }
  void empty(const std::string& name) {
    start(name);
    servers[name].text.clear();
  }
  // The client reads these of its nodes, or all, and writes until nothing is left to do. Returns the number
  // of writes.
  int verify(Client& client, const std::vector<std::string>& who = {}) {
    int writes = 0;
    for (bool again = true; again;) {
      again = false;
      for (std::size_t i = 0; i < client.names.size(); ++i) {
        const std::string& name = client.names[i];
        if (!who.empty() && std::find(who.begin(), who.end(), name) == who.end()) continue;
        Server& server = servers[called.contains(name) ? called[name] : name];
        client.voters.read(node_at(static_cast<int>(i)), server.id, server.text, true);
      }
      for (std::size_t i = 0; i < client.names.size(); ++i) {
        const auto write = client.voters.write(node_at(static_cast<int>(i)));
        if (!write) continue;
        Server& server =
            servers[called.contains(client.names[i]) ? called[client.names[i]] : client.names[i]];
        if (server.text == write->expected) server.text = write->text;
        EXPECT_LT(++writes, 100) << "the client never stops to write";
        again = writes < 100;
      }
    }
    return writes;
  }
  // The client's nodes whose votes do not count.
  std::string unlisted(const Client& client) {
    std::string names;
    client.voters.unlisted().each(
        [&](Node node) { names += client.names[static_cast<std::size_t>(index(node))]; });
    return names;
  }
  // `waited`: the old node left long ago, with the present list or with `left_with`.
  ReplacementStep step(const std::string& from, const std::string& to, bool waited,
                       const std::vector<std::string>& silent = {}) {
    std::vector<std::string> names = {"a", "b", "c", "d", "e"};
    const auto at = [&](const std::string& name) {
      const auto found = std::find(names.begin(), names.end(), name);
      if (found == names.end()) names.push_back(name);
      return static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
    };
    const std::size_t old_node = at(from), new_node = at(to);
    std::vector<SeenNode> seen;
    for (const std::string& name : names) {
      const bool answers = std::find(silent.begin(), silent.end(), name) == silent.end();
      seen.push_back(
          {name, answers, servers[name].id, answers ? servers[name].text : "", servers[name].settles});
    }
    const Deployment shop("shop");
    auto next = next_step(shop, seen, old_node, new_node, {});
    if (waited) next = next_step(shop, seen, old_node, new_node, left_with ? *left_with : next.list);
    for (const auto& [i, write] : next.writes) {
      EXPECT_EQ(servers[names[i]].text, write.expected);
      servers[names[i]].text = write.text;
    }
    if (next.retire) servers[from].settles = true;
    return next;
  }

  std::map<std::string, Server> servers;
  std::map<std::string, std::string> called;  // other names of servers
  std::uint64_t runs = 0;
  std::optional<ListState> left_with;
  Client right{{"a", "b", "c", "d", "e"}};
  Client wrong{{"a", "b", "c", "d", "x"}};
};

}  // namespace redlock::core
