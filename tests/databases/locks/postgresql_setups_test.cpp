// PostgreSQL as people run it: managed, with a standby, with schemas, with TLS.
#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "redlock/guard_admin.h"
#include "tests/databases/locks/lock_server.h"
#include "tests/support/certificates.h"
#include "tests/support/databases/pgbouncer.h"
#include "tests/support/databases/postgres.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/mentions.h"
#include "tests/support/program.h"
#include "tests/support/relay.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

std::string host_at(std::uint16_t port) {
  return "127.0.0.1:" + std::to_string(port);
}
ClientOptions client_at(std::uint16_t port, const std::string& parameters = {},
                        const std::string& user = "tester") {
  return lock_options("postgresql://" + user + '@' + host_at(port) + "/postgres" + parameters, 30s);
}
std::string try_with(const ClientOptions& options) {
  const auto lease = lock_manager(options).try_acquire("job");
  return lease ? "granted" : lease.error().message();
}

TEST(PostgresqlManaged, PromotionIsNoticedWithoutTheFunctionsForWal) {
  const Postgres primary({"fsync=on"});
  (void)primary.run(
      "CREATE USER app; GRANT CREATE ON SCHEMA public TO app; REVOKE EXECUTE ON FUNCTION "
      "pg_current_wal_insert_lsn(),"
      " pg_control_checkpoint(), pg_control_system() FROM PUBLIC");
  EXPECT_EQ(try_with(client_at(primary.port(), "?lock=session", "app")), "granted");
  ASSERT_TRUE(admin::init(client_at(primary.port(), {}, "app"), {.force = true})->done);
  EXPECT_EQ(try_with(client_at(primary.port(), {}, "app")), "granted");

  const Postgres replica(Postgres::ReplicaOf{primary, {"fsync=on"}});
  ASSERT_EQ(replica.run("SELECT pg_promote()"), "t\n");
  auto options = client_at(replica.port(), {}, "app");
  options.guard.grace = 1h;
  EXPECT_EQ(lock_manager(options).try_acquire("job").error().code, ErrorCode::settling);
  EXPECT_TRUE(eventually([&] { return admin::status(options)->nodes.at(0).settling_left > 50min; }))
      << "with the grace";
  options.guard.enabled = false;
  EXPECT_EQ(try_with(options), "granted");
}

TEST(PostgresqlStandby, GrantsNoSessionLockAndTheAdviceFits) {
  const Postgres primary;
  const Postgres replica(Postgres::ReplicaOf{primary});
  Program run({REDLOCK_PROGRAM, "--nodes",
               client_at(replica.port(), "?lock=session&connect_timeout=20").nodes.front(), "run", "--try",
               "job", "--", "true"});
  EXPECT_EQ(run.wait(), 69);
  EXPECT_TRUE(mentions(run.output(), {"primary server"}));
}

TEST(PostgresqlStandby, OfSeveralHostsThePrimaryIsUsedAlsoAfterASwitchover) {
  const Postgres primary({"fsync=on"});
  auto options = lock_options(client_at(primary.port()).nodes.front(), 2s);
  ASSERT_TRUE(admin::init(options, {.force = true})->done);
  const Postgres replica(Postgres::ReplicaOf{primary, {"fsync=on"}});
  options.nodes = {"postgresql://tester@" + host_at(free_port()) + ',' + host_at(replica.port()) + ',' +
                   host_at(primary.port()) + "/postgres?target_session_attrs=read-write"};
  auto locks = lock_manager(options);
  auto held = locks.try_acquire("job", {.ttl = 2s, .watchdog = false});
  ASSERT_TRUE(held) << held.error().message();

  (void)primary.run(
      "ALTER SYSTEM SET default_transaction_read_only = on; SELECT pg_reload_conf(), pg_sleep(0.2)");
  ASSERT_EQ(replica.run("SELECT pg_promote()"), "t\n");
  const auto next = locks.acquire("next", {.ttl = 2s, .wait = 60s});
  ASSERT_TRUE(next) << next.error().message();
  EXPECT_EQ(held->valid_for(), 0ms);
  EXPECT_EQ(replica.run("SELECT count(*) FROM redlock_locks WHERE name = 'lock:next'"), "1\n");
}

TEST(PostgresqlStandby, BehindOneNameIsLeftForThePrimary) {
  const Postgres primary({"fsync=on"});
  auto options = lock_options(client_at(primary.port()).nodes.front(), 2s);
  ASSERT_TRUE(admin::init(options, {.force = true})->done);
  const Postgres replica(Postgres::ReplicaOf{primary, {"fsync=on"}});
  Relay name(replica.port(), {});
  options.nodes = client_at(name.port()).nodes;
  auto locks = lock_manager(options);
  ASSERT_FALSE(granted(locks.try_acquire("job", {.ttl = 2s})));
  name.lead_to(primary.port());
  const auto next = locks.acquire("job", {.ttl = 2s, .wait = 15s});
  EXPECT_TRUE(next) << next.error().message();
}

TEST(PostgresqlTable, ThatACrashWouldEmptyIsRefused) {
  const Postgres server;
  ASSERT_TRUE(admin::init(client_at(server.port()), {.force = true})->done);
  auto locks = lock_manager(client_at(server.port()));
  ASSERT_TRUE(locks.try_acquire("job"));
  (void)server.run("ALTER TABLE redlock_locks SET UNLOGGED");
  EXPECT_FALSE(granted(locks.try_acquire("job")));
  EXPECT_THAT(try_with(client_at(server.port())), HasSubstr("SET LOGGED"));
}

TEST(PostgresqlTable, IsFoundInItsSchemaAlsoBehindAPooler) {
  const Postgres server;
  const Pgbouncer pooler(server);
  (void)server.run("CREATE SCHEMA shop");
  ASSERT_TRUE(admin::init(client_at(server.port(), "?currentSchema=shop"), {.force = true})->done);
  EXPECT_TRUE(
      eventually([&] { return try_with(client_at(pooler.port(), "?search_path=shop")) == "granted"; }));
  EXPECT_EQ(server.run("SELECT schemaname FROM pg_tables WHERE tablename = 'redlock_locks'"), "shop\n");
}

TEST(PostgresqlTls, CaAndNameOfTheOptionsAreChecked) {
  Postgres server;
  auto options = client_at(server.port(), "?lock=session");
  const CertificateAuthority ca("ours", server.directory() + "/ca.crt");
  options.tls.ca_file = ca.file();
  EXPECT_THAT(try_with(options), HasSubstr("does not support SSL"));

  const KeyPair pair = ca.issue(server.directory() + "/server", "DNS:db.example");
  std::filesystem::permissions(pair.key_file, std::filesystem::perms::owner_read);
  ASSERT_EQ(Program({"/bin/chown", "--reference=" + server.directory(), pair.key_file, pair.certificate_file})
                .wait(),
            0);
  (void)server.run("ALTER SYSTEM SET ssl = on; ALTER SYSTEM SET ssl_cert_file = '" + pair.certificate_file +
                   "'; ALTER SYSTEM SET ssl_key_file = '" + pair.key_file + "'");
  server.kill();
  server.start();
  EXPECT_THAT(try_with(options), HasSubstr("db.example")) << "the certificate is for another name";
  options.tls.server_name = "db.example";
  EXPECT_EQ(try_with(options), "granted");
  options.tls.server_name = "db.example.";
  EXPECT_EQ(try_with(options), "granted") << "a certificate has no final dot";
  options.tls.server_name = "other.example";
  options.nodes.front() += "&sslmode=verify-ca";
  EXPECT_NE(try_with(options), "granted");
}

}  // namespace
}  // namespace redlock::test
