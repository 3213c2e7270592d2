// A program that has failed because too few nodes vote, and that may have been an extension or a release.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/keeper/commands/program.h"
#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

struct FailedProgram {
  struct Effects {
    std::vector<Change> changes{};
    std::vector<Message> messages{};
  };

  // Returns nothing if the program does not depend on who has a lock, like SET NX.
  static std::optional<FailedProgram> of(const Program& program, const Nodes& nodes, const Claims& claims);
  // Returns what the program would have done on these states. Do not call this if `sent` has changes.
  [[nodiscard]] Effects run(const States& states) const;

  Program program;
  const Nodes& nodes;
  const Claims& claims;
  Micros wall;  // when it failed, as the time since 1970
  std::set<std::string> names{};
  // It acquires its locks if they are free. Its client then takes the error for a refusal, so it releases
  // nothing.
  bool acquires = false;
  // The extensions or releases that may have taken effect. Running the program again could make them twice.
  Effects sent{};
};

}  // namespace redlock::keeper
