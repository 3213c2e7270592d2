#include "cli/system/standard_error.h"

#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <climits>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string_view>
#include <utility>

#include "lock/os/thread.h"

namespace redlock::cli {

namespace {

// Enough for about 70 lines a second during one minute.
constexpr std::size_t kMaxWaiting = 4096;
// flush() waits its two seconds in short steps. So if this process is stopped, as by ^Z, the whole pause
// counts as only one step.
constexpr int kSteps = 20;
constexpr std::chrono::milliseconds kStep{100};

bool takes_text(int limit_ms) {
  pollfd event{STDERR_FILENO, POLLOUT, 0};
  return ::poll(&event, 1, limit_ms) > 0;
}

// Ignores errors: there is no place to report them.
void write_whole(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
    if (written < 0 && errno != EINTR && (errno != EAGAIN || !takes_text(-1))) return;
  }
}

class Writer {
 public:
  void add(std::string text) {
    const std::lock_guard lock(mutex_);
    started_ = started_ || os::start_thread("redlock-stderr", [this] { run(); });
    if (!started_) {
      // Without a thread, write directly. After a successful poll(), up to PIPE_BUF bytes do not block.
      if (takes_text(0)) write_whole(std::string_view(text).substr(0, PIPE_BUF));
      return;
    }
    if (waiting_.size() == kMaxWaiting) waiting_.pop_front();
    waiting_.push_back(std::move(text));
    changed_.notify_all();
  }

  void flush() {
    std::unique_lock lock(mutex_);
    while ((writes_ || !waiting_.empty()) && still_for_ < kSteps)
      if (changed_.wait_for(lock, kStep) == std::cv_status::timeout) ++still_for_;
  }

 private:
  void run() {
    std::unique_lock lock(mutex_);
    for (;;) {
      changed_.wait(lock, [this] { return !waiting_.empty(); });
      const std::string text = std::move(waiting_.front());
      waiting_.pop_front();
      writes_ = true;
      lock.unlock();
      write_whole(text);
      lock.lock();
      writes_ = false;
      still_for_ = 0;
      changed_.notify_all();
    }
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::string> waiting_;
  bool started_ = false;
  bool writes_ = false;
  int still_for_ = 0;  // steps that somebody has waited since the last text was written
};

Writer& writer() {
  static auto* const one = new Writer;  // never destroyed, since its thread never ends
  return *one;
}

}  // namespace

void queue_error(std::string text) {
  writer().add(std::move(text));
}

void flush_errors() {
  writer().flush();
}

void write_error(std::string text) {
  queue_error(std::move(text));
  flush_errors();
}

}  // namespace redlock::cli
