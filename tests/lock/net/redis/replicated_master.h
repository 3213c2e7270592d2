// A real master and its replica, with the manual's replica settings.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

#include "redlock/guard_admin.h"
#include "tests/support/five_masters.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"

namespace redlock::test {

struct ReplicatedMaster {
  explicit ReplicatedMaster(std::vector<std::string> settings = {})
      : master(with_minimum(std::move(settings))),
        replica(with_minimum({"replicaof 127.0.0.1 " + std::to_string(master.port())})) {
    const auto is_following = [this] {
      return master.command({"SET", "written", "1"}) == "OK" && master.command({"DEL", "written"}) == "1" &&
             !has_substr(master.command({"INFO", "replication"}), ",offset=0,");
    };
    if (!eventually(is_following)) throw std::runtime_error("the replica does not follow");
    const auto marked = admin::init({.nodes = {master.url()}});
    if (!marked || !marked->done) throw std::runtime_error("cannot initialize the master");
  }

  static RedisOptions with_minimum(std::vector<std::string> settings) {
    settings.insert(settings.end(), {"min-replicas-to-write 1", "repl-diskless-sync-delay 0"});
    return volatile_server(std::move(settings));
  }

  RedisServer master;
  RedisServer replica;
};

}  // namespace redlock::test
