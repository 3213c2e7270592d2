// `redlock init` on real servers: which nodes it marks as ready, and what it refuses without writing
// anything.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <vector>

#include "redlock/guard_admin.h"
#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/mentions.h"
#include "tests/support/relay.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using admin::GuardState;
using admin::InitOutcome;

class InitTest : public ::testing::Test {
 protected:
  static void SetUpTestSuite() {
    servers_ =
        std::make_unique<RedisServers>(3, RedisOptions{.durable = false, .password = {}, .settings = {}});
  }
  static void TearDownTestSuite() { servers_.reset(); }
  void SetUp() override {
    for (int i = 0; i < 3; ++i) {
      servers()[i].start();
      servers()[i].command({"FLUSHALL"});
    }
  }

  static RedisServers& servers() { return *servers_; }
  static ClientOptions options() {
    ClientOptions options;
    options.nodes = servers().urls();
    options.min_node_timeout = 1000ms;
    options.connect_timeout = 20s;  // long enough for slow machines; a refused connection fails at once
    return options;
  }
  static admin::Init init(const admin::InitOptions& call = {}, const ClientOptions& from = options()) {
    auto made = admin::init(from, call);
    if (!made) throw std::runtime_error(made.error().message());
    return std::move(*made);
  }
  static admin::Init force(const ClientOptions& from = options()) { return init({.force = true}, from); }
  static ClientOptions brief() {
    ClientOptions from = options();
    from.max_ttl = 1s;
    return from;
  }
  static int marked() {
    int count = 0;
    for (int i = 0; i < 3; ++i)
      if (servers()[i].running() && servers()[i].command({"EXISTS", "redlock:guard"}) == "1") ++count;
    return count;
  }
  static int settling() {
    int count = 0;
    for (int i = 0; i < 3; ++i)
      if (servers()[i].command({"EXISTS", "redlock:settling"}) == "1") ++count;
    return count;
  }
  static void expect_refused(const admin::Init& result, std::size_t node, GuardState found, int marks,
                             const std::string& part) {
    EXPECT_FALSE(result.done);
    EXPECT_FALSE(result.written);
    EXPECT_EQ(result.nodes[node].outcome, InitOutcome::refused);
    EXPECT_EQ(result.nodes[node].found, found) << to_string(result.nodes[node].found);
    EXPECT_THAT(result.nodes[node].text, HasSubstr(part));
    EXPECT_EQ(marked(), marks) << "nothing may be written";
  }
  // Returns whether a client can get a lock at once, that is, without waiting for nodes to settle.
  static bool lockable(const ClientOptions& from = options()) {
    auto manager = LockManager::create(from);
    return manager && granted(manager->try_acquire("a", {.ttl = 5s}));
  }

 private:
  static inline std::unique_ptr<RedisServers> servers_;
};

TEST_F(InitTest, ForceMarksNewNodesReadyAtOnce) {
  const auto result = force();
  EXPECT_TRUE(result.done);
  for (const auto& node : result.nodes) {
    EXPECT_EQ(node.found, GuardState::unmarked);
    EXPECT_EQ(node.outcome, InitOutcome::marked) << node.text;
  }
  EXPECT_EQ(marked(), 3);
  EXPECT_TRUE(lockable());
  EXPECT_EQ(settling(), 0);
}

TEST_F(InitTest, WithoutInitTheFirstClientMakesTheNodesSettle) {
  auto manager = LockManager::create(options());
  ASSERT_TRUE(manager) << manager.error().message();
  EXPECT_FALSE(granted(manager->try_acquire("a", {.ttl = 5s})));
  EXPECT_TRUE(eventually([] { return settling() == 3; }));
}

TEST_F(InitTest, OutwaitsTheLeasesThatEmptiedNodesHaveForgotten) {
  const auto began = std::chrono::steady_clock::now();
  const auto result = init({}, brief());
  EXPECT_GT(std::chrono::steady_clock::now() - began, brief().max_ttl);
  EXPECT_TRUE(result.done);
  EXPECT_TRUE(admin::status(brief())->ready);
  EXPECT_EQ(settling(), 0);
  const auto again = init({.progress = [](auto) { ADD_FAILURE() << "ready nodes need no wait"; }}, brief());
  EXPECT_TRUE(again.done);
  EXPECT_FALSE(again.written);
}

TEST_F(InitTest, RefusesANodeThatDoesNotAnswer) {
  servers()[2].kill();
  expect_refused(init(), 2, GuardState::unreachable, 0, "must be reachable");
}

TEST_F(InitTest, RefusesReplicas) {
  servers()[1].command({"REPLICAOF", "127.0.0.1", std::to_string(servers()[0].port())});
  expect_refused(init(), 1, GuardState::replica, 0, "a replica");
  servers()[1].command({"REPLICAOF", "NO", "ONE"});
}

