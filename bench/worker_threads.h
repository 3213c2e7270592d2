// One thread per worker. The threads outlive the batches, so that creating them is never timed.
#pragma once

#include <barrier>
#include <cstddef>
#include <functional>
#include <thread>
#include <utility>
#include <vector>

#include "samples.h"

namespace redlock::bench {

class WorkerThreads {
 public:
  using Job = std::function<void(std::size_t worker, Samples&)>;

  explicit WorkerThreads(int count) : barrier_(count + 1), samples_(static_cast<std::size_t>(count)) {
    for (std::size_t i = 0; i < samples_.size(); ++i) threads_.emplace_back([this, i] { work(i); });
  }
  WorkerThreads(const WorkerThreads&) = delete;
  WorkerThreads& operator=(const WorkerThreads&) = delete;
  ~WorkerThreads() { start(nullptr); }

  // Runs the job once on every thread. Call finish() before starting another.
  void start(Job job) {
    job_ = std::move(job);
    barrier_.arrive_and_wait();
  }
  // Waits for all threads and returns their combined samples.
  Samples finish() {
    barrier_.arrive_and_wait();
    Samples all;
    for (const auto& one : samples_) {
      all.acquire.insert(all.acquire.end(), one.acquire.begin(), one.acquire.end());
      all.release.insert(all.release.end(), one.release.begin(), one.release.end());
      all.holds.insert(all.holds.end(), one.holds.begin(), one.holds.end());
      all.done += one.done;
      all.failed += one.failed;
      all.errors += one.errors;
    }
    return all;
  }

 private:
  void work(std::size_t worker) {
    for (;;) {
      barrier_.arrive_and_wait();
      if (!job_) return;
      samples_[worker] = {};
      job_(worker, samples_[worker]);
      barrier_.arrive_and_wait();
    }
  }

  std::barrier<> barrier_;
  Job job_;
  std::vector<Samples> samples_;
  std::vector<std::jthread> threads_;  // last, so that they are joined first
};

}  // namespace redlock::bench
