// The functions for operators (admin.h, guard_admin.h) when the only node is a database. They must behave as
// with Redis servers.
#include "redlock/admin.h"

#include <gtest/gtest.h>
#include <sqlite3.h>

#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "redlock/guard_admin.h"
#include "redlock/lock_manager.h"
#include "redlock/probe.h"
#include "tests/databases/sqlite_directory.h"
#include "tests/support/databases/mariadb.h"
#include "tests/support/databases/postgres.h"
#include "tests/support/five_masters.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using admin::GuardState;
using admin::InitOutcome;
using admin::KeyState;
using admin::Severity;
using admin::Verdict;

struct Database {
  std::string url;
  std::string product;
  std::function<std::string(const std::string& sql)> run;  // as an administrator
  std::shared_ptr<void> resource;
};

Database sqlite() {
  const auto temporary = std::make_shared<SqliteDirectory>();
  const auto run = [path = temporary->file()](const std::string& sql) {
    sqlite3* file = nullptr;
    char* error = nullptr;
    sqlite3_open(path.c_str(), &file);
    sqlite3_busy_timeout(file, 10000);
    sqlite3_exec(file, sql.c_str(), nullptr, nullptr, &error);
    std::string text = error == nullptr ? "" : error;
    sqlite3_free(error);
    sqlite3_close(file);
    return text;
  };
  return {"sqlite:" + temporary->file(), "sqlite", run, temporary};
}

// The servers serve all tests. Each test begins without tables.
Database postgresql() {
  static const auto server = std::make_shared<Postgres>();
  static_cast<void>(server->run("DROP TABLE IF EXISTS redlock_locks, redlock_guard, redlock_notes"));
  return {"postgresql://tester@127.0.0.1:" + std::to_string(server->port()) + "/postgres", "postgresql",
          [](const std::string& sql) { return server->run(sql); }, server};
}

Database mariadb() {
  static const auto server = std::make_shared<Mariadb>();
  static_cast<void>(server->run("DROP TABLE IF EXISTS redlock_locks"));
  return {"mariadb://tester:only%20for%20tests@127.0.0.1:" + std::to_string(server->port()) + "/test",
          Mariadb::is_mysql() ? "mysql" : "mariadb", [](const std::string& sql) { return server->run(sql); },
          server};
}

struct Kind {
  const char* name;
  Database (*make)();
};

class DatabaseAdmin : public ::testing::TestWithParam<Kind> {
 protected:
  [[nodiscard]] ClientOptions options() const {
    ClientOptions options;
    options.nodes = {database_.url};
    options.connect_timeout = 20s;  // the machine may be busy
    return options;
  }
  // A client of a new database could get locks only after max_ttl.
  [[nodiscard]] LockManager manager() const {
    if (!admin::status(options())->ready) {
      EXPECT_TRUE(admin::init(options(), {.force = true})->done);
    }
    return *LockManager::create(options());
  }
  static LockName name(const std::string& text) { return *LockName::make(text); }
  [[nodiscard]] admin::Inspection inspect(const std::string& text) const {
    return admin::inspect(options(), {name(text)})->at(0);
  }
  [[nodiscard]] std::vector<std::string> find(const std::string& pattern) const {
    const auto found = admin::find_locks(options(), {.pattern = pattern});
    EXPECT_TRUE(found->complete);
    std::vector<std::string> names;
    for (const LockName& each : found->names) names.push_back(each.str());
    return names;
  }

  const Database database_ = GetParam().make();
};

TEST_P(DatabaseAdmin, AProbeLetsANewDatabaseSettle) {
  ClientOptions quick = options();
  quick.max_ttl = 300ms;
  admin::ProbeOptions call{.node = database_.url, .wait = 60s};
  EXPECT_TRUE(admin::probe(quick, call)->needs_single);
  EXPECT_EQ(admin::status(quick)->nodes.at(0).state, GuardState::unmarked);
  call.single = true;
  const auto probed = admin::probe(quick, call);
  EXPECT_TRUE(probed->votes) << probed->why;
  EXPECT_TRUE(admin::status(quick)->ready);
  EXPECT_EQ(admin::probe(options(), {.node = probed->node})->state, GuardState::mismatched);
}

