// The replica record and the proof (rule S18) on stock servers: what they send, and when they stop grants.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <string>
#include <vector>

#include "redlock/lock_manager.h"
#include "tests/lock/net/redis/replicated_master.h"
#include "tests/support/front.h"
#include "tests/support/granted.h"
#include "tests/support/mentions.h"
#include "tests/support/relay.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

int calls_of_wait(const RedisServer& server) {
  constexpr std::string_view kLine = "cmdstat_wait:calls=";
  const std::string statistics = server.command({"INFO", "commandstats"});
  const auto at = statistics.find(kLine);
  return at == std::string::npos ? 0 : std::stoi(statistics.substr(at + kLine.size()));
}

void take_locks(const ClientOptions& options, int count) {
  auto locks = LockManager::create(options).value();
  for (int i = 0; i < count; ++i) {
    const auto lease = locks.try_acquire("order:" + std::to_string(i));
    ASSERT_TRUE(lease) << lease.error();
  }
}

// Of a new client, which has no earlier proof. Empty if the lock was granted.
std::string refusal_of(const ClientOptions& options) {
  auto locks = LockManager::create(options).value();
  const auto lease = locks.try_acquire("job", {.ttl = options.max_ttl});
  return lease ? "" : lease.error().message();
}

bool has_key(const RedisServer& server, const std::string& key) {
  return server.command({"EXISTS", key}) == "1";
}

void detach(const RedisServer& replica, const RedisServer& master, int remaining = 0) {
  replica.command({"REPLICAOF", "NO", "ONE"});
  const std::string line = "connected_slaves:" + std::to_string(remaining);
  ASSERT_TRUE(eventually([&] { return has_substr(master.command({"INFO", "replication"}), line); }));
}

TEST(ReplicaProofOnRedis, AMasterWithoutReplicasGetsNoWait) {
  const RedisServer alone(volatile_server());
  ASSERT_TRUE(admin::init({.nodes = {alone.url()}}, {.force = true}));
  take_locks({.nodes = {alone.url()}}, 10);
  EXPECT_EQ(calls_of_wait(alone), 0);
}

TEST(ReplicaProofOnRedis, OnlyTheFirstOfManyLocksPromptsTheReplica) {
  const ReplicatedMaster node;
  take_locks({.nodes = {node.master.url()}}, 1);
  const int first = calls_of_wait(node.master);
  EXPECT_GE(first, 1);
  take_locks({.nodes = {node.master.url()}}, 1000);
  EXPECT_LT(calls_of_wait(node.master) - first, 50) << "a slow replica needs several, but no lock another";
}

TEST(ReplicaProofOnRedis, AMasterGrantsNothingWhileItsReplicaHangs) {
  ReplicatedMaster node;
  node.replica.hang();
  auto locks = LockManager::create({.nodes = {node.master.url()}}).value();
  const auto refused = locks.acquire("job", {.wait = 1s});
  ASSERT_FALSE(refused);
  EXPECT_TRUE(mentions(refused.error().message(), {"replicas"}));
  take_locks({.nodes = {node.master.url() + "?replica_proof=off"}}, 1);
  node.replica.resume();
  EXPECT_TRUE(locks.acquire("job", {.wait = 30s}));
}

TEST(ReplicaProofOnRedis, WithoutWaitOnlyAFollowedMasterGrants) {
  for (const char* setting : {"user default on nopass ~* +@all -wait", "rename-command WAIT \"\""}) {
    SCOPED_TRACE(setting);
    ReplicatedMaster node({setting});
    take_locks({.nodes = {node.master.url()}}, 10);
    node.replica.hang();
    auto locks = LockManager::create({.nodes = {node.master.url()}}).value();
    EXPECT_FALSE(granted(locks.acquire("job", {.wait = 500ms})));
  }
}

// The votes of the flood wait for the replica, and fill the send window.
TEST(ReplicaProofOnRedis, UnprovenVotesDelayNoRefusal) {
  ReplicatedMaster node;
  node.replica.hang();
  std::atomic<int> waiting = 2000;
  auto locks = LockManager::create({.nodes = {node.master.url()}}).value();
  for (int i = waiting; i > 0; --i)
    ASSERT_TRUE(locks.acquire_async("order:" + std::to_string(i), {.wait = 500ms}, [&](auto) { --waiting; }));
  ASSERT_TRUE(eventually([&] { return waiting == 0; }));
  node.replica.kill();
  const auto refused = locks.try_acquire("report");
  ASSERT_FALSE(refused);
  EXPECT_TRUE(mentions(refused.error().message(), {"0 of 1 replicas follow"}));
}

// WAIT lasts until the server's next timer, and a server discards the commands behind it when the connection
// closes (rule L3).
TEST(ReplicaProofOnRedis, AClientThatEndsAwaitsAReleaseBehindWait) {
  RedisServers others(2, stock_server());
  RedisServer master(stock_server());
  RedisServer replica(stock_server());
  follow(replica, master);
  const ClientOptions options{.nodes = {master.url(), others[0].url(), others[1].url()}};
  initialize(options);
  master.command({"CONFIG", "SET", "hz", "2"});
  replica.hang();
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(refusal_of(options), "");
    ASSERT_TRUE(eventually([&] { return !has_key(master, "lock:job"); }, options.max_ttl / 3));
  }
}

