// Tests locks that belong to a connection (?lock=session), through the public classes and the CLI: what
// becomes of them when connections, processes and servers end, and what a client is told that wants more than
// they can do.
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <memory>
#include <ostream>
#include <string>
#include <thread>
#include <vector>

#include "redlock/lock_manager.h"
#include "tests/support/databases/mariadb.h"
#include "tests/support/databases/pgbouncer.h"
#include "tests/support/databases/postgres.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/program.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class SessionServer {
 public:
  SessionServer() = default;
  SessionServer(const SessionServer&) = delete;
  SessionServer& operator=(const SessionServer&) = delete;
  virtual ~SessionServer() = default;

  [[nodiscard]] virtual std::string url() const = 0;
  // Ends the connection that has the lock with this key.
  virtual void cut(const std::string& key) const = 0;
  // How many connections wait for a lock.
  [[nodiscard]] virtual std::string waiting() const = 0;
  virtual void set_read_only(bool on) const = 0;
  virtual void restart() = 0;  // after a crash
};

class PostgresSessions final : public SessionServer {
 public:
  std::string url() const override {
    return "postgresql://tester@127.0.0.1:" + std::to_string(server_.port()) + "/postgres?lock=session";
  }
  void cut(const std::string& key) const override {
    EXPECT_EQ(
        server_.run("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND granted"
                    " AND (classid::bigint << 32) + objid::bigint = ('x' || left(md5('" +
                    key + "'), 16))::bit(64)::bigint"),
        "t\n");
  }
  std::string waiting() const override {
    return server_.run("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted");
  }
  void set_read_only(bool on) const override {
    (void)server_.run(std::string("ALTER SYSTEM SET default_transaction_read_only = ") + (on ? "on" : "off") +
                      "; SELECT pg_reload_conf()");
    EXPECT_TRUE(
        eventually([&] { return server_.run("SHOW transaction_read_only") == (on ? "on\n" : "off\n"); }));
  }
  void restart() override {
    server_.kill();
    server_.start();
  }

 private:
  Postgres server_;
};

class MariadbSessions final : public SessionServer {
 public:
  std::string url() const override {
    return "mariadb://tester:only%20for%20tests@127.0.0.1:" + std::to_string(server_.port()) +
           "/test?lock=session";
  }
  void cut(const std::string& key) const override {
    EXPECT_EQ(server_.run("KILL " + server_.run("SELECT IS_USED_LOCK('" + key + "')")), "");
  }
  std::string waiting() const override {
    return server_.run("SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User lock'");
  }
  void set_read_only(bool on) const override {
    EXPECT_EQ(server_.run(on ? "SET GLOBAL read_only = 1" : "SET GLOBAL read_only = 0"), "");
  }
  void restart() override {
    server_.kill();
    server_.start();
  }

 private:
  Mariadb server_;
};

template <class SessionKind>
std::unique_ptr<SessionServer> start() {
  return std::make_unique<SessionKind>();
}

struct SessionKind {
  const char* name;
  std::unique_ptr<SessionServer> (*start)();
  friend void PrintTo(const SessionKind& kind, std::ostream* out) { *out << kind.name; }
};

// Longer than any test waits. So what happens, happens before the lease would end.
constexpr auto kLong = 300s;

class SessionLocks : public testing::TestWithParam<SessionKind> {
 protected:
  static void SetUpTestSuite() { all().clear(); }
  static void TearDownTestSuite() { all().clear(); }
  void SetUp() override {
    if (!all()[GetParam().name]) all()[GetParam().name] = GetParam().start();
  }
  static SessionServer& database() { return *all().at(GetParam().name); }

  static ClientOptions options(const std::string& parameters = {}) {
    ClientOptions options;
    options.nodes = {database().url() + parameters};
    options.max_ttl = kLong;
    options.min_node_timeout = 5s;
    options.connect_timeout = 20s;
    return options;
  }
  static LockManager manager(const ClientOptions& with = options()) {
    auto made = LockManager::create(with);
    if (!made) throw std::runtime_error(made.error().message());
    return std::move(*made);
  }
  // Runs a command that ends with its `redlock run`, even if that is killed. Returns when it has the lock.
  static std::unique_ptr<Program> holder(const std::string& lock, const std::string& ttl) {
    auto program = std::make_unique<Program>(std::vector<std::string>{
        REDLOCK_PROGRAM, "--nodes", database().url(), "--max-ttl", "300s", "run", "--ttl", ttl, lock, "--",
        "sh", "-c", "echo begun; exec tail --pid=$PPID -f /dev/null"});
    EXPECT_TRUE(eventually([&] { return has_substr(program->output(), "begun"); })) << program->output();
    return program;
  }

