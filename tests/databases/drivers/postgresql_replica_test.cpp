// Tests what the facts say about a replica before and after its promotion, and that a commit which did not
// reach a synchronous replica is not reported as done.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>

#include "databases/sql/table/row.h"
#include "tests/databases/drivers/postgresql_client.h"

namespace redlock::test {
namespace {

TEST(PostgresqlReplica, PromotionChangesTheHistory) {
  const Postgres primary;
  SqlClient old(url_of(primary));
  ASSERT_TRUE(old.connect());
  for (const auto& statement : d.create) old.rows(statement);
  const Postgres replica(Postgres::ReplicaOf{primary});
  SqlClient client(url_of(replica));
  ASSERT_TRUE(client.connect());

  const auto before = client.rows(d.facts).at(0);
  const auto primary_before = old.rows(d.facts).at(0);
  EXPECT_EQ(before.at(3), "0");
  EXPECT_EQ(before.at(2), primary_before.at(2));
  sql::Parameters row = {sql::Bytes{"a"}, "t", std::int64_t{0}, std::int64_t{0}, nullptr, nullptr, nullptr};
  EXPECT_EQ(client.run(d.insert, row).cause, Cause::read_only);

  ASSERT_EQ(replica.run("SELECT pg_promote()"), "t\n");
  const auto promoted = client.rows(d.facts).at(0);
  EXPECT_NE(promoted.at(1), before.at(1)) << "on the connection from before";
  EXPECT_TRUE(promoted.back().has_value()) << "that connection is refused";
  SqlClient next(url_of(replica));
  ASSERT_TRUE(next.connect());
  const auto after = next.rows(d.facts).at(0);
  EXPECT_EQ(after.at(3), "1");
  EXPECT_NE(after.at(2), before.at(2));
  row.back() = sql::source_of(primary_before);
  EXPECT_EQ(next.changed(d.insert, row), 0) << "a pooler may switch servers between a read and its write";
  row.back() = sql::source_of(after);
  EXPECT_EQ(next.changed(d.insert, row), 1);
  EXPECT_EQ(old.rows(d.facts).at(0).at(2), primary_before.at(2)) << "the old primary lives on";
}

TEST(PostgresqlReplica, CancelledWaitForTheReplicaIsUnknown) {
  const Postgres server;
  SqlClient client(url_of(server));
  ASSERT_TRUE(client.connect());
  for (const auto& statement : d.create) client.rows(statement);
  (void)server.run(
      "ALTER SYSTEM SET synchronous_standby_names = 'nobody'; SELECT pg_reload_conf(), pg_sleep(0.5)");
  std::optional<sql::Outcome> result;
  client.connection().execute(
      d.insert, {sql::Bytes{"a"}, "t", std::int64_t{0}, std::int64_t{0}, nullptr, nullptr, nullptr},
      [&](sql::Outcome outcome) { result = std::move(outcome); });
  while (server.run("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") !=
         "t\n")
    uv_run(client.loop(), UV_RUN_NOWAIT);
  ASSERT_TRUE(client.loop().run_until([&] { return result.has_value(); }));
  EXPECT_EQ(result->end, End::unknown) << result->text;
  EXPECT_FALSE(client.ended());
}

TEST(PostgresqlReplica, OnlyHeartbeatsCommitWithoutTheReplica) {
  const Postgres server;
  SqlClient client(url_of(server));
  ASSERT_TRUE(client.connect());
  for (const auto& statement : d.create) client.rows(statement);
  (void)server.run("INSERT INTO redlock_locks VALUES ('a', 1, NULL, 0, 0, 'queue 5\nwaits 1\n', 0)");
  (void)server.run(
      "ALTER SYSTEM SET synchronous_standby_names = 'nobody'; SELECT pg_reload_conf(), pg_sleep(0.5)");
  const auto waits_for_replica = [&](const char* line, const char* new_line, std::int64_t versions) {
    std::optional<sql::Outcome> result;
    client.connection().execute(d.replace_waiter, {sql::Bytes{"a"}, line, new_line, "5", versions, nullptr},
                                [&](sql::Outcome outcome) { result = std::move(outcome); });
    while (!result) {
      (void)server.run("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
      uv_run(client.loop(), UV_RUN_NOWAIT);
    }
    EXPECT_EQ(result->changed, 1) << result->text;
    return result->end == End::unknown;
  };
  EXPECT_FALSE(waits_for_replica("waits 1\n", "waits 2\n", 0));
  EXPECT_TRUE(waits_for_replica("waits 2\n", "", 1)) << "a new version must be durable";
}

}  // namespace
}  // namespace redlock::test
