// Tests who gives way when many clients change one row of a slow database.
#include "sql/table/lock_table.h"

#include <gtest/gtest.h>

#include <array>
#include <bit>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "record/record_text.h"

namespace redlock::sql {
namespace {

constexpr Token kRowOwner{1, 1};

std::string queue_of_one() {
  record::LockRecord record;
  record.queue.emplace().expires = core::Millis{9000};
  record.queue->entries[core::Waiter{4}] = {
      .arrival = 5, .token = {3, 3}, .life = core::Millis{3000}, .expires = core::Millis{5000}};
  return record::more_text(record);
}

// Somebody waits for the lock. Other waiters come before the first three writes that need the row's version, and each
// of these writes takes long.
class ContestedRow final : public Connection {
 public:
  // Returns how many writes the request has tried.
  int writes_of(const core::Request& request) {
    LockTable table(Driver{.dialect = &dialect_});
    bool is_answered = false;
    table.execute(*this, request, "lock:a", [&](const Answer& /*answer*/) { is_answered = true; });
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

// Another process with this token may have extended the lock meanwhile, without changing an end that is far away.
TEST(LockTable, ShorteningNeedsTheLatestVersion) {
  ContestedRow row;
  EXPECT_EQ(row.writes_of(core::KeepRequest{.token = kRowOwner, .life = core::Millis{100}}), 4);
}

// Otherwise such a driver would, for instance, release a lock that it is asked to extend.
TEST(Dialect, HasTheStatementsWhereAReleasedDriverHasThem) {
  const Dialect d;
  const std::array in_order{&d.facts,   &d.read,   &d.insert, &d.write,  &d.acquire, &d.extend,
                            &d.release, &d.remark, &d.settle, &d.ready,  &d.settled, &d.note,
                            &d.prolong, &d.forget, &d.notes,  &d.unused, &d.list,    &d.about};
  std::uintptr_t place = std::bit_cast<std::uintptr_t>(&d) + sizeof(decltype(d.create));
  for (const Statement* statement : in_order) {
    EXPECT_EQ(std::bit_cast<std::uintptr_t>(statement), place);
    place += sizeof(Statement);
  }
}

}  // namespace
}  // namespace redlock::sql
