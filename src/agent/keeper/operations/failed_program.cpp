#include "agent/keeper/operations/failed_program.h"

#include <algorithm>
#include <utility>

#include "agent/keeper/commands/limits.h"
#include "lock/core/api/lock_request.h"

namespace redlock::keeper {

std::optional<FailedProgram> FailedProgram::of(const Program& program, const Nodes& nodes,
                                               const Claims& claims) {
  if (program.use != Program::Use::writes) return std::nullopt;
  FailedProgram failed{program, nodes, claims, nodes.wall()};
  if (program.wrapped) failed.program.run = std::exchange(failed.program.wrapped, nullptr);
  States taken;
  for (const std::string& key : program.keys)
    taken[*failed.names.insert(LockPlace{program.database, key}.name()).first].kind = KeyState::Kind::taken;
  Transaction transaction = program.begin(taken, failed.wall, claims);
  failed.program.run(transaction);
  const std::vector<std::string> wanted = transaction.wanted();
  failed.names.insert(wanted.begin(), wanted.end());
  const auto is_refused = [&](const std::string& name) {
    return refusal_of(nodes.config(), name).has_value();
  };
  if (wanted.empty() || wanted.size() > core::kMaxNames || std::ranges::any_of(failed.names, is_refused))
    return std::nullopt;
  failed.acquires = failed.program.would_take(failed.wall);
  return failed;
}

FailedProgram::Effects FailedProgram::run(const States& states) const {
  Transaction transaction = program.begin(states, wall, claims);
  program.run(transaction);
  Effects effects{transaction.changes(), transaction.messages()};
  const bool is_valid = transaction.wanted().empty() && !refusal_of(nodes.config(), effects.changes);
  return is_valid ? effects : Effects{};
}

}  // namespace redlock::keeper
