// The arguments that `acquire` and `run` share.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/settings/arguments.h"

namespace redlock::cli {

struct AcquireArguments {
  std::vector<LockName> names;  // all different; only `run` takes several
  AcquireOptions options;
  bool try_once = false;
  bool shared = false;           // acquire the lock as a reader; only for one name, like `permits`
  std::optional<int> permits{};  // acquire a permit; at most so many clients may hold one at a time
  bool wait_settling = false;    // with `try_once`: try again while the nodes settle
  // With `wait_settling`: try again for so long, even if the nodes are down.
  std::optional<std::chrono::milliseconds> wait_for_nodes{};

  // Returns the names as messages show them: "a, b", or "a, b, c, d and 96 more".
  [[nodiscard]] std::string title() const;
};

// Throws UsageError.
AcquireArguments read_acquire_arguments(const Input& input);

}  // namespace redlock::cli
