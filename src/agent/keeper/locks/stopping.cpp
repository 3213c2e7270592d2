// Finishes the agent's work on the nodes before it exits. A take that is under way is withdrawn, since its
// keys would block the lock for their whole TTL, although nobody holds it.
//
// Meanwhile, the agent starts no further change for a client. That client has lost its connection, so it may
// have repeated its command at another agent, and a late release would then end the next holder's lock.
#include <algorithm>
#include <utility>

#include "agent/keeper/locks/locks.h"

namespace redlock::keeper {
namespace {

constexpr Micros kCheckInterval{2'000};

// The answer to a write may call for a withdrawal. A node that has timed out is not awaited.
bool is_unanswered_write(const Round& round) {
  return !round.plain_request && round.request.step == core::ValueRequest::Step::write &&
         !round.silent.empty();
}

}  // namespace

void Locks::stop(std::function<void()> done) {
  context_.is_stopping = true;
  nodes_.later([this, done = std::move(done)] {
    polling_.forget_all();
    for (const auto& [name, lock] : locks_) lock->stop();
    await_jobs(nodes_.now() + kMaxStopTime, done);
  });
}

void Locks::await_jobs(Instant deadline, const std::function<void()>& done) {
  const auto is_busy = [](const auto& entry) { return entry.second->is_busy(); };
  const bool has_finished =
      std::ranges::none_of(locks_, is_busy) && !nodes_.has_open_round(is_unanswered_write);
  if (has_finished || core::passed(deadline, nodes_.now())) return done();
  stop_alarm_.set(nodes_.now() + kCheckInterval, [this, deadline, done] { await_jobs(deadline, done); });
}

}  // namespace redlock::keeper
