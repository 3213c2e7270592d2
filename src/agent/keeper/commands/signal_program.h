// A signal is stored like a lock, so that exactly one client of any agent can take it away.
#pragma once

#include "agent/keeper/commands/program.h"
#include "agent/keeper/nodes/nodes.h"

namespace redlock::keeper {

// Returns the program that sets one of Transaction::signals().
Program signal_program(const Change& change, const Nodes& nodes);

}  // namespace redlock::keeper
