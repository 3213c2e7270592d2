// What `redlock list` and `top` show of a lock, and how the table fits into a terminal.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <sstream>
#include <string>
#include <vector>

#include "cli/display/table.h"
#include "cli/list/list_locks.h"
#include "cli/list/list_text.h"
#include "tests/support/substrings.h"

namespace redlock::cli {
namespace {

using namespace std::chrono_literals;
using std::chrono::system_clock;

const system_clock::time_point kNow{1000h};

admin::HolderInfo info(const std::string& host, std::chrono::milliseconds age, const std::string& note = "") {
  return {.host = host, .program = "worker", .process_id = 4711, .note = note, .since = kNow - age};
}

admin::Inspection held(const std::string& name) {
  admin::Inspection seen;
  seen.name = name;
  seen.verdict = admin::Verdict::held;
  seen.owner = "9f86d081884c7d659a2feaa0c55ad015";
  seen.time_left = 8s;
  seen.waiting = 2;
  return seen;
}

HeldLock lock(const std::string& name, std::optional<std::chrono::milliseconds> age, std::size_t waiting) {
  admin::Inspection seen = held(name);
  if (age) seen.info = info("web3", *age);
  seen.waiting = waiting;
  return *held_lock(seen, kNow);
}

std::vector<std::string> names(const std::vector<HeldLock>& locks) {
  std::vector<std::string> names;
  for (const HeldLock& each : locks) names.push_back(each.name);
  return names;
}

TEST(List, ALockWithoutInformationIsShownByItsToken) {
  const auto young = held_lock(held("a"), kNow);
  ASSERT_TRUE(young);
  EXPECT_FALSE(young->age);
  const std::string table = locks_table({*young}, 80, false);
  EXPECT_THAT(table, HasSubstr("token 9f86d081 "));
  EXPECT_THAT(table, HasSubstr("   -  8.0s     2\n"));
  auto free = held("a");
  free.verdict = admin::Verdict::free;
  EXPECT_FALSE(held_lock(free, kNow));
}

TEST(List, AHolderWhoseClockIsAheadHasHeldTheLockForNoTime) {
  auto seen = held("a");
  seen.info = info("web3", -5s);
  EXPECT_EQ(held_lock(seen, kNow)->age, 0ms);
}

TEST(List, OfASharedLockTheOldestHolderIsShown) {
  auto seen = held("a");
  seen.holders = {{.token = "1", .time_left = 9s},
                  {.token = "2", .time_left = 8s, .info = info("young", 10s)},
                  {.token = "3", .time_left = 7s, .info = info("old", 90s)}};
  const auto shared = held_lock(seen, kNow);
  EXPECT_EQ(shared->token, "3");
  EXPECT_EQ(shared->age, 90s);
  const std::string table = locks_table({*shared}, 80, false);
  EXPECT_THAT(table, HasSubstr("3 readers: old worker[4711]"));
  EXPECT_THAT(locks_table({*shared}, 50, false), HasSubstr("3 readers  "));
}

TEST(List, SortsAndSelects) {
  const std::vector<HeldLock> all = {lock("c", 5s, 0), lock("b", std::nullopt, 9), lock("a", 90s, 1),
                                     lock("d", 5s, 0)};
  const auto arranged = [&](const ListArguments& wanted) {
    auto locks = all;
    arrange(locks, wanted);
    return names(locks);
  };
  using Names = std::vector<std::string>;
  EXPECT_EQ(arranged({}), (Names{"a", "c", "d", "b"}));
  EXPECT_EQ(arranged({.order = ListOrder::name}), (Names{"a", "b", "c", "d"}));
  EXPECT_EQ(arranged({.order = ListOrder::waiting}), (Names{"b", "a", "c", "d"}));
  EXPECT_EQ(arranged({.older_than = 5s}), (Names{"a", "c", "d"}));
  EXPECT_EQ(arranged({.order = ListOrder::name, .waited_for = true}), (Names{"a", "b"}));
}

TEST(List, LongNamesLoseTheirMiddleAndTheTableFits) {
  auto seen = held("invoices:" + std::string(200, 'x') + ":4711");
  seen.info = info("worker-7f9c6d5b8-x2x4p.example.org", 26h, "import of customer 4711");
  auto wide = held("注文:4711");
  wide.info = info("web3", 5s);
  const std::vector<HeldLock> locks = {*held_lock(seen, kNow), *held_lock(wide, kNow)};
  for (const std::size_t width : {120U, 80U, 50U}) {
    std::istringstream lines(locks_table(locks, width, false));
    for (std::string line; std::getline(lines, line);) EXPECT_LE(columns_of(line), width) << line;
  }
  const std::string table = locks_table(locks, 80, false);
  EXPECT_THAT(table, HasSubstr("import of"));
  EXPECT_THAT(table, HasSubstr("invoices"));
  EXPECT_THAT(table, HasSubstr(":4711 "));
  EXPECT_THAT(table, HasSubstr("1d 2h"));
  EXPECT_THAT(locks_table(locks, 0, false), HasSubstr(seen.name)) << "whole, without a terminal";
}

TEST(List, ControlCharactersOfOtherClientsAreNotPrinted) {
  auto seen = held("a\033[2J");
  seen.info = info("web3", 5s, "x\ny");
  const std::string table = locks_table({*held_lock(seen, kNow)}, 0, false);
  EXPECT_THAT(table, Not(HasSubstr("\033")));
  EXPECT_EQ(std::count(table.begin(), table.end(), '\n'), 2);
}

TEST(List, TheRestIsShortOnlyIfMostAnswersWereMissing) {
  admin::FoundLocks found{.names = std::vector(10, *LockName::make("a")), .complete = true, .nodes = {}};
  EXPECT_EQ(rest_after(1s, found, 5), 10s);
  EXPECT_EQ(rest_after(1s, found, 6), 1s);
  found.complete = false;
  EXPECT_EQ(rest_after(1s, found, 0), 1s);
}

TEST(List, AnIncompleteSearchNamesTheMissingRight) {
  admin::FoundLocks found;
  found.nodes.resize(2);
  found.nodes[0].node = "a:1";
  found.nodes[0].cause = Cause::permission;
  const auto denied = incomplete_search({}, found);
  ASSERT_TRUE(denied);
  EXPECT_EQ(denied->exit, 77);
  EXPECT_THAT(denied->message, HasSubstr("add +scan to its ACL on a:1"));
  found.nodes[0].cause = Cause::timed_out;
  EXPECT_EQ(incomplete_search({}, found)->exit, 69);
  found.complete = true;
  EXPECT_FALSE(incomplete_search({}, found));
}

}  // namespace
}  // namespace redlock::cli
