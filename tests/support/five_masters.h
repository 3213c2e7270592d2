// Five real masters for the tests of one suite. Before each test all of them run and are empty. After each
// test they must be empty again, unless the test calls leaves_keys().
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "redlock/lock_manager.h"
#include "support/redis_server.h"

namespace redlock::test {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// Waits until the condition holds. The limit is long enough for a slow machine.
inline bool eventually(const std::function<bool()>& condition, std::chrono::milliseconds limit = 30s) {
  const auto until = Clock::now() + limit;
  while (!condition()) {
    if (Clock::now() > until) return false;
    std::this_thread::sleep_for(2ms);
  }
  return true;
}

// Repeats a test that a stalling machine can spoil, for example because a lease expired before it could be
// extended. One success in ten rounds suffices: a real fault fails every time.
inline bool in_some_round(const std::function<bool()>& body) {
  for (int round = 0; round < 10; ++round)
    if (body()) return true;
  return false;
}

class FiveMasters : public ::testing::Test {
 protected:
  static void SetUpTestSuite() {
    servers_ =
        std::make_unique<RedisServers>(5, RedisOptions{.durable = false, .password = {}, .settings = {}});
  }
  static void TearDownTestSuite() { servers_.reset(); }

  void SetUp() override {
    for (int i = 0; i < 5; ++i) {
      servers()[i].start();
      servers()[i].command({"FLUSHALL"});
    }
  }
  void TearDown() override {
    if (leaves_keys_) return;
    EXPECT_TRUE(eventually([] { return servers().key_count() == 0; }))
        << servers().key_count() << " keys left";
  }

  static RedisServers& servers() { return *servers_; }
  // Call this in tests that leave keys behind on purpose, or set keys that no client removes.
  void leaves_keys() { leaves_keys_ = true; }

  static ClientOptions options() {
    ClientOptions options;
    options.guard.enabled = false;
    options.nodes = servers().urls();
    // Node timeouts are long because the tests also run with sanitizers on two slow cores.
    options.min_node_timeout = 1000ms;
    options.connect_timeout = 20s;
    return options;
  }
  static LockManager manager(const ClientOptions& from = options()) {
    auto made = LockManager::create(from);
    if (!made) throw std::runtime_error(made.error().message());
    return std::move(*made);
  }
  // The number of nodes that have a key for this lock.
  static int copies(const std::string& name) {
    int found = 0;
    for (int i = 0; i < 5; ++i)
      if (servers()[i].running()) found += servers()[i].command({"EXISTS", "lock:" + name}) == "1" ? 1 : 0;
    return found;
  }

 private:
  static inline std::unique_ptr<RedisServers> servers_;
  bool leaves_keys_ = false;
};

}  // namespace redlock::test
