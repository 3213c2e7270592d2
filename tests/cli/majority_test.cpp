// When `redlock run --health` reports that a majority of the nodes votes.
#include "cli/health/majority.h"

#include <gtest/gtest.h>

#include "tests/support/mentions.h"

namespace redlock::cli {
namespace {

using namespace std::chrono_literals;
using redlock::test::mentions;

TEST(Majority, HalfOfTheNodesAreNotEnough) {
  for (int nodes = 1; nodes <= 15; ++nodes)
    for (int voting = 0; voting <= nodes; ++voting)
      EXPECT_EQ(majority_health(voting, static_cast<std::size_t>(nodes)).good, 2 * voting > nodes)
          << voting << " of " << nodes;
  EXPECT_TRUE(mentions(majority_health(2, 4).line, {"2 of 4", "3"}));
}

TEST(Majority, CountsTheLatestReportOfEachNodeOnce) {
  Majority majority(3, nullptr);
  const auto is_good_after = [&](const char* node, bool votes) {
    majority.on_node({.node = node, .connected = true, .votes = votes});
    return majority.health().good;
  };
  EXPECT_FALSE(is_good_after("a", true));
  EXPECT_FALSE(is_good_after("a", true));
  EXPECT_FALSE(is_good_after("b", false));
  EXPECT_TRUE(is_good_after("c", true));
  EXPECT_FALSE(is_good_after("a", false));
}

TEST(Majority, AReportOfTheGuardIsBelievedForFiveSeconds) {
  Majority majority(1, nullptr);
  const auto before = std::chrono::steady_clock::now();
  majority.on_node({.node = "a", .connected = true, .votes = true, .round_trip = 1ms});
  const auto after = std::chrono::steady_clock::now();
  EXPECT_TRUE(majority.health(before + 5s - 1ns).good);
  EXPECT_FALSE(majority.health(after + 5s).good);
  majority.on_node({.node = "a", .connected = true, .votes = true});
  EXPECT_TRUE(majority.health(after + 1000h).good) << "without the guard, no further report follows";
}

TEST(Majority, TheSameNodesMustVoteAndAcceptWrites) {
  using Writes = Majority::Writes;
  Majority majority(3, nullptr);
  for (const char* node : {"a", "b"}) majority.on_node({.node = node, .connected = true, .votes = true});
  majority.on_node({.node = "c", .connected = true, .votes = false});
  majority.set_writes(2, Writes::refused);
  EXPECT_EQ(majority.health().line, majority_health(2, 3).line);
  majority.set_writes(2, Writes::not_refused);
  majority.set_writes(0, Writes::awaiting_check);
  EXPECT_EQ(majority.health().line, majority_health(1, 3).line);
  majority.set_writes(0, Writes::refused);
  EXPECT_FALSE(majority.health().good);
  EXPECT_TRUE(mentions(majority.health().line, {"1 of 3", "writes", "on 1"}));
  majority.set_writes(0, Writes::not_refused);
  EXPECT_TRUE(majority.health().good);
}

TEST(Majority, PassesLockEventsOnToThePreviousObserver) {
  struct Previous final : Observer {
    void on_lock(const LockEvent&) override { ++events; }
    [[nodiscard]] bool logs_locks() const override { return logs; }
    int events = 0;
    bool logs = false;
  };
  const auto previous = std::make_shared<Previous>();
  ClientOptions client;
  client.nodes.resize(4);
  client.observer = previous;
  const auto majority = Majority::observe(client);
  EXPECT_TRUE(mentions(majority->health().line, {"0 of 4"}));
  EXPECT_EQ(client.observer, majority);
  majority->on_lock({});
  EXPECT_EQ(previous->events, 1);
  EXPECT_FALSE(majority->logs_locks());
  previous->logs = true;
  EXPECT_TRUE(majority->logs_locks());

  Majority alone(1, nullptr);
  alone.on_lock({});
  EXPECT_FALSE(alone.logs_locks());
}

}  // namespace
}  // namespace redlock::cli
