// Repairs the long locks that Audit and OverdueSearch report, whichever agent has acquired them.
#include "agent/keeper/locks/locks.h"

namespace redlock::keeper {

void Locks::repair(RepairJob::Aim aim, const std::string& name, Token token, RepairBatch::Done done) {
  start<RepairJob>(name, aim, token, [done = std::move(done)](const auto&) { done(); });
}

// A node that has missed a refresh or a release also lists the lock as overdue. So read the lock first, and
// take it over only if it really is.
void Locks::take_over(const std::string& name, RepairBatch::Done done) {
  const auto found = locks_.find(name);
  const bool is_refreshed =
      found != locks_.end() && found->second->known && found->second->known->value.is_long();
  if (is_refreshed && context_.refreshes()) return nodes_.later(std::move(done));
  read(name, [this, name, done = std::move(done)](const expected<Seen, std::string>& seen) {
    if (!seen || !seen.value().is_due) return done();
    repair(RepairJob::Aim::take_over, name, seen->state.token, done);
  });
}

}  // namespace redlock::keeper
