// Tests the leader example with several processes and real servers. Whatever happens to the leader, another
// process takes over. The times for which the processes claim to lead never overlap.
#include <gtest/gtest.h>
#include <signal.h>

#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "tests/outside/examples/ready_masters.h"
#include "tests/support/program.h"
#include "tests/support/substrings.h"
#include "tests/support/verify/mutual_exclusion.h"

namespace redlock::test {
namespace {

class LeaderTest : public ReadyMasters {
 protected:
  void start() {
    std::vector<std::string> arguments{REDLOCK_EXAMPLES "/leader", "captain"};
    for (const auto& url : servers().urls()) arguments.push_back(url);
    processes_.push_back(std::make_unique<Program>(arguments));
  }
  Program& process(int which) { return *processes_[static_cast<std::size_t>(which)]; }

  static int steps(const Program& process) {
    int count = 0;
    for (const auto& line : process.lines()) count += has_substr(line, " works,") ? 1 : 0;
    return count;
  }
  // Returns the process that leads from now on, or -1 if none does.
  int next_leader() {
    std::vector<int> before;
    for (const auto& process : processes_) before.push_back(steps(*process));
    int leader = -1;
    eventually([&] {
      for (std::size_t i = 0; i < processes_.size() && leader < 0; ++i)
        if (steps(*processes_[i]) > before[i]) leader = static_cast<int>(i);
      return leader >= 0;
    });
    return leader;
  }
  bool said(int which, std::string_view what) {
    return eventually([&] { return has_substr(process(which).output(), what); });
  }

  // Returns when each process claimed to be the leader, as its output says. A step after the end of its lease
  // also counts as a claim, so that the test finds overlaps.
  verify::History history() {
    verify::History all;
    for (std::size_t i = 0; i < processes_.size(); ++i) {
      const std::string who = "process " + std::to_string(i);
      std::string term;  // identifies one period as leader
      int terms = 0;
      for (const auto& line : processes_[i]->lines()) {
        std::istringstream arguments(line);
        std::int64_t at = 0;
        std::string verb, skipped;
        std::int64_t until = 0;
        arguments >> at >> verb >> skipped >> skipped >> until;
        const verify::TrueTime now{at};
        if (verb == "works,") {
          const verify::TrueTime end{std::max(until, at + 1)};
          if (term.empty()) {
            term = who + ", term " + std::to_string(++terms);
            all.granted(now, who, "captain", term, end);
          }
          all.extended(term, end);
        } else if (verb == "leads") {
          all.ended(now, term, verify::Ending::released);
          term.clear();
        }
      }
    }
    return all;
  }

  std::vector<std::unique_ptr<Program>> processes_;
};

TEST_F(LeaderTest, AnotherProcessTakesOverAndTwoNeverLead) {
  for (int i = 0; i < 4; ++i) start();
  const int first = next_leader();
  ASSERT_GE(first, 0);
  // The leader is stopped for longer than its lease. It must detect the loss by itself when it continues.
  process(first).signal(SIGSTOP);
  const int second = next_leader();
  ASSERT_GE(second, 0);
  ASSERT_NE(second, first);
  process(first).signal(SIGCONT);
  EXPECT_TRUE(said(first, "leads no more"));
  EXPECT_EQ(next_leader(), second);

  process(second).signal(SIGKILL);
  EXPECT_EQ(process(second).wait(), 128 + SIGKILL);
  const int third = next_leader();
  ASSERT_GE(third, 0);
  ASSERT_NE(third, second);

  // After SIGTERM the leader hands over: it releases the lock at once, instead of letting it expire.
  const auto count_keys = [](const std::string& token) {
    int count = 0;
    for (int i = 0; i < 5; ++i) count += servers()[i].command({"GET", "lock:captain"}) == token ? 1 : 0;
    return count;
  };
  std::string token;
  ASSERT_TRUE(eventually([&, node = 0]() mutable {
    token = servers()[node++ % 5].command({"GET", "lock:captain"});
    return token.size() >= 32 && count_keys(token) >= 3;
  }));
  process(third).signal(SIGTERM);
  EXPECT_EQ(process(third).wait(), 0) << process(third).output();
  EXPECT_LT(count_keys(token), 3);
  const int fourth = next_leader();
  ASSERT_GE(fourth, 0);

  for (const auto& process : processes_) process->signal(SIGTERM);
  for (const auto& process : processes_) process->wait();
  const auto all = history();
  EXPECT_GE(all.holds().size(), 4U);
  for (const auto& overlap : verify::overlaps(all)) ADD_FAILURE() << verify::describe(overlap);
}

// Without a majority no process leads. The former leader stops before its last confirmed validity ends.
TEST_F(LeaderTest, StopsWithoutAMajority) {
  start();
  start();
  const int leader = next_leader();
  ASSERT_GE(leader, 0);
  for (int i = 0; i < 3; ++i) servers()[i].hang();
  EXPECT_TRUE(said(leader, "leads no more"));
  for (int i = 0; i < 3; ++i) servers()[i].resume();
  EXPECT_GE(next_leader(), 0);
  for (const auto& process : processes_) process->signal(SIGTERM);
  for (const auto& process : processes_) EXPECT_EQ(process->wait(), 0) << process->output();
  for (const auto& overlap : verify::overlaps(history())) ADD_FAILURE() << verify::describe(overlap);
}

}  // namespace
}  // namespace redlock::test
