// Tells the user of `redlock run` why its lease was lost, and what helps.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "redlock/error.h"
#include "redlock/name.h"
#include "redlock/options.h"

namespace redlock::cli {

struct Loss {
  std::string reason;
  std::string remedy;
};

// `error` comes from one more attempt to extend the lease, made after the command was ended. It is empty if that
// attempt succeeded, because the nodes have recovered. `held` is the time since the lock was acquired. If the nodes are
// settling, this call queries them for the cause.
Loss explain_loss(const std::optional<Error>& error, const std::vector<LockName>& names,
                  const ClientOptions& client, std::chrono::milliseconds held);

}  // namespace redlock::cli
