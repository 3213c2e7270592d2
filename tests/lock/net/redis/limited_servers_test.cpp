// Servers that lack features of a Redis master. If locks can do without a feature, the client uses the server
// and logs what is missing. Otherwise it refuses the server, and the error names the missing feature and the
// remedy.
#include <gtest/gtest.h>

#include <algorithm>
#include <mutex>
#include <string>
#include <vector>

#include "redlock/guard_admin.h"
#include "redlock/lock_manager.h"
#include "tests/support/fake_server.h"
#include "tests/support/five_masters.h"
#include "tests/support/front.h"
#include "tests/support/mentions.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

struct Outcome {
  bool works = false;
  std::string message;  // the message of the error; empty if the node works
  std::string log;
};

// Acquires and releases one lock in a deployment that has only this node.
Outcome try_node(const std::string& url) {
  std::mutex mutex;
  Outcome outcome;
  ClientOptions options;
  options.guard.enabled = false;
  options.nodes = {url};
  options.connect_timeout = 20s;
  options.min_node_timeout = 5s;
  options.log = [&](LogLevel level, std::string_view line) {
    const std::lock_guard lock(mutex);
    if (level == LogLevel::warning) (outcome.log += line) += '\n';
  };
  {
    auto locks = LockManager::create(options);
    if (!locks) return outcome;
    auto lease = locks->try_acquire("a", {.ttl = 20s});
    if (lease)
      outcome.works = lease->release() == Released::released;
    else
      outcome.message = lease.error().message();
  }
  return outcome;
}

bool has(const std::string& text, std::string_view part) {
  return has_substr(text, part);
}

TEST(LimitedServers, WithoutInfoAndClientTheyAreUsed) {
  RedisServer server({.durable = false,
                      .password = {},
                      .settings = {"rename-command INFO \"\"", "rename-command CLIENT \"\""}});
  const auto outcome = try_node(server.url());
  EXPECT_TRUE(outcome.works) << outcome.message;
  EXPECT_TRUE(mentions(outcome.log, {"CLIENT ID", "broken connection"}));
  EXPECT_TRUE(mentions(outcome.log, {"INFO", "cluster mode"}));
}

TEST(LimitedServers, WithoutEvalshaTheyAreRefusedBeforeAnyKeyIsSet) {
  RedisServer server({.durable = false,
                      .password = {},
                      .settings = {"rename-command EVALSHA \"\"", "rename-command EVAL \"\""}});
  const auto outcome = try_node(server.url());
  EXPECT_FALSE(outcome.works);
  EXPECT_TRUE(mentions(outcome.message, {"EVAL", "EVALSHA", "ERR unknown command", "proxy"}));
  EXPECT_EQ(server.key_count(), 0);
}

TEST(LimitedServers, ANodeOfAClusterIsRefused) {
  RedisServer server({.durable = false, .password = {}, .settings = {"cluster-enabled yes"}});
  const auto outcome = try_node(server.url());
  EXPECT_FALSE(outcome.works);
  EXPECT_TRUE(mentions(outcome.message, {"Redis Cluster", "redis+cluster://127.0.0.1:"}));
}

TEST(LimitedServers, AProxyThatLacksTheCommandsIsRefused) {
  FakeServer proxy([](int, const Arguments&) { return Act{.bytes = "-ERR unknown command\r\n"}; });
  const auto outcome = try_node(proxy.url());
  EXPECT_FALSE(outcome.works);
  EXPECT_TRUE(mentions(outcome.message, {"EVAL", "EVALSHA"}));
  EXPECT_EQ(proxy.count("SET"), 0);
}

// If the server does not support INFO, the client cannot ask whether the server belongs to a cluster. The
// client learns that only when the server refuses a key.
TEST(LimitedServers, AClusterWithoutInfoIsReportedByItsErrors) {
  RedisServer server(
      {.durable = false, .password = {}, .settings = {"cluster-enabled yes", "rename-command INFO \"\""}});
  const auto outcome = try_node(server.url());
  EXPECT_FALSE(outcome.works);
  EXPECT_TRUE(has(outcome.message, "CLUSTERDOWN")) << outcome.message;
}