 private:
  static std::map<std::string, std::unique_ptr<SessionServer>>& all() {
    static std::map<std::string, std::unique_ptr<SessionServer>> databases;
    return databases;
  }
};

TEST_P(SessionLocks, LeaseIsLostAtOnceWhenItsConnectionEnds) {
  auto locks = manager();
  auto cut = locks.acquire("cut", {.ttl = kLong});
  auto other = locks.acquire("other", {.ttl = kLong});
  ASSERT_TRUE(cut && other);
  database().cut("lock:cut");
  EXPECT_TRUE(eventually([&] { return cut->lost().stop_requested(); }));
  EXPECT_EQ(cut->valid_for(), 0ms);
  EXPECT_EQ(cut->release(), Released::already_gone);
  EXPECT_FALSE(other->lost().stop_requested()) << "each lock has a connection of its own";
  EXPECT_TRUE(locks.acquire("cut", {.ttl = kLong, .wait = 30s}));
}

TEST_P(SessionLocks, KilledHolderIsFollowedAtOnce) {
  const auto program = holder("killed", "300s");
  auto locks = manager();
  ASSERT_FALSE(granted(locks.try_acquire("killed")));
  program->signal(SIGKILL);
  const auto next = locks.acquire("killed", {.wait = 60s});
  EXPECT_TRUE(next) << next.error().message();
}

// The server would free the lock with the connection of the killed program.
TEST_P(SessionLocks, CommandOfAKilledHolderHasTheLockUntilItHasEnded) {
  const Program run({REDLOCK_PROGRAM, "--nodes", database().url(), "--max-ttl", "300s", "run", "--ttl",
                     "300s", "tidy", "--", "sh", "-c",
                     "trap 'sleep 1; echo ended; exit' TERM; echo begun; while :; do sleep 0.1; done"});
  ASSERT_TRUE(eventually([&] { return has_substr(run.output(), "begun"); })) << run.output();
  auto locks = manager();
  run.signal(SIGKILL);
  const auto next = locks.acquire("tidy", {.wait = 60s});
  ASSERT_TRUE(next) << next.error().message();
  EXPECT_THAT(run.output(), HasSubstr("ended"));
}

TEST_P(SessionLocks, HolderThatHangsLosesTheLockAfterItsTtl) {
  const auto program = holder("hangs", "2s");
  auto locks = manager();
  ASSERT_FALSE(granted(locks.try_acquire("hangs")));
  program->signal(SIGSTOP);
  const auto next = locks.acquire("hangs", {.wait = 60s});
  EXPECT_TRUE(next) << next.error().message();
  program->signal(SIGCONT);
  program->wait();
  EXPECT_THAT(program->output(), HasSubstr("lost"));
}

TEST_P(SessionLocks, ThoseWhoWaitAreServedInTheServersOrder) {
  auto locks = manager();
  auto held = locks.acquire("order");
  ASSERT_TRUE(held) << held.error().message();
  std::vector<std::thread> threads;
  std::vector<int> served;  // protected by the lock
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&, i] {
      auto mine = manager();
      auto lease = mine.acquire("order", {.wait = 60s});
      ASSERT_TRUE(lease) << lease.error().message();
      served.push_back(i);
    });
    EXPECT_TRUE(eventually([&] { return database().waiting() == std::to_string(i + 1) + "\n"; })) << i;
  }
  held->release();
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(served, (std::vector{0, 1, 2, 3}));
}

TEST_P(SessionLocks, CallThatGivesUpLeavesTheServersQueue) {
  auto locks = manager();
  auto held = locks.acquire("left", {.ttl = kLong});
  ASSERT_TRUE(held) << held.error().message();
  auto others = manager();
  EXPECT_FALSE(granted(others.acquire("left", {.wait = 300ms})));
  EXPECT_TRUE(eventually([] { return database().waiting() == "0\n"; }));
  held->release();
  EXPECT_TRUE(others.try_acquire("left"));
}

