// Many connections of one simulated agent that want the same lock, or increment the same counter, so that
// cohorts form. It checks their bounds (rule L8) on the requests that the agent sends.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "agent/keeper/keeper.h"
#include "tests/model/sim/agents/library_history.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

class AgentCrowd {
 public:
  AgentCrowd(World& world, LibraryHistory& history, Process& process, keeper::Keeper& keeper);

  void start();
  [[nodiscard]] bool idle() const { return busy_ == 0; }

 private:
  struct Cohort {
    std::uint64_t last_member = 0;  // the number of a call
    core::Instant formed;
    core::Instant released{};  // when the latest holder asked to release the lock
  };

  void think(std::uint64_t connection, int turn);
  void count(std::uint64_t connection, int turn);
  void acquire(std::uint64_t connection, int turn);
  void join_cohort(std::uint64_t call, Token token);
  void release(const LockName& name, Token token);
  void on_send(const core::Request& request);
  void report(const std::string& violation);

  World& world_;
  LibraryHistory& history_;
  Process& process_;
  keeper::Keeper& keeper_;
  Dice dice_;
  int busy_ = 0;
  std::uint64_t calls_ = 0;
  std::map<Token, Cohort> holders_;     // until their release is sent
  std::optional<Cohort> continued_;     // by a release without a hand-over, until the next attempt is sent
  std::map<Token, Cohort> successors_;  // by the token of that attempt
};

}  // namespace redlock::sim
