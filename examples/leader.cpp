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

// Works as the leader until `term` fires, because the lease is lost or the process shuts down.
void lead(const redlock::Lease& lease, const std::stop_token& term) {
  std::mutex mutex;
  std::condition_variable_any sleeper;  // unlike sleep_for(), it can be interrupted by a stop token
  std::unique_lock lock(mutex);
  while (!term.stop_requested()) {
    const auto at = now();
    const auto left = lease.valid_for();
    if (left > kMaxStepTime) print(at, "works, safe until " + std::to_string((at + left).count()));
    sleeper.wait_for(lock, term, kStepInterval, [] { return false; });
  }
  const auto loss = lease.why_lost();
  print(now(), "leads no more: " + (loss ? loss->message() : "shutting down"));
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

  const auto ended = manager->campaign(argv[1], {.ttl = kTtl, .stop = shutdown}, lead);
  if (!ended) std::cerr << ended.error().message() << '\n';
  return ended ? 0 : 69;
}
