// What happens to locks while a database is looked after: old rows are deleted, tables are rebuilt, settings
// change.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <thread>

#include "redlock/guard_admin.h"
#include "tests/databases/locks/lock_server.h"
#include "tests/support/five_masters.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class Maintenance : public ::testing::TestWithParam<LockServerKind> {
 protected:
  void SetUp() override { ASSERT_TRUE(admin::init(options_, {.force = true})->done); }
  static bool is_postgresql() { return std::string_view(GetParam().name) == "postgresql"; }
  void run(const char* for_postgresql, const char* for_mariadb) const {
    const std::string printed = server_->run(is_postgresql() ? for_postgresql : for_mariadb);
    EXPECT_THAT(printed, Not(HasSubstr("ERROR")));
  }
  void add_old_rows() const {
    run("INSERT INTO redlock_locks SELECT ('lock:old:' || n)::bytea, 2, NULL, 0, 0, NULL, 1 FROM "
        "generate_series(1, 300) n",
        "INSERT INTO redlock_locks WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < "
        "300)"
        " SELECT CONCAT('lock:old:', n), 2, NULL, 0, 0, NULL, 1 FROM s");
  }
  [[nodiscard]] bool has_old_rows() const {
    return server_->run("SELECT count(*) FROM redlock_locks WHERE used = 1") != "0\n";
  }

  const std::unique_ptr<LockServer> server_ = GetParam().start({});
  const ClientOptions options_ = lock_options(server_->url(), 30s);
};

// Sixteen locks always make a page due, and these rows are two pages.
TEST_P(Maintenance, ShortClientsDeleteOldRows) {
  add_old_rows();
  for (int client = 0; client < 20 && has_old_rows(); ++client) {
    auto locks = lock_manager(options_);
    for (int i = 0; i < 16; ++i) EXPECT_TRUE(locks.try_acquire("order:" + std::to_string(i)));
  }
  EXPECT_FALSE(has_old_rows());
}

// A trigger lets each deletion take longer than this test waits for anything.
TEST_P(Maintenance, SlowCleaningDelaysNoExtension) {
  add_old_rows();
  run("CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(9); RETURN OLD; "
      "END';"
      "CREATE TRIGGER slow BEFORE DELETE ON redlock_locks FOR EACH ROW EXECUTE FUNCTION slow()",
      "CREATE TRIGGER slow BEFORE DELETE ON redlock_locks FOR EACH ROW SET @slept = IF(OLD.used = 1, "
      "SLEEP(9), 0)");
  const auto is_deleting = [&] {
    return server_->run(
               is_postgresql()
                   ? "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
                   : "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User sleep'") ==
           "1\n";
  };
  auto locks = lock_manager(options_);
  auto held = locks.try_acquire("held");
  ASSERT_TRUE(held) << held.error().message();
  for (int i = 0; i < 16; ++i) EXPECT_TRUE(locks.try_acquire("order:" + std::to_string(i)));
  ASSERT_TRUE(eventually(is_deleting));
  EXPECT_TRUE(held->extend());
  EXPECT_TRUE(is_deleting());
}

TEST_P(Maintenance, RoutineWorkEndsNoLock) {
  auto locks = lock_manager(options_);
  auto held = locks.try_acquire("held");
  ASSERT_TRUE(held) << held.error().message();
  run("VACUUM FULL ANALYZE redlock_locks; REINDEX TABLE redlock_locks; CLUSTER redlock_locks USING "
      "redlock_locks_pkey",
      "DO SLEEP(1.1); ANALYZE TABLE redlock_locks; CHECK TABLE redlock_locks; FLUSH TABLES");
  EXPECT_TRUE(held->extend());
  EXPECT_EQ(admin::status(options_)->nodes.at(0).state, admin::GuardState::ready);
}

// The restart brings back the durable settings of MariaDB, so nothing shows afterwards what was in force.
TEST_P(Maintenance, LockSurvivesACrashOrIsRefusedAfterDurabilityIsSwitchedOff) {
  auto holders = lock_manager(options_);
  ASSERT_TRUE(holders.try_acquire("warm"));
  run("ALTER SYSTEM SET synchronous_commit = off; ALTER SYSTEM SET wal_writer_delay = '10s'; SELECT "
      "pg_reload_conf(), pg_sleep(0.5)",
      "SET GLOBAL innodb_flush_log_at_trx_commit = 0, GLOBAL innodb_flush_log_at_timeout = 100");
  (void)holders.try_acquire("warm");
  std::this_thread::sleep_for(500ms);  // PostgreSQL's WAL writer now sleeps for its delay
  auto held = holders.try_acquire("job", {.ttl = 30s, .watchdog = false});
  EXPECT_EQ(held.has_value(), is_postgresql()) << "PostgreSQL's session stays durable, and MariaDB settles";
  server_->kill();
  server_->start();
  if (held) {
    EXPECT_EQ(lock_manager(options_).try_acquire("job").error().code, ErrorCode::contended);
  }
}

INSTANTIATE_TEST_SUITE_P(Servers, Maintenance, ::testing::Values(postgresql_kind(), mariadb_kind()),
                         [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace redlock::test
