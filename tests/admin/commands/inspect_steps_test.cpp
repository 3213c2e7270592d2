// inspect() and inspect_in_steps() with thousands of locks on real masters: what they cost the nodes, and
// what happens if nodes fail between two steps.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "redlock/admin.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

using admin::Inspection;
using admin::KeyState;

constexpr int kLocks = 20000;  // more than Pipeline::kBacklog, the limit of requests on one connection

// Returns the number after `field` in a section of INFO; 0 if the server has no such line.
int counter(const RedisServer& server, const std::string& section, const std::string& field) {
  const std::string info = server.command({"INFO", section});
  const auto at = info.find(field);
  return at == std::string::npos ? 0 : std::stoi(info.substr(at + field.size()));
}

class InspectStepsTest : public FiveMasters {
 protected:
  void SetUp() override {
    FiveMasters::SetUp();
    leaves_keys();
    for (int i = 0; i < 5; ++i) {
      servers()[i].command({"EVAL",
                            "for i = 1, ARGV[1] do redis.call('SET', 'lock:' .. i, 'x', 'EX', 3600) end", "0",
                            std::to_string(kLocks)});
      servers()[i].command({"CONFIG", "RESETSTAT"});
    }
    for (int i = 1; i <= kLocks; ++i) names.push_back(*LockName::make(std::to_string(i)));
  }
  void TearDown() override {
    for (int i = 0; i < 5; ++i) servers()[i].resume();
    FiveMasters::TearDown();
  }
  // Inspects all locks, and calls `after` with the number of each step that has ended.
  std::vector<Inspection> inspect(const std::function<void(int)>& after) {
    auto impatient = options();
    impatient.connect_timeout = 2s;
    std::vector<Inspection> all;
    int steps = 0;
    EXPECT_TRUE(admin::inspect_in_steps(impatient, names, [&](const std::vector<Inspection>& some) {
      all.insert(all.end(), some.begin(), some.end());
      latest = some.back();
      after(++steps);
      return true;
    }));
    EXPECT_EQ(all.size(), names.size());
    return all;
  }
  static std::ptrdiff_t held(const std::vector<Inspection>& all) {
    return std::ranges::count(all, admin::Verdict::held, &Inspection::verdict);
  }
  static int keys_read(int node) { return counter(servers()[node], "commandstats", "cmdstat_type:calls="); }

  std::vector<LockName> names;
  Inspection latest;  // the last lock of the latest step
};

TEST_F(InspectStepsTest, AllLocksAreReadInOrderOnTheSameConnections) {
  const auto connections = [] { return counter(servers()[0], "stats", "total_connections_received:"); };
  const int before = connections();
  const auto all = admin::inspect(options(), names);
  EXPECT_LT(connections() - before, 10);  // a stall may cost a connection, but there are 80 steps
  ASSERT_TRUE(all) << all.error().message();
  EXPECT_EQ(held(*all), kLocks);
  EXPECT_TRUE(std::ranges::equal(*all, names, {}, &Inspection::name, &LockName::str));
}

TEST_F(InspectStepsTest, TheCallerCanEndIt) {
  std::size_t taken = 0;
  EXPECT_TRUE(admin::inspect_in_steps(options(), names, [&](const std::vector<Inspection>& some) {
    taken += some.size();
    return false;
  }));
  EXPECT_LT(taken, 1000U);
  EXPECT_EQ(static_cast<std::size_t>(keys_read(0)), taken);
}

TEST_F(InspectStepsTest, AWrongOptionIsAnErrorEvenWithoutNames) {
  const auto done = admin::inspect_in_steps({}, {}, [](const auto&) { return true; });
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, ErrorCode::invalid);
}

// Without this rule, each of the 80 steps would wait for the timeout.
TEST_F(InspectStepsTest, ASilentNodeIsLeftOut) {
  const auto all = inspect([](int step) {
    if (step == 1) servers()[4].hang();
  });
  servers()[4].resume();
  const admin::NodeKey& last = all.back().nodes[4];
  EXPECT_EQ(last.state, KeyState::unreachable);
  EXPECT_EQ(last.node, all.front().nodes[4].node);
  EXPECT_EQ(held(all), kLocks);
  EXPECT_GE(last.elapsed, 1s);
  // Only a node that was not asked can report the very same time in two steps.
  EXPECT_EQ(last.elapsed, all[kLocks / 2].nodes[4].elapsed);
}

TEST_F(InspectStepsTest, ANodeThatIsBackIsAskedAgain) {
  const auto silent = [](const Inspection& lock) { return lock.nodes[4].state == KeyState::unreachable; };
  const auto all = inspect([&](int step) {
    if (step == 1) servers()[4].hang();
    if (step == 3) servers()[4].resume();
    if (step >= 3 && silent(latest)) std::this_thread::sleep_for(100ms);  // the node needs time to answer
  });
  EXPECT_TRUE(std::ranges::any_of(all, silent));
  EXPECT_FALSE(silent(all.back()));
}

TEST_F(InspectStepsTest, LostConnectionsAreReplacedForTheNextStep) {
  const auto all = inspect([](int step) {
    for (int i = 0; i < 5 && step % 10 == 1; ++i) servers()[i].command({"CLIENT", "KILL", "TYPE", "normal"});
  });
  EXPECT_GE(held(all), kLocks * 8 / 10);  // every tenth step is spoiled
}

TEST_F(InspectStepsTest, NodesAreAskedAgainAfterAllWereLeftOut) {
  const auto all = inspect([&](int step) {
    for (int i = 0; i < 5 && step == 1; ++i) servers()[i].hang();
    for (int i = 0; i < 5 && step == 10; ++i) servers()[i].resume();
    // Steps that ask nobody take no time.
    if (step >= 10 && latest.verdict != admin::Verdict::held) std::this_thread::sleep_for(100ms);
  });
  EXPECT_LT(held(all), kLocks);
  EXPECT_EQ(all.back().verdict, admin::Verdict::held);
}

TEST_F(InspectStepsTest, ASilentMajorityIsNotAwaitedInEachStep) {
  const int before = counter(servers()[4], "stats", "total_connections_received:");
  for (int i = 0; i < 3; ++i) servers()[i].hang();
  const auto all = inspect([](int) {});
  EXPECT_EQ(std::ranges::count(all, admin::Verdict::uncertain, &Inspection::verdict), kLocks);
  EXPECT_LT(counter(servers()[4], "stats", "total_connections_received:") - before, 20);
}

}  // namespace
}  // namespace redlock::test
