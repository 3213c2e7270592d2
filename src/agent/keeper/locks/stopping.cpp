// Finishes the agent's work on the nodes before it exits. A contended long lock is granted by a bare
// majority, and gets its other copies only after the client's reply. If one of those first nodes then loses
// its data, as when it restarts along with the agent, only the last writer's lease could restore the lock.
// For the same reason, the agent must withdraw its own failed takes, which keep other agents from making
// their copies.
//
// Meanwhile, the agent starts no further change for a client. That client has lost its connection, so it may
// have repeated its command at another agent, and a late release would then end the next holder's lock.
#include <algorithm>
#include <utility>

#include "agent/keeper/locks/locks.h"

namespace redlock::keeper {
namespace {

constexpr Micros kCheckInterval{2'000};

}  // namespace

void Locks::stop(std::function<void()> done) {
  context_.is_stopping = true;
  nodes_.later([this, done = std::move(done)] {
    polling_.forget_all();
    for (const auto& lock : snapshot()) lock->stop();
    await_rest(nodes_.now() + kMaxStopTime, done);
  });
}

// The answer to a write may call for a repair or a withdrawal. A node that has timed out is awaited only for
// a long lock that is still held.
bool Locks::is_awaited(const Round& round) const {
  if (round.plain_request || round.request.step != core::ValueRequest::Step::write) return false;
  if (!round.silent.empty()) return true;
  const auto lock = locks_.find(round.key.substr(nodes_.config().prefix.size()));
  return round.request.rest > Millis{0} && lock != locks_.end() && lock->second->knows(round.request.token);
}

void Locks::await_rest(Instant deadline, const std::function<void()>& done) {
  const auto is_at_rest = [](const auto& entry) { return entry.second->is_at_rest(); };
  const bool has_finished = std::ranges::all_of(locks_, is_at_rest) &&
                            !nodes_.has_open_round(std::bind_front(&Locks::is_awaited, this));
  if (has_finished || core::passed(deadline, nodes_.now())) return done();
  stop_alarm_.set(nodes_.now() + kCheckInterval, [this, deadline, done] { await_rest(deadline, done); });
}

}  // namespace redlock::keeper
