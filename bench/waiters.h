// Measures the cost of waiting: many calls wait for one lock that another process holds.
#pragma once

#include "arguments.h"

namespace redlock::bench {

// At the first line of input, one client begins arguments.workers calls for the same lock, whose name is
// arguments.prefix. After one second, the program prints a line. Each further line of input is a number of
// milliseconds. The calls wait for that time. Then the program prints how much CPU time it used, and
// how many calls still wait.
int run_waiters(const Arguments& arguments);

}  // namespace redlock::bench
