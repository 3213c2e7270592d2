// The answer to a request about a lock, whether the database keeps locks in a table (lock_table.h) or as
// locks of its connections (session_locks.h).
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "databases/sql/driver/driver.h"
#include "lock/core/guard/guard_facts.h"
#include "lock/core/messages/request.h"

namespace redlock::sql {

struct LockReply {
  core::Reply reply{};
  std::string text{};  // the server's message, if it refused the request
  // What the database reported about itself together with a vote.
  std::optional<core::Verification> facts{};
};

using Answered = std::function<void(LockReply)>;

// Makes the answer to a request whose statement was refused, or whose outcome is unknown.
LockReply failure(const Outcome& outcome);

}  // namespace redlock::sql
