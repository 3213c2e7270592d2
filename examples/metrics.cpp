// Serves its own metrics to Prometheus while it works.   usage: metrics ADDRESS:PORT URL...
#include <prometheus/exposer.h>
#include <prometheus/registry.h>
#include <redlock/lock_manager.h>
#include <redlock/prometheus.h>

#include <chrono>
#include <iostream>
#include <memory>
#include <string>
#include <thread>

using namespace std::chrono_literals;

int main(int argc, char** argv) {
  if (argc < 3) {
    std::cerr << "usage: metrics ADDRESS:PORT URL...\n";
    return 64;
  }
  // A program that has a registry already uses that one.
  const auto registry = std::make_shared<prometheus::Registry>();
  prometheus::Exposer server(argv[1]);  // 127.0.0.1:8080, or 0.0.0.0:8080 for a Prometheus on another host
  server.RegisterCollectable(registry);

  redlock::ClientOptions options;
  options.nodes.assign(argv + 2, argv + argc);  // redis://10.0.0.1, redis://10.0.0.2, ...
  options.observer = redlock::prometheus::make_observer(registry);
  auto manager = redlock::LockManager::create(options);
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }

  std::cout << "serves /metrics on port " << server.GetListeningPorts().at(0) << std::endl;
  for (int order = 1;; ++order) {
    const auto lease = manager->acquire("order:" + std::to_string(order), {.wait = 5s});
    if (!lease) std::cerr << lease.error().message() << '\n';
    std::this_thread::sleep_for(100ms);  // the work
  }
}
