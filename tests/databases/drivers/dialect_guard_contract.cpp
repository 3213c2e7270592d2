// What each dialect must do for the guard, for notes about holders, and for administration.
#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "databases/sql/table/sweep.h"
#include "tests/databases/drivers/dialect_contract.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

using sql::Bytes;
using End = sql::Outcome::End;

}  // namespace

TEST_P(DialectContract, MarkIsReplacedOnlyIfItIsAsExpected) {
  const auto old = facts();
  const sql::Parameter expected = old.mark ? sql::Parameter(*old.mark) : sql::Parameter(nullptr);
  EXPECT_EQ(run(dialect_.settle, {expected, "first", std::int64_t{1000}}).changed, 1);
  EXPECT_EQ(facts().mark, "first");
  EXPECT_EQ(run(dialect_.remark, {"other", "second"}).changed, 0);
  EXPECT_EQ(facts().mark, "first");
  EXPECT_EQ(run(dialect_.remark, {"first", "second"}).changed, 1);
  EXPECT_EQ(facts().mark, "second");
}

TEST_P(DialectContract, NodeSettlesAtLeastThatLong) {
  const auto old = facts();
  const sql::Parameter expected = old.mark ? sql::Parameter(*old.mark) : sql::Parameter(nullptr);
  const auto before = now();
  EXPECT_EQ(run(dialect_.settle, {expected, "mark", kMinute}).changed, 1);
  const auto settles = facts().settles;
  ASSERT_TRUE(settles);
  EXPECT_GE(*settles, before + kMinute);
  EXPECT_EQ(run(dialect_.settle, {"mark", "mark 2", std::int64_t{1}}).changed, 1);
  EXPECT_EQ(facts().settles, settles) << "never shortened";
  EXPECT_EQ(run(dialect_.settle, {nullptr, "mark 3", 5 * kMinute}).changed, 0) << "there is a mark";
  EXPECT_EQ(run(dialect_.settle, {"mark", "mark 3", 5 * kMinute}).changed, 0) << "it is another one";
  EXPECT_EQ(facts().settles, settles);
  EXPECT_EQ(facts().mark, "mark 2");
}

TEST_P(DialectContract, OperatorEndsSettling) {
  const auto old = facts();
  const sql::Parameter expected = old.mark ? sql::Parameter(*old.mark) : sql::Parameter(nullptr);
  EXPECT_EQ(run(dialect_.settle, {expected, "mark", kMinute}).changed, 1);
  EXPECT_EQ(run(dialect_.ready, {nullptr, "ready"}).changed, 0) << "there is a mark";
  EXPECT_EQ(run(dialect_.ready, {"other", "ready"}).changed, 0);
  EXPECT_TRUE(facts().settles);
  EXPECT_EQ(run(dialect_.ready, {"mark", "ready"}).changed, 1);
  EXPECT_EQ(facts().settles, std::nullopt);
  EXPECT_EQ(facts().mark, "ready");
}

TEST_P(DialectContract, OnlyThePastTimeOfSettlingIsDeleted) {
  const auto old = facts();
  const sql::Parameter expected = old.mark ? sql::Parameter(*old.mark) : sql::Parameter(nullptr);
  EXPECT_EQ(run(dialect_.ready, {expected, "mark"}).changed, 1);
  EXPECT_EQ(run(dialect_.settle, {"mark", "mark", -kMinute}).changed, 1);
  EXPECT_TRUE(facts().settles);
  EXPECT_EQ(run(dialect_.settled).changed, 1);
  EXPECT_EQ(facts().settles, std::nullopt);
  EXPECT_EQ(run(dialect_.settle, {"mark", "mark", kMinute}).changed, 1);
  EXPECT_EQ(run(dialect_.settled).changed, 0);
  EXPECT_TRUE(facts().settles);
}

