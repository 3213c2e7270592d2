// Tests PostgreSQL's own locks, and what the driver does if the pooler pgbouncer is between.
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/databases/drivers/postgresql_client.h"
#include "tests/support/databases/pgbouncer.h"

namespace redlock::test {
namespace {

const sql::SessionDialect& s = postgresql::session_dialect();

const sql::Statement kCommitMode{"SELECT current_setting('synchronous_commit')"};

class PostgresqlSessions : public testing::Test {
 protected:
  static void SetUpTestSuite() { server_ = std::make_unique<Postgres>(); }
  static void TearDownTestSuite() { server_.reset(); }

  static NodeUrl url() {
    auto url = url_of(*server_);
    url.session_locks = true;
    return url;
  }
  static std::string first(SqlClient& client, const sql::Statement& statement,
                           sql::Parameters parameters = {}) {
    const auto rows = client.rows(statement, std::move(parameters));
    return rows.empty() ? "no row" : rows.at(0).at(0).value_or("null");
  }

  static inline std::unique_ptr<Postgres> server_;
};

TEST_F(PostgresqlSessions, LockBelongsToTheConnection) {
  SqlClient one(url());
  SqlClient two(url());
  ASSERT_TRUE(one.connect() && two.connect());
  const sql::Bytes key{std::string("lock:\0'\xFF", 8)};
  EXPECT_EQ(first(one, s.take, {key}), "1");
  EXPECT_EQ(first(two, s.take, {key}), "0");
  EXPECT_EQ(first(two, s.wait, {key, std::int64_t{50}}), "0");
  EXPECT_EQ(first(two, s.give, {key}), "0");
  EXPECT_EQ(first(one, s.give, {key}), "1");
  EXPECT_EQ(first(two, s.take, {key}), "1");

  bool granted = false;
  one.connection().execute(s.wait, {key, std::int64_t{600000}}, [&](const sql::Outcome& outcome) {
    granted = outcome.end == End::done && outcome.rows.at(0).at(0) == "1";
  });
  while (server_->run("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted") != "1\n")
    uv_run(one.loop(), UV_RUN_NOWAIT);
  EXPECT_FALSE(granted);
  two.close();
  EXPECT_TRUE(one.loop().run_until([&] { return granted; }));
}

TEST_F(PostgresqlSessions, PeopleCanComputeTheNumberOfALock) {
  SqlClient client(url());
  ASSERT_TRUE(client.connect());
  EXPECT_EQ(first(client, s.take, {sql::Bytes{"lock:report"}}), "1");
  EXPECT_EQ(
      server_->run("SELECT pg_try_advisory_lock(('x' || left(md5('lock:report'), 16))::bit(64)::bigint)"),
      "f\n");
}

TEST_F(PostgresqlSessions, FactsNeedNoTable) {
  SqlClient client(url());
  ASSERT_TRUE(client.connect());
  const auto facts = client.rows(s.facts).at(0);
  ASSERT_EQ(facts.size(), 6U);
  EXPECT_EQ(facts[2], "00000001");
  EXPECT_EQ(facts[3], "1");
}

TEST_F(PostgresqlSessions, OnlyAHoldersNoteIsRemovedWithoutWaitingForTheDisk) {
  SqlClient client(url_of(*server_));
  ASSERT_TRUE(client.connect());
  for (const auto& statement : d.create) client.rows(statement);
  const auto commit_mode_of_removal = [&](const std::string& key) {
    client.rows(d.note, {key, "text", std::int64_t{60000}});
    return first(client, d.forget, {key});
  };
  const std::string token(32, 'a');
  EXPECT_EQ(commit_mode_of_removal("value1:" + token), "null");
  EXPECT_EQ(commit_mode_of_removal("counter1:1"), "null");
  EXPECT_EQ(commit_mode_of_removal(token), "off");
  EXPECT_NE(first(client, kCommitMode), "off") << "the next grant must be durable";
}

TEST_F(PostgresqlSessions, PoolerIsNoticedAndStatementsWork) {
  SqlClient direct(url_of(*server_));
  ASSERT_TRUE(direct.connect());
  EXPECT_FALSE(direct.connection().is_pooled());
  for (const auto& statement : d.create) direct.rows(statement);
  (void)server_->run("ALTER DATABASE postgres SET synchronous_commit = off");

  const Pgbouncer pooler(*server_);
  auto url = url_of(*server_);
  url.port = pooler.port();
  std::array<std::unique_ptr<SqlClient>, 3> clients;
  for (auto& client : clients) {
    for (bool connected = false; !connected;) {  // the pooler needs a moment to start
      client = std::make_unique<SqlClient>(url);
      connected = client->connect();
    }
    EXPECT_TRUE(client->connection().is_pooled());
    EXPECT_FALSE(client->listen("channel"));
  }
  EXPECT_EQ(first(*clients[0], kCommitMode), "local");
  EXPECT_EQ(clients[0]->rows(d.facts).at(0).at(1), direct.rows(d.facts).at(0).at(1));

  // Many statements at once, and in turn on the pooler's sessions.
  int granted = 0;
  int ended = 0;
  constexpr int kRounds = 20;
  for (int round = 0; round < kRounds; ++round)
    for (auto& client : clients)
      client->connection().execute(
          d.acquire,
          {sql::Bytes{std::to_string(round)}, "t", std::int64_t{60000}, std::int64_t{0}, std::int64_t{0}},
          [&](const sql::Outcome& outcome) {
            EXPECT_EQ(outcome.end, End::done) << outcome.text;
            granted += static_cast<int>(outcome.rows.size());
            ++ended;
          });
  while (ended < 3 * kRounds)
    for (auto& client : clients) uv_run(client->loop(), UV_RUN_NOWAIT);
  EXPECT_EQ(granted, kRounds);
}

}  // namespace
}  // namespace redlock::test
