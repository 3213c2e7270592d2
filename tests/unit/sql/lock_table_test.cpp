// Tests who gives way when many clients change one row of a slow database.
#include "sql/table/lock_table.h"

#include <gtest/gtest.h>

#include <chrono>
#include <deque>
#include <functional>
#include <thread>
#include <utility>

namespace redlock::sql {
namespace {

constexpr Token kRowOwner{1, 1};

// Somebody waits for the lock. Other clients come before the first three writes, and each write takes long.
class ContestedRow final : public Connection {
 public:
  // Returns how many writes the request has tried.
  int writes_of(const core::Request& request) {
    LockTable table(dialect_);
    bool is_answered = false;
    table.execute(*this, request, "lock:a", [&](const Answer& /*answer*/) { is_answered = true; });
    for (; !statements_.empty(); statements_.pop_front())
      statements_.front().second(outcome_of(statements_.front().first));
    EXPECT_TRUE(is_answered);
    return std::exchange(writes_, 0);
  }

  void execute(const Statement& statement, Parameters /*parameters*/, Done done) override {
    statements_.emplace_back(&statement, std::move(done));
  }
  bool listen(std::string_view /*channel*/, Done /*done*/) override { return false; }
  void close(std::function<void()> /*closed*/) override {}

 private:
  Outcome outcome_of(const Statement* statement) {
    Outcome outcome{Outcome::End::done};
    if (statement == &dialect_.read)
      outcome.rows = {
          {"1000000", "server", "", "1", {}, {}, "7", kRowOwner.to_string(), "2000", "0", "1\nqueue 9000\n"}};
    if (statement == &dialect_.write) {
      std::this_thread::sleep_for(std::chrono::milliseconds(101));
      outcome.changed = ++writes_ > 3 ? 1 : 0;
    }
    return outcome;
  }

  Dialect dialect_;
  std::deque<std::pair<const Statement*, Done>> statements_;
  int writes_ = 0;
};

TEST(LockTable, WaitersGiveWayToTheHolderOnASlowServer) {
  ContestedRow row;
  core::EnterRequest heartbeat{
      .token = {2, 2}, .ttl = core::Millis{3000}, .waiter = core::Waiter{5}, .stay = core::Millis{4000}};
  EXPECT_EQ(row.writes_of(heartbeat), 1);
  heartbeat.token = kRowOwner;  // the lock was handed to it
  EXPECT_EQ(row.writes_of(heartbeat), 4);
  EXPECT_EQ(row.writes_of(core::RemoveRequest{.token = kRowOwner}), 4);
}

}  // namespace
}  // namespace redlock::sql
