// Decides which thread runs the event loop of a LockManager: the loop thread, which is the library's own, or
// a thread of the program that waits for a lock.
//
// If the loop thread always ran the loop, each call would wake two threads: first the loop thread, and later
// the caller. That takes longer than getting the lock. So while only one thread at a time calls the manager,
// the loop thread lends the loop. The caller then runs it until it has its answer.
//
// The loop thread sleeps meanwhile. It takes the loop back when others need it, or when nobody has called for
// a while. Callbacks of the program always run on the loop thread.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <vector>

#include "lock/api/blocking/command.h"

namespace redlock::detail {

class LoopTurns {
 public:
  // If nobody calls for this long, the loop thread takes the loop back. Until then, nobody reads from the
  // nodes.
  static constexpr std::chrono::milliseconds kPause{10};

  explicit LoopTurns(const CommandStack& commands) : commands_(commands) {}

  // ---- for callers
  // Whether the loop is lent, and nobody runs it or has recalled it.
  [[nodiscard]] bool is_free() const noexcept {
    return runner_.load(std::memory_order_relaxed) == Runner::nobody &&
           !recalled_.load(std::memory_order_relaxed);
  }
  // Returns true if the loop is free. The calling thread may then run it until give_back().
  bool try_take() noexcept;
  // Ends the caller's run; the loop stays free for the next caller. `rest` is the time until the loop's next
  // timer, at which the loop thread takes it back. It does so at once if `needed` is true, or if commands are
  // waiting.
  void give_back(bool needed, std::chrono::milliseconds rest) noexcept;
  // Any thread must call this after it has pushed a command. If nobody runs the loop, the loop thread
  // takes it back.
  void recall_if_idle() noexcept;

  // ---- for whichever thread runs the loop
  [[nodiscard]] bool on_own_thread() const noexcept {
    return runner_.load(std::memory_order_relaxed) == Runner::own_thread;
  }
  // Runs `work` on the loop thread. Called on another thread, this returns without waiting: `work` may need
  // something that the calling thread has locked.
  void run_on_own_thread(std::function<void()> work);

  // ---- for the loop thread, which has the loop at first
  // Lends the loop, and returns when the loop thread has it back. `rest` is as for give_back().
  void lend(std::chrono::milliseconds rest);

 private:
  using Clock = std::chrono::steady_clock;
  enum class Runner : int { own_thread, nobody, caller };

  bool take(Runner who) noexcept;
  void ring() noexcept;
  void run_tasks();
  void set_due(std::chrono::milliseconds rest) noexcept;

  const CommandStack& commands_;
  std::atomic<Runner> runner_{Runner::own_thread};
  std::atomic<bool> recalled_{false};       // whoever gives the loop back must wake the loop thread
  std::atomic<unsigned> turns_{0};          // how often callers have run the loop
  std::atomic<int> rings_{0};               // the loop thread sleeps until this changes
  std::atomic<Clock::time_point> due_{};    // when the loop's next timer is due
  std::atomic<Clock::time_point> awake_{};  // when the loop thread wakes if nobody wakes it
  std::mutex mutex_;                        // protects tasks_
  std::vector<std::function<void()>> tasks_;
};

}  // namespace redlock::detail
