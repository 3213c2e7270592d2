// Writes a lock without changing what clients see of it, so that more nodes have it, with its full TTL.
#pragma once

#include <cstdint>
#include <utility>

#include "agent/keeper/jobs/paxos_job.h"

namespace redlock::keeper {

class RepairJob final : public PaxosJob {
 public:
  enum class Aim : std::uint8_t {
    // ---- if this agent wrote last
    lengthen,  // give the keys of a long lock that was just taken their full TTL; a client waits for that
    repeat,    // repeat the latest write, and set missing keys
    refresh,   // get a new lease for a long lock
    // ---- under a new epoch
    take_over,  // write the newest record
    restore     // do so on all nodes, or remove the lock's keys if it has ended
  };

  RepairJob(Lock& lock, Aim aim, Token token, Made done = {})
      : PaxosJob(lock, token, std::move(done)), aim_(aim) {}
  void begin() override;

 private:
  void on_lead() override;
  void on_commit() override;
  void on_few_keys(const Round& round) override;
  void on_undecided() override;
  void on_interrupted(const Round& round) override;
  bool ask_again() override;
  [[nodiscard]] bool needs_slow_nodes(const Round& round) const override;
  void remove_leftover(const Round& promise);

  const Aim aim_;
};

}  // namespace redlock::keeper
