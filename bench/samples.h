// The measured times, and the clocks for them.
#pragma once

#include <cstdint>
#include <vector>

namespace redlock::bench {

// No measurement begins new work after this time, because bench/run waits at most 90 s for a result.
constexpr double kMaxRunMicros = 45e6;

// One worker's turn with the lock, from the grant until the call of release, in micros_now().
struct Hold {
  double from = 0;
  double until = 0;
  std::uint64_t fencing_token = 0;  // 0: none
};

// Microseconds per operation, and the number of failures.
struct Samples {
  std::vector<double> acquire;
  std::vector<double> release;
  long done = 0;
  long failed = 0;          // the lock was not acquired
  long errors = 0;          // all other failures
  std::vector<Hold> holds;  // only if all workers compete for one lock
};

// Counts the holds that began before an earlier one had ended, or whose fencing token did not increase.
long count_violations(std::vector<Hold> holds);

double percentile(std::vector<double> values, double percent);  // Returns -1 if there are no values.
double micros_now();
double cpu_micros();  // user and system time of this process

// Measures the elapsed time and the CPU time of a benchmark.
class Meter {
 public:
  Meter() : wall_(micros_now()), cpu_(cpu_micros()) {}
  [[nodiscard]] double wall_us() const { return micros_now() - wall_; }
  [[nodiscard]] double cpu_us() const { return cpu_micros() - cpu_; }

 private:
  double wall_;
  double cpu_;
};

}  // namespace redlock::bench
