// Runs background tasks a few at a time, so that the commands of clients never wait for thousands of repairs.
#pragma once

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace redlock::keeper {

class RepairBatch {
 public:
  using Done = std::function<void()>;
  using Task = std::function<void(Done)>;  // calls back exactly once, and never from inside the call

  [[nodiscard]] bool is_running() const { return running_ > 0; }

  // Calls `done` when all tasks have ended.
  void run(std::vector<Task> tasks, Done done) {
    tasks_ = std::move(tasks);
    done_ = std::move(done);
    start_more();
  }

 private:
  static constexpr std::size_t kMaxRunning = 32;

  void start_more() {
    for (; running_ < kMaxRunning && !tasks_.empty(); tasks_.pop_back()) {
      ++running_;
      tasks_.back()([this] {
        --running_;
        start_more();
      });
    }
    if (running_ == 0) std::exchange(done_, nullptr)();
  }

  std::vector<Task> tasks_;
  std::size_t running_ = 0;
  Done done_;
};

}  // namespace redlock::keeper
