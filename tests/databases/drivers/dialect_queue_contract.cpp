// The statements that change single lines of a queue. Each test plans changes from the same row, as racing
// clients do.
#include <chrono>
#include <string>
#include <vector>

#include "databases/sql/table/row_update.h"
#include "tests/databases/drivers/dialect_contract.h"

namespace redlock::test {
namespace {

// Client n has the token {n, n}, and arrived at the time n.
core::EnterRequest enters(std::uint64_t n, std::uint32_t heartbeat = 1,
                          core::Sharing sharing = core::Sharing::exclusive) {
  return {.token = {n, n},
          .ttl = core::Millis{4000},
          .waiter = core::Waiter{900'000 + n},
          .heartbeat = core::Round{heartbeat},
          .stay = core::Millis{4000},
          .arrival = static_cast<core::Arrival>(n),
          .polls = true,
          .sharing = sharing};
}
core::RemoveRequest leaves(std::uint64_t n) {
  return {.token = {n, n}};
}

struct RacedRow {
  Client& client;
  const sql::Dialect& dialect;
  sql::Bytes key;
  core::Millis now{1'800'000'000'000};

  [[nodiscard]] sql::LockRow read() const {
    return sql::read_row(client.run(dialect.read, {key}).rows.at(0), now).value();
  }
  sql::RowUpdate plan(const core::Request& request) {
    ++now;
    const sql::LockRow before = read();
    record::LockRecord after = before.record;
    record::execute(after, request, now, {}, {.later = 0});
    return plan_update({.dialect = &dialect}, key.bytes, before, after, "[]");
  }
  [[nodiscard]] bool wins(const sql::RowUpdate& update) const {
    const auto outcome = client.run(*update.statement, update.parameters);
    EXPECT_EQ(outcome.end, sql::Outcome::End::done) << outcome.text;
    return outcome.changed == 1;
  }
  // Executes the requests one after the other.
  void serve(const std::vector<core::Request>& requests) {
    for (const auto& request : requests) EXPECT_TRUE(wins(plan(request)));
  }
  // Plans all requests first. Returns + for each one that is stored, and - for the others.
  std::string race(const std::vector<core::Request>& requests) {
    std::vector<sql::RowUpdate> updates;
    for (const auto& request : requests) updates.push_back(plan(request));
    std::string results;
    for (const auto& update : updates) results += wins(update) ? '+' : '-';
    return results;
  }
  // The owner, and the waiters in their order.
  [[nodiscard]] std::string clients() const {
    const record::LockRecord record = read().record;
    std::string text = std::to_string(record.key.value().owner.low) + ':';
    for (const auto& [arrival, waiter] : in_order(record.queue.value()))
      text += ' ' + std::to_string(arrival);
    return text;
  }
};

TEST_P(DialectContract, QueueChangesDoNotMakeEachOtherFail) {
  RacedRow row{*client_, dialect_, key()};
  row.serve({core::AcquireRequest{{1, 1}, core::Millis{kMinute}}});
  EXPECT_EQ(row.race({enters(2), enters(3), enters(5), enters(10)}), "++++");
  EXPECT_EQ(row.race({enters(2, 2), enters(4), enters(3, 2), leaves(5), leaves(1), enters(11)}), "++++++");
  EXPECT_EQ(row.clients(), "2: 3 4 10 11");
  EXPECT_EQ(row.read().record.queue->expires, row.now + std::chrono::seconds(10));
  const auto version = row.read().version;
  row.serve({enters(3, 3)});
  EXPECT_EQ(row.read().version, version) << "heartbeats must not starve agents";
}

TEST_P(DialectContract, QueueKeepsItsOrderAndCapacity) {
  RacedRow row{*client_, dialect_, key()};
  row.serve({enters(1)});
  EXPECT_EQ(row.race({enters(10), enters(9), enters(10)}), "+--");
  EXPECT_EQ(row.race({enters(8), enters(7), leaves(1)}), "+--");
  EXPECT_EQ(row.race({leaves(8), enters(7), enters(8, 2), leaves(1)}), "+---");
  EXPECT_EQ(row.clients(), "1: 10");
  for (std::uint64_t n = 2; n < record::kQueueEntries; ++n) row.serve({enters(10 + n)});
  EXPECT_EQ(row.race({enters(100), enters(101)}), "+-");
}

TEST_P(DialectContract, QueueIsNeitherOverlookedNorJoinedAfterARelease) {
  RacedRow row{*client_, dialect_, key()};
  row.serve({enters(1)});
  EXPECT_EQ(row.race({enters(2), leaves(1)}), "+-");
  EXPECT_EQ(row.race({leaves(1), leaves(1)}), "+-");
  EXPECT_EQ(row.race({leaves(2), enters(3)}), "+-");
}

TEST_P(DialectContract, QueueGetsNoLockThatWasExtendedMeanwhile) {
  for (const auto share : {core::Share::whole, core::Share::reader}) {
    const bool is_shared = share == core::Share::reader;
    RacedRow row{*client_, dialect_, key(is_shared ? "shared" : "exclusive")};
    row.serve({enters(1, 1, is_shared ? core::Sharing::readers : core::Sharing::exclusive), enters(2)});
    const auto extension =
        row.plan(core::ExtendRequest{.token = {1, 1}, .ttl = core::Millis{kMinute}, .share = share});
    row.serve({enters(3)});
    row.now += std::chrono::seconds(5);
    const auto take_over = row.plan(enters(2, 2));
    EXPECT_EQ(take_over.statement, &dialect_.write_front);
    EXPECT_TRUE(row.wins(extension));
    EXPECT_FALSE(row.wins(take_over));
  }
}

TEST_P(DialectContract, RowsReadBeforeARestoreAreNotWrittenAfterIt) {
  RacedRow row{*client_, dialect_, key()};
  const auto restore = [&] {
    for (const auto& statement : backend_.restore) run(statement);
  };
  const core::ExtendRequest extends{.token = {1, 1}, .ttl = core::Millis{kMinute}};
  // Each of these requests needs a different statement.
  for (const core::Request& request :
       std::vector<core::Request>{enters(1), extends, enters(2), enters(2, 2), leaves(1), leaves(2)}) {
    const auto stale = row.plan(request);
    restore();
    EXPECT_FALSE(row.wins(stale)) << stale.statement->text;
    row.serve({request});
  }
  const auto write_value = [&](const sql::LockRow& before) {
    return run(dialect_.write_value, {key(), before.version.value(), kAda, kDay, std::int64_t{0}, nullptr,
                                      "value1:restored", "text", kMinute, "[]", before.source})
        .changed;
  };
  const sql::LockRow stale = row.read();
  restore();
  EXPECT_EQ(write_value(stale), 0);
  EXPECT_GT(write_value(row.read()), 0);
}

}  // namespace
}  // namespace redlock::test
