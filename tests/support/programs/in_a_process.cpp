// Programs with the library that fork, fill libuv's pool, or end, for tests/cli/run/test_names.py and
// test_process.py. The first argument chooses one, and the others are the nodes. Each exits with 0 if it got
// its lock.
#include <sys/wait.h>
#include <unistd.h>
#include <uv.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <string>
#include <thread>

#include "redlock/lock_manager.h"

namespace {

using namespace std::chrono_literals;
using redlock::ClientOptions;
using redlock::LockManager;

bool locks(const ClientOptions& options, const std::string& name) {
  auto manager = LockManager::create(options);
  if (!manager) std::cerr << manager.error().message() << '\n';
  if (!manager) return false;
  const auto lease = manager->acquire(name, {.wait = 20s});
  if (!lease) std::cerr << lease.error().message() << '\n';
  return lease.has_value();
}

bool in_child(const std::function<bool()>& work) {
  const pid_t child = fork();
  if (child == 0) {
    alarm(50);
    std::exit(work() ? 0 : 1);
  }
  int status = 0;
  waitpid(child, &status, 0);
  if (status != 0) std::cerr << "the child ended with status " << status << '\n';
  return status == 0;
}

bool child_exits(const ClientOptions& options) {
  auto manager = LockManager::create(options).value();
  const auto lease = manager.acquire("parent", {.wait = 20s});
  return lease && in_child([] { return true; });
}

// A server that makes its manager, and forks a worker soon after. Each run is a new process, in which the C
// library has not read its configuration yet. The moments cover the parent's look-ups and its first
// connections.
bool forks_early(const ClientOptions& options) {
  for (auto pause = 0us; pause < 4000us; pause += 50us) {
    const bool done = in_child([&] {
      const auto manager = LockManager::create(options);
      std::this_thread::sleep_for(pause);
      return in_child([&] { return locks(options, "worker"); });
    });
    if (!done) return false;
  }
  return true;
}

bool pool_is_full(const ClientOptions& options) {
  static std::array<uv_work_t, 8> work;
  for (uv_work_t& one : work)
    uv_queue_work(
        uv_default_loop(), &one, [](uv_work_t*) { std::this_thread::sleep_for(1h); }, nullptr);
  std::_Exit(locks(options, "beside the pool") ? 0 : 1);  // exit() would wait for the pool
}

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, std::function<bool(const ClientOptions&)>> programs{
      {"locks", [](const ClientOptions& options) { return locks(options, "plain"); }},
      {"child-exits", child_exits},
      {"forks-early", forks_early},
      {"pool-is-full", pool_is_full}};
  if (argc < 3 || !programs.contains(argv[1])) return 64;
  return programs.at(argv[1])({.nodes = {argv + 2, argv + argc}}) ? 0 : 1;
}
