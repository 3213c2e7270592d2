// Lets two agents of keeper_driver.h run their clients' programs.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "agent/keeper/operations/operations.h"
#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {

class ProgramDriver : public KeeperDriver {
 protected:
  using KeeperDriver::KeeperDriver;

  // These let time pass until the reply is there.
  Reply ask(Agent& agent, Program program) {
    const auto reply = std::make_shared<std::optional<Reply>>();
    operations_of(agent).start(std::move(program),
                               [reply](Reply got, auto /*good_until*/) { *reply = std::move(got); });
    for (Millis waited{0}; !*reply && waited < 10s; waited += 1ms) pass(1ms);
    return reply->value();
  }
  Reply ask(Agent& agent, const Arguments& args, std::uint64_t client = 1) {
    Program program{keeper::keys_of(args), 0, [args](Transaction& keys) { return keys.execute(args); }};
    program.use = only_reads(args) ? Program::Use::reads : Program::Use::writes;
    program.client = client;
    return ask(agent, std::move(program));
  }
  // A script that executes `args` if the lock has this value.
  static Program if_owner(const std::string& value, const Arguments& args) {
    return {
        {"n"}, 0, [=](Transaction& keys) {
          Reply found = keys.execute({"GET", "n"});
          return found == Reply::bulk(value) ? keys.execute(args) : found.is_error() ? found : Reply::nil();
        }};
  }
  // A script that executes `args`, and then gives the lock a TTL.
  static Program with_ttl(const Arguments& args, Millis ttl = 30s) {
    return {{"n"}, 0, [=](Transaction& keys) {
              Reply reply = keys.execute(args);
              keys.execute({"PEXPIRE", "n", std::to_string(ttl.count())});
              return reply;
            }};
  }
  Operations& operations_of(Agent& agent) { return &agent == &first ? of_first_ : of_second_; }

  // How many nodes have a key for the lock.
  int copies() {
    int count = 0;
    for (auto& node : nodes) count += node.keys(now()).contains(kKey) ? 1 : 0;
    return count;
  }

 private:
  Operations of_first_{first.keeper->nodes, first.locks()};
  Operations of_second_{second.keeper->nodes, second.locks()};
};

}  // namespace redlock::keeper
