// Converts the arguments of bench_redlock to the library's options. Everything else keeps its default.
#pragma once

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string>

#include "arguments.h"
#include "redlock/error.h"
#include "redlock/node_url.h"
#include "redlock/options.h"

namespace redlock::bench {

[[noreturn]] inline void give_up(const Error& error) {
  std::fprintf(stderr, "bench_redlock: %s\n", error.message().c_str());
  std::exit(70);
}

inline ClientOptions client_options(const Arguments& a) {
  ClientOptions options;
  const std::string scheme = a.tls.empty() ? "redis" : "rediss";
  if (!a.node.empty()) {
    options.nodes = split_node_urls(a.node);
  } else {
    for (const int port : a.ports) options.nodes.push_back(scheme + "://127.0.0.1:" + std::to_string(port));
  }
  options.tls.ca_file = a.tls;
  options.guard.enabled = a.guard != 0;
  options.waiting_line = a.line != 0;
  options.strict_order = a.strict != 0;
  if (a.timeout_ms > 0) options.min_node_timeout = std::chrono::milliseconds{a.timeout_ms};
  return options;
}

// If `wait` is empty, the call waits until it gets the lock.
inline AcquireOptions acquire_options(const Arguments& a, std::optional<std::chrono::milliseconds> wait) {
  AcquireOptions options;
  options.ttl = std::chrono::milliseconds{a.ttl_ms};
  options.wait = wait;
  options.fencing = a.fencing != 0;
  return options;
}

}  // namespace redlock::bench
