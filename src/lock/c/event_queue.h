// Carries events from the loop thread to the threads that wait in redlock_next_event().
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "redlock/c.h"
#include "redlock/result.h"

namespace redlock::c {

struct Event {
  redlock_event fields{};
  std::string text{};
};

class EventQueue {
 public:
  // Other events are never dropped, but each of them follows a call.
  static constexpr std::size_t kMaxLogLines = 1000;

  void push(Event event) {
    const std::lock_guard lock(mutex_);
    const bool is_log = event.fields.kind == REDLOCK_EVENT_LOG;
    if (is_closed_ || (is_log && log_lines_ == kMaxLogLines)) return;
    log_lines_ += is_log ? 1 : 0;
    events_.push_back(std::move(event));
    changed_.notify_one();  // under the mutex, since a blocking call destroys its queue once it has the event
  }

  expected<Event, redlock_status> pop(std::optional<std::chrono::milliseconds> timeout) {
    std::unique_lock lock(mutex_);
    const auto is_ready = [this] { return is_closed_ || !events_.empty(); };
    if (!timeout) {
      changed_.wait(lock, is_ready);
    } else if (!changed_.wait_for(lock, *timeout, is_ready)) {
      return unexpected<redlock_status>(REDLOCK_NO_EVENT);
    }
    if (is_closed_) return unexpected<redlock_status>(REDLOCK_CLOSED);
    Event event = std::move(events_.front());
    events_.pop_front();
    log_lines_ -= event.fields.kind == REDLOCK_EVENT_LOG ? 1 : 0;
    return event;
  }

  void close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
    changed_.notify_all();
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Event> events_;
  std::size_t log_lines_ = 0;
  bool is_closed_ = false;
};

}  // namespace redlock::c
