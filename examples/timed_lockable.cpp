// Two accounts protected by two locks, using only the standard lock guards.   usage: timed_lockable URL...
#include <redlock/mutex.h>

#include <chrono>
#include <iostream>
#include <mutex>
#include <system_error>

using namespace std::chrono_literals;

int main(int argc, char** argv) {
  auto manager = redlock::LockManager::create({.nodes = {argv + 1, argv + argc}});
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }

  redlock::Mutex from(*manager, "account:1");
  redlock::Mutex to(*manager, "account:2");
  try {
    {
      const std::scoped_lock both(from, to);  // no deadlock, even if others lock them in the opposite order
      if (from.lost().stop_requested() || to.lost().stop_requested()) {
        std::cerr << "a lock was lost before the transfer\n";
        return 76;
      }
      std::cout << "moved 10 from 1 to 2\n";
    }
    const std::unique_lock held(from, 5s);
    std::cout << (held.owns_lock() ? "account 1 is ours\n" : "somebody else has account 1\n");
  } catch (const std::system_error& error) {
    // Locking waits for another holder, but throws for other failures, such as a wrong password.
    std::cerr << error.what() << '\n';
    return error.code() == redlock::ErrorCode::denied ? 77 : 69;
  }
}