TEST_P(DatabaseAdmin, StatusAndInitKnowTheState) {
  const auto state = [&] { return admin::status(options())->nodes.at(0); };
  const admin::NodeStatus fresh = state();
  EXPECT_EQ(fresh.state, GuardState::unmarked) << fresh.text;
  EXPECT_EQ(fresh.product, database_.product);
  EXPECT_THAT(fresh.version, HasSubstr("."));
  EXPECT_EQ(fresh.role, "master");
  EXPECT_EQ(fresh.locks, 0U);
  EXPECT_EQ(fresh.run_id, "");
  EXPECT_FALSE(fresh.uptime);
  ASSERT_TRUE(fresh.clock_offset);
  EXPECT_LT(std::chrono::abs(*fresh.clock_offset), 1min) << "the database runs on this machine";

  EXPECT_TRUE(admin::init(options(), {.force = true})->done);
  EXPECT_EQ(state().state, GuardState::ready);
  const auto again = admin::init(options());
  EXPECT_TRUE(again->done);
  EXPECT_FALSE(again->written);

  ClientOptions longer = options();
  longer.max_ttl = 60s;
  EXPECT_EQ(admin::status(longer)->nodes.at(0).state, GuardState::mismatched);
  const auto changed = admin::reconfigure(longer);
  EXPECT_TRUE(changed->done) << changed->nodes.at(0).text;
  EXPECT_GT(changed->nodes.at(0).settling, 60s);
  EXPECT_EQ(admin::status(longer)->nodes.at(0).state, GuardState::settling);
  EXPECT_TRUE(admin::init(longer, {.force_nodes = {database_.url}})->done);
  EXPECT_EQ(admin::status(longer)->nodes.at(0).state, GuardState::ready);
}

TEST_P(DatabaseAdmin, APlainInitWaitsForTheQuarantine) {
  ClientOptions brief = options();
  brief.max_ttl = 500ms;
  const auto began = std::chrono::steady_clock::now();
  EXPECT_TRUE(admin::init(brief)->done);
  EXPECT_GT(std::chrono::steady_clock::now() - began, brief.max_ttl);
  EXPECT_TRUE(admin::status(brief)->ready);
}

TEST_P(DatabaseAdmin, LookingMakesNoTables) {
  EXPECT_EQ(admin::status(options())->nodes.at(0).state, GuardState::unmarked);
  EXPECT_EQ(admin::doctor(options())->at(0).id, "guard-unmarked");
  const auto seen = inspect("a");
  EXPECT_NE(seen.verdict, Verdict::free);
  EXPECT_TRUE(mentions(seen.nodes.at(0).text, {"redlock tables", "'redlock init'"}));
  const auto found = admin::find_locks(options(), {});
  EXPECT_FALSE(found && found->complete);
  EXPECT_FALSE(admin::break_lock(options(), name("a"), {}));
  EXPECT_THAT(database_.run("SELECT 1 FROM redlock_locks"), HasSubstr("redlock_locks"))
      << "the error names it";
}

TEST_P(DatabaseAdmin, InspectShowsHoldersAndWhoWaits) {
  auto locks = manager();
  EXPECT_EQ(inspect("a").verdict, Verdict::free);
  auto lease = locks.acquire("a", {.note = "import"});
  ASSERT_TRUE(lease) << lease.error().message();
  auto others = manager();
  std::jthread other([&] { EXPECT_TRUE(others.acquire("a")); });
  EXPECT_TRUE(eventually([&] { return inspect("a").waiting == 1U; }));
  ASSERT_TRUE(lease->extend());
  EXPECT_TRUE(eventually([&] { return inspect("a").info.has_value(); }));
  const auto held = inspect("a");
  EXPECT_EQ(held.verdict, Verdict::held);
  EXPECT_EQ(held.owner, lease->token().to_string());
  EXPECT_GT(held.time_left.value_or(0ms), 0ms);
  EXPECT_EQ(held.info->note, "import");
  EXPECT_EQ(held.nodes.at(0).state, KeyState::held);
  EXPECT_EQ(lease->release(), Released::released);
}

