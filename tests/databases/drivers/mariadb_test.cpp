// Tests locks in a MariaDB table, and the locks of connections.
#include <gtest/gtest.h>

#include <string>
#include <thread>

#include "databases/mariadb/dialect.h"
#include "databases/mariadb/prepared.h"
#include "tests/databases/drivers/dialect_contract.h"
#include "tests/databases/drivers/mariadb_server.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

using End = sql::Outcome::End;
using sql::Bytes;

const Mariadb& server() {
  static const Mariadb one;
  return one;
}
const Backend& server_for_contract() {
  static const Backend backend = [] {
    EXPECT_EQ(server().run("GRANT ALL ON *.* TO tester@'127.0.0.1'"), "");
    // A new server_id is what a client sees when its proxy fails over.
    return Backend{to(url_of(server())),
                   mariadb::dialect(),
                   !Mariadb::is_mysql(),
                   {{"SET GLOBAL server_id = @@server_id + 1"}}};
  }();
  return backend;
}
INSTANTIATE_TEST_SUITE_P(Mariadb, DialectContract, testing::Values(&server_for_contract));

TEST(MariadbStatement, ParametersAreTranslatedOnlyOutsideOfQuotes) {
  const auto found =
      mariadb::translate("$2 $1 '$1 it''s \\' $1' \"$1\" `$1` $2$12 $", mariadb::Product::mariadb);
  EXPECT_EQ(found.text, "? ? '$1 it''s \\' $1' \"$1\" `$1` ?? $");
  EXPECT_EQ(found.parameters, (std::vector<std::size_t>{1, 0, 1, 11}));
}

TEST(MariadbStatement, EachProductGetsItsOwnParts) {
  const char* text = "a/*M! $1/*!80000 b*/*//*!80000 $2*/";
  EXPECT_EQ(mariadb::translate(text, mariadb::Product::mariadb).text, "a ?");
  EXPECT_EQ(mariadb::translate(text, mariadb::Product::mysql).parameters, std::vector<std::size_t>{1});
}

class MariadbTable : public testing::Test {
 protected:
  MariadbTable() {
    for (const auto& statement : dialect_.create) client_.run(statement);
  }
  static std::string run(const std::string& sql) { return server().run(sql); }

  const sql::Dialect& dialect_ = mariadb::dialect();
  Client client_{to(url_of(server()))};
};

TEST_F(MariadbTable, LongestKeyAndLongTextsAreKept) {
  const Bytes key{std::string(2100, '\xff')};
  const std::string more(100'000, 'x');
  EXPECT_EQ(
      client_.run(dialect_.insert, {key, nullptr, std::int64_t{1}, std::int64_t{0}, more, "[]", nullptr})
          .changed,
      1);
  EXPECT_EQ(client_.run(dialect_.read, {key}).rows.at(0).at(10), more);
  const Bytes longer{std::string(2101, 'x')};
  EXPECT_EQ(client_.run(dialect_.read, {longer}).rows.at(0).at(6), sql::Cell{});
  EXPECT_EQ(
      client_.run(dialect_.insert, {longer, "a", std::int64_t{9}, std::int64_t{0}, nullptr, "[]", nullptr})
          .end,
      End::refused)
      << "and not cut to the key of another lock";
}

TEST_F(MariadbTable, TextThatIsNotUtf8IsRefused) {
  EXPECT_EQ(client_.run(dialect_.note, {"token", "\xff", std::int64_t{1000}}).end, End::refused);
}

TEST_F(MariadbTable, DeletingAllRowsDeletesTheMark) {
  EXPECT_EQ(client_.run(dialect_.settle, {nullptr, "mark", std::int64_t{1}}).end, End::done);
  run("DELETE FROM redlock_locks");
  EXPECT_EQ(client_.run(dialect_.facts).rows.at(0).at(4), sql::Cell{});
  EXPECT_EQ(client_.run(dialect_.settle, {"mark", "new", std::int64_t{1}}).changed, 0);
  EXPECT_EQ(client_.run(dialect_.settle, {nullptr, "new", std::int64_t{1}}).changed, 1);
  EXPECT_EQ(client_.run(dialect_.facts).rows.at(0).at(4), "new");
}

// Another transaction has locked the row. The statement must not wait for it for long.
TEST_F(MariadbTable, WaitForARowEndsWithAConflict) {
  const sql::Parameters wanted{Bytes{"row"}, "token", std::int64_t{1}, std::int64_t{0},
                               nullptr,      "[]",    nullptr};
  EXPECT_EQ(client_.run(dialect_.insert, wanted).changed, 1);
  std::jthread other([] {
    run("BEGIN; UPDATE redlock_locks SET used = 0 WHERE name = 'row'; SELECT GET_LOCK('changed', 0); DO "
        "SLEEP(60)");
  });
  ASSERT_TRUE(eventually([] { return run("SELECT IS_USED_LOCK('changed') IS NOT NULL") == "1\n"; }));
  EXPECT_EQ(client_.run(dialect_.insert, wanted).end, End::conflict);
  run("KILL " + run("SELECT IS_USED_LOCK('changed')"));
}

TEST_F(MariadbTable, OneOfManyClientsGetsTheLock) {
  if (Mariadb::is_mysql()) GTEST_SKIP() << "MySQL has no single statement that takes a lock";
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 8; ++i) clients.push_back(std::make_unique<Client>(to(url_of(server()))));
  for (int round = 0; round < 20; ++round) {
    std::vector<sql::Outcome> outcomes(clients.size());
    {
      std::vector<std::jthread> threads;
      for (std::size_t i = 0; i < clients.size(); ++i)
        threads.emplace_back([&, i] {
          const Bytes key{"race" + std::to_string(round)};
          do {
            outcomes[i] = clients[i]->run(
                dialect_.acquire,
                {key, "token" + std::to_string(i), std::int64_t{60000}, std::int64_t{1}, std::int64_t{0}});
          } while (outcomes[i].end == End::conflict);
        });
    }
    std::size_t holders = 0;
    for (const auto& outcome : outcomes) {
      EXPECT_EQ(outcome.end, End::done) << outcome.text;
      holders += outcome.rows.size();
    }
    EXPECT_EQ(holders, 1U);
    EXPECT_EQ(run("SELECT version DIV 1000 = used AND version = fence FROM redlock_locks WHERE name = 'race" +
                  std::to_string(round) + "'"),
              "1\n")
        << "a refused client changes nothing";
  }
}

