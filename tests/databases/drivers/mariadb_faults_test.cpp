// Tests a connection to MariaDB while something is wrong with the server, the user, or the network.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>

#include "databases/mariadb/dialect.h"
#include "tests/databases/drivers/mariadb_server.h"
#include "tests/support/certificates.h"
#include "tests/support/five_masters.h"
#include "tests/support/mentions.h"
#include "tests/support/relay.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using End = sql::Outcome::End;
using sql::Bytes;

struct Certificates {
  TempDirectory directory;
  CertificateAuthority ours{"ours", directory / "ours.crt"};
  CertificateAuthority other{"other", directory / "other.crt"};
  KeyPair server = ours.issue(directory / "server", "DNS:db.example");
};

// A server that commits durably, and offers TLS.
class MariadbFaults : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    certificates_ = std::make_unique<Certificates>();
    server_ = std::make_unique<Mariadb>(std::vector<std::string>{
        "--innodb-flush-log-at-trx-commit=1", "--ssl-cert=" + certificates_->server.certificate_file,
        "--ssl-key=" + certificates_->server.key_file});
    Client client(to(url_of(*server_)));
    const auto facts = client.run(dialect().facts);
    EXPECT_EQ(facts.end, End::refused);
    EXPECT_TRUE(mentions(facts.text, {"'redlock init'"}));
    for (const auto& statement : dialect().create) EXPECT_EQ(client.run(statement).end, End::done);
  }
  static void TearDownTestSuite() {
    server_.reset();
    certificates_.reset();
  }

  static const sql::Dialect& dialect() { return mariadb::dialect(); }
  static sql::Outcome acquire(Client& client, const std::string& name) {
    return client.run(dialect().insert,
                      {Bytes{name}, "token", std::int64_t{1} << 50, std::int64_t{0}, nullptr, "[]", nullptr});
  }
  static void change(const std::string& sql) { EXPECT_EQ(server_->run(sql), ""); }
  // The text that identifies the data.
  static std::string data() {
    Client client(to(url_of(*server_)));
    return client.run(dialect().facts).rows.at(0).at(1).value_or("");
  }
  // Returns why the connection could not be made.
  static Client::End refusal(const NodeUrl& url, const TlsOptions& tls = {}) {
    const Client client(to(url, tls));
    return client.end().value_or(Client::End{Cause::none, "connected"});
  }

  static inline std::unique_ptr<Certificates> certificates_;
  static inline std::unique_ptr<Mariadb> server_;
};

TEST_F(MariadbFaults, RefusedCredentialsSayWhy) {
  NodeUrl url = url_of(*server_);
  url.password = "a wrong password";
  auto end = refusal(url);
  EXPECT_EQ(end.cause, Cause::authentication) << end.text;
  EXPECT_THAT(end.text, Not(HasSubstr(url.password)));
  url = url_of(*server_);
  url.database_name = "none";
  end = refusal(url);
  EXPECT_EQ(end.cause, Cause::permission) << end.text;
  url.user = "root";
  url.password.clear();
  url.host = server_->directory() + "/socket";
  end = refusal(url);
  EXPECT_EQ(end.cause, Cause::other);
  EXPECT_THAT(end.text, HasSubstr("none"));
  url = url_of(*server_);
  url.port = free_port();
  end = refusal(url);
  EXPECT_EQ(end.cause, Cause::not_connected) << end.text;
}

TEST_F(MariadbFaults, ConnectionThatBreaksDuringTheKeyExchangeIsNotDenied) {
  if (!Mariadb::is_mysql()) GTEST_SKIP() << "caching_sha2_password needs MySQL 8";
  change("FLUSH PRIVILEGES");  // empties the cache of passwords, so the next login needs the server's RSA key
  const auto bytes = [](int connection) {
    return std::optional(32 * static_cast<std::size_t>(connection + 1));
  };
  const Relay relay(server_->port(), {.cut_after = bytes});
  NodeUrl url = url_of(*server_);
  url.port = relay.port();
  for (auto end = refusal(url); end.cause != Cause::none; end = refusal(url))
    ASSERT_EQ(end.cause, Cause::disconnected) << "connection " << relay.accepted() << ": " << end.text;
  EXPECT_GT(relay.cuts(), 20) << "the key alone has 450 bytes";
}

TEST_F(MariadbFaults, UserWithoutPermissionCanLook) {
  change("CREATE USER reader@'127.0.0.1'; GRANT SELECT ON test.* TO reader@'127.0.0.1'");
  NodeUrl url = url_of(*server_);
  url.user = "reader";
  url.password.clear();
  Client client(to(url));
  EXPECT_EQ(client.run(dialect().facts).end, End::done);
  const auto outcome = acquire(client, "denied");
  EXPECT_EQ(outcome.end, End::refused);
  EXPECT_EQ(outcome.cause, Cause::permission) << outcome.text;
}

