// Works under a lock, and stops if the lock is lost.   usage: hold URL...
#include <redlock/lock_manager.h>

#include <chrono>
#include <iostream>
#include <thread>

using namespace std::chrono_literals;

int main(int argc, char** argv) {
  auto manager = redlock::LockManager::create({.nodes = {argv + 1, argv + argc}});
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }

  auto lease = manager->acquire("stock:42", {.ttl = 10s, .wait = 30s});
  if (!lease) {
    std::cerr << lease.error().message() << '\n';
    return 75;
  }
  for (int step = 1; step <= 10; ++step) {
    // Ask the lease each time: after a pause of this process, a stored stop token fires late.
    if (lease->lost().stop_requested()) {
      std::cerr << "the lock was lost before the work was done\n";
      return 76;
    }
    std::cout << "step " << step << ", the lock is ours for " << lease->valid_for().count() << " ms\n";
    std::this_thread::sleep_for(100ms);
  }
  std::cout << to_string(lease->release()) << '\n';
}
