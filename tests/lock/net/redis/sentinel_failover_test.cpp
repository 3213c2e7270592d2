// One node of three is a real master with a replica and three real Sentinels. After a failover, the client
// connects to the promoted replica by itself. That node settles before its votes count, while the other two
// keep the locks.
#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "redlock/guard_admin.h"
#include "redlock/lock_manager.h"
#include "redlock/node_url.h"
#include "tests/support/fake_server.h"
#include "tests/support/five_masters.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

std::string number(std::uint16_t port) {
  return std::to_string(port);
}

class Deployment {
 public:
  Deployment() {
    const RedisOptions plain{.durable = false, .password = {}, .settings = {"repl-diskless-sync-delay 0"}};
    auto following = plain;
    master = std::make_unique<RedisServer>(plain);
    following.settings.push_back("replicaof 127.0.0.1 " + number(master->port()));
    replica = std::make_unique<RedisServer>(following);
    others = std::make_unique<RedisServers>(2, plain);
    if (!eventually([&] { return has_substr(master->command({"INFO", "replication"}), "state=online"); }))
      throw std::runtime_error("the replica does not follow");
    const RedisOptions watching{
        .durable = false,
        .password = {},
        .settings = {"sentinel monitor mymaster 127.0.0.1 " + number(master->port()) + " 2",
                     "sentinel down-after-milliseconds mymaster 60000"},
        .clock_shim = {},
        .sentinel = true};
    sentinels = std::make_unique<RedisServers>(3, watching);
  }

  [[nodiscard]] std::string url() {
    std::string url = "redis+sentinel://";
    for (int i = 0; i < 3; ++i)
      url += (i == 0 ? "127.0.0.1:" : ",127.0.0.1:") + number((*sentinels)[i].port());
    return url + "/mymaster";
  }
  // Asks a Sentinel for a failover until it agrees. It refuses as long as it has not found the replica, or
  // does not consider the replica healthy.
  bool fail_over() {
    return eventually([&] { return (*sentinels)[0].command({"SENTINEL", "failover", "mymaster"}) == "OK"; });
  }

  std::unique_ptr<RedisServer> master;
  std::unique_ptr<RedisServer> replica;
  std::unique_ptr<RedisServers> others;
  std::unique_ptr<RedisServers> sentinels;
};

class Log {
 public:
  void add(std::string_view line) {
    const std::lock_guard lock(mutex_);
    lines_.emplace_back(line);
  }
  bool has(const Facts& facts) const {
    const std::lock_guard lock(mutex_);
    return any_mentions(lines_, facts);
  }
  std::string text() const {
    const std::lock_guard lock(mutex_);
    std::string text;
    for (const auto& line : lines_) text += line + "\n";
    return text;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> lines_;
};

TEST(SentinelFailover, APromotedReplicaVotesAfterSettling) {
  Deployment deployment;
  Log log;
  ClientOptions options;
  options.nodes = {deployment.url(), (*deployment.others)[0].url(), (*deployment.others)[1].url()};
  options.max_ttl = 3000ms;
  options.min_node_timeout = 1000ms;
  options.guard.grace = 1000ms;
  options.log = [&log](LogLevel, std::string_view line) { log.add(line); };
  ASSERT_TRUE(admin::init(options, {.force = true}));
  auto locks = LockManager::create(options);
  ASSERT_TRUE(locks) << locks.error().message();
  const std::string label = parse_node_url(options.nodes[0])->label();
  {
    auto lease = locks->acquire("before", {.ttl = 2000ms, .wait = 30s});
    ASSERT_TRUE(lease) << lease.error().message();
  }
  ASSERT_TRUE(eventually([&] {
    return log.has({label + ": connected to 127.0.0.1:" + number(deployment.master->port())});
  })) << log.text();

  auto held = locks->acquire("stock", {.ttl = 2000ms, .wait = 30s});
  ASSERT_TRUE(held) << held.error().message();
  // Replication is asynchronous, so wait until the replica has the key.
  ASSERT_TRUE(eventually([&] { return deployment.replica->command({"EXISTS", "lock:stock"}) == "1"; }));
  ASSERT_TRUE(deployment.fail_over());
  const std::string promoted = "127.0.0.1:" + number(deployment.replica->port());
  ASSERT_TRUE(eventually([&] { return log.has({label + ": connected to " + promoted}); })) << log.text();
  // The promoted replica has the former master's mark and keys, but may have missed its last writes. So it
  // must settle.
  ASSERT_TRUE(eventually([&] { return log.has({label, "failed over", "not vote"}); })) << log.text();
  EXPECT_FALSE(held->lost().stop_requested()) << "two of three kept it";
  EXPECT_EQ(held->release(), Released::released);

  ASSERT_TRUE(eventually([&] {
    const auto now = admin::status(options);
    return now && now->voting == 3 && now->nodes[0].state == admin::GuardState::ready;
  })) << log.text();
  const auto now = admin::status(options);
  ASSERT_TRUE(now);
  EXPECT_EQ(now->nodes[0].node, label);
  EXPECT_THAT(deployment.replica->command({"INFO", "server"}), HasSubstr(now->nodes[0].run_id));

  (*deployment.others)[1].kill();
  auto lease = locks->acquire("after", {.ttl = 2000ms, .wait = 30s});
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(deployment.replica->command({"EXISTS", "lock:after"}), "1");
}

// The servers know each other by IP address, and each has a password of its own, like a token that is issued
// for one host. The lease would expire before the grace of 12 s.
TEST(SentinelFailover, ALeaseSurvivesASwapOfServersThatAreNamedByHostname) {
  RedisServers pair(2, volatile_server({"repl-diskless-sync-delay 0", "masterauth secret"}, "secret"));
  for (int i = 0; i < 2; ++i)
    pair[i].command({"ACL", "SETUSER", "locker", "on", ">for-" + number(pair[i].port()), "~*", "+@all"});
  const auto follow = [&](int replica, int master) {
    pair[replica].command({"REPLICAOF", "127.0.0.1", number(pair[master].port())});
    return eventually([&] {
      return has_substr(pair[replica].command({"INFO", "replication"}), "link_status:up");
    });
  };
  ASSERT_TRUE(follow(1, 0));
  std::atomic<std::uint16_t> named = pair[0].port();
  FakeServer sentinel([&](int, const Arguments&) -> Act {
    const std::string port = number(named);
    return {.bytes = "*2\r\n$9\r\nlocalhost\r\n$" + std::to_string(port.size()) + "\r\n" + port + "\r\n"};
  });
  ClientOptions options{.nodes = {"redis+sentinel://127.0.0.1:" + number(sentinel.port()) + "/mymaster"}};
  options.credentials = CredentialsProvider([](const CredentialsRequest& request) {
    return Credentials{.user = "locker", .password = "for-" + number(request.port)};
  });
  ASSERT_TRUE(admin::init(options, {.force = true}));
  auto locks = LockManager::create(options);
  auto lease = locks->acquire("stock", {.ttl = 11s, .wait = 30s});
  ASSERT_TRUE(lease) << lease.error().message();
  ASSERT_TRUE(eventually([&] { return pair[1].command({"EXISTS", "lock:stock"}) == "1"; }));

  pair[1].command({"REPLICAOF", "NO", "ONE"});
  named = pair[1].port();
  ASSERT_TRUE(follow(0, 1));
  EXPECT_TRUE(eventually([&] { return lease->extend() || lease->lost().stop_requested(); }));
  EXPECT_FALSE(lease->lost().stop_requested());
}

}  // namespace
}  // namespace redlock::test