TEST(MariadbWithoutTls, GetsNoCredentialsIfTlsIsRequired) {
  const Mariadb plain({Mariadb::is_mysql() ? "--tls-version=" : "--skip-ssl"});
  NodeUrl url = url_of(plain);
  url.parameters = {{"ssl-mode", "PREFERRED"}};
  EXPECT_TRUE(Client(to(url)).ready());
  url.tls = true;
  url.password = "wrong";  // the server would say so if it got a login
  TlsOptions unchecked;
  unchecked.verify = false;
  for (const TlsOptions& tls : {TlsOptions{}, unchecked}) {
    const Client client(to(url, tls));
    ASSERT_TRUE(client.end());
    EXPECT_EQ(client.end()->cause, Cause::tls) << client.end()->text;
  }
}

class MariadbSession : public testing::Test {
 protected:
  static NodeUrl url() {
    NodeUrl url = url_of(server());
    url.session_locks = true;
    return url;
  }
  static std::string first(Client& client, const sql::Statement& statement, sql::Parameters parameters = {}) {
    const auto outcome = client.run(statement, std::move(parameters));
    EXPECT_EQ(outcome.end, End::done) << outcome.text;
    return outcome.rows.empty() ? "none" : outcome.rows[0].at(0).value_or("NULL");
  }

  const sql::SessionDialect& dialect_ = mariadb::session_dialect();
  Client ada_{to(url())};
};

TEST_F(MariadbSession, LockBelongsToOneConnectionUntilItEnds) {
  const Bytes key{"lock:report"};
  Client bob(to(url()));
  EXPECT_EQ(first(ada_, dialect_.take, {key}), "1");
  EXPECT_EQ(first(ada_, dialect_.take, {key}), "0") << "it would have to be given back twice";
  EXPECT_EQ(first(bob, dialect_.take, {key}), "0");
  EXPECT_EQ(first(bob, dialect_.wait, {key, std::int64_t{10}}), "0");
  EXPECT_EQ(first(bob, dialect_.give, {key}), "0");
  EXPECT_EQ(server().run("SELECT IS_USED_LOCK('lock:report') IS NOT NULL"), "1\n") << "people can look it up";
  EXPECT_EQ(first(ada_, dialect_.give, {key}), "1");
  EXPECT_EQ(first(bob, dialect_.take, {key}), "1");
  bob.close();
  EXPECT_EQ(first(ada_, dialect_.wait, {key, std::int64_t{30000}}), "1");
}

TEST_F(MariadbSession, NamesThatTheServerWouldMixUpAreDifferentLocks) {
  const std::string longest(64, 'x');
  for (const char* name : {"a", "A", "\xc3\xa4", "a ", "a\n", "a%"}) {
    EXPECT_EQ(first(ada_, dialect_.take, {Bytes{name}}), "1") << name;
  }
  EXPECT_EQ(first(ada_, dialect_.take, {Bytes{std::string("a\0", 2)}}), "1");
  EXPECT_EQ(first(ada_, dialect_.take, {Bytes{longest}}), "1");
  EXPECT_EQ(first(ada_, dialect_.take, {Bytes{longest + "x"}}), "1");
  EXPECT_EQ(first(ada_, dialect_.take, {Bytes{longest + "y"}}), "1");
  EXPECT_EQ(server().run("SELECT IS_USED_LOCK(CONCAT('redlock:', SHA2('A', 224))) IS NOT NULL"), "1\n");
}

TEST_F(MariadbSession, FactsNeedNoTable) {
  const auto facts = ada_.run(dialect_.facts);
  ASSERT_EQ(facts.rows.size(), 1U);
  EXPECT_EQ(facts.rows[0].size(), 6U);
}

}  // namespace
}  // namespace redlock::test
