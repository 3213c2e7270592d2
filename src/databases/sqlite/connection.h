// A connection to an SQLite file, for a libuv loop. SQLite blocks, so a thread of this connection executes
// the statements (worker.h). The outcomes come back on the loop.
#pragma once

#include <uv.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "databases/sql/driver/driver.h"
#include "databases/sqlite/messages.h"
#include "databases/sqlite/worker.h"
#include "lock/os/bell.h"

namespace redlock::sqlite {

class Connection final : public sql::Connection {
 public:
  Connection(uv_loop_t* loop, const std::string& path, Events events, bool read_only = false);

  void execute(const sql::Statement& statement, sql::Parameters parameters, Done done) override;
  bool listen(std::string_view channel, Done done) override;
  void close(std::function<void()> closed) override;
  // Messages from clients in other containers do not arrive, although they may use the same file
  // (messages.h).
  [[nodiscard]] bool hears_all() const override { return false; }

 private:
  void deliver();
  void answer(sql::Outcome outcome);
  void end(const Failure& failure);
  void stay_awake();
  void while_awake();
  void close_handles();
  void on_handle_closed();

  uv_loop_t* loop_;
  Events events_;
  std::function<void()> closed_;
  bool closing_ = false;
  bool ended_ = false;        // the database cannot be used any more
  bool file_closed_ = false;  // by the worker
  std::string identity_;      // of the file
  std::deque<Done> unanswered_;
  std::vector<Done> listening_;  // the callbacks of listen(), until the loop calls them

  std::shared_ptr<os::Bell> bell_;
  std::shared_ptr<Worker> worker_;
  uv_idle_t awake_{};              // while this handle is active, the loop does not sleep
  std::uint64_t awake_until_ = 0;  // in ns, by uv_hrtime()
  uv_timer_t close_timer_{};       // limits the wait for the worker to close the file
  std::vector<std::unique_ptr<Inbox>> inboxes_;
  std::size_t open_handles_ = 3;
};

}  // namespace redlock::sqlite
