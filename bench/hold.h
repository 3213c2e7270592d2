// Holds many leases at the same time, and measures what they cost and whether the watchdog extends them in
// time.
#pragma once

#include "arguments.h"

namespace redlock::bench {

// At the first line of input, acquires arguments.n leases and prints how much memory and time that took. Each
// further line of input is a number of milliseconds. The leases are held for that time, and then the program
// prints the CPU time, and how late extensions began.
int run_hold(const Arguments& arguments);

}  // namespace redlock::bench
