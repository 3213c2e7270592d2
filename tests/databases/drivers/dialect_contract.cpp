#include "tests/databases/drivers/dialect_contract.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <thread>
#include <utility>

namespace redlock::test {
namespace {

using sql::Bytes;
using End = sql::Outcome::End;

}  // namespace

DialectContract::DialectContract()
    : backend_(GetParam()()),
      dialect_(backend_.dialect),
      client_(std::make_unique<Client>(backend_.connect)) {
  for (const auto& statement : dialect_.create) run(statement);
}

void DialectContract::SetUp() {
  const std::string name = testing::UnitTest::GetInstance()->current_test_info()->name();
  if (name.starts_with("Queue") && dialect_.write_front.text.empty())
    GTEST_SKIP() << "SQLite writes whole rows";
  for (const char* simple : {"EachStatementGives", "FreeLockIsTaken", "Proposal", "Extension"})
    if (!backend_.has_simple_case && name.starts_with(simple))
      GTEST_SKIP() << "MySQL has no single statement that takes or extends a lock";
}

Bytes DialectContract::key(std::string_view name) {
  return {std::string(testing::UnitTest::GetInstance()->current_test_info()->name()) + "/" +
          std::string(name)};
}

sql::Outcome DialectContract::run(const sql::Statement& statement, sql::Parameters parameters) {
  auto outcome = client_->run(statement, std::move(parameters));
  EXPECT_EQ(outcome.end, End::done) << outcome.text << "\n" << statement.text;
  return outcome;
}

std::vector<sql::Cell> DialectContract::facts_and(const sql::Statement& statement, sql::Parameters parameters,
                                                  Facts& facts) {
  const auto outcome = run(statement, std::move(parameters));
  EXPECT_LE(outcome.rows.size(), 1U);
  if (outcome.rows.empty()) return {};
  const auto& row = outcome.rows.front();
  EXPECT_GE(row.size(), 6U);
  if (row.size() < 6) return {};
  facts.clock = number(row[0]);
  facts.server = row[1].value_or("");
  facts.history = row[2].value_or("");
  facts.writable = row[3] == "1";
  facts.mark = row[4];
  if (row[5]) facts.settles = number(row[5]);
  return {row.begin() + 6, row.end()};
}

DialectContract::Facts DialectContract::facts() {
  Facts facts;
  EXPECT_EQ(facts_and(dialect_.facts, {}, facts), sql::Row{std::nullopt}) << "no refusal";
  return facts;
}

DialectContract::Record DialectContract::read(const Bytes& key) {
  Facts facts;
  const auto columns = facts_and(dialect_.read, {key}, facts);
  EXPECT_GT(facts.clock, 0);
  EXPECT_EQ(columns.size(), 5U);
  if (columns.size() != 5) return {};
  return {columns[0], columns[1], columns[2], columns[3], columns[4]};
}

void DialectContract::store(const Bytes& key, const sql::Parameter& owner, std::int64_t expires,
                            std::int64_t fence, const sql::Parameter& more) {
  EXPECT_EQ(run(dialect_.insert, {key, owner, now() + expires, fence, more, "[]", nullptr}).changed, 1);
}

std::optional<std::int64_t> DialectContract::acquire(const Bytes& key, const std::string& token,
                                                     std::int64_t ttl, std::int64_t proposal,
                                                     std::int64_t slack) {
  Facts facts;
  const auto columns = facts_and(dialect_.acquire, {key, token, ttl, proposal, slack}, facts);
  if (columns.empty()) return {};
  EXPECT_GT(facts.clock, 0);
  EXPECT_EQ(columns.size(), 1U);
  return number(columns.front());
}

bool DialectContract::extend(const Bytes& key, const std::string& token, std::int64_t ttl,
                             std::int64_t wanted, std::int64_t ahead) {
  Facts facts;
  EXPECT_TRUE(facts_and(dialect_.extend, {key, token, ttl, wanted, ahead}, facts).empty());
  return facts.clock > 0;
}

bool DialectContract::release(const Bytes& key, const std::string& token) {
  return run(dialect_.release, {key, token}).changed == 1;
}

TEST_P(DialectContract, FactsDescribeTheNode) {
  const auto first = facts();
  const auto wall = std::chrono::duration_cast<std::chrono::microseconds>(
                        std::chrono::system_clock::now().time_since_epoch())
                        .count();
  EXPECT_LE(std::llabs(first.clock - wall), kMinute * 1000) << "microseconds since 1970, on the same machine";
  EXPECT_FALSE(first.server.empty());
  EXPECT_TRUE(first.writable);
  const auto second = facts();
  EXPECT_GE(second.clock, first.clock);

  Client other(backend_.connect);
  const auto seen = other.run(dialect_.facts);
  ASSERT_EQ(seen.rows.size(), 1U);
  EXPECT_EQ(seen.rows[0][1], first.server) << "all clients see the same data";
  EXPECT_EQ(seen.rows[0][2].value_or(""), first.history);
}

TEST_P(DialectContract, TablesAreMadeOnlyOnce) {
  store(key(), kAda, kMinute, 7, nullptr);
  const auto before = read(key());
  const auto server = facts().server;
  for (const auto& statement : dialect_.create) run(statement);
  EXPECT_EQ(read(key()), before);
  EXPECT_EQ(facts().server, server);
}

TEST_P(DialectContract, ReadWithoutARowHasOnlyFacts) {
  EXPECT_EQ(read(key()), Record{});
}

TEST_P(DialectContract, RowIsReadAsItWasWritten) {
  const auto expires = now() + kMinute;
  EXPECT_EQ(run(dialect_.insert, {key(), kAda, expires, std::int64_t{7}, kMore, "[]", nullptr}).changed, 1);
  const auto record = read(key());
  EXPECT_EQ(record.owner, kAda);
  EXPECT_EQ(record.expires, std::to_string(expires));
  EXPECT_EQ(record.fence, "7");
  EXPECT_EQ(record.more, kMore);

  EXPECT_EQ(run(dialect_.insert, {key(), kBob, expires, std::int64_t{8}, nullptr, "[]", nullptr}).changed, 0);
  EXPECT_EQ(read(key()), record) << "insert changes nothing if there is a row";
}

TEST_P(DialectContract, OnlyTheLatestVersionIsWritten) {
  store(key(), kAda, kMinute, 7, nullptr);
  const auto version = number(read(key()).version);
  const auto write = [&](std::int64_t of, const sql::Parameter& owner) {
    return run(dialect_.write, {key(), of, owner, std::int64_t{5}, std::int64_t{8}, kMore, "[]", nullptr})
        .changed;
  };
  EXPECT_EQ(write(version, nullptr), 1);
  const auto written = read(key());
  EXPECT_EQ(written, (Record{std::to_string(version + 1), {}, "5", "8", kMore}));
  EXPECT_EQ(write(version, kBob), 0) << "another client was faster";
  EXPECT_EQ(write(version + 2, kBob), 0);
  EXPECT_EQ(read(key()), written);
}

TEST_P(DialectContract, RenewalNeedsTheSameLockButNotTheSameQueue) {
  store(key(), kAda, kMinute, 7, nullptr);
  const auto version = number(read(key()).version), expires = number(read(key()).expires);
  const auto renew = [&](const std::string& owner, std::int64_t until, std::int64_t fence) {
    return run(dialect_.renew, {key(), owner, until, fence, expires + 5, std::int64_t{9}, nullptr}).changed;
  };
  ASSERT_EQ(
      run(dialect_.write, {key(), version, kAda, expires, std::int64_t{7}, kMore, "[]", nullptr}).changed, 1);
  EXPECT_EQ(renew(kBob, expires, 7), 0);
  EXPECT_EQ(renew(kAda, expires - 1, 7), 0);
  EXPECT_EQ(renew(kAda, expires, 6), 0);
  EXPECT_EQ(renew(kAda, expires, 7), 1);
  EXPECT_EQ(read(key()),
            (Record{std::to_string(version + 2), kAda, std::to_string(expires + 5), "9", kMore}));
}

// A slow client may have read the row before somebody deleted it for its age.
TEST_P(DialectContract, RowThatIsMadeAnewHasNoVersionOfTheOldOne) {
  const sql::Statement remove{"DELETE FROM redlock_locks WHERE name = $1"};
  store(key(), nullptr, 0, 0, nullptr);
  const auto first = number(read(key()).version);
  run(remove, {key()});
  store(key(), kAda, kMinute, 0, nullptr);
  const auto second = number(read(key()).version);
  EXPECT_GT(second, first);
  run(remove, {key()});
  if (acquire(key(), kAda, kMinute)) {
    EXPECT_GT(number(read(key()).version), second);
  }
}

TEST_P(DialectContract, OfRacingWritesWithANoteOneCounts) {
  store(key(), nullptr, 0, 0, nullptr);
  std::array<std::unique_ptr<Client>, 4> clients;
  for (auto& client : clients) client = std::make_unique<Client>(backend_.connect);
  for (int round = 0; round < 25; ++round) {
    const auto version = number(read(key()).version);
    std::atomic<int> written = 0;
    std::vector<std::jthread> threads;
    for (auto& client : clients)
      threads.emplace_back([&] {
        const auto outcome =
            client->run(dialect_.write_value, {key(), version, kAda, std::int64_t{5}, std::int64_t{0},
                                               nullptr, "value1:race", "text", kMinute, "[]", nullptr});
        EXPECT_NE(outcome.end, End::refused) << outcome.text;
        written += outcome.changed > 0 ? 1 : 0;
      });
    threads.clear();
    ASSERT_EQ(written, 1) << round;
  }
}

TEST_P(DialectContract, EachStatementGivesTheRowANewVersion) {
  std::vector<std::int64_t> versions;
  const auto note = [&] { versions.push_back(number(read(key()).version)); };
  acquire(key(), kAda, kMinute), note();
  extend(key(), kAda, 2 * kMinute), note();
  release(key(), kAda), note();
  acquire(key(), kBob, kMinute), note();
  EXPECT_EQ(std::adjacent_find(versions.begin(), versions.end(), std::greater_equal<>()), versions.end());
}

TEST_P(DialectContract, KeysAreArbitraryBytes) {
  std::string every;
  for (int byte = 0; byte < 256; ++byte) every += static_cast<char>(byte);
  const std::vector<std::string> ends = {
      "",  every, std::string(1, '\0'),   std::string(2, '\0'),        "a", "A", "a ", "\xc3\xa4",
      "'", "\\",  std::string(2000, 'x'), std::string(1999, 'x') + "y"};
  for (std::size_t i = 0; i < ends.size(); ++i) {
    const auto fence = static_cast<std::int64_t>(i) + 1;
    if (backend_.has_simple_case) {
      EXPECT_EQ(acquire(key(ends[i]), kAda, kMinute, fence, kDay * 1000 * 365 * 100), fence) << i;
    } else {
      store(key(ends[i]), kAda, kMinute, fence, nullptr);
    }
  }
  for (std::size_t i = 0; i < ends.size(); ++i)
    EXPECT_EQ(read(key(ends[i])).fence, std::to_string(i + 1)) << i;
}

TEST_P(DialectContract, FreeLockIsTaken) {
  const auto before = now();
  EXPECT_EQ(acquire(key(), kAda, kMinute), 0) << "the first time";
  const auto record = read(key());
  EXPECT_EQ(record.owner, kAda);
  EXPECT_GE(number(record.expires), before + kMinute);
  EXPECT_LE(number(record.expires), now() + kMinute);
  EXPECT_EQ(record.more, sql::Cell{});

  EXPECT_FALSE(acquire(key(), kBob, kMinute)) << "somebody has it";
  EXPECT_FALSE(acquire(key(), kAda, 2 * kMinute)) << "the same token may not extend it in this way";
  EXPECT_EQ(read(key()), record);
  EXPECT_TRUE(release(key(), kAda));
  EXPECT_EQ(acquire(key(), kBob, kMinute), 0) << "released";

  store(key("expired"), kAda, -5, 0, nullptr);
  EXPECT_EQ(acquire(key("expired"), kBob, kMinute), 0);
  EXPECT_EQ(read(key("expired")).owner, kBob);
  store(key("freed"), nullptr, kMinute, 3, nullptr);
  EXPECT_EQ(acquire(key("freed"), kBob, kMinute), 3) << "without a proposal the counter stays";
}

TEST_P(DialectContract, LockWithAQueueIsNotSimple) {
  store(key(), nullptr, -5, 3, kMore);
  store(key("held"), kAda, kMinute, 3, kMore);
  const auto free = read(key()), held = read(key("held"));
  EXPECT_FALSE(acquire(key(), kAda, kMinute));
  EXPECT_FALSE(release(key("held"), kAda)) << "somebody waits for it";
  EXPECT_EQ(read(key()), free);
  EXPECT_EQ(read(key("held")), held);
}

TEST_P(DialectContract, ProposalRaisesTheFencingCounterWithinLimits) {
  const std::int64_t slack = 1'000'000, far = 3'600'000'000;  // in us: a second, an hour
  const auto take = [&](std::int64_t proposal) {
    const auto counter = acquire(key(), kAda, kMinute, proposal, slack);
    EXPECT_EQ(read(key()).fence, std::to_string(counter.value_or(-1)));
    release(key(), kAda);
    return counter.value_or(-1);
  };
  auto clock = facts().clock;
  auto counter = take(clock - far);
  EXPECT_GE(counter, clock - slack);
  EXPECT_LE(counter, facts().clock - slack);

  const auto proposal = facts().clock;
  EXPECT_EQ(take(proposal), proposal);
  EXPECT_EQ(take(proposal), proposal + 1) << "the counter plus one is larger";

  clock = facts().clock;
  counter = take(clock + far);
  EXPECT_GE(counter, clock + slack);
  EXPECT_LE(counter, facts().clock + slack);
  EXPECT_EQ(take(1), counter + 1);
}

TEST_P(DialectContract, ExtensionNeverShortens) {
  EXPECT_FALSE(extend(key(), kAda, kMinute)) << "there is no such lock";
  acquire(key(), kAda, kMinute);
  const auto record = read(key());
  EXPECT_TRUE(extend(key(), kAda, 1000));
  EXPECT_EQ(read(key()).expires, record.expires);
  const auto before = now();
  EXPECT_TRUE(extend(key(), kAda, 5 * kMinute));
  EXPECT_GE(number(read(key()).expires), before + 5 * kMinute);
  EXPECT_LE(number(read(key()).expires), now() + 5 * kMinute);

  const auto extended = read(key());
  EXPECT_FALSE(extend(key(), kBob, 9 * kMinute)) << "another token has it";
  EXPECT_EQ(read(key()), extended);
  store(key("expired"), kAda, -5, 0, nullptr);
  EXPECT_FALSE(extend(key("expired"), kAda, kMinute)) << "the token had it";
}

// The client predicts the version and the expiry, so that it can release the lock without reading the row
// again.
TEST_P(DialectContract, ExtensionKeepsTheQueue) {
  store(key(), kAda, kMinute, 3, kMore);
  auto expected = read(key());
  EXPECT_FALSE(extend(key(), kBob, 2 * kMinute)) << "another token has it";
  Facts facts;
  facts_and(dialect_.extend, {key(), kAda, 2 * kMinute, std::int64_t{3}, kMinute}, facts);
  expected.version = std::to_string(number(expected.version) + 1);
  expected.expires = std::to_string(facts.clock / 1000 + 2 * kMinute);
  EXPECT_EQ(read(key()), expected);
}

TEST_P(DialectContract, ExtensionRaisesTheFencingCounter) {
  const std::int64_t ahead = 10'000'000;  // in us
  const auto clock = facts().clock;
  store(key(), kAda, kMinute, clock, nullptr);
  const auto counter_after = [&](std::int64_t wanted) {
    EXPECT_TRUE(extend(key(), kAda, kMinute, wanted, ahead));
    return number(read(key()).fence);
  };
  EXPECT_EQ(counter_after(0), clock);
  EXPECT_EQ(counter_after(clock - 5), clock) << "never lowered";
  EXPECT_EQ(counter_after(clock + 5), clock + 5);
  EXPECT_EQ(counter_after(clock + kMinute * 1000 * 60), clock + 5) << "too far ahead";
}

TEST_P(DialectContract, OnlyTheHolderFreesTheLock) {
  store(key(), kAda, kMinute, 1, nullptr);
  EXPECT_FALSE(release(key(), kBob));
  EXPECT_EQ(read(key()).owner, kAda);
  EXPECT_EQ(extend(key(), kAda, kMinute), backend_.has_simple_case);
  EXPECT_TRUE(release(key(), kAda));
  EXPECT_EQ(read(key()).owner, sql::Cell{});
  EXPECT_EQ(read(key()).fence, "1") << "the counter must never go back";
}

}  // namespace redlock::test
