// Imports the types and functions of src/agent/keeper that the whole agent uses.
#pragma once

#include "agent/keeper/commands/operations.h"
#include "agent/keeper/state/number.h"

namespace redlock::agent {

using keeper::Change;
using keeper::KeyState;
using keeper::LockPlace;
using keeper::Millis;
using keeper::Program;
using keeper::read_number;
using keeper::Reply;
using keeper::Transaction;
using keeper::upper;
using keeper::Words;
using keeper::wrong_number;

}  // namespace redlock::agent
