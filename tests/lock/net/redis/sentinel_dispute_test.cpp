// Sentinels that disagree, or of which few answer, in front of real servers (rule S19).
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string>
#include <vector>

#include "redlock/lock_manager.h"
#include "tests/lock/net/redis/replicated_master.h"
#include "tests/lock/net/redis/scripted_sentinels.h"
#include "tests/support/granted.h"
#include "tests/support/mentions.h"

namespace redlock::test::sentinels {
namespace {

using namespace std::chrono_literals;

ClientOptions listing(const std::vector<std::uint16_t>& ports) {
  std::string hosts;
  for (const auto port : ports)
    hosts += (hosts.empty() ? "127.0.0.1:" : ",127.0.0.1:") + std::to_string(port);
  return {.nodes = {"redis+sentinel://" + hosts + "/mymaster"}};
}

TEST(SentinelDispute, TheServerWithOurMarkAndAReplicaWinsATie) {
  const ReplicatedMaster node;
  const RedisServer unrelated(volatile_server());
  FakeServer right(always(address(node.master.port())));
  for (const std::uint16_t named : {unrelated.port(), node.replica.port(), free_port()}) {
    FakeServer stale(always(address(named)));
    auto locks = LockManager::create(listing({stale.port(), right.port(), free_port()})).value();
    const auto lease = locks.try_acquire("job");
    ASSERT_TRUE(lease) << lease.error();
    EXPECT_EQ(node.master.command({"EXISTS", "lock:job"}), "1");
  }
  EXPECT_EQ(unrelated.key_count(), 0);
}

TEST(SentinelDispute, AFormerMasterThatAcceptsWritesIsLeftForTheWinnerOfATie) {
  const ReplicatedMaster node;
  const RedisServer second(stock_server());
  follow(second, node.master);
  std::atomic<std::uint16_t> master = node.master.port();
  FakeServer stale(always(address(master)));
  FakeServer right([&](int, const Arguments&) { return Act{.bytes = address(master)}; });
  auto locks = LockManager::create(listing({stale.port(), right.port(), free_port()})).value();
  const auto lease = locks.acquire("job", {.wait = 30s});
  ASSERT_TRUE(lease) << lease.error();

  node.replica.command({"REPLICAOF", "NO", "ONE"});
  follow(second, node.replica);
  master = node.replica.port();
  EXPECT_TRUE(eventually([&] { return node.replica.command({"EXISTS", "redlock:settling"}) == "1"; }));
}

TEST(SentinelDispute, AClientWithoutTheGuardDecidesNoTie) {
  const ReplicatedMaster node;
  FakeServer right(always(address(node.master.port())));
  FakeServer stale(always(address(free_port())));
  ClientOptions options = listing({stale.port(), right.port(), free_port()});
  options.guard.enabled = false;
  auto locks = LockManager::create(options).value();
  EXPECT_FALSE(granted(locks.try_acquire("job")));
}

TEST(SentinelDispute, TwoSpellingsOfOneServerAreAMajority) {
  const RedisServer master(volatile_server({}, "secret"));
  FakeServer by_name(always(address("localhost", std::to_string(master.port()))));
  FakeServer by_address(always(address(master.port())));
  ClientOptions options = listing({by_name.port(), by_address.port(), free_port()});
  options.credentials =
      CredentialsProvider([](const CredentialsRequest&) { return Credentials{.password = "secret"}; });
  ASSERT_TRUE(admin::init(options, {.force = true}).value().done);
  auto locks = LockManager::create(options).value();
  const auto lease = locks.try_acquire("job");
  EXPECT_TRUE(lease) << lease.error();
}

TEST(SentinelDispute, AMinorityMarksNoServer) {
  const RedisServer unrelated(volatile_server());
  FakeServer stale(always(address(unrelated.port())));
  const ClientOptions options = listing({stale.port(), free_port(), free_port()});
  const auto initialized = admin::init(options).value();
  EXPECT_FALSE(initialized.done);
  EXPECT_TRUE(mentions(initialized.nodes.at(0).text, {"majority", "Sentinels"}));
  EXPECT_TRUE(mentions(admin::status(options)->nodes.at(0).text, {"majority", "Sentinels"}));
  const auto findings = admin::doctor(options).value();
  const auto unmarked = std::ranges::find(findings, "guard-unmarked", &admin::Finding::id);
  ASSERT_NE(unmarked, findings.end());
  EXPECT_TRUE(mentions(unmarked->what, {"majority", "Sentinels"}));
  auto locks = LockManager::create(options).value();
  const auto lease = locks.acquire("job", {.wait = 1500ms});
  ASSERT_FALSE(lease);
  EXPECT_TRUE(mentions(lease.error().detail, {"majority", "Sentinels"}));
  EXPECT_EQ(unrelated.command({"EXISTS", "redlock:guard"}), "0");
}

// The first of two decides where to connect. A job that exits at once must still start the quarantine.
TEST(SentinelDispute, TheSecondOfTwoIsAwaitedForAFirstMark) {
  const RedisServer master(volatile_server());
  FakeServer first(always(address(master.port())));
  FakeServer second(after(100ms, address(master.port())));
  auto locks = LockManager::create(listing({first.port(), second.port()})).value();
  EXPECT_FALSE(granted(locks.try_acquire("job")));
  EXPECT_GE(second.accepted(), 2);
  EXPECT_TRUE(eventually([&] { return master.command({"EXISTS", "redlock:guard"}) == "1"; }));
}

TEST(SentinelDispute, InitAwaitsDistantSentinels) {
  const RedisServer master(volatile_server());
  FakeServer first(always(address(master.port())));
  FakeServer second(after(1100ms, address(master.port())));
  FakeServer third(after(1100ms, address(master.port())));
  ClientOptions options = listing({first.port(), second.port(), third.port()});
  options.connect_timeout = 4s;
  EXPECT_TRUE(admin::init(options, {.force = true})->done);
}

TEST(SentinelDispute, StatusDoesNotAwaitTheSecondOfTwoForAMarkedServer) {
  const RedisServer master(volatile_server());
  ASSERT_TRUE(admin::init({.nodes = {master.url()}}, {.force = true})->done);
  FakeServer first(always(address(master.port())));
  FakeServer silent(always(""));
  ClientOptions options = listing({first.port(), silent.port()});
  options.connect_timeout = 1h;  // waiting for any part of it would exceed the test's time limit
  EXPECT_TRUE(admin::status(options)->ready);
}

}  // namespace
}  // namespace redlock::test::sentinels
