// The proof that a replica follows (rule S18), on real servers: what it sends, and when it stops grants.
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <thread>

#include "redlock/lock_manager.h"
#include "tests/lock/net/redis/replicated_master.h"
#include "tests/support/mentions.h"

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

TEST(ReplicaProofOnRedis, AMasterWithoutReplicasGetsNoWait) {
  const RedisServer alone(volatile_server());
  ASSERT_TRUE(admin::init({.nodes = {alone.url()}}));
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

TEST(ReplicaProofOnRedis, WithoutWaitLocksWorkSilently) {
  for (const char* setting : {"user default on nopass ~* +@all -wait", "rename-command WAIT \"\""}) {
    SCOPED_TRACE(setting);
    ReplicatedMaster node({setting});
    node.replica.hang();
    const auto warnings_with = [&](const std::string& parameters) {
      std::vector<std::string> lines;
      ClientOptions options{.nodes = {node.master.url() + parameters}};
      options.log_level = LogLevel::warning;
      options.log = [&](LogLevel, std::string_view line) { lines.emplace_back(line); };
      take_locks(options, 10);
      return lines;
    };
    EXPECT_EQ(warnings_with(""), warnings_with("?replica_proof=off"));
  }
}

}  // namespace
}  // namespace redlock::test
