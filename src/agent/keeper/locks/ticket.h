// What the holder of a resumable request presents to any agent (requests.h).
#pragma once

#include <vector>

#include "lock/core/messages/reply.h"
#include "redlock/token.h"

namespace redlock::keeper {

struct Ticket {
  std::vector<Token> tokens{};  // in the order of the names; empty before the grant
  core::Fencing fencing = core::kNoFencing;

  friend bool operator==(const Ticket&, const Ticket&) = default;
};

}  // namespace redlock::keeper
