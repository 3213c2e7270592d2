// The guard on real servers (rules S1 and S7 of docs/internals/protocol.md). Whatever makes nodes forget a
// held lock, nobody else gets it before the holder's validity ends. A node that forgets nothing keeps its
// vote.
#include <algorithm>

#include "redlock/admin.h"
#include "tests/support/guarded.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using GuardTest = Guarded;

TEST_F(GuardTest, NoLockIsHeldTwiceWhenAllNodesRestartEmpty) {
  const auto restart_all = [&] {
    for (const auto& server : servers) server->kill();
    for (const auto& server : servers) server->start();
  };
  const auto guarded = outcome(true, restart_all);
  EXPECT_FALSE(guarded.twice);
  EXPECT_GE(guarded.waited, kMaxTtl);
  // Without the guard, two clients hold the lock at once. This shows that the test can detect it.
  EXPECT_TRUE(outcome(false, restart_all).twice);
}

TEST_F(GuardTest, NoLockIsHeldTwiceAfterFlushallOnAMajority) {
  const auto flush = [&] {
    for (const int i : {0, 2, 4}) servers[static_cast<std::size_t>(i)]->command({"FLUSHALL"});
  };
  EXPECT_FALSE(outcome(true, flush).twice);
  EXPECT_TRUE(outcome(false, flush).twice);
}

// The addresses of three nodes move to old replicas. These stopped copying their masters before the lock was
// granted, so they do not have its key. No client has seen them, so the masters vote without them.
class GuardStaleReplicas : public Guarded {
 protected:
  Outcome after_promotion(bool guard) {
    {
      auto locks = manager(options());
      wait_until_ready(locks);
    }
    for (std::size_t i = 0; i < 3; ++i) {
      RedisServer& replica = *replicas_.emplace_back(
          std::make_unique<RedisServer>(RedisOptions{.durable = false, .password = {}, .settings = {}}));
      replica.command({"REPLICAOF", "127.0.0.1", std::to_string(servers[i]->port())});
      EXPECT_TRUE(eventually([&] { return replica.command({"EXISTS", "redlock:guard"}) == "1"; }));
      // End the replication, so that the replica does not receive the key of the lock.
      replica.command({"REPLICAOF", "NO", "ONE"});
      EXPECT_TRUE(eventually([&] {
        return has_substr(servers[i]->command({"INFO", "replication"}), "connected_slaves:0");
      }));
    }
    return outcome(guard, [&] {
      for (std::size_t i = 0; i < 3; ++i) {
        servers[i]->kill();
        relays[i]->lead_to(replicas_[i]->port());
        relays[i]->cut();
      }
    });
  }

 private:
  std::vector<std::unique_ptr<RedisServer>> replicas_;
};

TEST_F(GuardStaleReplicas, NoLockIsHeldTwiceAfterTheyArePromoted) {
  EXPECT_FALSE(after_promotion(true).twice);
}

TEST_F(GuardStaleReplicas, WithoutTheGuardItIs) {
  EXPECT_TRUE(after_promotion(false).twice);
}

// Three nodes become replicas of an empty server, copy its data, and become masters again. So they lose their
// keys, but their connections stay open. Clients must detect the loss although they do not reconnect.
TEST_F(GuardTest, NoLockIsHeldTwiceAfterMastersWereReplicasForAMoment) {
  RedisServer empty(RedisOptions{
      .durable = false, .password = {}, .settings = {"repl-diskless-sync-delay 0"}, .clock_shim = {}});
  const auto demote = [&] {
    for (std::size_t i = 0; i < 3; ++i) {
      servers[i]->command({"REPLICAOF", "127.0.0.1", std::to_string(empty.port())});
      ASSERT_TRUE(eventually([&] {
        return has_substr(servers[i]->command({"INFO", "replication"}), "master_link_status:up");
      }));
      servers[i]->command({"REPLICAOF", "NO", "ONE"});
      ASSERT_EQ(servers[i]->command({"EXISTS", "lock:stock"}), "0");
    }
  };
  EXPECT_FALSE(outcome(true, demote).twice);
  EXPECT_TRUE(outcome(false, demote).twice);
}

// For a moment, three servers may delete keys to save memory (eviction), and delete the key of the lock.
// Clients read the eviction policy only after it was restored. They must detect the eviction by the server's
// count of evicted keys.
TEST_F(GuardTest, NoLockIsHeldTwiceAfterABriefEviction) {
  const auto evict = [&] {
    for (std::size_t i = 0; i < 3; ++i) {
      servers[i]->command({"CONFIG", "SET", "maxmemory-policy", "volatile-ttl"});
      for (int tries = 0; tries < 1000 && servers[i]->command({"EXISTS", "lock:stock"}) == "1"; ++tries) {
        servers[i]->command({"CONFIG", "SET", "maxmemory", "1"});
        servers[i]->command({"SET", "filler", "x"});
      }
      servers[i]->command({"CONFIG", "SET", "maxmemory", "0"});
      servers[i]->command({"CONFIG", "SET", "maxmemory-policy", "noeviction"});
      ASSERT_EQ(servers[i]->command({"EXISTS", "lock:stock"}), "0");
    }
  };
  EXPECT_FALSE(outcome(true, evict).twice);
  EXPECT_TRUE(outcome(false, evict).twice);
}