TEST_P(DialectContract, NotesLastAsLongAsTheyShould) {
  const auto token = key().bytes.substr(0, 32);
  const auto text = [&]() -> sql::Cell {
    const auto rows = run(dialect_.notes, {token}).rows;
    return rows.size() == 1 ? rows[0].at(0) : sql::Cell{};
  };
  run(dialect_.forget, {token});
  EXPECT_EQ(text(), sql::Cell{});
  run(dialect_.note, {token, kMore, kMinute});
  EXPECT_EQ(text(), kMore);
  run(dialect_.prolong, {token, 2 * kMinute});
  EXPECT_EQ(text(), kMore);
  run(dialect_.note, {token, "new", kMinute});
  EXPECT_EQ(text(), "new") << "a second note replaces the first one";
  run(dialect_.forget, {token});
  EXPECT_EQ(text(), sql::Cell{});
  run(dialect_.note, {token, "expired", std::int64_t{-5}});
  EXPECT_EQ(text(), sql::Cell{});
}

TEST_P(DialectContract, UnusedRowsAreDeletedAfterADay) {
  const sql::Statement pass_time{
      "UPDATE redlock_locks SET used = used - 90000000, expires = expires - $2 WHERE name = $1"};
  for (const auto* name : {"old", "held", "new"}) store(key(name), kAda, kMinute, 1, nullptr);
  run(pass_time, {key("old"), 2 * kDay});
  run(pass_time, {key("held"), std::int64_t{0}});
  const auto mark = facts().mark;
  run(dialect_.note, {"old note", "text", -2 * kDay});
  run(dialect_.note, {"new note", "text", kMinute});
  const sql::Statement age_notes{"UPDATE redlock_locks SET used = 0 WHERE name LIKE 'redlock:note:% note'"};
  if (dialect_.old_notes.page.text.empty()) run(age_notes);
  // Each page has two rows, so the place must be kept. The tables have less than 200.
  for (int page = 0; page < 100; ++page) {
    std::optional<sql::Swept> swept;
    sql::sweep(client_->connection(), dialect_, 2, [&](sql::Swept result) { swept = result; });
    client_->run_until([&] { return swept.has_value(); });
    ASSERT_NE(swept, sql::Swept::failed);
  }
  EXPECT_EQ(run(dialect_.forget, {"old note"}).changed, 0);
  EXPECT_EQ(run(dialect_.forget, {"new note"}).changed, 1);
  EXPECT_EQ(facts().mark, mark);
  EXPECT_EQ(read(key("old")), Record{});
  EXPECT_EQ(read(key("held")).owner, kAda) << "taken for more than a day";
  EXPECT_EQ(read(key("new")).owner, kAda);
}

TEST_P(DialectContract, ListHasLocksThatSomebodyHoldsOrWaitsFor) {
  const auto keys_after = [&](const Bytes& after, std::int64_t max) {
    std::vector<std::string> keys;
    for (const auto& row : run(dialect_.list, {after, max}).rows) keys.push_back(row.at(0).value_or("?"));
    return keys;
  };
  using Keys = std::vector<std::string>;
  store(key("d"), nullptr, kMinute, 1, kMore);
  store(key("a"), kAda, kMinute, 1, nullptr);
  store(key("b"), nullptr, 0, 1, nullptr);
  store(key("c"), kAda, -5, 1, nullptr);
  store(key("a\xff"), kAda, kMinute, 1, nullptr);
  EXPECT_EQ(keys_after(key(), 3), (Keys{key("a").bytes, key("a\xff").bytes, key("d").bytes}));
  EXPECT_EQ(keys_after(key(), 1), (Keys{key("a").bytes}));
  EXPECT_EQ(keys_after(key("a"), 1), (Keys{key("a\xff").bytes}));
}

TEST_P(DialectContract, ProductSaysItsNameAndVersion) {
  const auto rows = run(dialect_.about).rows;
  ASSERT_EQ(rows.size(), 1U);
  ASSERT_EQ(rows[0].size(), 2U);
  EXPECT_FALSE(rows[0][0].value_or("").empty());
  EXPECT_THAT(rows[0][1].value_or(""), HasSubstr("."));
}

}  // namespace redlock::test
