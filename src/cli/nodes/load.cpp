#include "cli/nodes/load.h"

#include <unistd.h>

#include <algorithm>
#include <string>
#include <thread>
#include <utility>

#include "redlock/lock_manager.h"

namespace redlock::cli {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;

// If the program is killed, its keys are gone after this time.
constexpr milliseconds kTtl{5000};

microseconds since(Clock::time_point began) {
  return std::chrono::duration_cast<microseconds>(Clock::now() - began);
}

struct Times {
  std::vector<microseconds> acquire{};
  std::vector<microseconds> release{};
  std::size_t failed = 0;
};

Spread spread_of(std::vector<microseconds>& times) {
  if (times.empty()) return {};
  std::sort(times.begin(), times.end());
  return {times[times.size() / 2], times[times.size() * 99 / 100], times.back()};
}

// The process id and the time make the name unique, so no other client competes for the lock.
std::string name_of(int caller) {
  return "redlock-bench:" + std::to_string(::getpid()) + ":" +
         std::to_string(std::chrono::system_clock::now().time_since_epoch().count()) + ":" +
         std::to_string(caller);
}

Times take_locks(LockManager& manager, const AcquireOptions& options, const std::string& name,
                 Clock::time_point end, const std::stop_token& stop) {
  Times times;
  while (Clock::now() < end && !stop.stop_requested()) {
    const auto began = Clock::now();
    auto lease = manager.try_acquire(name, options);
    const auto took = since(began);
    if (!lease) {
      ++times.failed;
      std::this_thread::sleep_for(milliseconds{10});
      continue;
    }
    times.acquire.push_back(took);
    const auto releasing = Clock::now();
    if (lease->release() == Released::released) times.release.push_back(since(releasing));
  }
  return times;
}

Load measure(LockManager& manager, const AcquireOptions& options, int callers, milliseconds time,
             const std::stop_token& stop) {
  std::vector<Times> found(static_cast<std::size_t>(callers));
  const auto began = Clock::now();
  {
    std::vector<std::jthread> threads;
    for (int i = 0; i < callers; ++i)
      threads.emplace_back([&, i] {
        found[static_cast<std::size_t>(i)] = take_locks(manager, options, name_of(i), began + time, stop);
      });
  }
  const double seconds = std::chrono::duration<double>(Clock::now() - began).count();
  Times all;
  for (const Times& one : found) {
    all.acquire.insert(all.acquire.end(), one.acquire.begin(), one.acquire.end());
    all.release.insert(all.release.end(), one.release.begin(), one.release.end());
    all.failed += one.failed;
  }
  Load load;
  load.callers = callers;
  load.locks = all.acquire.size();
  load.per_second = static_cast<double>(load.locks) / seconds;
  load.acquire = spread_of(all.acquire);
  load.release = spread_of(all.release);
  load.failed = all.failed;
  return load;
}

}  // namespace

expected<std::vector<Load>, Error> measure_load(const ClientOptions& client, const std::vector<int>& callers,
                                                milliseconds time, const std::stop_token& stop,
                                                const std::function<void(int)>& begins) {
  auto manager = LockManager::create(client);
  if (!manager) return unexpected<Error>(std::move(manager.error()));
  AcquireOptions options;
  options.ttl = std::min(kTtl, client.max_ttl);
  options.watchdog = false;
  auto first = manager->try_acquire(name_of(0), options);
  if (!first) return unexpected<Error>(std::move(first.error()));
  (void)first->release();
  std::vector<Load> loads;
  for (const int number : callers) {
    begins(number);
    loads.push_back(measure(*manager, options, number, time, stop));
    if (stop.stop_requested()) return unexpected<Error>(Error{ErrorCode::cancelled, "", {}, {}});
  }
  return loads;
}

// A holder extends its lock every third of the ttl. Before the lock ends, several extensions must be able to fail, also
// while the nodes are as busy as they were here.
milliseconds shortest_ttl(const std::vector<Load>& loads) {
  microseconds slowest{0};
  for (const Load& load : loads) slowest = std::max(slowest, load.acquire.p99);
  const auto needed = std::chrono::ceil<milliseconds>(30 * slowest);
  for (milliseconds ttl{100};; ttl *= 10)
    for (const int step : {1, 2, 5})
      if (ttl * step >= needed) return ttl * step;
}

}  // namespace redlock::cli
