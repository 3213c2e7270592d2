// The client of a resumable request (rule A7). It outlives agents, and moves between them at any time. Its
// commands may be delayed, so they also arrive out of order and after its cancellation.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/keeper/locks/requests.h"
#include "tests/model/sim/agents/library_history.h"
#include "tests/model/sim/clients/process.h"

namespace redlock::sim {

class RoamingClient {
 public:
  struct Agent {
    Process* process;
    keeper::Requests* requests;
    keeper::Leases* leases;
    bool is_released;  // it does not know RESUME
  };

  // `agents` grows as they start.
  RoamingClient(World& world, LibraryHistory& history, const std::vector<Agent>& agents, int id);

  void think();

 private:
  struct Call {
    std::string id;
    keeper::Leases::Request request;
    core::Micros asked;
    std::optional<keeper::Ticket> ticket = keeper::Ticket{};  // none: an agent has refused RESUME
    Token token{};
    std::vector<std::size_t> sections{};  // of the history; empty until the grant
    bool is_over = false;
  };
  using SharedCall = std::shared_ptr<Call>;

  void begin();
  Agent choose_agent();
  void repeat(const SharedCall& call, int repetitions);
  void on_held(Call& call, const keeper::Requests::Status& status, core::Micros sent, core::Micros now);
  void end(Call& call);

  World& world_;
  LibraryHistory& history_;
  const std::vector<Agent>& agents_;
  const int id_;
  Dice dice_;
  std::size_t agent_ = 0;
  int calls_ = 0;
};

}  // namespace redlock::sim
