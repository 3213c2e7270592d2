// Leader election: start it on any number of machines, and exactly one of them works while the others stand
// by. If the leader crashes, hangs or loses the network, another one takes over within about the ttl. If the
// leader is asked to end (SIGTERM or ^C), it hands over at once.
//   usage: leader NAME URL...
//
// Two things make it safe. Before each step it checks valid_for(), and it starts no step that may take longer
// than the time left. And its pauses end when the lease is lost.
//
// One risk remains: if the process is stopped during a step, that step may finish after another leader has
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

// The ttl of the leader's lock. If the leader crashes, another process takes over within about this time. The
// leader survives any network outage shorter than two thirds of the ttl.
constexpr auto kTtl = 3s;
constexpr auto kPause = 50ms;
constexpr auto kLongestStep = 20ms;

std::chrono::microseconds now() {
  return std::chrono::duration_cast<std::chrono::microseconds>(
      std::chrono::steady_clock::now().time_since_epoch());
}

void say(std::chrono::microseconds at, std::string_view what) {
  // std::endl flushes, so that a program that reads the output gets each line at once.
  std::cout << at.count() << ' ' << what << std::endl;
}

// Returns a token that fires on SIGTERM or SIGINT. Only the thread below must receive these signals, so they
// are blocked for all others. New threads inherit the block, so call this function before any other thread
// starts.
std::stop_token asked_to_end() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::stop_source asked;
  std::thread([signals, asked]() mutable {
    int signal = 0;
    sigwait(&signals, &signal);
    asked.request_stop();
  }).detach();
  return asked.get_token();
}

// Works as the leader until the lease is lost or `ending` fires.
void lead(const redlock::Lease& lease, const std::stop_token& ending) {
  std::stop_source over;
  const auto end_it = [&over] { over.request_stop(); };
  const std::stop_callback on_lost(lease.lost(), end_it);
  const std::stop_callback on_ending(ending, end_it);

  std::mutex mutex;
  std::condition_variable_any pause;
  std::unique_lock lock(mutex);
  while (!over.stop_requested()) {
    const auto at = now();
    const auto left = lease.valid_for();
    if (left > kLongestStep) say(at, "works, safe until " + std::to_string((at + left).count()));
    pause.wait_for(lock, over.get_token(), kPause, [] { return false; });
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) {
    std::cerr << "usage: leader NAME URL...\n";
    return 64;
  }
  const auto ending = asked_to_end();
  redlock::ClientOptions options;
  options.nodes.assign(argv + 2, argv + argc);  // redis://10.0.0.1, redis://10.0.0.2, ...
  auto manager = redlock::LockManager::create(options);
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }

  while (!ending.stop_requested()) {
    say(now(), "stands by");
    // Without the option `wait`, acquire() waits as long as necessary, both for other leaders and for nodes
    // that are down.
    auto lease = manager->acquire(argv[1], {.ttl = kTtl, .stop = ending});
    if (!lease) {
      if (lease.error().code == redlock::ErrorCode::cancelled) break;
      std::cerr << lease.error().message() << '\n';
      return 69;
    }
    lead(*lease, ending);
    const auto at = now();  // a step must not start after this time
    say(at, "leads no more: " + std::string(to_string(lease->release())));
  }
}
