// A simulated process as an agent, with the real code of src/agent/keeper, and its clients. They take, read,
// extend, shorten and release locks, also those that another agent has given. They reuse values, and go on
// without waiting for an answer. Some ask for a TTL above max_ttl, or for none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/keeper/keeper.h"
#include "agent/keeper/operations/operations.h"
#include "tests/model/sim/agents/agent_crowd.h"
#include "tests/model/sim/agents/agent_history.h"
#include "tests/model/sim/agents/library_workload.h"
#include "tests/model/sim/clients/process.h"
#include "tests/model/sim/nodes/ground_truth.h"

namespace redlock::sim {

// The program with which a client sends this command. `looks_first`: a take is a script that begins with GET.
keeper::Program program_for(const verify::Command& command, core::Millis ttl, bool looks_first = false);
// Stores what the agent has answered.
void note_answer(AgentHistory::Entry& entry, const keeper::Reply& reply);

class AgentWorkload {
 public:
  AgentWorkload(World& world, AgentHistory& history, GroundTruth& truth, Process& process);
  AgentWorkload(const AgentWorkload&) = delete;
  AgentWorkload& operator=(const AgentWorkload&) = delete;
  ~AgentWorkload() { process_.die(); }

  void start();
  [[nodiscard]] keeper::Operations& operations() { return operations_; }
  // Releases whatever clients have left behind, again and again until stop().
  void tidy_up();
  void stop() { is_stopped_ = true; }
  [[nodiscard]] bool idle() const {
    return !process_.alive() ||
           (open_.empty() && leases_.empty() && waiting_ == 0 && library_.idle() && crowd_.idle());
  }

 private:
  struct Actor {
    std::string name{};
    std::string value{};  // empty: it believes that it has no lock
    int calls = 0;
    core::Millis ttl{0};  // with which it took the lock
  };
  struct Lease {
    std::string name;
    core::Micros granted;
    core::Micros sure;     // until when it holds even if the agent is paused
    core::Micros stalled;  // for how long the agent had been paused before
  };

  void think(std::size_t who);
  void act(std::size_t who);
  [[nodiscard]] verify::Command draw(std::size_t who);
  [[nodiscard]] core::Millis draw_ttl();
  [[nodiscard]] std::string draw_value();
  using Then = std::function<void(const verify::Command& answered)>;
  void send(const verify::Command& command, core::Millis ttl, Then then);
  // The program stands for all the commands. With `may_refuse`, only its yes tells something about each key.
  void run(std::vector<verify::Command> commands, core::Millis ttl, keeper::Program program, bool may_refuse,
           Then then);
  void watch(const verify::Command& command, core::Millis ttl, Then then);
  void overwrite(verify::Command command, core::Millis ttl, Then then);
  void use_two(std::size_t who, verify::Command::Kind kind, const std::string& value);
  void acquire(std::size_t who);
  void end_lease(Token token);
  void disconnect(std::size_t who, Token token);
  void outlast_connection(Token token);
  void close_entry(std::size_t at);
  void on_death();

  World& world_;
  AgentHistory& history_;
  GroundTruth& truth_;
  Process& process_;
  Dice dice_;
  const bool is_released_;  // it acts like an agent without a backlog or RESUME
  keeper::Keeper keeper_;
  keeper::Operations operations_;
  LibraryWorkload library_;
  AgentCrowd crowd_;
  RoamingClient roaming_{world_, history_.of_libraries, history_.agents, process_.id()};
  std::vector<Actor> actors_;
  std::set<std::size_t> open_;  // entries of the history
  std::map<Token, Lease> leases_;
  int waiting_ = 0;  // for leases
  std::uint64_t values_ = 0;
  bool is_disconnecting_ = false;  // the loss of a lease is then expected
  bool is_stopped_ = false;
};

}  // namespace redlock::sim
