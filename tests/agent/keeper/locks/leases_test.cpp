// The leases of REDLOCK.ACQUIRE, and the counters of INCR.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tests/agent/keeper/locks/lease_driver.h"

namespace redlock::keeper {
namespace {

TEST_F(KeeperLeases, ALeaseIsExtendedUntilItIsReleased) {
  for (const Sharing sharing : {Sharing::exclusive, Sharing::readers}) {
    ASSERT_EQ(acquire(sharing), "granted");
    EXPECT_EQ(validity(), 2968ms);
    pass(4s);
    EXPECT_GT(validity(), 1900ms);
    EXPECT_EQ(acquire(), "contended");
    EXPECT_EQ(release_through(first, "other"), "not held");
    EXPECT_EQ(release_through(first), "released");
    EXPECT_EQ(release_through(first), "not held");
    pass(2s);
    EXPECT_FALSE(has_keys());
  }
  EXPECT_EQ(ended, 2);
  EXPECT_TRUE(first.lost.empty());
}

TEST_F(KeeperLeases, ALeaseOfSeveralLocksKeepsAllOfThem) {
  names.push_back(*LockName::make("m"));
  ASSERT_EQ(acquire(), "granted");
  pass(4s);
  EXPECT_EQ(nodes[0].keys(now()).size(), 2U);
  EXPECT_EQ(release_through(first), "released");
  EXPECT_FALSE(has_keys());
}

TEST_F(KeeperLeases, ALossIsReportedBeforeTheLeaseEnds) {  // L4
  for (const Sharing sharing : {Sharing::exclusive, Sharing::readers}) {
    acquire(sharing);
    first.unreachable = NodeSet::first(2);
    pass(2800ms);
    EXPECT_TRUE(first.lost.empty());
    pass(167ms);
    EXPECT_EQ(std::exchange(first.lost, {}), std::vector{token});
    EXPECT_FALSE(has_keys());
    first.unreachable = {};
    pass(1s);
  }
}

TEST_F(KeeperLeases, AFailedExtensionIsRepeatedAfterATwentiethOfTheTtl) {
  acquire();
  first.unreachable = NodeSet::first(3);
  pass(1s);
  first.unreachable = {};
  pass(118ms);
  EXPECT_EQ(validity(), 2968ms);
}

TEST_F(KeeperLeases, ALeaseThatAnotherAgentReleasesIsLostAtItsNextExtension) {
  acquire();
  EXPECT_EQ(release_through(second), "released");
  requests_of(first);
  pass(1100ms);
  EXPECT_EQ(requests_of(first), 2 * kNodes) << "the write and a promise, but no release";
  EXPECT_EQ(first.lost, std::vector{token});
  EXPECT_FALSE(has_keys());
}

TEST_F(KeeperLeases, AnAgentThatReleasesAnothersShareTellsIt) {
  int notices = 0;
  second.keeper->leases.released_for_another = [&](const std::string& name, Token of) {
    ++notices;
    leases.on_released(name, of);
  };
  acquire(Sharing::readers);
  leases.on_released("other", token);
  EXPECT_TRUE(first.lost.empty());
  EXPECT_EQ(release_through(second), "released");
  EXPECT_EQ(release_through(second), "not held");
  EXPECT_EQ(first.lost, std::vector{token});
  EXPECT_EQ(ended, 1);
  leases.on_released("n", token);
  pass(2s);
  EXPECT_EQ(notices, 1);
  second.unreachable = NodeSet::first(3);
  EXPECT_EQ(release_through(second), "NOQUORUM");
  pass(35s);
  EXPECT_EQ(notices, 32) << "every second for max_ttl";
}

TEST_F(KeeperLeases, TheReleaseOfAShareReportsWhatTheNodesSaid) {
  acquire(Sharing::readers);
  for (auto& node : nodes) node.data = {};
  EXPECT_EQ(release_through(first), "not held");
  acquire(Sharing::readers);
  first.unreachable = NodeSet::first(3);
  EXPECT_EQ(release_through(first), "NOQUORUM");
}

TEST_F(KeeperLeases, ALeaseOutlastsSettlingAndCanBeReleasedMeanwhile) {
  for (const NodeSet at_release : {NodeSet::first(3), NodeSet()}) {
    settling = {};
    acquire();
    pass(4s);
    settling = NodeSet::first(3);
    for (auto& node : nodes) node.data = {};
    pass(4s);
    EXPECT_TRUE(first.lost.empty());
    EXPECT_EQ(keys_of(token), 3);
    settling = at_release;
    EXPECT_EQ(release_through(first), "released");
    EXPECT_FALSE(has_keys());
  }
}

TEST_F(KeeperLeases, ASettlingMinorityGetsItsKeyBack) {
  acquire();
  settling = NodeSet::first(1);
  nodes[0].data = {};
  pass(1s);
  EXPECT_EQ(keys_of(token), 3);
}

TEST_F(KeeperLeases, ADisconnectCancelsCallsAndLeavesLeasesToExpire) {
  options.wait = 60s;
  for (const Sharing sharing : {Sharing::exclusive, Sharing::readers}) {
    acquire(sharing);
    std::uint64_t call = 0;
    run(first, [&] { call = start(Sharing::exclusive, 2); });
    run(first, [&] { leases.cancel(2, call); });
    EXPECT_TRUE(nodes[0].live_entries(now()).empty());
    acquire(Sharing::exclusive, 2);
    leases.cancel(3, 1);
    leases.end(3);
    leases.end(2);
    pass(1ms);
    EXPECT_TRUE(nodes[0].live_entries(now()).empty());
    EXPECT_TRUE(has_keys());
    leases.end(1);
    EXPECT_EQ(std::exchange(first.lost, {}), std::vector{token});
    pass(2990ms);
    EXPECT_TRUE(has_keys()) << "rule A1";
    pass(100ms);
    EXPECT_FALSE(has_keys());
    EXPECT_EQ(result, "");
  }
}

TEST_F(KeeperLeases, AHolderThatHasReconnectedCanRelease) {
  for (const Sharing sharing : {Sharing::exclusive, Sharing::readers}) {
    acquire(sharing);
    leases.end(1);
    pass(100ms);
    EXPECT_EQ(release_through(first), "released");
    pass(1s);
    EXPECT_FALSE(has_keys());
  }
}

TEST_F(KeeperLeases, TheKeysOfLostLeasesAreLeftToExpire) {
  acquire(Sharing::readers, 1);
  acquire(Sharing::readers, 2);
  leases.end(2);
  EXPECT_EQ(first.lost, std::vector{token});
  run(first, [&] { leases.lose_all("why"); });
  EXPECT_EQ(first.lost.size(), 2U);
  pass(2900ms);
  EXPECT_TRUE(has_keys());
  pass(200ms);
  EXPECT_FALSE(has_keys());
}

TEST_F(KeeperLeases, CallsReportWhyTheyFail) {
  EXPECT_EQ(increment(), "counted");
  EXPECT_FALSE(has_keys());
  acquire();
  EXPECT_EQ(increment(), "ERR");
  first.unreachable = NodeSet::first(3);
  EXPECT_EQ(increment(), "NOQUORUM");
  EXPECT_EQ(acquire(), "NOQUORUM");
  first.host.client->close();
  EXPECT_EQ(increment(), "NOQUORUM");
  EXPECT_EQ(acquire(), "NOQUORUM");
}

TEST_F(KeeperLeases, OnlyAboutAsManyFailedReleasesAreAnnouncedAgainAsTheAgentMayHaveLeases) {
  Leases few(second.keeper->nodes, second.locks(), {}, 2);
  int notices = 0;
  few.released_for_another = [&](auto&&...) { ++notices; };
  second.unreachable = NodeSet::first(kNodes);
  for (std::uint64_t low = 1; low <= 5; ++low) few.release(names.front(), {7, low}, [](const auto&) {});
  pass(2500ms);
  EXPECT_EQ(notices, 5 + 3 + 2);
}

TEST_F(KeeperLeases, EachNameCountsTowardsTheLimit) {
  names.push_back(*LockName::make("m"));
  acquire();
  release_through(first);
  acquire();
  first.host.client->close();
  names.resize(49'998, names.front());
  start();
  EXPECT_EQ(result, "NOQUORUM") << "it has reached the closed client";
  names.push_back(names.front());
  start();
  EXPECT_EQ(result, "ERR");
}

TEST_F(KeeperLeases, OnlyTheChosenLeasesAreRevoked) {
  ASSERT_EQ(acquire(), "granted");
  for (const std::string chosen : {"other", "n"}) {
    run(first, [&] { leases.revoke_if([&](const std::string& name) { return name == chosen; }); });
    EXPECT_EQ(has_keys(), chosen != "n");
  }
  EXPECT_EQ(first.lost, std::vector{token});
}

}  // namespace
}  // namespace redlock::keeper
