#include "databases/sqlite/worker.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <iterator>
#include <thread>
#include <utility>

#include "lock/os/thread.h"

namespace redlock::sqlite {
namespace {

// A little longer than the loop needs to react to an outcome.
constexpr std::chrono::microseconds kAwake{50};
// How many statements are executed before the loop learns their outcomes.
constexpr std::size_t kAtOnce = 32;
// The limit of abandoned threads for one file. Without it, each attempt to connect would leave one more
// thread stuck in a file system that hangs.
constexpr int kMaxHanging = 4;

std::atomic<int>& hanging_in(const std::string& path) {
  static std::array<std::atomic<int>, 251> counts{};
  return counts[std::hash<std::string>()(path) % counts.size()];
}

}  // namespace

bool several_processors() {
  static const bool several = std::thread::hardware_concurrency() > 1;
  return several;
}

Worker::Worker(const std::string& path, bool read_only, std::shared_ptr<os::Bell> bell)
    : bell_(std::move(bell)), hanging_(hanging_in(path)), database_(path, read_only) {}

std::shared_ptr<Worker> Worker::start(const std::string& path, bool read_only,
                                      std::shared_ptr<os::Bell> bell) {
  auto worker = std::make_shared<Worker>(path, read_only, std::move(bell));
  const bool hangs = worker->hanging_ >= kMaxHanging;
  if (hangs || !os::start_thread("redlock-sqlite", [worker] { worker->run(); }))
    worker->tell([&](News& news) {
      news.failure =
          Failure{Cause::not_connected, hangs ? "the file system is not responding" : os::kThreadLimit};
      news.closed = true;
    });
  return worker;
}

// ---- on the loop's thread

void Worker::add(Job job) {
  {
    const std::lock_guard lock(mutex_);
    waiting_.push_back(std::move(job));
    some_wait_ = true;
  }
  changed_.notify_one();
}

Worker::News Worker::take_news() {
  const std::lock_guard lock(mutex_);
  has_news_ = false;
  return std::exchange(news_, {});
}

void Worker::close() {
  const std::lock_guard lock(mutex_);
  database_.hurry();
  changed_.notify_one();
}

void Worker::abandon() {
  const std::lock_guard lock(mutex_);
  abandoned_ = !ended_;
  if (abandoned_) ++hanging_;
}

// ---- on its own thread

template <class Change>
void Worker::tell(Change&& change) {
  {
    const std::lock_guard lock(mutex_);
    change(news_);
    has_news_ = true;
  }
  // The loop first clears `loop_awake_`, and then reads `has_news_`. So one of the two threads notices the
  // other.
  if (!loop_awake_) bell_->ring();
}

void Worker::run() {
  auto failure = database_.open();
  if (!failure) tell([&](News& news) { news.opened = database_.identity(); });
  while (!failure && !database_.hurried()) {
    if (database_.needs_checkpoint()) database_.checkpoint();
    failure = execute(next_jobs());
  }
  if (failure) tell([&](News& news) { news.failure = std::move(failure); });
  database_.close();
  tell([&](News& news) {
    news.closed = ended_ = true;
    if (abandoned_) --hanging_;
  });
}

std::vector<Worker::Job> Worker::next_jobs() {
  const auto end = std::chrono::steady_clock::now() + kAwake;
  while (several_processors() && !some_wait_ && std::chrono::steady_clock::now() < end)
    std::this_thread::yield();
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return some_wait_ || database_.hurried(); });
  some_wait_ = false;
  return std::exchange(waiting_, {});
}

std::optional<Failure> Worker::execute(const std::vector<Job>& jobs) {
  for (std::size_t first = 0; first < jobs.size(); first += kAtOnce) {
    std::vector<sql::Outcome> outcomes;
    for (std::size_t i = first; i < std::min(first + kAtOnce, jobs.size()); ++i) {
      if (database_.hurried()) return std::nullopt;  // nobody waits for the outcomes any more
      outcomes.push_back(database_.execute(*jobs[i].statement, jobs[i].parameters));
    }
    if (auto failure = database_.check()) return failure;
    tell([&](News& news) { std::move(outcomes.begin(), outcomes.end(), std::back_inserter(news.outcomes)); });
  }
  return std::nullopt;
}

}  // namespace redlock::sqlite
