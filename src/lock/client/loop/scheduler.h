// Decides when the client's work runs:
//   - A user's call is only stored at first, and starts at the end of the loop iteration. So nothing is sent
//     from inside a call, and all requests of one iteration to the same node are sent in one write.
//   - A timer fires as soon as CLOCK_BOOTTIME or CLOCK_MONOTONIC_RAW has passed its deadline
//     (lock/core/base/time.h).
//   - Users' callbacks run last, when the client's own state is consistent again.
#pragma once

#include <optional>
#include <utility>

#include "lock/client/interface/host.h"
#include "lock/client/loop/task.h"
#include "lock/client/loop/timer_queue.h"
#include "lock/client/loop/work_list.h"
#include "lock/core/base/time.h"

namespace redlock::client {

class Scheduler {
 public:
  explicit Scheduler(Host& host) : host_(host) {}

  // Reads the clocks each time; the result is never cached.
  [[nodiscard]] core::Instant now() const { return host_.now(); }

  // Runs `call` at the end of this loop iteration.
  template <class Fn>
  void begin_later(Fn&& call) {
    calls_.add(std::forward<Fn>(call));
    wake_at_iteration_end();
  }
  void wake_at_iteration_end() { host_.wake_at_iteration_end(); }
  // Runs a user's callback once the client has handled the current event.
  template <class Fn>
  void call_back(Fn&& callback) {
    callbacks_.add(std::forward<Fn>(callback));
  }
  // The same for a callback that runs once. It may be empty, and is empty afterwards.
  template <class Callback, class... Results>
  void answer(Callback& callback, Results... results) {
    if (!callback) return;
    call_back([done = std::exchange(callback, nullptr), ... results = std::move(results)]() mutable {
      done(std::move(results)...);
    });
  }

  // Sets a timer, or clears it if `at` is empty. The host learns the new deadline at the end of the current
  // event. If no event is being handled, call arm() afterwards.
  void set_timer(TimerKey key, std::optional<core::Instant> at) {
    if (at) {
      timers_.set(key, *at);
    } else {
      timers_.clear(key);
    }
  }
  void clear_timer(TimerKey key) { timers_.clear(key); }
  // Asks the host to wake the client at the earliest deadline.
  void arm();

  // ---- only for Client, which calls these functions for the host's events
  void begin_calls() {
    calls_.work_off([](CallTask& call) { call(); });
  }
  // Clears timers that are due, and calls `fire(key, now)` for each. If many are, the host polls in between.
  template <class Fn>
  void fire_timers(Fn&& fire) {
    armed_.reset();
    const core::Instant now = host_.now();
    for (int fired = 0; fired < kMaxTimersPerWake; ++fired) {
      const auto due = timers_.due(now);
      if (!due) return;
      timers_.clear(*due);
      fire(*due, now);
    }
  }
  // Call this at the end of each event. It runs the callbacks, and then sets the next wake-up.
  void finish_event() {
    run_callbacks();
    arm();
  }
  void run_callbacks();
  // True if no call and no callback is waiting to run.
  [[nodiscard]] bool idle() const { return calls_.empty() && callbacks_.empty(); }

 private:
  static constexpr int kMaxTimersPerWake = 1024;
  // What each task can store, in bytes. Callbacks need more, because they contain the nodes' answers.
  // The standard libraries differ in the size of a std::function, and in its alignment.
  static constexpr std::size_t kLarger = sizeof(std::function<void()>) > 32 ? 48 : 0;
  using CallTask = Task<96 + kLarger>;
  using CallbackTask = Task<584 + kLarger>;

  Host& host_;
  WorkList<CallTask> calls_;
  WorkList<CallbackTask> callbacks_;
  bool running_callbacks_ = false;
  TimerQueue timers_;
  std::optional<core::Instant> armed_;  // the wake-up time that was last passed to the host
};

}  // namespace redlock::client
