// A backlog on a ScriptedStore.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "agent/keeper/operations/backlog.h"
#include "tests/agent/keeper/deferred/scripted_store.h"
#include "tests/agent/keeper/program_driver.h"

namespace redlock::keeper {

class BacklogPasses : public ProgramDriver {
 protected:
  BacklogPasses() {
    backlog.gave_up = [this](const std::string& name) { dropped += name; };
    backlog.publish = [this](const Message& message) { published += message.text; };
  }

  static Program script(const std::vector<Arguments>& commands, std::vector<std::string> names = {"n"}) {
    return {std::move(names), 0, [=](Transaction& keys) {
              for (const Arguments& args : commands) keys.execute(args);
              return Reply::ok();
            }};
  }
  static std::string hash(const std::string& count) {
    return stored_text({Contents::Type::hash, "", {{"me", count}}});
  }
  FailedProgram failed(const Program& program) {
    FailedProgram result = FailedProgram::of(program, first.keeper->nodes, claims).value();
    result.program.run = [this, program](Transaction& keys) {
      ++runs;
      return program.run(keys);
    };
    return result;
  }
  FailedProgram slowly(Program program) {
    program.rank = [](std::uint64_t served) { return served + 1; };
    return failed(program);
  }
  // A program whose change of version 1 may have reached the nodes.
  FailedProgram sent(Change::Kind kind, const std::string& before, const std::string& value = "",
                     Millis ttl = 10s) {
    FailedProgram result = failed(script({{"DEL", "n"}}));
    result.sent.changes = {{kind, "n", value, ttl, false, ScriptedStore::kToken, 1, before}};
    return result;
  }

  // These return the changes that the store was asked to make.
  std::string add(const FailedProgram& program) {
    run(first, [&] { backlog.add(program, [this] { ++answers; }); });
    return std::exchange(store.made, {});
  }
  std::string fail(const Arguments& args) { return add(failed(script({args}))); }
  std::string after(Millis time) {
    pass(time);
    return std::exchange(store.made, {});
  }
  std::string next_pass(const Peek& peek) {
    shown = peek;
    return after(250ms);
  }

  static Peek voting(const std::string& value, Millis left, std::uint64_t change = 1) {
    return ScriptedStore::held(value, left, change);
  }
  static Peek in_doubt(const std::string& value, Millis left, std::uint64_t change = 1) {
    Peek peek = voting(value, left, change);
    peek.votes = peek.is_on_voters = peek.is_decided = false;
    return peek;
  }
  [[nodiscard]] bool is_pending() const { return backlog.has_any({"n"}); }

  ScriptedStore store{first.keeper->nodes};
  Peek& shown = store.shown["n"];
  Claims claims;
  SlowLane lane{first.keeper->nodes};
  Backlog backlog{first.keeper->nodes, store, lane};
  int answers = 0;
  int runs = 0;
  std::string dropped;
  std::string published;
};

}  // namespace redlock::keeper
