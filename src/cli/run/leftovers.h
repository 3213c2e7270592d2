// The processes that a terminated command has left behind. `run --campaign` waits for them, so that two
// instances of the command never run side by side.
#pragma once

#include <sys/types.h>

#include <optional>
#include <set>
#include <string>

#include "cli/output/output.h"
#include "cli/run/child.h"

namespace redlock::cli {

class Leftovers {
 public:
  // Create this on the main thread, before the command's process.
  Leftovers();

  // Waits until the command and all its descendants have exited, even those outside its process group.
  // Returns a signal that asked the CLI to terminate meanwhile.
  std::optional<int> wait(Child& child, const std::string& name, Signals& signals,
                          const Output& output) const;

 private:
  [[nodiscard]] bool remain(Child& child) const;

  std::set<pid_t> unrelated_;  // such as children of the shell that exec'ed this process
};

}  // namespace redlock::cli
