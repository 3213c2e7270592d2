// Writes and reads the text format of Prometheus, for metrics with a single label. It does not use
// prometheus-cpp: --metrics-file must work in builds without that library, and the library cannot parse the
// format.
#include "cli/run/run_metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <iterator>
#include <system_error>

namespace redlock::cli {

struct RunMetrics::Description {
  std::string_view name;
  std::string_view type;
  std::string_view help;
};

// In the order of RunMetrics::Metric.
const std::array<RunMetrics::Description, RunMetrics::count> RunMetrics::kDescriptions{{
    {"redlock_run_duration_seconds", "gauge", "Duration of the command's latest run."},
    {"redlock_run_exit_code", "gauge", "Exit code of the latest run."},
    {"redlock_run_wait_seconds", "gauge", "How long the latest run waited for the lock."},
    {"redlock_run_last_start_timestamp_seconds", "gauge", "When the latest run started."},
    {"redlock_run_last_success_timestamp_seconds", "gauge", "When the command last exited with code 0."},
    {"redlock_run_refused_total", "counter", "Runs that failed to acquire the lock."},
    {"redlock_run_lost_total", "counter", "Runs that lost the lock while the command ran."},
}};

namespace {

constexpr std::string_view kLabel = "{lock=\"";

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '\\' || c == '"') out += '\\';
    out += c;
  }
  return out;
}

// Removes the label's value and the quote after it from the start of `rest`, and returns the value. Returns
// nothing if the quote is missing.
std::optional<std::string> take_value(std::string_view& rest) {
  std::string value;
  for (std::size_t i = 0; i < rest.size(); ++i) {
    if (rest[i] == '"') {
      rest.remove_prefix(i + 1);
      return value;
    }
    if (rest[i] == '\\' && i + 1 < rest.size()) ++i;
    value += rest[i];
  }
  return std::nullopt;
}

double seconds(std::chrono::duration<double> time) {
  return std::round(time.count() * 1000) / 1000;  // more digits mean nothing here
}

double seconds(std::chrono::system_clock::time_point time) {
  return seconds(std::chrono::duration<double>(time.time_since_epoch()));
}

}  // namespace

std::optional<RunMetrics> RunMetrics::parse(std::string_view text) {
  RunMetrics metrics;
  while (!text.empty()) {
    const auto end = text.find('\n');
    if (end == std::string_view::npos || !metrics.parse_line(text.substr(0, end))) return std::nullopt;
    text.remove_prefix(end + 1);
  }
  return metrics;
}

bool RunMetrics::parse_line(std::string_view line) {
  if (line.starts_with("# HELP redlock_run_") || line.starts_with("# TYPE redlock_run_")) return true;
  const std::string_view name = line.substr(0, line.find('{'));
  line.remove_prefix(name.size());
  if (!name.starts_with("redlock_run_") || !line.starts_with(kLabel)) return false;
  line.remove_prefix(kLabel.size());
  const auto lock = take_value(line);
  if (!lock || !line.starts_with("} ")) return false;
  line.remove_prefix(2);
  // Before version 20, libc++ has no std::from_chars() for a double.
  const std::string number(line);
  char* end = nullptr;
  const double value = std::strtod(number.c_str(), &end);
  const bool is_decimal = !number.empty() && number.find_first_not_of("0123456789.eE+-") == std::string::npos;
  if (!is_decimal || *end != '\0' || !std::isfinite(value)) return false;
  const auto known =
      std::ranges::find_if(kDescriptions, [name](const Description& metric) { return metric.name == name; });
  // Drop the metrics of a later version.
  if (known != kDescriptions.end())
    locks_[*lock].at(static_cast<std::size_t>(std::distance(kDescriptions.begin(), known))) = value;
  return true;
}

void RunMetrics::add(const std::string& lock, const RunRecord& run) {
  Values& values = locks_[lock];
  const auto increase = [&values](Metric metric, bool counts) {
    values.at(metric) = values.at(metric).value_or(0) + (counts ? 1 : 0);
  };
  increase(refused, !run.locked);
  increase(lost, run.lost);
  values[exit_code] = run.exit_code;
  values[wait] = seconds(run.waited);
  // A run that found the lock held may end before one that started earlier.
  values[last_start] = std::max(values[last_start].value_or(0), seconds(run.start));
  if (run.ran) values[duration] = seconds(*run.ran);
  if (run.ran && run.exit_code == 0) values[last_success] = seconds(run.end);

  if (locks_.size() <= kMaxLocks) return;
  locks_.erase(std::min_element(locks_.begin(), locks_.end(), [](const auto& a, const auto& b) {
    return a.second[last_start] < b.second[last_start];
  }));
}

std::string RunMetrics::text() const {
  std::string text;
  for (std::size_t metric = 0; metric < count; ++metric) {
    const auto& [name, type, help] = kDescriptions.at(metric);
    std::string samples;
    for (const auto& [lock, values] : locks_)
      if (const auto value = values.at(metric))
        samples += fmt::format("{}{}{}\"}} {}\n", name, kLabel, escaped(lock), *value);
    if (!samples.empty())
      text += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n{3}", name, help, type, samples);
  }
  return text;
}

}  // namespace redlock::cli
