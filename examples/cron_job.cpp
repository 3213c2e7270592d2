// A job that cron starts on many hosts at the same minute, but that only one of them must run. Put this line
// in every crontab:
//
//   * * * * * ./cron_job "$(date -u +\%FT\%H:\%M)" redis://10.0.0.1 redis://10.0.0.2 redis://10.0.0.3
//
// The hosts' clocks differ, and a busy cron starts late. A late host must not find the lock free and repeat a
// finished job. So this program never releases the lock: the keys stay for a full TTL after the job. The
// lock's name contains the minute, so it does not block the next run. The job runs once if all hosts start
// within one TTL.
//
// A host that finds the lock taken does not wait: it would get the lock after the job, and repeat it. If all
// hosts try at the same moment, one of them gets the lock.
//
// The job runs at most once: if a host crashes during the job, no other host repeats it in this minute.
#include <redlock/lock_manager.h>

#include <chrono>
#include <iostream>
#include <string>
#include <thread>

using namespace std::chrono_literals;

namespace {

constexpr auto kTtl = 20s;

// The job itself, in steps, so that it can stop when the lock is lost. Returns false if it stopped early.
bool work(const redlock::Lease& lease) {
  for (int step = 0; step < 5; ++step) {
    if (lease.lost().stop_requested()) return false;
    std::this_thread::sleep_for(20ms);
  }
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) {
    std::cerr << "usage: cron_job MINUTE URL...\n";
    return 64;
  }
  auto manager = redlock::LockManager::create({.nodes = {argv + 2, argv + argc}});
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }

  auto lease = manager->acquire(std::string("report/") + argv[1], {.ttl = kTtl, .wait = 0s});
  if (!lease && lease.error().code == redlock::ErrorCode::contended) {
    std::cout << "another host does it\n";
    return 0;
  }
  if (!lease) {
    std::cerr << lease.error().message() << '\n';
    return 69;
  }

  std::cout << "we do it" << std::endl;
  if (!work(*lease)) {
    std::cerr << "the lock was lost before the job was done\n";
    return 76;
  }
  std::cout << "done" << std::endl;
  // Not release(): the keys must stay for a full TTL, so that a late host does not repeat the job.
  lease->detach();
}
