// Imports the types and functions of src/agent/keeper that the whole agent uses.
#pragma once

#include <functional>

#include "agent/keeper/operations/operations.h"
#include "lock/core/base/fields.h"

namespace redlock::agent {

using core::parse_number;
using keeper::Arguments;
using keeper::Change;
using keeper::KeyState;
using keeper::LockPlace;
using keeper::Millis;
using keeper::Program;
using keeper::Reply;
using keeper::Transaction;
using keeper::upper;
using keeper::wrong_number;

// Both get the reply to a client's command. The second is for programs, whose reply may have a deadline.
using OnReply = std::function<void(Reply)>;
using Respond = keeper::Operations::Done;

}  // namespace redlock::agent
