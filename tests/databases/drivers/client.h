// A connection to a database with a loop of its own. A test executes one statement after the other, and waits
// for each outcome.
#pragma once

#include <gtest/gtest.h>
#include <uv.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "databases/sql/driver/driver.h"

namespace redlock::test {

using Connect = std::function<std::unique_ptr<sql::Connection>(uv_loop_t*, sql::Connection::Events)>;

class Client {
 public:
  struct End {
    Cause cause;
    std::string text;
  };

  explicit Client(const Connect& connect) {
    uv_loop_init(&loop_);
    uv_timer_init(&loop_, &timer_);
    connection_ =
        connect(&loop_, {.ready = [this] { ready_ = true; },
                         .ended =
                             [this](Cause cause, std::string text) {
                               end_ = {cause, std::move(text)};
                             },
                         .notified =
                             [this](std::string_view channel, std::string_view payload) {
                               messages_.push_back(std::string(channel) + ": " + std::string(payload));
                             }});
    run_until([&] { return ready_ || end_; });
  }
  ~Client() {
    close();
    uv_close(reinterpret_cast<uv_handle_t*>(&timer_), nullptr);
    uv_run(&loop_, UV_RUN_DEFAULT);
    EXPECT_EQ(uv_loop_close(&loop_), 0) << "a handle was left open";
  }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  [[nodiscard]] bool ready() const { return ready_ && !end_; }
  [[nodiscard]] const std::optional<End>& end() const { return end_; }  // why the connection ended, if it did
  [[nodiscard]] const std::vector<std::string>& messages() const { return messages_; }  // "channel: payload"
  sql::Connection& connection() { return *connection_; }
  uv_loop_t* loop() { return &loop_; }

  // Executes the statement and waits for its outcome.
  sql::Outcome run(const sql::Statement& statement, sql::Parameters parameters = {}) {
    std::optional<sql::Outcome> found;
    if (!ready()) return {};
    connection_->execute(statement, std::move(parameters),
                         [&](sql::Outcome outcome) { found = std::move(outcome); });
    run_until([&] { return found.has_value(); });
    return found.value_or(sql::Outcome{});
  }
  void close() {
    if (connection_ == nullptr) return;
    bool closed = false;
    connection_->close([&] { closed = true; });
    EXPECT_FALSE(closed) << "called back from inside the call";
    run_until([&] { return closed; });
    connection_.reset();
  }
  // Runs the loop until the condition holds. The limit only ends a test that hangs.
  bool run_until(const std::function<bool()>& over, std::chrono::seconds limit = std::chrono::seconds(30)) {
    bool late = false;
    timer_.data = &late;
    uv_timer_start(
        &timer_, [](uv_timer_t* timer) { *static_cast<bool*>(timer->data) = true; },
        static_cast<std::uint64_t>(std::chrono::milliseconds(limit).count()), 0);
    while (!over() && !late) uv_run(&loop_, UV_RUN_ONCE);
    uv_timer_stop(&timer_);
    EXPECT_FALSE(late) << "the connection does not answer";
    return !late;
  }

 private:
  uv_loop_t loop_{};
  uv_timer_t timer_{};
  std::unique_ptr<sql::Connection> connection_;
  bool ready_ = false;
  std::optional<End> end_;
  std::vector<std::string> messages_;
};

}  // namespace redlock::test