TEST_F(InitTest, RefusesServersThatEvict) {
  servers()[1].command({"CONFIG", "SET", "maxmemory", "100mb"});
  servers()[1].command({"CONFIG", "SET", "maxmemory-policy", "allkeys-lru"});
  expect_refused(init(), 1, GuardState::evicting, 0, "noeviction");
  servers()[1].command({"CONFIG", "SET", "maxmemory-policy", "noeviction"});
  servers()[1].command({"CONFIG", "SET", "maxmemory", "0"});
}

TEST_F(InitTest, RefusesOneServerUnderTwoAddresses) {
  auto twice = options();
  twice.nodes[2] = servers()[0].unix_url();
  expect_refused(init({}, twice), 2, GuardState::same_server, 0, "the same server");
}

TEST_F(InitTest, RefusesNodesOfAnotherDeploymentEvenByForce) {
  auto theirs = options();
  theirs.guard.deployment = "theirs";
  ASSERT_TRUE(force(theirs).done);
  const auto refused = init();
  expect_refused(refused, 0, GuardState::mismatched, 3, "deployment theirs");
  EXPECT_TRUE(mentions(refused.nodes[0].text, {"deployment default"}));
  expect_refused(init({.force = true}), 0, GuardState::mismatched, 3, "reconfigure");
  auto fewer = options();
  fewer.nodes.pop_back();
  expect_refused(init({}, fewer), 0, GuardState::mismatched, 3, "3 nodes");
  servers()[1].command({"SET", "redlock:guard", "rubbish"});
  expect_refused(init(), 1, GuardState::mismatched, 3, "invalid value");
}

TEST_F(InitTest, ForceEndsSettling) {
  {
    // The call ends once a majority has answered, so the client must stay until it has marked the last node.
    auto manager = LockManager::create(options());
    ASSERT_TRUE(manager) << manager.error().message();
    ASSERT_FALSE(granted(manager->try_acquire("a", {.ttl = 5s})));
    ASSERT_TRUE(eventually([] { return settling() == 3; }));
  }
  const auto result = init({.force = true});
  EXPECT_TRUE(result.done);
  EXPECT_EQ(settling(), 0);
  EXPECT_TRUE(lockable());
}

TEST_F(InitTest, ForceNodeLeavesTheOtherNodesAlone) {
  ASSERT_TRUE(force().done);
  const auto before = servers()[0].command({"GET", "redlock:guard"});
  servers()[2].kill();
  servers()[2].start();  // the server starts without data
  servers()[1].hang();   // `force_nodes` needs no reply from the other nodes
  auto quick = options();
  quick.connect_timeout = 500ms;
  const auto result = init({.force_nodes = {servers()[2].url()}}, quick);
  servers()[1].resume();
  EXPECT_TRUE(result.done);
  EXPECT_EQ(result.nodes[0].outcome, InitOutcome::untouched);
  EXPECT_EQ(result.nodes[1].outcome, InitOutcome::untouched);
  EXPECT_EQ(result.nodes[2].outcome, InitOutcome::marked) << result.nodes[2].text;
  EXPECT_EQ(servers()[0].command({"GET", "redlock:guard"}), before);
  EXPECT_EQ(settling(), 0);

  const auto stranger = admin::init(options(), {.force_nodes = {"10.0.0.9:1"}});
  ASSERT_FALSE(stranger);
  EXPECT_EQ(stranger.error().code, ErrorCode::invalid);
  EXPECT_TRUE(mentions(stranger.error().detail, {"'10.0.0.9:1'", "configured node"}));
}

TEST_F(InitTest, ReconfigureSettlesForTheLongerMaxTtlAndRefusesOldClients) {
  ASSERT_TRUE(force().done);  // max_ttl 30 s
  auto changed = options();
  changed.max_ttl = 5s;
  const auto result = admin::reconfigure(changed).value();
  EXPECT_TRUE(result.done);
  EXPECT_EQ(result.nodes[0].found, GuardState::mismatched);
  EXPECT_EQ(result.nodes[0].settling, 30302ms);
  EXPECT_EQ(settling(), 3);
  EXPECT_GT(std::stoll(servers()[0].command({"PTTL", "redlock:settling"})), 20000);
  EXPECT_TRUE(result.notes.empty());
  auto manager = LockManager::create(options());
  ASSERT_TRUE(manager);
  const auto old = manager->try_acquire("a");
  ASSERT_FALSE(old);
  EXPECT_EQ(old.error().code, ErrorCode::invalid) << old.error().message();

  servers()[1].kill();
  const auto refused = admin::reconfigure(changed).value();
  EXPECT_EQ(refused.nodes[1].outcome, InitOutcome::refused);
  EXPECT_FALSE(refused.written);
}