TEST_P(SessionLocks, ServersRestartEndsAllLeases) {
  auto locks = manager();
  auto held = locks.acquire("restart", {.ttl = kLong});
  ASSERT_TRUE(held) << held.error().message();
  database().restart();
  EXPECT_TRUE(eventually([&] { return held->lost().stop_requested(); }));
  EXPECT_TRUE(locks.acquire("restart", {.wait = 60s}));
}

// After a switchover, another server gives the same locks.
TEST_P(SessionLocks, ServerThatBecomesReadOnlyGrantsAndExtendsNothing) {
  auto locks = manager();
  auto held = locks.acquire("switched", {.ttl = kLong});
  ASSERT_TRUE(held) << held.error().message();
  database().set_read_only(true);
  const auto refused = locks.try_acquire("free");
  EXPECT_TRUE(eventually([&] { return !held->extend(); }));
  EXPECT_TRUE(eventually([&] { return held->lost().stop_requested(); }));
  database().set_read_only(false);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().nodes.at(0).cause, Cause::read_only) << refused.error().message();
}

TEST_P(SessionLocks, SeveralShareAFencingTokenThatLaterOnesExceed) {
  const auto fence_of = [](std::vector<std::string> names) {
    names.insert(names.begin(),
                 {REDLOCK_PROGRAM, "--nodes", database().url(), "run", "--wait", "20s", "--fence"});
    names.insert(names.end(), {"--", "sh", "-c", "echo $REDLOCK_FENCE"});
    Program run(names);
    EXPECT_EQ(run.wait(), 0) << run.output();
    return std::strtoll(run.output().c_str(), nullptr, 10);
  };
  const auto both = fence_of({"fenced-a", "fenced-b"});
  EXPECT_GT(both, 0);
  EXPECT_GT(fence_of({"fenced-a"}), both);
}

TEST_P(SessionLocks, NumberOfConnectionsIsLimited) {
  auto locks = manager(options("&connections=2"));
  auto one = locks.acquire("one");
  auto two = locks.acquire("two");
  ASSERT_TRUE(one && two);
  const auto refused = locks.try_acquire("three");
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message(), HasSubstr("lock connections (2)"));
  one->release();
  EXPECT_TRUE(locks.try_acquire("three")) << "with the connection of the first lock";
}

TEST_P(SessionLocks, WhatTheyCannotDoIsRefusedAtOnce) {
  auto locks = manager();
  const auto says_why = [](const auto& result) {
    return !result && result.error().code == ErrorCode::invalid &&
           has_substr(result.error().message(), "use lock=table");
  };
  EXPECT_TRUE(says_why(locks.acquire_shared("plain")));
  EXPECT_TRUE(says_why(locks.acquire_permit("plain", 2)));
  EXPECT_TRUE(says_why(locks.acquire("plain", {.min_hold = 1s})));
  auto held = locks.acquire("plain");
  ASSERT_TRUE(held) << held.error().message();
  EXPECT_TRUE(says_why(manager().adopt(held->detach())));

  Program acquire({REDLOCK_PROGRAM, "--nodes", database().url(), "acquire", "plain"});
  EXPECT_EQ(acquire.wait(), 64);
  EXPECT_THAT(acquire.output(), HasSubstr("redlock run"));
}

const std::vector<SessionKind> kKinds = {
    {"postgresql", &start<PostgresSessions>},
    {"mariadb", &start<MariadbSessions>},
};
INSTANTIATE_TEST_SUITE_P(On, SessionLocks, testing::ValuesIn(kKinds),
                         [](const auto& info) { return std::string(info.param.name); });

TEST(SessionLocksBehindPostgresqlsPooler, AreRefusedWithTheRemedy) {
  const Postgres server;
  const Pgbouncer pooler(server);
  ClientOptions options;
  options.nodes = {"postgresql://tester@127.0.0.1:" + std::to_string(pooler.port()) +
                   "/postgres?lock=session"};
  options.connect_timeout = 20s;
  auto locks = LockManager::create(options);
  ASSERT_TRUE(locks);
  std::string message;
  EXPECT_TRUE(eventually([&] {  // the pooler needs a moment to start
    const auto refused = locks->try_acquire("pooled");
    EXPECT_FALSE(refused);
    message = refused ? "granted" : refused.error().message();
    return has_substr(message, "pgbouncer");
  })) << message;
  EXPECT_THAT(message, HasSubstr("lock=table"));
}

}  // namespace
}  // namespace redlock::test