TEST(ReplicaRecordOnRedis, TheFirstRecordCausesNoPause) {
  const RedisServer master(stock_server());
  const RedisServer replica(stock_server());
  initialize({.nodes = {master.url()}});
  EXPECT_FALSE(has_key(master, "redlock:replicas"));
  follow(replica, master);
  EXPECT_EQ(refusal_of({.nodes = {master.url()}}), "");
  EXPECT_TRUE(master.command({"GET", "redlock:replicas"}).starts_with("redlock1 1 "));
  EXPECT_FALSE(has_key(master, "redlock:settling"));
}

TEST(ReplicaRecordOnRedis, AMasterGrantsNothingWithoutItsReplicaAndSettlesWhenItReturns) {
  const ReplicatedMaster node;
  const ClientOptions options{.nodes = {node.master.url()}};
  detach(node.replica, node.master);
  EXPECT_TRUE(mentions(refusal_of(options), {"0 of 1 replicas follow this master", "start a replica",
                                             "redlock init --reconfigure --old-is-off"}));
  follow(node.replica, node.master);
  EXPECT_NE(refusal_of(options), "");
  EXPECT_TRUE(eventually([&] { return has_key(node.master, "redlock:settling"); }));
}

TEST(ReplicaRecordOnRedis, OneOfTwoReplicasMayLeaveAndReturn) {
  const ReplicatedMaster node;
  const RedisServer second(stock_server());
  const ClientOptions options{.nodes = {node.master.url()}};
  follow(second, node.master);
  EXPECT_EQ(refusal_of(options), "");
  EXPECT_TRUE(node.master.command({"GET", "redlock:replicas"}).starts_with("redlock1 2 "));
  take_locks(options, 1);
  detach(node.replica, node.master, 1);
  EXPECT_EQ(refusal_of(options), "");
  follow(node.replica, node.master);
  EXPECT_EQ(refusal_of(options), "");
  EXPECT_FALSE(has_key(node.master, "redlock:settling"));
}

TEST(ReplicaRecordOnRedis, TheHeirOfAPairGrantsAloneAfterItsQuarantine) {
  if (server_is_before(7, 0)) GTEST_SKIP() << "only Redis 7 shows that a master has followed another";
  const RedisServer master(stock_server());
  const RedisServer replica(stock_server());
  follow(replica, master);
  Relay name(master.port(), {});
  const ClientOptions options{
      .nodes = {"redis://127.0.0.1:" + std::to_string(name.port())}, .guard = {.grace = 0s}, .max_ttl = 2s};
  initialize(options);
  ASSERT_TRUE(eventually([&] { return has_key(replica, "redlock:replicas"); }));
  detach(replica, master);
  EXPECT_TRUE(mentions(refusal_of(options), {"0 of 1 replicas follow"}));

  name.lead_to(replica.port());
  const auto began = Clock::now();
  auto locks = LockManager::create(options).value();
  const auto lease = locks.acquire("job", {.ttl = 2s, .wait = 30s});
  ASSERT_TRUE(lease) << lease.error();
  EXPECT_GE(Clock::now() - began, options.max_ttl);
  EXPECT_FALSE(has_key(replica, "redlock:replicas"));
}

TEST(ReplicaRecordOnRedis, AClientFollowsItsNameAwayFromAFormerMasterThatAcceptsWrites) {
  const RedisServer master(stock_server());
  const RedisServer replica(stock_server());
  follow(replica, master);
  Relay name(master.port(), {});
  const ClientOptions options{.nodes = {"redis://127.0.0.1:" + std::to_string(name.port())}};
  initialize(options);
  auto locks = LockManager::create(options).value();
  const auto lease = locks.acquire("job", {.wait = 30s});
  ASSERT_TRUE(lease) << lease.error();
  detach(replica, master);
  name.lead_to(replica.port());
  EXPECT_TRUE(eventually([&] { return has_key(replica, "redlock:settling"); }));
}

TEST(ReplicaRecordOnRedis, AServerThatHidesItsReplicasVotesOnlyWithoutTheProof) {
  const RedisServer master(stock_server());
  const RedisServer replica(stock_server());
  Front service(master, "");
  service.set_info("slave0", "");
  const std::string url = service.url("127.0.0.1");
  initialize({.nodes = {url}});
  follow(replica, master);
  EXPECT_TRUE(mentions(refusal_of({.nodes = {url}}), {"hides its replicas", "replica_proof=off"}));
  EXPECT_EQ(refusal_of({.nodes = {url + "?replica_proof=off"}}), "");
}

TEST(ReplicaRecordOnRedis, AUserWithoutTheRecordsKeyIsToldThatKey) {
  const RedisServer master(stock_server({"user narrow on >pw ~lock:* ~redlock:[^r]* +@all"}));
  initialize({.nodes = {master.url()}});
  const ClientOptions options{.nodes = {master.url()}, .password = "pw", .user = "narrow"};
  EXPECT_TRUE(mentions(refusal_of(options), {"redlock:replicas"}));
  master.command({"ACL", "SETUSER", "narrow", "~redlock:replicas"});
  EXPECT_EQ(refusal_of(options), "");
}

}  // namespace
}  // namespace redlock::test