TEST(LimitedServers, WithoutInfoTheGuardNamesWhatItNeeds) {
  RedisServer server({.durable = false, .password = {}, .settings = {"rename-command INFO \"\""}});
  ClientOptions options;
  options.nodes = {server.url()};
  options.connect_timeout = 20s;
  options.min_node_timeout = 5s;
  auto locks = LockManager::create(options);
  ASSERT_TRUE(locks);
  const auto lease = locks->try_acquire("a", {.ttl = 20s});
  ASSERT_FALSE(lease);
  EXPECT_TRUE(mentions(lease.error().message(), {"guard", "MGET", "TIME", "INFO", "data loss"}));
}

// The guard recognizes a restart by the server's run_id. Dragonfly reports none, and some managed services
// hide it. With the guard on, such a node never votes, so the error must not suggest to wait.
class WithoutRunId : public testing::Test {
 protected:
  WithoutRunId() {
    front_.set_info("run_id", "");
    options_.nodes = {front_.url("127.0.0.1")};
    options_.connect_timeout = 20s;
    options_.min_node_timeout = 5s;
  }
  static void expect_reason(const std::string& text) {
    EXPECT_TRUE(mentions(text, {"INFO", "run_id", "Valkey"}));
    EXPECT_FALSE(has(text, "settling")) << text;
  }

  RedisServer server_{{.durable = false, .password = {}, .settings = {}}};
  Front front_{server_, ""};
  ClientOptions options_;
};

TEST_F(WithoutRunId, EveryReportNamesTheMissingLineAndTheRemedy) {
  std::mutex mutex;
  std::string log;
  auto talkative = options_;
  talkative.log = [&](LogLevel level, std::string_view line) {
    const std::lock_guard lock(mutex);
    if (level == LogLevel::warning) (log += line) += '\n';
  };
  {
    auto locks = LockManager::create(talkative);
    ASSERT_TRUE(locks);
    const auto lease = locks->try_acquire("a", {.ttl = 20s});
    ASSERT_FALSE(lease);
    EXPECT_EQ(lease.error().code, ErrorCode::no_quorum);
    EXPECT_EQ(lease.error().nodes.at(0).cause, Cause::unverified);
    expect_reason(lease.error().message());
  }
  expect_reason(log);
  const auto status = admin::status(options_);
  ASSERT_TRUE(status);
  EXPECT_EQ(status->nodes[0].state, admin::GuardState::refused);
  EXPECT_FALSE(status->ready || status->ready_in);
  expect_reason(status->nodes[0].text);
  const auto findings = admin::doctor(options_);
  ASSERT_TRUE(findings);
  const auto& worst = findings->at(0);
  EXPECT_EQ(worst.id, "refused");
  expect_reason(worst.what + "; " + worst.remedy);
  const auto made = admin::init(options_, {.force = true});
  ASSERT_TRUE(made);
  EXPECT_FALSE(made->written);
  expect_reason(made->nodes[0].text);
}

TEST_F(WithoutRunId, WithTheGuardOffItIsUsed) {
  options_.guard.enabled = false;
  auto locks = LockManager::create(options_);
  ASSERT_TRUE(locks);
  auto lease = locks->try_acquire("a", {.ttl = 20s});
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(lease->release(), Released::released);
  const auto status = admin::status(options_);
  ASSERT_TRUE(status);
  EXPECT_EQ(status->nodes[0].state, admin::GuardState::off);
  EXPECT_TRUE(status->ready);
}

TEST(LimitedServers, AServerWithFullMemoryIsNotReportedReady) {
  RedisServer server({.durable = false, .password = {}, .settings = {"maxmemory 1000"}});
  ClientOptions options;
  options.nodes = {server.url()};
  options.connect_timeout = 20s;
  const auto status = admin::status(options);
  ASSERT_TRUE(status);
  EXPECT_FALSE(status->ready);
  EXPECT_EQ(status->voting, 0);
  EXPECT_EQ(status->nodes[0].cause, Cause::out_of_memory);
  EXPECT_TRUE(mentions(status->nodes[0].text, {"memory", "maxmemory"}));
  const auto marked = admin::init(options, {.force = true});
  ASSERT_TRUE(marked);
  EXPECT_FALSE(marked->written);
  EXPECT_TRUE(has(marked->nodes[0].text, "raise maxmemory")) << marked->nodes[0].text;
  const auto found = admin::doctor(options);
  ASSERT_TRUE(found);
  EXPECT_TRUE(std::any_of(found->begin(), found->end(), [](const admin::Finding& each) {
    return each.severity == admin::Severity::error && each.id == "refused" && has(each.what, "maxmemory");
  }));
}

}  // namespace
}  // namespace redlock::test
