// Five masters with the guard, each behind a relay, so that its address can move to another server. outcome()
// answers the question of every guard test: if nodes fail while one client holds the lock, does another get
// it, too?
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/redis_server.h"
#include "tests/support/relay.h"

namespace redlock::test {

class Guarded : public ::testing::Test {
 protected:
  static constexpr std::chrono::milliseconds kMaxTtl = 2500ms;
  static constexpr std::chrono::milliseconds kUnguardedTtl = 60s;

  explicit Guarded(const std::string& clock_shim = {}) {
    RedisOptions options{.durable = false,
                         .password = {},
                         .settings = {"repl-diskless-sync-delay 0"},
                         .clock_shim = clock_shim};
    for (int i = 0; i < 5; ++i) {
      servers.push_back(std::make_unique<RedisServer>(options));
      relays.push_back(std::make_unique<Relay>(servers.back()->port(), Relay::Options{}));
    }
  }

  ClientOptions options(bool guard = true) const {
    ClientOptions options;
    for (const auto& relay : relays)
      options.nodes.push_back("redis://127.0.0.1:" + std::to_string(relay->port()));
    // Tests without the guard expect that two clients hold the lock at once. So the first lease needs a long
    // ttl, and must still be valid when the second client gets the lock.
    options.max_ttl = guard ? kMaxTtl : kUnguardedTtl;
    options.min_node_timeout = 1000ms;
    options.connect_timeout = 20s;
    options.guard.enabled = guard;
    options.guard.grace = 0ms;
    return options;
  }
  static LockManager manager(const ClientOptions& options) {
    auto made = LockManager::create(options);
    if (!made) throw std::runtime_error(made.error().message());
    return std::move(*made);
  }
  // Waits until no node settles, and all nodes have the guard's mark.
  void wait_until_ready(LockManager& locks) {
    auto probe = locks.acquire("probe", {.ttl = 1000ms, .wait = 60s});
    ASSERT_TRUE(probe) << probe.error().message();
    for (const auto& server : servers)
      ASSERT_TRUE(eventually([&] {
        return server->command({"EXISTS", "redlock:settling"}) == "0" &&
               server->command({"EXISTS", "redlock:guard"}) == "1";
      }));
    probe->release();
  }

  bool everywhere() const {
    return std::all_of(servers.begin(), servers.end(), [](const auto& server) {
      return server->command({"EXISTS", "lock:stock"}) == "1";
    });
  }
  // Returns a lease whose key is on all nodes, not only on a majority: otherwise a request that is still
  // under way could set the key after the fault.
  Lease held_everywhere(LockManager& locks, std::chrono::milliseconds ttl) {
    auto held = locks.acquire("stock", {.ttl = ttl, .wait = 60s, .watchdog = false});
    EXPECT_TRUE(held) << held.error().message();
    if (!held) return {};
    EXPECT_TRUE(eventually([&] { return everywhere(); }) && held->valid_for() > 0ms);
    return std::move(*held);
  }

  struct Outcome {
    bool twice = false;                   // the second client got the lock while the first still had it
    std::chrono::milliseconds waited{0};  // time from the fault until the second client got the lock
  };
  // One client holds the lock, `inject_fault` causes the fault, and another client tries to acquire.
  Outcome outcome(bool guard, const std::function<void()>& inject_fault) {
    auto holders = manager(options(guard));
    auto rivals = manager(options(guard));
    if (guard) wait_until_ready(holders);
    if (guard) wait_until_ready(rivals);
    Outcome outcome;
    const auto held = held_everywhere(holders, guard ? kMaxTtl : kUnguardedTtl);
    if (!held) return outcome;
    const auto fault_at = Clock::now();
    inject_fault();
    auto rival = rivals.acquire("stock", {.ttl = 1000ms, .wait = 120s});
    outcome.twice = held.valid_for() > 0ms;
    outcome.waited = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - fault_at);
    EXPECT_TRUE(rival) << rival.error().message();
    return outcome;
  }

  std::vector<std::unique_ptr<RedisServer>> servers;
  std::vector<std::unique_ptr<Relay>> relays;
};

}  // namespace redlock::test