TEST_P(DatabaseAdmin, InspectShowsEachClientOfASharedLock) {
  auto locks = manager();
  auto first = locks.acquire_permit("a", 3);
  ASSERT_TRUE(first) << first.error().message();
  auto others = manager();
  auto second = others.acquire_permit("a", 3);
  ASSERT_TRUE(second) << second.error().message();
  const auto held = inspect("a");
  ASSERT_EQ(held.holders.size(), 2U);
  EXPECT_NE(held.holders[0].permit, held.holders[1].permit);
  EXPECT_GT(held.holders[1].time_left, 0ms);
}

TEST_P(DatabaseAdmin, SearchKnowsThePatternsOfRedis) {
  auto locks = manager();
  std::vector<Lease> leases;
  for (const auto* each : {"order:1", "order:12", "order:x", "order*", "other"})
    leases.push_back(*locks.acquire(each));
  using Names = std::vector<std::string>;
  EXPECT_EQ(find("*").size(), 5U);
  EXPECT_EQ(find("order:?"), (Names{"order:1", "order:x"}));
  EXPECT_EQ(find("order:[0-9]*"), (Names{"order:1", "order:12"}));
  EXPECT_EQ(find("order\\*"), Names{"order*"});
  EXPECT_EQ(find("other"), Names{"other"});
  EXPECT_EQ(find("order:"), Names{});
  EXPECT_EQ(admin::status(options())->nodes.at(0).locks, 5U);
}

TEST_P(DatabaseAdmin, ExtendsAndReleasesWithTheToken) {
  auto locks = manager();
  auto lease = locks.acquire("a", {.ttl = 5s, .watchdog = false});
  ASSERT_TRUE(lease) << lease.error().message();
  const Token token = lease->token();
  EXPECT_GT(admin::extend(options(), name("a"), token, 25s)->validity, 5s);
  EXPECT_EQ(admin::extend(options(), name("a"), Token{1, 2}, 25s).error().code, ErrorCode::lost);
  lease->detach();
  EXPECT_EQ(admin::release(options(), name("a"), Token{1, 2})->result, Released::already_gone);
  EXPECT_EQ(admin::release(options(), name("a"), token)->result, Released::released);
  EXPECT_EQ(inspect("a").verdict, Verdict::free);
}

TEST_P(DatabaseAdmin, BreakTakesTheLockAndHandsItOn) {
  auto locks = manager();
  auto lease = locks.acquire("a", {.ttl = 1s, .fencing = true});
  ASSERT_TRUE(lease) << lease.error().message();
  const auto held = inspect("a");
  const auto wrong = admin::break_lock(options(), name("a"), {.owners = {{"another"}}});
  EXPECT_EQ(wrong.error().code, ErrorCode::contended);
  EXPECT_EQ(inspect("a").owner, held.owner) << "nothing is broken";

  auto others = manager();
  std::jthread other([&] {
    auto next = others.acquire("a", {.fencing = true});
    ASSERT_TRUE(next) << next.error().message();
    EXPECT_GT(next->fencing_token(), lease->fencing_token());
  });
  EXPECT_TRUE(eventually([&] { return inspect("a").waiting == 1U; }));
  const auto broken = admin::break_lock(options(), name("a"), {.owners = {{held.owner}}});
  ASSERT_TRUE(broken) << broken.error().message();
  EXPECT_EQ(broken->result, admin::BreakResult::broken);
  EXPECT_EQ(broken->nodes.at(0).found.owner, held.owner);
  EXPECT_GT(broken->waited, 0ms) << "the holder may rely on the lock for that long";
  EXPECT_EQ(broken->expires_in, 0ms);
  EXPECT_TRUE(eventually([&] { return lease->lost().stop_requested(); }));
  other.join();
  EXPECT_TRUE(eventually([&] { return inspect("a").verdict == Verdict::free; }));
  EXPECT_EQ(admin::break_lock(options(), name("a"), {})->result, admin::BreakResult::nothing);
}

