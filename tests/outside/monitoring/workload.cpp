// A program that works under locks until its standard input ends, and serves its metrics. The tests of the
// dashboard start several, so that they wait for each other.
//   usage: workload URL...      prints the port of the metrics
#include <prometheus/exposer.h>
#include <prometheus/registry.h>

#include <chrono>
#include <iostream>
#include <memory>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "redlock/lock_manager.h"
#include "redlock/prometheus.h"

using namespace std::chrono_literals;

namespace {

struct Work {
  std::string lock;
  std::chrono::milliseconds hold;
  std::chrono::milliseconds pause;
  redlock::AcquireOptions options{};
};

std::vector<Work> all_work() {
  std::vector<Work> all;
  for (int i = 0; i < 3; ++i) {
    all.push_back({"stock:all", 20ms, 2ms});                    // too coarse: everybody wants this lock
    all.push_back({"order:" + std::to_string(i), 20ms, 20ms});  // mostly free
  }
  all.push_back({"report", 1s, 500ms, {.ttl = 1500ms}});      // is extended while it is held
  all.push_back({"cron:minute", 30ms, 10ms, {.wait = 0ms}});  // is refused if another program has it
  return all;
}

void repeat(redlock::LockManager& manager, Work work, const std::stop_token& stop) {
  work.options.stop = stop;
  while (!stop.stop_requested()) {
    if (const auto lease = manager.acquire(work.lock, work.options)) std::this_thread::sleep_for(work.hold);
    std::this_thread::sleep_for(work.pause);
  }
}

}  // namespace

int main(int argc, char** argv) {
  const auto registry = std::make_shared<prometheus::Registry>();
  redlock::ClientOptions options;
  options.nodes.assign(argv + 1, argv + argc);
  options.observer = redlock::prometheus::make_observer(registry);
  auto manager = redlock::LockManager::create(options);
  if (!manager) return std::cerr << manager.error().message() << '\n', 64;

  prometheus::Exposer exposer("127.0.0.1:0");
  exposer.RegisterCollectable(registry);
  std::cout << exposer.GetListeningPorts().at(0) << std::endl;

  std::vector<std::jthread> workers;
  for (const Work& work : all_work())
    workers.emplace_back([&manager, work](const std::stop_token& stop) { repeat(*manager, work, stop); });
  while (std::cin.get() != std::istream::traits_type::eof()) {
  }
  for (auto& worker : workers) worker.request_stop();
}
