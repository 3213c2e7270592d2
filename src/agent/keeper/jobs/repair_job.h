// Writes a lock without changing what clients see of it, so that more nodes have it.
#pragma once

#include <cstdint>
#include <utility>

#include "agent/keeper/jobs/paxos_job.h"

namespace redlock::keeper {

class RepairJob final : public PaxosJob {
 public:
  enum class Aim : std::uint8_t {
    repeat,     // repeat this agent's latest write, and set missing keys
    take_over,  // write the newest record under a new epoch
    reclaim     // do so for a take whose client waits for the result, and therefore never yield
  };

  RepairJob(Lock& lock, Aim aim, Token token, Made done = {})
      : PaxosJob(lock, token, std::move(done)), aim_(aim) {}
  void begin() override;

 private:
  void on_lead() override { write_next(); }
  void on_commit() override;
  void on_undecided() override;
  void on_interrupted(const Round& round) override;
  bool ask_again() override;

  const Aim aim_;
};

}  // namespace redlock::keeper
