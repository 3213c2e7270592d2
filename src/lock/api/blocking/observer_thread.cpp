#include "lock/api/blocking/observer_thread.h"

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>
#include <variant>

#include "lock/os/thread.h"

namespace redlock::detail {
namespace {

constexpr std::chrono::milliseconds kShutdownTimeout{200};

// The events that wait for the observer. The thread owns this, too, since it may outlive the manager.
class Events {
 public:
  explicit Events(std::shared_ptr<Observer> observer) : observer_(std::move(observer)) {}

  template <class Event>
  void add(const Event& event) {
    const std::lock_guard lock(mutex_);
    if (waiting_.size() >= kMaxWaitingEvents) {
      ++dropped_;
      return;
    }
    waiting_.emplace_back(event);
    if (waiting_.size() == 1) changed_.notify_all();
  }

  // Passes events on until the end. Runs on the observer's thread.
  void deliver() {
    std::unique_lock lock(mutex_);
    while (true) {
      changed_.wait(lock, [this] { return closed_ || !waiting_.empty(); });
      if (waiting_.empty() || given_up_) break;
      const auto events = std::exchange(waiting_, {});
      const std::uint64_t dropped = std::exchange(dropped_, 0);
      lock.unlock();
      for (const auto& event : events) {
        if (given_up()) break;
        pass_on(event);
      }
      if (dropped > 0) guarded([&] { observer_->on_dropped(dropped); });
      lock.lock();
    }
    finished_ = true;
    changed_.notify_all();
  }

  // Returns true if the observer got all events in time.
  bool close() {
    std::unique_lock lock(mutex_);
    closed_ = true;
    changed_.notify_all();
    given_up_ = !changed_.wait_for(lock, kShutdownTimeout, [this] { return finished_; });
    return !given_up_;
  }

 private:
  template <class Call>
  static void guarded(Call&& call) {
    try {
      call();
    } catch (...) {  // NOLINT(bugprone-empty-catch): it would end the process, and with it all locks
    }
  }
  void pass_on(const std::variant<LockEvent, NodeEvent>& event) {
    guarded([&] {
      if (const auto* lock = std::get_if<LockEvent>(&event))
        observer_->on_lock(*lock);
      else
        observer_->on_node(std::get<NodeEvent>(event));
    });
  }
  bool given_up() {
    const std::lock_guard lock(mutex_);
    return given_up_;
  }

  const std::shared_ptr<Observer> observer_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::variant<LockEvent, NodeEvent>> waiting_;
  std::uint64_t dropped_ = 0;
  bool closed_ = false;
  bool given_up_ = false;
  bool finished_ = false;
};

class ThreadedObserver final : public Observer {
 public:
  explicit ThreadedObserver(std::shared_ptr<Observer> observer)
      : logs_(observer->logs_locks()), events_(std::make_shared<Events>(std::move(observer))) {
    thread_ = std::thread([events = events_]() noexcept {
      os::name_thread("redlock-events");
      events->deliver();
    });
  }
  ~ThreadedObserver() override {
    if (events_->close()) {
      thread_.join();
    } else {
      thread_.detach();
    }
  }
  ThreadedObserver(const ThreadedObserver&) = delete;
  ThreadedObserver& operator=(const ThreadedObserver&) = delete;

  void on_lock(const LockEvent& event) override { events_->add(event); }
  void on_node(const NodeEvent& event) override { events_->add(event); }
  [[nodiscard]] bool logs_locks() const override { return logs_; }

 private:
  bool logs_;
  std::shared_ptr<Events> events_;
  std::thread thread_;
};

}  // namespace

std::shared_ptr<Observer> on_own_thread(std::shared_ptr<Observer> observer) {
  return std::make_shared<ThreadedObserver>(std::move(observer));
}

}  // namespace redlock::detail
