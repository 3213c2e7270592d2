#include "agent/keeper/jobs/repair_job.h"

#include <utility>

namespace redlock::keeper {

void RepairJob::begin() {
  if (aim_ != Aim::repeat) return promise();
  if (lock_.leads(token_)) return write_again();
  nodes_.later([this] { answer(false); });
}

void RepairJob::on_commit() {
  LastWrite& known = *lock_.known;
  if (aim_ == Aim::repeat && !known.free.empty()) {
    known.touched = known.touched | known.free;
    known.lacking = known.lacking - known.free;
    const Nodes::Setting healing = lock_.healing();
    nodes_.ask(lock_.write_known(), std::exchange(known.free, {}), healing);
  }
  answer(true);
}

// Further promises would only interrupt the agent that has the lease, and delay this agent's clients.
void RepairJob::on_undecided() {
  if (aim_ == Aim::reclaim) return promise_after_a_pause();
  answer(false);
}

void RepairJob::on_interrupted(const Round& round) {
  if (aim_ == Aim::reclaim) return PaxosJob::on_interrupted(round);
  // If another agent has written a newer version, it looks after the lock from now on.
  if (!round.ahead().empty() && round.version_at(round.newest(round.ahead())) > round.request.version) {
    lock_.forget();
    return answer(false);
  }
  // An agent that only has a promise will write soon, if it finds the key on a majority. Otherwise it waits
  // for us, since only the last writer knows that the lease is valid.
  const bool other_can_write = round.is_quorum(round.owned_by(token_));
  if (aim_ == Aim::repeat && (other_can_write || !lock_.leads(token_))) return answer(false);
  PaxosJob::on_interrupted(round);
}

// The other repairs are started again anyway.
bool RepairJob::ask_again() {
  if (aim_ == Aim::reclaim) promise_after_a_pause();
  return aim_ == Aim::reclaim;
}

}  // namespace redlock::keeper