TEST_F(MariadbFaults, NothingIsWrittenOnAReplica) {
  change("CREATE USER strong@'127.0.0.1'; GRANT ALL ON *.* TO strong@'127.0.0.1'; SET GLOBAL read_only = 1");
  Client client(to(url_of(*server_)));
  EXPECT_EQ(client.run(dialect().facts).rows.at(0).at(3), "0");
  const auto outcome = acquire(client, "replica");
  EXPECT_EQ(outcome.end, End::refused);
  EXPECT_EQ(outcome.cause, Cause::read_only) << outcome.text;
  NodeUrl url = url_of(*server_);
  url.user = "strong";
  url.password.clear();
  Client strong(to(url));
  EXPECT_EQ(acquire(strong, "replica").rows.size(), 0U) << "this user could write";
  change("SET GLOBAL read_only = 0");
  EXPECT_EQ(server_->run("SELECT COUNT(*) FROM redlock_locks WHERE name = 'replica'"), "0\n");
  EXPECT_EQ(acquire(client, "replica").rows.size(), 1U);
}

TEST_F(MariadbFaults, CertificateIsCheckedAgainstTheName) {
  NodeUrl url = url_of(*server_);
  url.tls = true;
  TlsOptions tls;
  tls.ca_file = certificates_->ours.file();
  EXPECT_EQ(refusal(url, tls).cause, Cause::tls) << "the certificate is not for 127.0.0.1";
  tls.server_name = "db.example.";
  EXPECT_EQ(refusal(url, tls).cause, Cause::none) << "a certificate has no final dot";
  tls.server_name = "db.example";
  const auto end = refusal(url, tls);
  EXPECT_EQ(end.cause, Cause::none) << end.text;
  tls.ca_file.clear();
  url.parameters = {{"ssl-ca", certificates_->ours.file()}};
  EXPECT_EQ(refusal(url, tls).cause, Cause::none);
  url.parameters.clear();
  tls.ca_file = certificates_->other.file();
  EXPECT_EQ(refusal(url, tls).cause, Cause::tls);
  tls.ca_file.clear();
  EXPECT_EQ(refusal(url, tls).cause, Cause::tls) << "the system does not know this authority";
  tls.verify = false;
  Client client(to(url, tls));
  static const sql::Statement version{"SHOW STATUS LIKE 'Ssl_version'"};
  EXPECT_EQ(client.run(version).rows.at(0).at(1), "TLSv1.3");
}

TEST_F(MariadbFaults, KilledServerKeepsWhatItHasConfirmed) {
  const std::string before = data();
  Client client(to(url_of(*server_)));
  EXPECT_EQ(client.run(dialect().release, {Bytes{"other"}, "token"}).rows.size(), 0U);
  EXPECT_EQ(acquire(client, "released").rows.size(), 1U);
  EXPECT_EQ(acquire(client, "confirmed").rows.size(), 1U);
  server_->signal(SIGSTOP);
  std::vector<End> ends;
  for (int i = 0; i < 3; ++i)
    client.connection().execute(dialect().release, {Bytes{"released"}, "token"},
                                [&](const sql::Outcome& outcome) { ends.push_back(outcome.end); });
  uv_run(client.loop(), UV_RUN_NOWAIT);  // sends the first one, which the server may still execute
  server_->kill();
  client.run_until([&] { return client.end().has_value(); });
  EXPECT_EQ(ends, (std::vector<End>{End::unknown, End::refused, End::refused}));
  EXPECT_EQ(client.end()->cause, Cause::disconnected) << client.end()->text;
  server_->start();
  EXPECT_EQ(data(), before);
  EXPECT_EQ(server_->run("SELECT owner FROM redlock_locks WHERE name = 'confirmed'"), "token\n");
}

TEST_F(MariadbFaults, RestoredCopyIsOtherData) {
  change("DO SLEEP(1.1)");  // the server stores in whole seconds when a table was made
  const std::string before = data();
  server_->kill();
  const std::filesystem::path files = server_->directory() + "/data";
  const std::filesystem::path copy = server_->directory() + "/copy";
  std::filesystem::copy(files, copy, std::filesystem::copy_options::recursive);
  std::filesystem::remove(copy / "auto.cnf");  // MySQL's server_uuid, which programs for backups leave out
  std::filesystem::remove_all(files);
  std::filesystem::rename(copy, files);
  server_->start();
  const std::string restored = data();
  EXPECT_NE(restored, before);
  EXPECT_EQ(data(), restored) << "only the first connection renames a copy";
}

TEST_F(MariadbFaults, RestoredTableIsOtherDataOnOldConnections) {
  Client client(to(url_of(*server_)));
  const auto data_of = [&] { return client.run(dialect().facts).rows.at(0).at(1).value_or(""); };
  const std::string before = data_of();
  EXPECT_EQ(data_of(), before);
  // The server stores in whole seconds when a table was made.
  change(
      "DO SLEEP(1.1); CREATE TABLE restored LIKE redlock_locks; INSERT INTO restored SELECT * FROM "
      "redlock_locks;"
      "DROP TABLE redlock_locks; RENAME TABLE restored TO redlock_locks");
  EXPECT_NE(data_of(), before);
  EXPECT_NE(data(), before) << "and on new ones";
}

