// Keeps many clients that have nothing to do, to measure what they cost the nodes.
#pragma once

#include "arguments.h"

namespace redlock::bench {

// At the first line of input, makes arguments.n clients, each of which takes and releases a lock once. Each
// further line of input is a number of milliseconds for which they do nothing, or TAKE: then all of them take
// a lock at the same time.
int run_idle(const Arguments& arguments);

}  // namespace redlock::bench
