// The text of --metrics-file continues the counters of a former text, and never takes a damaged one for
// whole.
#include "cli/run/run_metrics.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

using namespace std::chrono_literals;

std::chrono::system_clock::time_point at(int second) {
  return std::chrono::system_clock::time_point(std::chrono::seconds(1'700'000'000 + second));
}

RunRecord success(int start) {
  RunRecord run{.start = at(start), .waited = 250ms, .locked = true};
  run.ran = 2s;
  run.end = at(start) + 2250ms;
  return run;
}

TEST(RunMetrics, HasAllThatIsKnown) {
  RunMetrics metrics;
  metrics.add("a b", success(0));
  // Exact text: the whole file is compared, as the format that node_exporter reads.
  EXPECT_EQ(metrics.text(),
            "# HELP redlock_run_duration_seconds Duration of the command's latest run.\n"
            "# TYPE redlock_run_duration_seconds gauge\n"
            "redlock_run_duration_seconds{lock=\"a b\"} 2\n"
            "# HELP redlock_run_exit_code Exit code of the latest run.\n"
            "# TYPE redlock_run_exit_code gauge\n"
            "redlock_run_exit_code{lock=\"a b\"} 0\n"
            "# HELP redlock_run_wait_seconds How long the latest run waited for the lock.\n"
            "# TYPE redlock_run_wait_seconds gauge\n"
            "redlock_run_wait_seconds{lock=\"a b\"} 0.25\n"
            "# HELP redlock_run_last_start_timestamp_seconds When the latest run started.\n"
            "# TYPE redlock_run_last_start_timestamp_seconds gauge\n"
            "redlock_run_last_start_timestamp_seconds{lock=\"a b\"} 1700000000\n"
            "# HELP redlock_run_last_success_timestamp_seconds When the command last exited with code 0.\n"
            "# TYPE redlock_run_last_success_timestamp_seconds gauge\n"
            "redlock_run_last_success_timestamp_seconds{lock=\"a b\"} 1700000002.25\n"
            "# HELP redlock_run_refused_total Runs that failed to acquire the lock.\n"
            "# TYPE redlock_run_refused_total counter\n"
            "redlock_run_refused_total{lock=\"a b\"} 0\n"
            "# HELP redlock_run_lost_total Runs that lost the lock while the command ran.\n"
            "# TYPE redlock_run_lost_total counter\n"
            "redlock_run_lost_total{lock=\"a b\"} 0\n");
}

TEST(RunMetrics, ARefusedRunKeepsTheSuccessAndTheDuration) {
  RunMetrics metrics;
  metrics.add("a", success(0));
  for (int run = 1; run <= 3; ++run) {
    const auto former = RunMetrics::parse(metrics.text());
    ASSERT_TRUE(former);
    metrics = *former;
    metrics.add("a", {.start = at(60 * run), .exit_code = 75});
  }
  const std::string text = metrics.text();
  for (const char* line :
       {"duration_seconds{lock=\"a\"} 2\n", "exit_code{lock=\"a\"} 75\n",
        "last_start_timestamp_seconds{lock=\"a\"} 1700000180\n",
        "last_success_timestamp_seconds{lock=\"a\"} 1700000002.25\n", "refused_total{lock=\"a\"} 3\n"})
    EXPECT_THAT(text, HasSubstr(std::string("\nredlock_run_") + line)) << line << text;
}

TEST(RunMetrics, EveryNameIsReadBack) {
  RunMetrics metrics;
  for (const char* name : {"say \"hello\"", "back\\slash", "\\\"", "gr\xc3\xb6\xc3\x9f", "} 1"})
    metrics.add(name, success(0));
  const auto again = RunMetrics::parse(metrics.text());
  ASSERT_TRUE(again);
  EXPECT_EQ(again->text(), metrics.text());
}

TEST(RunMetrics, RefusesWhatItDidNotWrite) {
  for (const char* text :
       {"node_load1 0.5\n", "redlock_run_exit_code 0\n", "redlock_run_exit_code{lock=\"a\"} x\n",
        "redlock_run_exit_code{lock=\"a\"} nan\n", "redlock_run_exit_code{job=\"a\"} 0\n",
        "redlock_run_exit_code{lock=\"a\" 0\n", "redlock_run_exit_code{lock=\"a\"} 0", "\n"})
    EXPECT_FALSE(RunMetrics::parse(text)) << text;
  EXPECT_TRUE(RunMetrics::parse(""));
  EXPECT_TRUE(RunMetrics::parse("redlock_run_of_a_later_version{lock=\"a\"} 1\n"));
}

TEST(RunMetrics, ATruncatedTextIsNeverReadAsAnotherNumber) {
  RunMetrics metrics;
  metrics.add("a", success(0));
  const std::string text = metrics.text();
  int whole = 0;
  for (std::size_t size = 1; size < text.size(); ++size)
    if (RunMetrics::parse(std::string_view(text).substr(0, size))) ++whole;
  EXPECT_EQ(whole, 20);  // only where a line ends; the text has 21
}

TEST(RunMetrics, ForgetsTheLockThatRanLongestAgo) {
  RunMetrics metrics;
  for (std::size_t i = 0; i < RunMetrics::kMaxLocks + 2; ++i)
    metrics.add("import:" + std::to_string(i), success(static_cast<int>(i == 0 ? 1000 : i)));
  const std::string text = metrics.text();
  const auto has = [&](int i) {
    return has_substr(text, "exit_code{lock=\"import:" + std::to_string(i) + "\"}");
  };
  EXPECT_TRUE(has(0));
  EXPECT_FALSE(has(1));
  EXPECT_FALSE(has(2));
  EXPECT_TRUE(has(3));
}

}  // namespace
}  // namespace redlock::cli
