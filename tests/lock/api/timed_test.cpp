// in_time() repeats a run only after a stall that it has measured.
#include "tests/support/timed.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string>

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

// Stops all threads of this process for a moment.
void stall_this_process() {
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child == 0) {
    kill(parent, SIGSTOP);
    usleep(40'000);
    kill(parent, SIGCONT);
    _exit(0);
  }
  waitpid(child, nullptr, 0);
}

TEST(RepetitionTimed, NoneWithoutAStall) {
  int runs = 0;
  EXPECT_FALSE(in_time(1h, [&] { return ++runs > 1; }));
  EXPECT_EQ(runs, 1);
}

TEST(RepetitionTimed, AStallBeyondTheMarginIsReportedAndTheRunRepeated) {
  int runs = 0;
  testing::internal::CaptureStdout();
  const auto result = in_time(5ms, [&] {
    if (++runs == 1) stall_this_process();
    return runs > 1;
  });
  const std::string said = testing::internal::GetCapturedStdout();
  EXPECT_TRUE(result);
  EXPECT_EQ(runs, 2);
  EXPECT_TRUE(said.starts_with("REPEATED: RepetitionTimed.AStall")) << said;
}

TEST(RepetitionTimed, StallsExcuseNoTestThatIsAlwaysLate) {
  int runs = 0;
  testing::internal::CaptureStdout();
  const auto result = in_time(5ms, [&] {
    ++runs;
    stall_this_process();
    return false;
  });
  testing::internal::GetCapturedStdout();
  EXPECT_FALSE(result);
  EXPECT_EQ(runs, 5);
}

TEST(Repetition, IsRefusedToATestThatDoesNotRunAlone) {
  EXPECT_FALSE(in_time(1h, [] { return true; }));
}

}  // namespace
}  // namespace redlock::test
