// Finds out who has a lock. Usually that is one round. An answer is only given once no later read can
// contradict it (rules A2 and A3 in docs/internals/agent-protocol.md).
#pragma once

#include <cstdint>
#include <string>

#include "agent/keeper/jobs/repair_job.h"

namespace redlock::keeper {

struct Seen {
  KeyState state;
  Millis key_ttl{0};          // at most max_ttl
  std::uint32_t waiting = 0;  // clients in the queue
  std::string note;           // the holder note (lock/core/messages/holder_note.h)
};

class ReadJob final : public JobFor<Seen> {
 public:
  using JobFor::JobFor;
  void begin() override;

 private:
  bool on_read(const Round& round, bool last);
  void on_free(const Round& round);
  void spread(const Round& read);
  void repair(RepairJob::Aim aim, Token token);
  void answer(Seen seen);

  bool seemed_free_ = false;
};

}  // namespace redlock::keeper
