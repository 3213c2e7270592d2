// Leader election: start it on any number of machines, and exactly one of them works while the others stand
// by. If the leader crashes, is paused or loses the network, another one takes over within about the TTL.
// On SIGTERM or SIGINT, the leader hands over at once.
//   usage: leader NAME URL...
//
// The leader starts a step only if valid_for() leaves enough time for it, and wakes up between steps as soon
// as the lease is lost.
//
// One risk remains: if the process is paused during a step, that step may finish after another leader has
// begun. So the resource that a step writes to should refuse a former leader; see redlock/fencing.h.
//
// It prints a line for each step and each change. Times are microseconds of the steady clock, which all
// processes of one machine share.
#include <redlock/lock_manager.h>
#include <signal.h>

#include <chrono>
#include <condition_variable>
#include <iostream>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>

using namespace std::chrono_literals;

namespace {

// A shorter TTL speeds up the takeover, but the leader survives only network outages of about half of it.
constexpr auto kTtl = 3s;
constexpr auto kStepInterval = 50ms;
constexpr auto kMaxStepTime = 20ms;

std::chrono::microseconds now() {
  return std::chrono::duration_cast<std::chrono::microseconds>(
      std::chrono::steady_clock::now().time_since_epoch());
}

void print(std::chrono::microseconds at, std::string_view what) {
  // std::endl flushes, so that a program that reads the output gets each line at once.
  std::cout << at.count() << ' ' << what << std::endl;
}

// Returns a token that fires on SIGTERM or SIGINT. Only the thread below must receive these signals, so they
// are blocked for all others. New threads inherit the signal mask, so call this function before any other
// thread starts.
std::stop_token stop_on_signal() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::stop_source source;
  std::thread([signals, source]() mutable {
    int signal = 0;
    sigwait(&signals, &signal);
    source.request_stop();
  }).detach();
  return source.get_token();
}

// Works as the leader until the lease is lost or `shutdown` fires.
void lead(const redlock::Lease& lease, const std::stop_token& shutdown) {
  std::stop_source term;
  const auto step_down = [&term] { term.request_stop(); };
  const std::stop_callback on_lost(lease.lost(), step_down);
  const std::stop_callback on_shutdown(shutdown, step_down);

  std::mutex mutex;
  std::condition_variable_any sleeper;  // unlike sleep_for(), it can be interrupted by a stop token
  std::unique_lock lock(mutex);
  while (!term.stop_requested()) {
    const auto at = now();
    const auto left = lease.valid_for();
    if (left > kMaxStepTime) print(at, "works, safe until " + std::to_string((at + left).count()));
    sleeper.wait_for(lock, term.get_token(), kStepInterval, [] { return false; });
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) {
    std::cerr << "usage: leader NAME URL...\n";
    return 64;
  }
  const auto shutdown = stop_on_signal();
  auto manager = redlock::LockManager::create({.nodes = {argv + 2, argv + argc}});
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }

  while (!shutdown.stop_requested()) {
    print(now(), "stands by");
    // Without the option `wait`, acquire() waits as long as necessary, both for other leaders and for nodes
    // that are down.
    auto lease = manager->acquire(argv[1], {.ttl = kTtl, .stop = shutdown});
    if (!lease) {
      if (lease.error().code == redlock::ErrorCode::cancelled) break;
      std::cerr << lease.error().message() << '\n';
      return 69;
    }
    lead(*lease, shutdown);
    const auto at = now();  // a step must not start after this time
    print(at, "leads no more: " + std::string(to_string(lease->release())));
  }
}