TEST_F(GuardTest, NodesWhosePolicyMayEvictKeysDoNotVote) {
  auto locks = manager(options());
  wait_until_ready(locks);
  for (std::size_t i = 0; i < 3; ++i) {
    servers[i]->command({"CONFIG", "SET", "maxmemory", "100mb"});
    servers[i]->command({"CONFIG", "SET", "maxmemory-policy", "allkeys-lru"});
  }
  std::optional<Error> error;
  ASSERT_TRUE(eventually([&] {
    auto lease = locks.try_acquire("stock", {.ttl = 1000ms});
    if (!lease) error = lease.error();
    // The client learns of the policy at its next verification. Until then a grant is safe, since the check
    // after each vote shows that no key was evicted.
    return !lease && has_substr(error->message(), "evict");
  })) << (error ? error->message() : "it was granted");
  for (std::size_t i = 0; i < 3; ++i)
    servers[i]->command({"CONFIG", "SET", "maxmemory-policy", "noeviction"});
  wait_until_ready(locks);
  EXPECT_TRUE(locks.acquire("stock", {.ttl = 1000ms, .wait = 30s}));
}

// A backup or a first replica gives a node a new replication id. The node forgets nothing, so it must keep
// its vote.
TEST_F(GuardTest, BackupsAndFirstReplicasCostNoVotes) {
  auto patient = options();
  patient.max_ttl = 12s;
  ASSERT_TRUE(admin::init(patient, {.force = true}));
  auto locks = manager(patient);
  auto held = locks.acquire("stock", {.ttl = 12s, .wait = 60s});
  ASSERT_TRUE(held);
  std::vector<std::unique_ptr<RedisServer>> replicas;
  for (const auto& server : servers) {
    replicas.push_back(std::make_unique<RedisServer>(
        RedisOptions{.durable = false, .password = {}, .settings = {}, .clock_shim = {}}));
    const auto before = server->command({"INFO", "replication"});
    replicas.back()->command({"REPLICAOF", "127.0.0.1", std::to_string(server->port())});
    ASSERT_TRUE(eventually([&] {
      return has_substr(replicas.back()->command({"INFO", "replication"}), "master_link_status:up");
    }));
  }
  const auto until = Clock::now() + 5s;  // long enough for the watchdog to extend the lease once
  while (Clock::now() < until) {
    for (const auto& server : servers) ASSERT_EQ(server->command({"EXISTS", "redlock:settling"}), "0");
    std::this_thread::sleep_for(20ms);
  }
  EXPECT_FALSE(held->lost().stop_requested());
  auto other = locks.acquire("another", {.ttl = 12s, .wait = 60s});
  EXPECT_TRUE(other) << other.error().message();
}

TEST_F(GuardTest, TheSettlingErrorHasTheTimeLeft) {
  auto patient = options();
  patient.max_ttl = 30s;
  auto locks = manager(patient);
  auto refused = locks.try_acquire("stock", {.ttl = 30s});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::settling) << refused.error().message();
  ASSERT_TRUE(refused.error().time_left);
  EXPECT_GT(*refused.error().time_left, 0ms);
  EXPECT_LE(*refused.error().time_left, 30302ms);
}

TEST_F(GuardTest, OtherDeploymentSettingsAreRefusedAndNamed) {
  {
    auto locks = manager(options());
    wait_until_ready(locks);
  }
  auto other = options();
  other.guard.deployment = "shop";
  other.max_ttl = 5s;
  auto locks = manager(other);
  auto refused = locks.acquire("stock", {.ttl = 1000ms, .wait = 60s});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::invalid);
  EXPECT_THAT(refused.error().message(), HasSubstr("max_ttl 2500ms, deployment default"));
  EXPECT_THAT(refused.error().message(), HasSubstr("max_ttl 5s, deployment shop"));
}

// Two addresses of one server must not count as two nodes, with or without the guard. Here the rest is no
// majority.
TEST_F(GuardTest, TheSameServerTwiceIsRefused) {
  for (const bool guard : {true, false}) {
    auto twice = options(guard);
    Relay second(servers[0]->port(), Relay::Options{});
    twice.nodes[1] = "redis://127.0.0.1:" + std::to_string(second.port());
    if (guard) twice.nodes.resize(2);
    auto locks = manager(twice);
    std::optional<Error> error;
    // The client detects the duplicate only when it has read the run id on both connections.
    ASSERT_TRUE(eventually([&] {
      auto lease = locks.try_acquire("stock", {.ttl = 1000ms});
      if (!lease && lease.error().code == ErrorCode::invalid) error = lease.error();
      return error.has_value();
    }));
    EXPECT_GT(std::ranges::count(error->nodes, Cause::same_server, &NodeReport::cause), 0)
        << error->message();
  }
}

}  // namespace
}  // namespace redlock::test
