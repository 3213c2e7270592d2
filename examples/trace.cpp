// Writes a span for each wait and each hold of a lock, so that traces show them; see otlp_spans.h.
//   usage: trace FILE URL...
//
// The environment variable TRACEPARENT is the request that the work belongs to. In a web service, it would be
// the HTTP header `traceparent`.
#include <redlock/lock_manager.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>
#include <system_error>
#include <thread>

#include "otlp_spans.h"

using namespace std::chrono_literals;

int main(int argc, char** argv) {
  if (argc < 3) {
    std::cerr << "usage: trace FILE URL...\n";
    return 64;
  }
  const char* parent = std::getenv("TRACEPARENT");
  const std::string request = parent == nullptr ? "" : parent;
  if (!read_traceparent(request))
    std::cerr << "TRACEPARENT is not a recorded trace, so no spans are written\n";

  redlock::ClientOptions options;
  options.nodes.assign(argv + 2, argv + argc);
  try {
    options.observer = std::make_shared<SpanWriter>(argv[1], "shop");
  } catch (const std::system_error& error) {
    std::cerr << error.what() << '\n';
    return 73;
  }
  auto manager = redlock::LockManager::create(options);
  if (!manager) {
    std::cerr << manager.error().message() << '\n';
    return 64;
  }

  auto lease = manager->acquire("stock:42", {.wait = 30s, .note = "sell one item", .request_id = request});
  if (!lease) {
    std::cerr << lease.error().message() << '\n';
    return 75;
  }
  std::this_thread::sleep_for(50ms);
  std::cout << to_string(lease->release()) << '\n';
}
