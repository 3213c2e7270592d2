// bench_hot_lock URL...: for each initialized database in turn, 50 clients compete for one lock and hold it
// for 10 ms. Put bench_delay_proxy before the server to add latency.
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <mutex>
#include <thread>
#include <vector>

#include "redlock/lock_manager.h"

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr std::size_t kClients = 50;
constexpr std::size_t kWarmUp =
    2 * kClients;  // grants until all clients have connected and prepared their statements
constexpr std::size_t kMeasured = 3 * kClients;

struct Grant {
  Clock::time_point asked, granted;
};

[[noreturn]] void exit_with(const redlock::Error& error) {
  std::cerr << error.message() << '\n';
  std::_Exit(1);
}

std::vector<Grant> compete(const char* url) {
  redlock::ClientOptions options;
  options.nodes = {url};
  options.connect_timeout = 30s;
  std::mutex mutex;
  std::vector<Grant> grants;
  std::stop_source stop;
  const auto work = [&] {
    auto locks = redlock::LockManager::create(options);
    if (!locks) exit_with(locks.error());
    while (true) {
      const auto asked = Clock::now();
      const auto lease = locks->acquire("hot", {.wait = 5min, .stop = stop.get_token()});
      const std::lock_guard lock(mutex);
      if (stop.stop_requested()) return;
      if (!lease) exit_with(lease.error());
      grants.push_back({asked, Clock::now()});
      if (grants.size() == kWarmUp + kMeasured) stop.request_stop();
      std::this_thread::sleep_for(10ms);
    }
  };
  std::vector<std::jthread> clients;
  for (std::size_t i = 0; i < kClients; ++i) clients.emplace_back(work);
  clients.clear();
  return grants;
}

}  // namespace

int main(int argc, char** argv) {
  for (int url = 1; url < argc; ++url) {
    const auto grants = compete(argv[url]);
    int overtaken = 0;
    Clock::duration max_gap{0};
    for (std::size_t i = kWarmUp; i < grants.size(); ++i) {
      if (grants[i].asked < grants[i - 1].asked) ++overtaken;
      max_gap = std::max(max_gap, grants[i].granted - grants[i - 1].granted);
    }
    std::cout << "URL " << url << ": "
              << kMeasured * 1.0s / (grants.back().granted - grants[kWarmUp - 1].granted) << " locks/s, "
              << overtaken << " out of order, at most " << max_gap / 1ms << " ms between grants" << std::endl;
  }
  return argc > 1 ? 0 : 64;
}
