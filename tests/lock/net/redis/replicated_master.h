// A real master and its replica. Only the delay of a synchronization differs from a stock server.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "redlock/guard_admin.h"
#include "tests/support/five_masters.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"

namespace redlock::test {

inline RedisOptions stock_server(std::vector<std::string> settings = {}) {
  settings.emplace_back("repl-diskless-sync-delay 0");
  return volatile_server(std::move(settings));
}

// Returns once the replica receives the master's writes.
inline void follow(const RedisServer& replica, const RedisServer& master) {
  replica.command({"REPLICAOF", "127.0.0.1", std::to_string(master.port())});
  const auto has_link = [&] {
    return has_substr(replica.command({"INFO", "replication"}), "link_status:up");
  };
  const auto replicates = [&](const std::vector<std::string>& write, const std::string& keys) {
    master.command(write);
    return eventually([&] { return replica.command({"EXISTS", "written"}) == keys; });
  };
  if (!eventually(has_link) || !replicates({"SET", "written", "1"}, "1") ||
      !replicates({"DEL", "written"}, "0"))
    throw std::runtime_error("the replica does not follow");
}

inline void initialize(const ClientOptions& options) {
  const auto marked = admin::init(options, {.force = true});
  if (!marked || !marked->done) throw std::runtime_error("cannot initialize the nodes");
}

struct ReplicatedMaster {
  explicit ReplicatedMaster(std::vector<std::string> settings = {})
      : master(stock_server(std::move(settings))), replica(stock_server()) {
    follow(replica, master);
    initialize({.nodes = {master.url()}});
  }

  RedisServer master;
  RedisServer replica;
};

}  // namespace redlock::test
