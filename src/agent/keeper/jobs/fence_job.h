// Gets a fencing token for a lock that is held already. It follows "Fencing tokens" in docs/internals/protocol.md.
// The nodes count only where the key has the lock's token.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "agent/keeper/jobs/job.h"

namespace redlock::keeper {

class FenceJob final : public Job {
 public:
  // Gets core::kNoFencing if too few nodes have the key, or could store the token.
  using Done = std::function<void(expected<core::Fencing, std::string>)>;

  FenceJob(Lock& lock, Token token, Done done) : Job(lock), token_(token), done_(std::move(done)) {}
  void begin() override;

 private:
  void send(const core::Request& request, Judge judge);
  bool on_count(const Round& round, bool last);
  void raise(core::Fencing fencing);
  void answer(core::Fencing fencing);
  bool ask_again() override;
  void fail(std::string error) override;

  Token token_;
  Done done_;
};

}  // namespace redlock::keeper
