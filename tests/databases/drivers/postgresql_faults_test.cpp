// Tests what the PostgreSQL driver makes of faults: servers that die, hang, refuse or do not exist.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "tests/databases/drivers/postgresql_client.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

sql::Parameters row(const std::string& name) {
  return {sql::Bytes{name}, "t", std::int64_t{0}, std::int64_t{0}, nullptr, nullptr, nullptr};
}

class PostgresqlFaults : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    server_ = std::make_unique<Postgres>();
    SqlClient client(url_of(*server_));
    ASSERT_TRUE(client.connect());
    for (const auto& statement : d.create) client.rows(statement);
  }
  static void TearDownTestSuite() { server_.reset(); }

  // Returns why the connection could not be made.
  static std::pair<Cause, std::string> refusal(const NodeUrl& url, const TlsOptions& tls = {}) {
    SqlClient client(url, tls);
    EXPECT_FALSE(client.connect());
    return client.ended().value_or(std::pair(Cause::none, std::string()));
  }

  static inline std::unique_ptr<Postgres> server_;
};

TEST_F(PostgresqlFaults, CredentialsAreRefusedWithAReason) {
  auto url = url_of(*server_);
  url.database_name = "nowhere";
  EXPECT_EQ(refusal(url), std::pair(Cause::other, std::string("database \"nowhere\" does not exist")));

  (void)server_->run(
      "CREATE USER secretive PASSWORD 'right';"
      "CREATE TEMP TABLE hba AS SELECT regexp_split_to_table(pg_read_file('pg_hba.conf'), '\n') AS l;"
      "COPY (SELECT 'host all secretive 127.0.0.1/32 scram-sha-256' UNION ALL SELECT l FROM hba) TO '" +
      server_->directory() + "/data/pg_hba.conf'; SELECT pg_reload_conf(), pg_sleep(0.5)");
  url = url_of(*server_);
  url.user = "secretive";
  EXPECT_EQ(refusal(url).first, Cause::authentication);
  url.has_password = true;
  url.password = "wrong-password";
  const auto wrong = refusal(url);
  EXPECT_EQ(wrong.first, Cause::authentication) << wrong.second;
  EXPECT_EQ(wrong.second, "password authentication failed for user \"secretive\"");
  url.password = "right";
  SqlClient client(url);
  EXPECT_TRUE(client.connect());
}

// A function that shadows set_config() stands in for PostgreSQL on Windows.
TEST_F(PostgresqlFaults, RejectedConnectionCheckChangesNothingElse) {
  (void)server_->run(
      "CREATE SCHEMA windows;"
      "CREATE FUNCTION windows.set_config(text, text, boolean) RETURNS text LANGUAGE sql AS $$"
      " SELECT pg_catalog.set_config($1,"
      "  CASE WHEN $1 = 'client_connection_check_interval' AND $2 <> '0' THEN 'none' ELSE $2 END, $3) $$;"
      "CREATE USER windows SUPERUSER; ALTER ROLE windows SET search_path = public, windows, pg_catalog");
  static const sql::Statement interval{"SELECT current_setting('client_connection_check_interval', true)"};
  static const sql::Statement others{
      "SELECT current_setting('redlock.server'), current_setting('redlock.history'),"
      " current_setting('lock_timeout')"};
  auto url = url_of(*server_);
  SqlClient usual(url);
  url.user = "windows";
  SqlClient windows(url);
  ASSERT_TRUE(usual.connect());
  ASSERT_TRUE(windows.connect());
  EXPECT_EQ(usual.rows(interval).at(0).at(0).value_or("2s"), "2s");  // version 13 lacks the setting
  EXPECT_EQ(windows.rows(interval).at(0).at(0).value_or("0"), "0");
  EXPECT_EQ(windows.rows(others), usual.rows(others));
}

TEST_F(PostgresqlFaults, AddressesWithoutAServerAreReported) {
  auto url = url_of(*server_);
  url.port = free_port();
  const auto closed = refusal(url);
  EXPECT_EQ(closed.first, Cause::not_connected);
  EXPECT_THAT(closed.second, HasSubstr("refused"));
  url.host = "/tmp/there/is/no/socket";
  EXPECT_EQ(refusal(url).first, Cause::not_connected);
  url.host = std::string(300, 'x');
  EXPECT_EQ(refusal(url).first, Cause::not_connected);
}

