// The part of the manager that only the thread that runs the loop may use (loop_turns.h). It executes the
// commands of other threads, and passes the results to them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "lock/api/blocking/loop_core.h"
#include "lock/net/engine.h"

namespace redlock::detail {

class LoopSide {
 public:
  LoopSide(std::unique_ptr<net::Engine> engine, LoopCore& manager);
  ~LoopSide();
  LoopSide(const LoopSide&) = delete;
  LoopSide& operator=(const LoopSide&) = delete;

  // Makes the loop watch for commands. Returns zero, or libuv's error number.
  int watch_commands();
  // The body of the loop thread. Runs the loop, or lends it to callers, until a shut_down command arrives and
  // the client has ended.
  void run();

  // ---- for a thread that has taken the loop. It has given the loop back when start_here() returns false, or
  // when one of the other two functions returns.
  // Executes the command and returns true, unless other calls or leases also need the loop.
  bool start_here(Command& command) noexcept;
  // Runs the loop until the call of start_here() is answered. Returns false if the loop thread will answer it
  // instead, because other calls or leases need the loop now, or because the answer takes long.
  bool answer_here() noexcept;
  // Sends the requests of start_here(). The loop thread handles the answers.
  void send_here() noexcept;

 private:
  friend struct QueuedAcquire;

  [[nodiscard]] bool closing() const { return leases_.is_closed(); }
  [[nodiscard]] bool has_non_blocking_work() const { return tickets_ > 0 || unread_ != nullptr; }
  [[nodiscard]] bool may_lend() const;
  [[nodiscard]] bool is_alone() const;
  void give_back();
  void on_commands();
  void execute(Command* oldest);
  void execute_one(Command& command);
  void acquire(ThreadCall& call, const std::shared_ptr<LeaseState>& lease);
  void submit(QueuedAcquire& call);
  [[nodiscard]] client::LeaseEvents events_for(const std::shared_ptr<LeaseState>& lease);
  void extend(ThreadCall& call, const std::shared_ptr<LeaseState>& lease);
  void release(ThreadCall* call, LeaseState& lease);
  void shut_down();

  void answer(ThreadCall& call);
  void before_callback();
  void fail(ThreadCall& call, Error error);

  std::unique_ptr<net::Engine> engine_;
  client::Client& client_;
  LoopCore& manager_;
  Wakeups& wakeups_ = manager_.wakeups_;  // of the threads that wait for answers
  LoopTurns& turns_ = manager_.turns_;
  const bool lends_;
  const std::vector<std::string> warnings_;
  LinkedList<ThreadCall> waiting_;  // calls that are not answered yet
  std::size_t tickets_ = 0;         // the same for non-blocking acquisitions
  Command* unread_ = nullptr;       // commands that were taken, but not executed yet
  HeldLeases leases_;
  // Calls in a row that overlapped no other, and came within kPause; at most kQuickCalls.
  int quick_calls_ = 0;
  std::uint64_t last_answer_ = 0;  // when the last call was answered, in ms of uv_now()

  // ---- set while a caller runs the loop
  const ThreadCall* here_ = nullptr;        // its call, until that is answered
  bool only_sends_ = false;                 // it does not wait for an answer
  const LeaseState* here_lease_ = nullptr;  // the lease that it asks for, or holds
};

}  // namespace redlock::detail
