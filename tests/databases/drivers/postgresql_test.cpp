// Tests locks in a PostgreSQL table, with a real server.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tests/databases/drivers/dialect_contract.h"
#include "tests/databases/drivers/postgresql_client.h"

namespace redlock::test {
namespace {

constexpr std::int64_t kMinute = 60000;
constexpr std::size_t kFacts = 6;

sql::Bytes key(std::string bytes) {
  return {std::move(bytes)};
}

std::int64_t number(const sql::Cell& cell) {
  return cell ? std::stoll(*cell) : -1;
}

const Postgres& server() {
  static const Postgres server;
  return server;
}

const Backend& server_for_contract() {
  static const Backend backend{[](uv_loop_t* loop, sql::Connection::Events events) {
                                 return postgresql::connect(loop, url_of(server()), {}, std::move(events));
                               },
                               postgresql::dialect(),
                               true,
                               {{"CREATE TABLE restored (LIKE redlock_locks INCLUDING ALL)"},
                                {"INSERT INTO restored TABLE redlock_locks"},
                                {"DROP TABLE redlock_locks"},
                                {"ALTER TABLE restored RENAME TO redlock_locks"}}};
  return backend;
}
INSTANTIATE_TEST_SUITE_P(Postgresql, DialectContract, testing::Values(&server_for_contract));

class PostgresqlDialect : public testing::Test {
 protected:
  void SetUp() override {
    (void)server().run("DROP TABLE IF EXISTS redlock_locks, redlock_guard, redlock_notes");
    ASSERT_TRUE(client_.connect());
    for (const auto& statement : d.create) client_.rows(statement);
  }
  // The server's clock in ms, as the facts have it.
  std::int64_t now() { return number(client_.rows(d.facts).at(0).at(0)) / 1000; }
  // Columns of `read` after the facts: version, owner, expires, fence, more.
  sql::Row read(const std::string& name) {
    auto row = client_.rows(d.read, {key(name)}).at(0);
    row.erase(row.begin(), row.begin() + kFacts);
    return row;
  }

  SqlClient client_{url_of(server())};
};

TEST_F(PostgresqlDialect, FactsDescribeTheServer) {
  const auto facts = client_.rows(d.facts).at(0);
  ASSERT_EQ(facts.size(), kFacts + 1);
  const auto clock =
      std::stoll(server().run("SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint"));
  EXPECT_LE(number(facts[0]), clock);
  EXPECT_GT(number(facts[0]), clock - 60000000);
  const auto identifier = server().run("SELECT system_identifier FROM pg_control_system()");
  EXPECT_EQ(facts[1]->substr(0, identifier.size() - 1) + "\n", identifier);
  EXPECT_EQ(facts[2], "00000001");
  EXPECT_EQ(facts[3], "1");
  EXPECT_EQ(facts[4], std::nullopt);
  EXPECT_EQ(facts[5], std::nullopt);
}

// Such a table lacks the locks that were granted since the dump.
TEST_F(PostgresqlDialect, TableThatWasMadeAnewIsAnotherServer) {
  const auto before = client_.rows(d.facts).at(0).at(1);
  (void)server().run(
      "CREATE TABLE copy (LIKE redlock_locks INCLUDING ALL); DROP TABLE redlock_locks;"
      "ALTER TABLE copy RENAME TO redlock_locks");
  auto after = client_.run(d.facts);
  if (after.end == End::conflict) after = client_.run(d.facts);
  ASSERT_EQ(after.end, End::done) << after.text;
  EXPECT_NE(after.rows.at(0).at(1), before);
}

TEST_F(PostgresqlDialect, KeysMayBeAnyBytesAndTextsAnyUtf8) {
  std::string all;
  for (int byte = 0; byte < 256; ++byte) all += static_cast<char>(byte);
  std::string random;  // 2100 bytes that the server cannot compress
  for (std::uint32_t i = 0, x = 1; i < 2100; ++i)
    random += static_cast<char>((x = x * 1664525U + 1013904223U) >> 24U);
  const std::string text = "\x01'\"\\$1 \n\t \xC3\xA4 \xE2\x82\xAC \xF0\x9F\x94\x92";
  for (const auto& name : {all, random, std::string("'; --\\"), std::string("\0", 1), std::string()}) {
    EXPECT_EQ(client_.changed(d.insert,
                              {key(name), text, std::int64_t{1}, std::int64_t{2}, text, nullptr, nullptr}),
              1);
    const auto row = read(name);
    EXPECT_EQ(row[1], text);
    EXPECT_EQ(row[4], text);
  }
  const auto listed = client_.rows(d.list, {key(""), std::int64_t{10}});
  ASSERT_EQ(listed.size(), 4U);  // all but the empty name
  EXPECT_EQ(listed[0].at(0), std::string("\0", 1));
  EXPECT_EQ(listed[1].at(0), all);
}

TEST_F(PostgresqlDialect, MessagesAreSentOnlyWithAChange) {
  SqlClient waiter(url_of(server()));
  ASSERT_TRUE(waiter.connect());
  const std::string channel = "redlock:\"Wait'er\\ \xC3\xA4";
  ASSERT_TRUE(waiter.listen(channel));
  const auto messages = [](const std::string& payload) {
    return R"([["redlock:\"Wait'er\\ \u00e4", ")" + payload + R"("], [")" + std::string(64, 'x') +
           R"(", "lost"]])";
  };
  const auto insert = [&](const std::string& payload) {
    return client_.changed(
        d.insert, {key("a"), "t", std::int64_t{0}, std::int64_t{0}, nullptr, messages(payload), nullptr});
  };
  const auto write = [&](std::int64_t version, const std::string& payload) {
    return client_.changed(d.write, {key("a"), version, "t", std::int64_t{0}, std::int64_t{0}, nullptr,
                                     messages(payload), nullptr});
  };
  EXPECT_EQ(insert("one"), 1);
  EXPECT_EQ(insert("never"), 0);
  EXPECT_EQ(write(99, "never"), 0);
  EXPECT_EQ(write(number(read("a").at(0)), "two"), 1);
  waiter.loop().run_until([&] { return waiter.messages().size() >= 2; });
  EXPECT_EQ(waiter.messages(), (std::vector<std::string>{channel + ": one", channel + ": two"}));
  EXPECT_FALSE(waiter.listen(std::string(64, 'x')));
}

}  // namespace
}  // namespace redlock::test
