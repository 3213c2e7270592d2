// Measures how fast locks can be taken and released, for `redlock bench`.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <stop_token>
#include <vector>

#include "redlock/error.h"
#include "redlock/options.h"
#include "redlock/result.h"

namespace redlock::cli {

struct Spread {
  std::chrono::microseconds median{0};
  std::chrono::microseconds p99{0};  // 99 of 100 took no longer
  std::chrono::microseconds most{0};
};

// The result of one measurement, in which `callers` threads each took and released a lock of their own in a loop.
struct Load {
  int callers = 0;
  std::size_t locks = 0;
  double per_second = 0;
  Spread acquire;
  Spread release;
  std::size_t failed = 0;  // calls that got no lock, because nodes answered too late or not at all
};

// Runs one measurement of length `time` for each number in `callers`, and calls `begins` before each. It first takes
// one trial lock, and returns the error if that fails. If `stop` is requested, it releases its locks and returns
// `cancelled`.
expected<std::vector<Load>, Error> measure_load(const ClientOptions& client, const std::vector<int>& callers,
                                                std::chrono::milliseconds time, const std::stop_token& stop,
                                                const std::function<void(int)>& begins);

// Returns the shortest ttl that makes sense for the measured latencies.
std::chrono::milliseconds shortest_ttl(const std::vector<Load>& loads);

}  // namespace redlock::cli
