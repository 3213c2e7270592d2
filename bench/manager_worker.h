// Workers of the benchmark that use the library's LockManager. All share one manager, and each has a thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "client_options.h"
#include "redlock/lock_manager.h"
#include "worker_threads.h"

namespace redlock::bench {

inline LockManager make_manager(const Arguments& a) {
  auto manager = LockManager::create(client_options(a));
  if (!manager) give_up(manager.error());
  // Wait for the first lock, so that connecting is never timed.
  if (auto lease = manager->acquire(a.prefix + "ready", acquire_options(a, {}))) lease->release();
  return std::move(*manager);
}

// Times one acquire and one release, and sleeps for `work` in between. Returns nothing if the lock was not
// granted.
inline std::optional<Hold> pair(LockManager& manager, const std::string& name, const AcquireOptions& options,
                                Samples& samples, std::chrono::microseconds work = {}) {
  const double began = micros_now();
  auto lease = manager.acquire(name, options);
  const double acquired = micros_now();
  if (!lease) {
    lease.error().code == ErrorCode::contended ? ++samples.failed : ++samples.errors;
    return {};
  }
  const auto fencing_token = lease->fencing_token().value_or(0);
  std::this_thread::sleep_for(work);
  const double releasing = micros_now();
  lease->release();
  samples.acquire.push_back(acquired - began);
  samples.release.push_back(micros_now() - releasing);
  ++samples.done;
  return Hold{acquired, releasing, fencing_token};
}

// Each thread acquires and releases `pairs` times, but begins nothing new after `micros` microseconds. If
// `one_name` is true, the threads compete for one lock. Otherwise each has its own.
inline Samples run_threads(WorkerThreads& threads, LockManager& manager, const Arguments& a, int pairs,
                           bool one_name, double micros = kMaxRunMicros) {
  const double deadline = micros_now() + micros;
  const auto options =
      acquire_options(a, one_name ? std::nullopt : std::optional(std::chrono::milliseconds{0}));
  threads.start([&](std::size_t i, Samples& mine) {
    const auto name = one_name ? a.prefix : a.prefix + std::to_string(i);
    for (int k = 0; k < pairs && micros_now() < deadline; ++k) {
      const auto hold = pair(manager, name, options, mine, std::chrono::microseconds{a.work_us});
      if (hold && one_name) mine.holds.push_back(*hold);
    }
  });
  return threads.finish();
}

}  // namespace redlock::bench
