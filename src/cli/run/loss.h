// Tells the user of `redlock run` why its lease was lost, and what helps.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "redlock/error.h"
#include "redlock/name.h"

namespace redlock::cli {

struct Loss {
  std::string reason;
  std::string remedy;
};

// `error` comes from one more attempt to extend the lease, made after the command was ended. It is empty if that
// attempt succeeded, because the nodes have recovered.
Loss explain_loss(const std::optional<Error>& error, const std::vector<LockName>& names);

}  // namespace redlock::cli
