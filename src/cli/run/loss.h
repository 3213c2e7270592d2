// Tells the user of `redlock run` why its lease was lost, and what helps.
#pragma once

#include <optional>
#include <string>

#include "redlock/error.h"

namespace redlock::cli {

struct Loss {
  std::string reason;
  std::string remedy;
};

// `error` is that of an extension after the command was ended. There is none if the nodes have recovered meanwhile.
Loss explain_loss(const std::optional<Error>& error);

}  // namespace redlock::cli