TEST_F(MariadbFaults, RestartIsOtherDataIfTheServerCanLoseCommits) {
  change("SET GLOBAL innodb_flush_log_at_trx_commit = 2");
  const std::string before = data();
  EXPECT_EQ(data(), before);
  change("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
  EXPECT_NE(data(), before);
}

TEST_F(MariadbFaults, NothingIsWrittenOnceDurabilityIsSwitchedOff) {
  Client client(to(url_of(*server_)));
  const auto durable = client.run(dialect().facts).rows.at(0);
  change("SET GLOBAL innodb_flush_log_at_trx_commit = 0");
  EXPECT_EQ(acquire(client, "volatile").changed, 0);
  const sql::Parameters simple{Bytes{"volatile"}, "token", std::int64_t{9000}, std::int64_t{0},
                               std::int64_t{0}};
  EXPECT_EQ(client.run(dialect().acquire, simple).rows.size(), 0U);
  EXPECT_NE(client.run(dialect().read, {Bytes{"volatile"}}).rows.at(0).at(1), durable.at(1));
  EXPECT_TRUE(client.run(dialect().facts).rows.at(0).back().has_value()) << "the connection is refused";
  change("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
  EXPECT_EQ(acquire(client, "volatile").changed, 1);
}

TEST_F(MariadbFaults, PreferredTlsIsUsed) {
  NodeUrl url = url_of(*server_);
  url.parameters = {{"ssl-mode", "PREFERRED"}};
  Client client(to(url));
  static const sql::Statement version{"SHOW STATUS LIKE 'Ssl_version'"};
  EXPECT_EQ(client.run(version).rows.at(0).at(1), "TLSv1.3");
}

// The server ends idle connections, for instance when it shuts down.
TEST_F(MariadbFaults, EndOfAnIdleConnectionIsNoticed) {
  Client client(to(url_of(*server_)));
  static const sql::Statement own_id{"SELECT CONNECTION_ID()"};
  const auto id = client.run(own_id).rows.at(0).at(0).value_or("");
  change("KILL " + id);
  client.run_until([&] { return client.end().has_value(); });
  EXPECT_EQ(client.end()->cause, Cause::disconnected);
}

// A port that accepts connections, on which nobody answers.
TEST_F(MariadbFaults, SilentServerDoesNotStopTheLoop) {
  const int silent = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  ASSERT_EQ(bind(silent, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(listen(silent, 5), 0);
  getsockname(silent, reinterpret_cast<sockaddr*>(&address), &size);
  NodeUrl url = url_of(*server_);
  url.port = ntohs(address.sin_port);

  uv_loop_t loop;
  uv_loop_init(&loop);
  int ticks = 0;
  uv_timer_t timer;
  uv_timer_init(&loop, &timer);
  timer.data = &ticks;
  uv_timer_start(
      &timer, [](uv_timer_t* one) { ++*static_cast<int*>(one->data); }, 1, 1);
  bool answered = false;
  const auto connection = to(url)(&loop, {.ready = [&] { answered = true; },
                                          .ended = [&](Cause, const std::string&) { answered = true; },
                                          .notified = {}});
  while (ticks < 50) uv_run(&loop, UV_RUN_ONCE);
  bool closed = false;
  connection->close([&] { closed = true; });
  while (!closed) uv_run(&loop, UV_RUN_ONCE);
  EXPECT_FALSE(answered);
  uv_close(reinterpret_cast<uv_handle_t*>(&timer), nullptr);
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
  close(silent);
}

// Closes a connection after 0, 1, 2 ... iterations of its loop, until it has executed two statements by then.
TEST_F(MariadbFaults, ConnectionCanBeClosedAtAnyMoment) {
  int executed = 0;
  for (int iterations = 0; executed < 2; ++iterations) {
    ASSERT_LT(iterations, 1000);
    executed = 0;
    uv_loop_t loop;
    uv_loop_init(&loop);
    std::unique_ptr<sql::Connection> connection;
    const auto ask = [&] {
      for (int i = 0; i < 2; ++i)
        connection->execute(dialect().facts, {}, [&](const sql::Outcome&) { ++executed; });
    };
    connection = to(url_of(*server_))(&loop, {.ready = ask, .ended = {}, .notified = {}});
    for (int i = 0; i < iterations && executed < 2; ++i) uv_run(&loop, UV_RUN_ONCE);
    const int before = executed;
    bool closed = false;
    connection->close([&] {
      closed = true;
      connection.reset();
    });
    EXPECT_FALSE(closed);
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_TRUE(closed);
    EXPECT_EQ(executed, before) << "after close() nothing is delivered";
    EXPECT_EQ(uv_loop_close(&loop), 0);
  }
}

TEST_F(MariadbFaults, SignalsOfTheProgramStayAsTheyAre) {
  const Client client(to(url_of(*server_)));
  struct sigaction now {};
  sigaction(SIGPIPE, nullptr, &now);
  EXPECT_EQ(now.sa_handler, SIG_DFL);
}

}  // namespace
}  // namespace redlock::test
