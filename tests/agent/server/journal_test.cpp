// Tests what the agent logs and counts.
#include "agent/server/base/journal.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace redlock::agent {
namespace {

TEST(AgentJournal, LimitsEachKindOfLineAndCountsAll) {
  Statistics statistics;
  std::vector<std::string> lines;
  Journal journal(statistics, [&](LogLevel /*level*/, std::string_view line) { lines.emplace_back(line); });
  const Journal::Clock::time_point start{};
  for (int i = 0; i < 100; ++i) journal.on_answer(Reply::error("NOQUORUM down"), false, start);
  EXPECT_EQ(lines.size(), Journal::kLines);
  journal.on_answer(Reply::error("ERR a\nb"), false, start);
  EXPECT_EQ(lines.back(), "replied with ERR a\\x0ab");
  journal.on_answer(Reply::error("WRONGPASS secret"), true, start);
  journal.on_answer(Reply::error("NOQUORUM down"), false, start + Journal::kPeriod);
  EXPECT_EQ(lines.back(), "replied with NOQUORUM down (97 similar messages suppressed)");
  EXPECT_EQ(lines.size(), Journal::kLines + 2);
  EXPECT_EQ(statistics.commands.at(Statistics::no_quorum), 101U);
  EXPECT_EQ(statistics.commands.at(Statistics::refused), 2U);
}

}  // namespace
}  // namespace redlock::agent
