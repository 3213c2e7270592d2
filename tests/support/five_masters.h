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
#include "tests/support/redis_server.h"

namespace redlock::test {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

inline thread_local int conditions_awaited = 0;  // above 0 inside eventually()

// Waits until the condition holds. The limit is long enough for a slow machine.
inline bool eventually(const std::function<bool()>& condition, std::chrono::milliseconds limit = 30s) {
  const auto holds = [&] {
    ++conditions_awaited;
    const bool result = condition();
    --conditions_awaited;
    return result;
  };
  const auto until = Clock::now() + limit;
  while (!holds()) {
    if (Clock::now() > until) return false;
    std::this_thread::sleep_for(2ms);
  }
  return true;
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
  // The number of nodes that have a key for this lock. A call returns when three nodes have answered, and the
  // others follow at some later time. So a test may only wait for this number, and not compare it at once.
  static int copies(const std::string& name) {
    EXPECT_GT(conditions_awaited, 0) << "call copies() inside eventually(), or ask on_majority()";
    return copies_after_all_answered(name);
  }
  static bool on_majority(const std::string& name) { return copies_after_all_answered(name) >= 3; }
  // Only for moments at which no request is under way.
  static int copies_after_all_answered(const std::string& name) {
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
