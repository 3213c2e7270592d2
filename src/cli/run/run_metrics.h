// The metrics of `redlock run --metrics-file`, as text for the textfile collector of node_exporter. Each run
// continues the counters of the runs before it, which it reads from the former text. Several locks may share
// a text.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace redlock::cli {

// What one run of `redlock run` did.
struct RunRecord {
  std::chrono::system_clock::time_point start;
  std::chrono::duration<double> waited{0};  // for the lock
  bool locked = false;                      // it got the lock
  bool lost = false;                        // it lost the lock while the command ran
  // How long the command ran, and when it ended. Empty if it did not start.
  std::optional<std::chrono::duration<double>> ran{};
  std::chrono::system_clock::time_point end{};
  int exit_code = 0;  // of redlock
};

class RunMetrics {
 public:
  // Returns nothing if the text is damaged, or is not what text() returns. An empty text has no metrics.
  static std::optional<RunMetrics> parse(std::string_view text);

  // `lock` must be printable UTF-8. Forgets the lock with the oldest run if there are more than kMaxLocks.
  void add(const std::string& lock, const RunRecord& run);
  [[nodiscard]] std::string text() const;

  // Names such as import:4711 would otherwise let the text grow indefinitely.
  static constexpr std::size_t kMaxLocks = 100;

 private:
  enum Metric : std::size_t { duration, exit_code, wait, last_start, last_success, refused, lost, count };
  struct Description;
  static const std::array<Description, count> kDescriptions;
  using Values = std::array<std::optional<double>, count>;

  bool parse_line(std::string_view line);

  std::map<std::string, Values> locks_;
};

}  // namespace redlock::cli
