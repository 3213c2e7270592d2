// The measured times, and the clocks for them.
#pragma once

#include <vector>

namespace redlock::bench {

// No measurement begins new work after this time, because bench/run waits at most 90 s for a result.
constexpr double kMaxRunMicros = 45e6;

// Microseconds per operation, and the number of failures.
struct Samples {
  std::vector<double> acquire;
  std::vector<double> release;
  long done = 0;
  long failed = 0;  // the lock was not acquired
  long errors = 0;  // all other failures
  long overlaps = 0;
};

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
