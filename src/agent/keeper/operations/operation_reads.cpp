// Reads the locks that a program needs, and shares the nodes' answers with the programs that wait behind it.
#include <utility>

#include "agent/keeper/commands/limits.h"
#include "agent/keeper/commands/watched_read.h"
#include "agent/keeper/jobs/job.h"
#include "agent/keeper/operations/operation.h"
#include "lock/core/api/lock_request.h"

namespace redlock::keeper {
namespace {

// If the nodes refuse a lock that then reads as free, a program tries to acquire it at least this often.
constexpr int kMinRefusals = 2;

}  // namespace

const expected<KeyState, std::string>* Operations::said(const Operation& one, const std::string& name) const {
  const auto queue = queues_.find(name);
  const bool is_first = queue != queues_.end() && queue->second.operations.front().get() == &one;
  const bool may_reuse = is_first && one.runs <= 3 && one.made.empty();
  return may_reuse && one.number <= queue->second.said_for ? &queue->second.said : nullptr;
}

void Operations::hear(const std::string& name, std::uint64_t asked_for,
                      expected<KeyState, std::string> said) {
  const auto queue = queues_.find(name);
  if (queue == queues_.end()) return;
  queue->second.said_for = queue->second.operations.size() > 1 ? asked_for : 0;
  if (queue->second.said_for != 0) queue->second.said = std::move(said);
}

// A lock that was refused but reads as free is not reported as held (rule A3), unless it is reserved.
void Operations::see(Operation& one, const std::string& name,
                     const expected<KeyState, std::string>& found) const {
  if (!found) {
    one.error = found.error();
    return;
  }
  KeyState& state = one.states[name];
  const bool is_elusive = state.kind == KeyState::Kind::taken && found->kind == KeyState::Kind::missing &&
                          one.refusals >= kMinRefusals;
  state = is_elusive && found->is_reserved ? placeholder() : *found;
  if (is_elusive && !found->is_reserved && core::passed(one.first_refusal + Job::kRoundTimeout, nodes_.now()))
    one.error = "NOQUORUM " + quoted_key(name) + " is free, but other attempts are in the way; try again";
}

void Operations::look(const Shared& one, const std::vector<std::string>& names) {
  if (names.size() > core::kMaxNames)
    one->error = "ERR a script can read at most " + std::to_string(core::kMaxNames) + " keys";
  ++one->missing;  // for this loop, since a read may end at once
  for (const std::string& name : names) {
    if (!one->error) one->error = refusal_of(nodes_.config(), name);
    if (one->error) break;
    const auto* const known = said(*one, name);
    ++one->missing;
    if (known != nullptr && (!*known || known->value().kind != KeyState::Kind::taken)) {
      on_looked(one, name, *known);
      continue;
    }
    store_.look(name, [this, one, name, asked_for = operations_](expected<KeyState, std::string> found) {
      on_looked(one, name, found);
      hear(name, asked_for, std::move(found));
    });
  }
  if (--one->missing == 0) advance(one);
}

void Operations::on_looked(const Shared& one, const std::string& name,
                           const expected<KeyState, std::string>& found) {
  const auto end = [this, one, name](const expected<KeyState, std::string>& state) {
    see(*one, name, state);
    if (--one->missing == 0) make_ready(one);
  };
  if (found || one->program.use != Program::Use::watches) return end(found);
  continue_watched_read(nodes_, store_, name, found.error(), one->arrived + kMaxWatchedRead, end);
}

}  // namespace redlock::keeper