TEST_P(DatabaseAdmin, BreakRepairsARowThatRedlockDidNotWrite) {
  auto locks = manager();
  auto lease = locks.acquire("a", {.watchdog = false});
  ASSERT_TRUE(lease) << lease.error().message();
  lease->detach();
  const std::string error = database_.run(
      "UPDATE redlock_locks SET owner = 'me' WHERE owner IS NOT NULL AND more IS NULL AND expires > 0");
  const auto strange = inspect("a");
  EXPECT_EQ(strange.nodes.at(0).state, KeyState::wrong_type) << error;
  EXPECT_FALSE(strange.faults.empty());
  EXPECT_EQ(admin::break_lock(options(), name("a"), {.now = true})->result, admin::BreakResult::broken);
  EXPECT_EQ(inspect("a").verdict, Verdict::free);
}

TEST_P(DatabaseAdmin, DoctorFindsNothingWrongWithOneDatabase) {
  EXPECT_TRUE(admin::init(options(), {.force = true})->done);
  const auto healthy = admin::doctor(options());
  EXPECT_TRUE(healthy->empty()) << healthy->front().id << ": " << healthy->front().what;
  ClientOptions gone = options();
  gone.nodes = {"sqlite:/nowhere/locks.db"};
  const auto found = admin::doctor(gone);
  ASSERT_FALSE(found->empty());
  EXPECT_EQ(found->front().severity, Severity::error);
  EXPECT_FALSE(found->front().what.empty());
}

TEST_P(DatabaseAdmin, StatementsForAdministratorsMakeTheTables) {
  const auto tables = admin::table_statements(options());
  ASSERT_EQ(tables->size(), 1U);
  const std::string output = database_.run(tables->front().sql);
  // Unlike init, inspect creates no tables, so it shows that the statements have.
  EXPECT_FALSE(mentions(inspect("a").nodes.at(0).text, {"redlock tables"})) << output;
  EXPECT_TRUE(admin::init(options(), {.force = true})->done);
  ClientOptions redis = options();
  redis.nodes = {"redis://127.0.0.1:1"};
  EXPECT_EQ(admin::table_statements(redis).error().code, ErrorCode::invalid);
}

INSTANTIATE_TEST_SUITE_P(Sql, DatabaseAdmin,
                         ::testing::Values(Kind{"Sqlite", sqlite}, Kind{"Postgresql", postgresql},
                                           Kind{"Mariadb", mariadb}),
                         [](const auto& info) { return std::string(info.param.name); });

TEST(PostgresqlNodes, OneDatabaseUnderTwoNamesIsOneServer) {
  const Database database = postgresql();
  const auto server = std::static_pointer_cast<Postgres>(database.resource);
  ClientOptions options;
  options.connect_timeout = 20s;
  options.nodes = {database.url, "postgresql://tester@/postgres?host=" + server->directory() +
                                     "&port=" + std::to_string(server->port())};
  const auto status = admin::status(options);
  ASSERT_TRUE(status) << status.error().message();
  for (const admin::NodeStatus& node : status->nodes)
    EXPECT_EQ(node.state, GuardState::same_server) << node.text;
}

// The message must say what an administrator has to do.
TEST(PostgresqlTables, MayBeMissingWithoutTheRightToMakeThem) {
  Database database = postgresql();
  database.run(
      "DROP USER IF EXISTS clients; CREATE USER clients; REVOKE CREATE ON SCHEMA public FROM PUBLIC");
  ClientOptions options;
  options.nodes = {database.url};
  const std::string as_administrator = admin::table_statements(options)->front().sql;
  options.nodes.front().replace(options.nodes.front().find("tester"), 6, "clients");
  options.connect_timeout = 20s;
  EXPECT_THAT(admin::status(options)->nodes.at(0).text, HasSubstr("--print-sql"));
  const auto refused = admin::init(options)->nodes.at(0);
  EXPECT_EQ(refused.outcome, InitOutcome::refused);
  EXPECT_EQ(refused.cause, Cause::permission);
  EXPECT_THAT(refused.text, HasSubstr("--print-sql"));
  database.run(
      as_administrator +
      "GRANT SELECT, INSERT, UPDATE, DELETE ON redlock_locks, redlock_guard, redlock_notes TO clients");
  EXPECT_TRUE(admin::init(options, {.force = true})->done);
}

}  // namespace
}  // namespace redlock::test