TEST_F(PostgresqlFaults, NamesAndSocketsWork) {
  auto url = url_of(*server_);
  url.host = "localhost";
  EXPECT_TRUE(SqlClient(url).connect());
  url.host = server_->directory();
  EXPECT_TRUE(SqlClient(url).connect());
  url.host.clear();
  url.parameters = {{"host", server_->directory()}, {"application_name", "shop"}, {"sslmode", "disable"}};
  SqlClient client(url);
  ASSERT_TRUE(client.connect());
  EXPECT_EQ(server_->run("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'shop'"), "1\n");
}

TEST_F(PostgresqlFaults, MissingTlsIsRefused) {
  auto url = url_of(*server_);
  url.parameters = {{"sslmode", "require"}};
  const auto no_tls = refusal(url);
  EXPECT_EQ(no_tls.first, Cause::tls) << no_tls.second;
  url.parameters.clear();
  TlsOptions tls;
  tls.ca_file = "/nowhere/ca.pem";
  EXPECT_EQ(refusal(url, tls).first, Cause::tls);
}

// The server accepts the connection, and never says a word.
TEST_F(PostgresqlFaults, SilentServerDoesNotBlockTheLoop) {
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  ASSERT_EQ(::bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(::listen(listener, 5), 0);
  ::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
  auto url = url_of(*server_);
  url.port = ntohs(address.sin_port);
  SqlClient silent(url);
  SqlClient other(url_of(*server_));
  for (int i = 0; i < 200; ++i) uv_run(silent.loop(), UV_RUN_NOWAIT);
  ASSERT_TRUE(other.connect());
  EXPECT_FALSE(silent.ended());
  silent.close();
  ::close(listener);
}

// The connection is closed after each number of loop iterations, until it is ready within them.
TEST_F(PostgresqlFaults, CanBeClosedAtEveryMoment) {
  for (const std::string host : {"127.0.0.1", "localhost"}) {
    auto url = url_of(*server_);
    url.host = host;
    bool ready = false;
    for (int iterations = 0; !ready; ++iterations) {
      SqlClient client(url);
      for (int i = 0; i < iterations && !client.is_ready(); ++i) uv_run(client.loop(), UV_RUN_ONCE);
      ready = client.is_ready();
      if (ready)
        client.connection().execute(d.facts, {},
                                    [](const sql::Outcome&) { ADD_FAILURE() << "after close()"; });
    }
  }
}

TEST_F(PostgresqlFaults, CallbackMayCloseTheConnection) {
  SqlClient client(url_of(*server_));
  ASSERT_TRUE(client.connect());
  int outcomes = 0;
  bool closed = false;
  for (int i = 0; i < 3; ++i)
    client.connection().execute(d.facts, {}, [&](const sql::Outcome&) {
      ++outcomes;
      client.connection().close([&] { closed = true; });
    });
  EXPECT_TRUE(client.loop().run_until([&] { return closed; }));
  EXPECT_EQ(outcomes, 1);
  client.forget();
}

TEST_F(PostgresqlFaults, RefusedStatementsSayWhy) {
  SqlClient admin(url_of(*server_));
  ASSERT_TRUE(admin.connect());
  (void)server_->run(
      "CREATE USER guest; CREATE DATABASE empty;"
      "CREATE USER reader; ALTER ROLE reader SET default_transaction_read_only = on;"
      "GRANT ALL ON redlock_locks, redlock_guard TO reader");
  auto url = url_of(*server_);
  url.user = "guest";
  SqlClient guest(url);
  ASSERT_TRUE(guest.connect());
  auto outcome = guest.run(d.insert, row("a"));
  EXPECT_EQ(outcome.end, End::refused);
  EXPECT_EQ(outcome.cause, Cause::permission) << outcome.text;

  url.user = "reader";
  SqlClient reader(url);
  ASSERT_TRUE(reader.connect());
  EXPECT_EQ(reader.rows(d.facts).at(0).at(3), "0");
  EXPECT_EQ(reader.run(d.insert, row("a")).cause, Cause::read_only);

  url = url_of(*server_);
  url.database_name = "empty";
  SqlClient empty(url);
  ASSERT_TRUE(empty.connect());
  outcome = empty.run(d.facts);
  EXPECT_EQ(outcome.end, End::refused);
  EXPECT_THAT(outcome.text, HasSubstr("'redlock init'"));
  for (const auto& statement : d.create) empty.rows(statement);
  EXPECT_EQ(empty.rows(d.facts).size(), 1U);  // the statement is prepared anew
}

// The server reports the statement's result before the transaction is committed.
TEST_F(PostgresqlFaults, FailedCommitIsNotReportedAsDone) {
  SqlClient client(url_of(*server_));
  ASSERT_TRUE(client.connect());
  (void)server_->run(
      "CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS "
      "$$ BEGIN RAISE SQLSTATE '40001'; END $$;"
      "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON redlock_locks DEFERRABLE INITIALLY DEFERRED "
      "FOR EACH ROW EXECUTE FUNCTION fail()");
  EXPECT_EQ(client.run(d.insert, row("late")).end, End::conflict);
  (void)server_->run("DROP TRIGGER late ON redlock_locks");
  EXPECT_EQ(client.changed(d.insert, row("late")), 1);
}

// Of two clients that make the tables at the same time, PostgreSQL tells one that a row, the table or its
// type exists already.
TEST_F(PostgresqlFaults, TablesMadeAtTheSameTimeAreAConflict) {
  SqlClient client(url_of(*server_));
  ASSERT_TRUE(client.connect());
  for (const std::string state : {"23505", "42P07", "42710"}) {
    const sql::Statement fails{"DO $$ BEGIN RAISE SQLSTATE '" + state + "'; END $$"};
    EXPECT_EQ(client.run(fails).end, End::conflict) << state;
  }
}

TEST_F(PostgresqlFaults, RowThatSomebodyKeepsLockedIsAConflict) {
  const sql::Statement shorter{"SET lock_timeout = 50"};
  SqlClient client(url_of(*server_));
  ASSERT_TRUE(client.connect());
  client.rows(d.insert, row("locked"));
  client.rows(shorter);
  std::jthread other(
      [] { (void)server_->run("BEGIN; UPDATE redlock_locks SET used = 0; SELECT pg_sleep(3600)"); });
  while (server_->run("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") != "1\n") {
  }
  auto changed = row("locked");
  const std::int64_t version = std::stoll(client.rows(d.read, {changed.front()}).at(0).at(6).value());
  changed.insert(changed.begin() + 1, version);
  EXPECT_EQ(client.run(d.write, changed).end, End::conflict);
  EXPECT_EQ(client.rows(d.facts).size(), 1U);
  (void)server_->run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
}

TEST_F(PostgresqlFaults, KilledServerLeavesUnknownOutcomesAndKeepsCommits) {
  auto client = std::make_unique<SqlClient>(url_of(*server_));
  ASSERT_TRUE(client->connect());
  const auto history = client->rows(d.facts).at(0).at(2);
  ASSERT_EQ(client->changed(d.insert, row("kept")), 1);
  std::vector<End> ends;
  server_->hang();
  for (int i = 0; i < 5; ++i)
    client->connection().execute(d.insert, row("open" + std::to_string(i)), [&](const sql::Outcome& outcome) {
      EXPECT_FALSE(client->ended());
      ends.push_back(outcome.end);
    });
  server_->kill();
  EXPECT_TRUE(client->loop().run_until([&] { return client->ended().has_value(); }));
  EXPECT_EQ(ends, std::vector<End>(5, End::unknown));
  client.reset();

  server_->start();
  SqlClient again(url_of(*server_));
  ASSERT_TRUE(again.connect());
  EXPECT_EQ(again.changed(d.insert, row("kept")), 0);
  EXPECT_EQ(again.rows(d.facts).at(0).at(2), history);
}

// A server without fsync may have lost commits.
TEST_F(PostgresqlFaults, EachStartWithoutFsyncIsAnotherServer) {
  const auto server = [] {
    SqlClient client(url_of(*server_));
    EXPECT_TRUE(client.connect());
    return client.rows(d.facts).at(0).at(1);
  };
  const auto before = server();
  EXPECT_EQ(server(), before);
  server_->kill();
  server_->start();
  EXPECT_NE(server(), before);
}

TEST_F(PostgresqlFaults, ServerSaysWhyItEndsTheConnection) {
  SqlClient client(url_of(*server_));
  ASSERT_TRUE(client.connect());
  (void)server_->run(
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'redlock'");
  EXPECT_TRUE(client.loop().run_until([&] { return client.ended().has_value(); }));
  EXPECT_EQ(client.ended()->second, "terminating connection due to administrator command");
}

}  // namespace
}  // namespace redlock::test
