// Tests the statements that a contended row needs, and who gives way if the database is slow.
#include "databases/sql/table/lock_table.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "databases/record/record_text.h"
#include "databases/sql/access/facts.h"

namespace redlock::sql {
namespace {

constexpr Token kRowOwner{1, 1};

std::string queue_of_one() {
  record::LockRecord record;
  record.queue.emplace().expires = core::Millis{9000};
  record.queue->entries[core::Waiter{4}] = {
      .arrival = 5, .token = {3, 3}, .ttl = core::Millis{3000}, .expires = core::Millis{5000}};
  return record::more_text(record);
}

// Somebody waits for the lock. Other waiters come before the first three writes that need the row's version,
// and each of these writes takes long.
class ContestedRow final : public Connection {
 public:
  // Returns how many writes the request has tried.
  int writes_of(const core::Request& request) {
    LockTable table(Driver{.dialect = &dialect_});
    bool is_answered = false;
    table.execute(*this, request, "lock:a", [&](const LockReply& /*answer*/) { is_answered = true; });
    for (; !statements_.empty(); statements_.pop_front())
      statements_.front().second(outcome_of(statements_.front().first));
    EXPECT_TRUE(is_answered);
    return std::exchange(writes_, 0);
  }

  // What the latest statement `renew` has made of the lock's end.
  [[nodiscard]] std::optional<std::int64_t> new_end() const { return new_end_; }

  void execute(const Statement& statement, Parameters parameters, Done done) override {
    if (&statement == &dialect_.renew) new_end_ = std::get<std::int64_t>(parameters.at(4));
    statements_.emplace_back(&statement, std::move(done));
  }
  bool listen(std::string_view /*channel*/, Done /*done*/) override { return false; }
  void close(std::function<void()> /*closed*/) override {}

 private:
  Outcome outcome_of(const Statement* statement) {
    Outcome outcome{Outcome::End::done};
    if (statement == &dialect_.read)
      outcome.rows = {
          {"1000000", "server", "", "1", {}, {}, "7", kRowOwner.to_string(), "2000", "0", queue_of_one()}};
    if (statement == &dialect_.write) {
      std::this_thread::sleep_for(std::chrono::milliseconds(101));
      outcome.changed = ++writes_ > 3 ? 1 : 0;
    }
    if (statement == &dialect_.renew) {
      ++writes_;
      outcome.changed = 1;
    }
    return outcome;
  }

  Dialect dialect_;
  std::deque<std::pair<const Statement*, Done>> statements_;
  int writes_ = 0;
  std::optional<std::int64_t> new_end_;
};

TEST(LockTable, WaitersGiveWayToTheHolderOnASlowServer) {
  ContestedRow row;
  const core::EnterRequest heartbeat{
      .token = {2, 2}, .ttl = core::Millis{3000}, .waiter = core::Waiter{5}, .stay = core::Millis{4000}};
  EXPECT_EQ(row.writes_of(heartbeat), 1);
  EXPECT_EQ(row.writes_of(core::RemoveRequest{.token = kRowOwner}), 4);
}

TEST(LockTable, WaitersCannotKeepTheHolderFromExtending) {
  ContestedRow row;
  EXPECT_EQ(row.writes_of(core::ExtendRequest{.token = kRowOwner, .ttl = core::Millis{3000}}), 1);
  EXPECT_EQ(row.new_end(), 4000);
  const core::EnterRequest heartbeat{
      .token = kRowOwner, .ttl = core::Millis{3000}, .waiter = core::Waiter{5}, .stay = core::Millis{4000}};
  EXPECT_EQ(row.writes_of(heartbeat), 1) << "the lock was handed to this waiter";
}

// Another process with this token may have extended the lock meanwhile, without changing an end that is far
// away.
TEST(LockTable, ShorteningNeedsTheLatestVersion) {
  ContestedRow row;
  EXPECT_EQ(row.writes_of(core::KeepRequest{.token = kRowOwner, .ttl = core::Millis{100}}), 4);
}

// A lock that was handed to kRowOwner, with fencing token 5. Another client waits, and nobody else writes.
class HandedOverRow final : public Connection {
 public:
  HandedOverRow() {
    dialect_.read = {"read"};
    dialect_.write = {"write"};
    dialect_.extend = {"extend"};
    dialect_.release = {"release"};
    dialect_.renew = {"renew"};
  }

  // Returns the statements with which the new holder checks the hand-over, extends the lock and releases it.
  std::vector<std::string> statements_of_a_turn(core::Fencing fencing) {
    const auto expect_granted = [](const LockReply& answer) {
      EXPECT_EQ(answer.reply.kind, core::ReplyKind::granted);
    };
    LockTable table(Driver{.dialect = &dialect_});
    table.expect_server(read_facts(facts_, {}, {})->server);
    table.read_hand_over(*this, "lock:a", {.token = kRowOwner}, expect_granted);
    table.execute(*this,
                  core::ExtendRequest{.token = kRowOwner, .ttl = core::Millis{3000}, .fencing = fencing},
                  "lock:a", expect_granted);
    table.execute(*this, core::RemoveRequest{.token = kRowOwner}, "lock:a", expect_granted);
    return executed_;
  }

  void execute(const Statement& statement, Parameters parameters, Done done) override {
    executed_.push_back(statement.text);
    Outcome outcome{Outcome::End::done};
    Row& row = outcome.rows.emplace_back(facts_);
    if (&statement == &dialect_.read)
      row.insert(row.end(), {std::to_string(version_), kRowOwner.to_string(), "2000", "5", queue_of_one()});
    const bool writes = &statement == &dialect_.write && std::get<std::int64_t>(parameters.at(1)) == version_;
    outcome.changed = writes || &statement == &dialect_.extend || &statement == &dialect_.renew ? 1 : 0;
    version_ += outcome.changed;
    done(std::move(outcome));
  }
  bool listen(std::string_view /*channel*/, Done /*done*/) override { return false; }
  void close(std::function<void()> /*closed*/) override {}

 private:
  Dialect dialect_;
  const Row facts_{"1000000", "server", "", "1", {}, {}};
  std::int64_t version_ = 7;
  std::vector<std::string> executed_;
};

TEST(LockTable, HandOverReadsTheRowOnlyOnce) {
  EXPECT_EQ(HandedOverRow().statements_of_a_turn(5), (std::vector<std::string>{"read", "extend", "write"}));
}

// Otherwise the release would write the old counter back.
TEST(LockTable, RaisedFencingCounterIsReadBeforeTheRelease) {
  EXPECT_EQ(HandedOverRow().statements_of_a_turn(6),
            (std::vector<std::string>{"read", "extend", "release", "read", "write"}));
}

}  // namespace
}  // namespace redlock::sql
