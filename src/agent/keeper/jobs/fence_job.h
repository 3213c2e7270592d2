// Gets a fencing token for a lock that is held already. It follows "Fencing tokens" in
// docs/internals/protocol.md. The nodes count only where the key has the lock's token.
#pragma once

#include <utility>

#include "agent/keeper/jobs/job.h"

namespace redlock::keeper {

// The result is core::kNoFencing if too few nodes have the key, or could store the token.
class FenceJob final : public JobFor<core::Fencing> {
 public:
  FenceJob(Lock& lock, Token token, Done done) : JobFor(lock, std::move(done)), token_(token) {}
  void begin() override;

 private:
  void send(const core::Request& request, Judge judge);
  bool on_count(const Round& round, bool last);
  void raise(core::Fencing fencing);

  Token token_;
};

}  // namespace redlock::keeper