// Otherwise a client with the old settings that was idle meanwhile could use the nodes that still have them.
TEST_F(InitTest, AReconfigurationThatFailsHalfWayLeavesNodesThatServeNobody) {
  ASSERT_TRUE(force().done);
  servers()[2].command({"ACL", "SETUSER", "looker", "on", ">pw", "~*", "+@all", "-eval"});
  auto changed = options();
  changed.guard.deployment = "v2";
  auto limited = changed;
  limited.nodes[2].insert(std::string("redis://").size(), "looker:pw@");
  const auto half = admin::reconfigure(limited).value();
  EXPECT_FALSE(half.done);
  EXPECT_TRUE(half.written);
  for (const auto& node : half.nodes) EXPECT_EQ(node.outcome, InitOutcome::failed) << node.text;
  EXPECT_TRUE(mentions(half.nodes[0].text, {"reject", "clients", "reconfigured"}));
  for (const auto& who : {options(), changed}) {
    auto manager = LockManager::create(who);
    ASSERT_TRUE(manager);
    const auto lease = manager->try_acquire("a");
    ASSERT_FALSE(lease);
    EXPECT_EQ(lease.error().code, ErrorCode::invalid) << lease.error().message();
  }
  EXPECT_EQ(admin::status(changed)->nodes[0].state, GuardState::mismatched);
  const auto again = admin::reconfigure(changed).value();
  EXPECT_TRUE(again.done);
  EXPECT_EQ(again.nodes[0].outcome, InitOutcome::marked) << again.nodes[0].text;
  EXPECT_EQ(admin::status(changed)->nodes[0].state, GuardState::settling);
}

// Several operators may run `redlock init` at the same time, each in a process of its own.
TEST_F(InitTest, SeveralInitsAtOnceAreHarmless) {
  std::vector<pid_t> operators;
  for (int i = 0; i < 4; ++i) {
    const pid_t child = fork();
    if (child == 0) {
      const auto result = init({}, brief());
      const auto failed = [](const auto& node) { return node.outcome == InitOutcome::failed; };
      _exit(std::any_of(result.nodes.begin(), result.nodes.end(), failed) ? 2 : result.done ? 0 : 1);
    }
    ASSERT_GT(child, 0);
    operators.push_back(child);
  }
  int done = 0;
  for (const pid_t child : operators) {
    int status = 0;
    ASSERT_EQ(waitpid(child, &status, 0), child);
    ASSERT_TRUE(WIFEXITED(status));
    EXPECT_LE(WEXITSTATUS(status), 1) << "some node failed";
    done += WEXITSTATUS(status) == 0 ? 1 : 0;
  }
  EXPECT_EQ(done, 4);
  EXPECT_EQ(marked(), 3);
  EXPECT_EQ(settling(), 0);
}

// On one of the nodes, the user may read but not write.
TEST_F(InitTest, APartialFailureIsReportedPerNode) {
  servers()[1].command({"ACL", "SETUSER", "looker", "on", ">pw", "~*", "+@all", "-eval"});
  auto limited = brief();
  limited.nodes[1].insert(std::string("redis://").size(), "looker:pw@");
  const auto result = init({}, limited);
  EXPECT_FALSE(result.done);
  EXPECT_TRUE(result.written);
  EXPECT_EQ(result.nodes[0].outcome, InitOutcome::marked);
  EXPECT_EQ(result.nodes[1].outcome, InitOutcome::failed);
  EXPECT_EQ(result.nodes[1].cause, Cause::permission);
  EXPECT_THAT(result.nodes[1].text, HasSubstr("'redlock init'"));
  EXPECT_EQ(marked(), 2);
  EXPECT_TRUE(init({}, brief()).done);
  EXPECT_EQ(marked(), 3);
}

// The connection to one node breaks after 4 to 16 KiB, while `redlock init` checks the node or marks it. The
// result must say whether the node was marked, or that this is not known.
TEST_F(InitTest, ABrokenConnectionIsReportedTruly) {
  int broke_after_the_check = 0;
  for (std::size_t bytes = 4096; bytes < 16384 && broke_after_the_check < 3; bytes += 256) {
    for (int i = 0; i < 3; ++i) servers()[i].command({"FLUSHALL"});
    Relay relay(servers()[2].port(), {.cut_after = [bytes](int) { return bytes; }});
    auto broken = brief();
    broken.nodes[2] = "redis://127.0.0.1:" + std::to_string(relay.port());
    const auto result = init({}, broken);
    const auto& node = result.nodes[2];
    EXPECT_EQ(result.done, node.outcome == InitOutcome::marked) << bytes;
    if (node.outcome == InitOutcome::refused) {
      EXPECT_EQ(marked(), 0) << bytes;
    } else if (node.outcome == InitOutcome::failed) {
      EXPECT_EQ(result.nodes[0].outcome, InitOutcome::marked) << bytes;
      EXPECT_TRUE(mentions(node.text, {"may", "initialized"}));
      ++broke_after_the_check;
    } else {
      EXPECT_EQ(marked(), 3) << bytes;
      // After a cut between two requests, the next connection does the rest.
      if (relay.cuts() == 0) break;
    }
  }
  EXPECT_GT(broke_after_the_check, 0);
}

}  // namespace
}  // namespace redlock::test
