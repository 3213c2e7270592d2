// Measures LockManager. All workers share one manager, and each worker has its own thread. With more than one
// worker, the manager does its work in yet another thread, so each call costs two thread switches. The
// clients in loop_peer.cpp need no switch, so they are faster.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <iterator>
#include <latch>
#include <limits>
#include <mutex>
#include <sstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "loop_peer.h"
#include "manager_worker.h"

namespace redlock::bench {

namespace {

bool one_name(const Arguments& a) {
  return a.mode == "contend" || a.mode == "share";
}

int run_faults(LockManager& manager, const Arguments& a) {
  const auto options = acquire_options(a, std::chrono::milliseconds{10000});
  for (int i = 0; i < a.n; ++i) {
    const double began = micros_now();
    auto lease = manager.acquire(a.prefix + std::to_string(i), options);
    const double acquired = micros_now();
    if (lease) lease->release();
    print_operation(i, lease ? "ok" : "fail", acquired - began, micros_now() - acquired,
                    lease ? std::string{} : lease.error().message());
  }
  std::puts("DONE");
  std::fflush(stdout);
  return 0;
}

int run_server(LockManager& manager, const Arguments& a) {
  const auto options = acquire_options(a, std::chrono::milliseconds{10000});
  Lease held;
  for (std::string line; std::getline(std::cin, line);) {
    const double began = micros_now();
    bool ok = false;
    if (line == "A") {
      auto lease = manager.acquire(a.prefix, options);
      ok = lease.has_value();
      if (ok) held = std::move(*lease);
    } else {
      ok = held.release() == Released::released;
    }
    print_answer(line == "A" ? 'A' : 'R', ok, began, micros_now());
  }
  return 0;
}

int run_batches(LockManager& manager, const Arguments& a) {
  const auto options = acquire_options(a, std::chrono::milliseconds{0});
  for (std::string line; std::getline(std::cin, line);) {
    Samples samples;
    const int pairs = std::atoi(line.c_str());
    const double cpu = cpu_micros();
    for (int i = 0; i < pairs; ++i) pair(manager, a.prefix, options, samples);
    print_batch(samples, (cpu_micros() - cpu) / std::max(1, pairs));
  }
  return 0;
}

int run_times(WorkerThreads& threads, LockManager& manager, const Arguments& a) {
  for (std::string line; std::getline(std::cin, line);) {
    const int number = std::atoi(line.c_str());
    const Meter meter;
    const auto samples = a.mode == "share" ? run_threads(threads, manager, a, std::numeric_limits<int>::max(),
                                                         true, number * 1e3)
                                           : run_threads(threads, manager, a, number, false);
    print_times(samples, meter.wall_us(), meter.cpu_us());
  }
  return 0;
}

// Starts a request at each of the times, and returns when all are done. Only holders get a thread, because
// thousands of requests may be waiting.
Samples offer(LockManager& manager, const Arguments& a, const std::vector<double>& arrivals) {
  const auto options = acquire_options(a, std::chrono::milliseconds{a.wait_ms});
  Samples samples;
  std::mutex mutex;  // for samples and holders
  std::vector<std::jthread> holders;
  std::latch answered(std::ssize(arrivals));
  const auto work = [&](Lease lease, double arrived, double granted) {
    std::this_thread::sleep_for(std::chrono::microseconds{a.work_us});
    const Hold hold{granted, micros_now()};
    lease.release();
    const std::scoped_lock guard(mutex);
    samples.acquire.push_back(granted - arrived);
    samples.holds.push_back(hold);
    ++samples.done;
  };
  int number = 0;
  for (const double arrived : arrivals) {
    const std::string name = a.prefix.ends_with(':') ? a.prefix + std::to_string(++number) : a.prefix;
    std::this_thread::sleep_for(std::chrono::duration<double, std::micro>(arrived - micros_now()));
    const auto call = manager.acquire_async(name, options, [&, arrived](expected<Lease, Error> lease) {
      const std::scoped_lock guard(mutex);
      if (lease && a.work_us == 0) {
        const double granted = micros_now();
        samples.acquire.push_back(granted - arrived);
        samples.holds.push_back({granted, granted});
        ++samples.done;
      } else if (lease) {
        holders.emplace_back(work, std::move(*lease), arrived, micros_now());
      } else {
        lease.error().code == ErrorCode::contended ? ++samples.failed : ++samples.errors;
      }
      answered.count_down();
    });
    if (!call) give_up(call.error());
  }
  answered.wait();
  for (auto& holder : holders) holder.join();
  const std::scoped_lock guard(mutex);  // the last callback may not have unlocked it yet
  return samples;
}

int run_arrivals(LockManager& manager, const Arguments& a) {
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream numbers(line);
    std::vector<double> times(std::istream_iterator<double>{numbers}, {});
    if (!times.empty()) times.pop_back();  // the end of the batch, for clients that build up a backlog
    const Meter meter;
    const auto samples = offer(manager, a, times);
    print_times(samples, meter.wall_us(), meter.cpu_us());
  }
  return 0;
}

}  // namespace

int run_blocking_peer(const Arguments& a) {
  auto manager = make_manager(a);
  Samples samples;
  for (int i = 0; i < a.warm; ++i)
    pair(manager, a.prefix, acquire_options(a, std::chrono::milliseconds{0}), samples);
  const bool many = a.mode == "tput" || a.mode == "times" || one_name(a);
  WorkerThreads threads(many ? a.workers : 0);
  if (many) run_threads(threads, manager, a, 2, false);
  print_ready();
  if (a.mode == "batch") return run_batches(manager, a);
  if (a.mode == "times" || a.mode == "share") return run_times(threads, manager, a);
  if (a.mode == "arrive") return run_arrivals(manager, a);
  if (a.mode == "serve") return run_server(manager, a);
  std::string line;
  if (!std::getline(std::cin, line)) return 3;
  if (a.mode == "fault") return run_faults(manager, a);
  const Meter meter;
  samples = {};
  if (many) {
    samples = run_threads(threads, manager, a, a.mode == "tput" ? a.n / a.workers : a.n, one_name(a));
  } else {
    for (int i = 0; i < a.n; ++i)
      pair(manager, a.prefix, acquire_options(a, std::chrono::milliseconds{0}), samples);
  }
  print_result(a, samples, meter);
  return 0;
}

}  // namespace redlock::bench
