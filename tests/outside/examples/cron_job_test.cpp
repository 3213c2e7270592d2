// Tests the example of a cron job on many hosts: one host does the job, even if the clock of another one is
// late, and each minute has its own run.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "tests/outside/examples/ready_masters.h"
#include "tests/support/program.h"

namespace redlock::test {
namespace {

class CronJobTest : public ReadyMasters {
 protected:
  // The example never releases its lock, so its keys outlive the test.
  CronJobTest() { leaves_keys(); }

  static std::unique_ptr<Program> host(const std::string& minute) {
    std::vector<std::string> arguments{REDLOCK_EXAMPLES "/cron_job", minute};
    for (const auto& url : servers().urls()) arguments.push_back(url);
    return std::make_unique<Program>(arguments);
  }
  // Runs the job on several hosts, and returns how many of them did it. All must exit with 0.
  static int did_it(const std::vector<std::unique_ptr<Program>>& hosts) {
    int count = 0;
    for (const auto& host : hosts) {
      EXPECT_EQ(host->wait(), 0) << host->output();
      const bool did = host->output() == "we do it\ndone\n";
      EXPECT_TRUE(did || host->output() == "another host does it\n") << host->output();
      count += did ? 1 : 0;
    }
    return count;
  }
};

TEST_F(CronJobTest, OneHostDoesTheJobAndALateHostDoesNotRepeatIt) {
  std::vector<std::unique_ptr<Program>> hosts;
  for (int i = 0; i < 6; ++i) hosts.push_back(host("2026-11-30T12:00"));
  EXPECT_EQ(did_it(hosts), 1);
  // One host's clock is late: it starts the job of the first minute when the others start that of the second
  // minute. The first job is done by then.
  std::vector<std::unique_ptr<Program>> late;
  late.push_back(host("2026-11-30T12:00"));
  hosts.clear();
  for (int i = 0; i < 6; ++i) hosts.push_back(host("2026-11-30T12:01"));
  EXPECT_EQ(did_it(late), 0);
  EXPECT_EQ(did_it(hosts), 1);
}

TEST_F(CronJobTest, FailsWithoutAMajority) {
  for (int i = 0; i < 3; ++i) servers()[i].kill();
  const auto alone = host("2026-11-30T12:02");
  EXPECT_EQ(alone->wait(), 69) << alone->output();
}

}  // namespace
}  // namespace redlock::test
