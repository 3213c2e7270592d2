// Measures the floor with a thread per worker: the lower bound for LockManager. A single thread runs the
// event loop with the connections. So, as with any blocking client that shares its connections, each call
// wakes the loop's thread and then the caller's. The callers are woken together, as LockManager does it.
#include <uv.h>

#include <atomic>
#include <cstdlib>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "floor_worker.h"
#include "lock/api/blocking/wakeups.h"
#include "loop.h"
#include "loop_peer.h"
#include "worker_threads.h"

namespace redlock::bench {

namespace {

// A call of one thread. It is stored on the stack of that thread, which waits for the answer.
struct Ask {
  FloorWorker* worker = nullptr;
  const std::string* name = nullptr;  // of the lock to acquire; null to release
  bool ok = false;
  detail::Answered answered;
};

class Desk {
 public:
  explicit Desk(uv_loop_t* loop) {
    wake_.data = this;
    uv_async_init(loop, &wake_, [](uv_async_t* wake) { static_cast<Desk*>(wake->data)->take(); });
  }
  Desk(const Desk&) = delete;
  Desk& operator=(const Desk&) = delete;
  ~Desk() {
    bool closed = false;
    wake_.data = &closed;
    uv_close(reinterpret_cast<uv_handle_t*>(&wake_),
             [](uv_handle_t* handle) { *static_cast<bool*>(handle->data) = true; });
    run_until(closed);
  }

  // Any thread but the loop's may call this.
  bool ask(FloorWorker& worker, const std::string* name) {
    Ask mine;
    mine.worker = &worker;
    mine.name = name;
    {
      const std::scoped_lock lock(mutex_);
      asked_.push_back(&mine);
    }
    uv_async_send(&wake_);
    wakeups_.wait(mine.answered);
    return mine.ok;
  }
  void thread_finished() {
    --running_;
    uv_async_send(&wake_);
  }
  // Runs the loop until `threads` threads have finished their batch.
  void serve(int threads) {
    running_ += threads;
    while (running_ > 0) {
      uv_run(loop(), UV_RUN_ONCE);
      wakeups_.wake();
    }
  }

 private:
  void take() {
    std::vector<Ask*> now;
    {
      const std::scoped_lock lock(mutex_);
      now.swap(asked_);
    }
    for (Ask* const one : now) {
      const auto answer = [this, one](bool ok) {
        one->ok = ok;
        wakeups_.note(one->answered);
      };
      if (one->name == nullptr) {
        one->worker->release(answer);
      } else {
        one->worker->acquire(*one->name, [answer](const std::string& error) { answer(error.empty()); });
      }
    }
  }

  uv_async_t wake_{};
  std::mutex mutex_;
  std::vector<Ask*> asked_;
  std::atomic<int> running_{0};
  detail::Wakeups wakeups_;
};

void work(Desk& desk, FloorWorker& worker, const std::string& name, int pairs, Samples& samples) {
  for (int i = 0; i < pairs; ++i) {
    const double began = micros_now();
    if (!desk.ask(worker, &name)) {
      ++samples.failed;
      continue;
    }
    const double acquired = micros_now();
    desk.ask(worker, nullptr);
    samples.acquire.push_back(acquired - began);
    samples.release.push_back(micros_now() - acquired);
    ++samples.done;
  }
}

Samples run_threads(WorkerThreads& threads, Desk& desk, std::vector<FloorWorker>& workers, const Arguments& a,
                    int pairs) {
  threads.start([&](std::size_t i, Samples& samples) {
    work(desk, workers[i], a.prefix + std::to_string(i), pairs, samples);
    desk.thread_finished();
  });
  desk.serve(static_cast<int>(workers.size()));
  return threads.finish();
}

}  // namespace

int run_threaded_floor(const Arguments& a) {
  FloorSide side(a);
  Desk desk(loop());
  std::vector<FloorWorker> workers;
  for (int i = 0; i < a.workers; ++i) workers.emplace_back(side, a, std::chrono::milliseconds{0});
  WorkerThreads threads(a.workers);
  run_threads(threads, desk, workers, a, 2);
  print_ready();
  Lines lines;
  for (std::string line; lines.next(line);) {
    const int number = std::atoi(line.c_str());
    const Meter meter;
    const auto samples = run_threads(threads, desk, workers, a, number);
    print_times(samples, meter.wall_us(), meter.cpu_us());
  }
  return 0;
}

}  // namespace redlock::bench
