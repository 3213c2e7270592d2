// Calls for free locks on real nodes that are distant, hang or stall, with default options (rules L10 and
// L14).
#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <deque>
#include <functional>
#include <string>
#include <thread>

#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/relay.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

class UnevenNetworkTimed : public testing::Test {
 protected:
  static Relay::Options away(milliseconds round_trip) {
    return {.reply_delay = [round_trip] { return round_trip; }};
  }

  // Returns a client that has already locked something.
  LockManager deploy(const std::vector<Relay::Options>& routes) {
    ClientOptions options;
    std::string direct;
    for (const Relay::Options& route : routes) {
      const RedisServer& server =
          servers.emplace_back(RedisOptions{.durable = false, .password = {}, .settings = {}});
      direct += (direct.empty() ? "" : ",") + server.url();
      options.nodes.push_back("redis://127.0.0.1:" +
                              std::to_string(relays.emplace_back(server.port(), route).port()));
    }
    EXPECT_EQ(
        std::system((std::string("'" REDLOCK_PROGRAM "' --nodes ") + direct + " init --force --yes").c_str()),
        0);
    LockManager locks = LockManager::create(options).value();
    locks.acquire("warm-up").value().release();
    return locks;
  }

  // Requests so many new locks, and returns how many were granted.
  int request(LockManager& locks, int count, milliseconds wait, microseconds gap = {}) {
    std::atomic<int> granted = 0;
    std::atomic<int> answered = 0;
    const auto began = Clock::now();
    for (int i = 0; i < count; ++i) {
      std::this_thread::sleep_until(began + gap * i);
      EXPECT_TRUE(locks.acquire_async(new_name(), {.wait = wait}, [&](const expected<Lease, Error>& lease) {
        granted += lease ? 1 : 0;
        ++answered;
      }));
    }
    EXPECT_TRUE(eventually([&] { return answered == count; }));
    return granted;
  }
  std::string new_name() { return "order:" + std::to_string(++names); }

  std::deque<RedisServer> servers;
  std::deque<Relay> relays;
  std::atomic<int> names = 0;
};

TEST_F(UnevenNetworkTimed, ARoundTripThatVariesWithinHalfTheWaitFailsNoCall) {
  const auto varying = [start = Clock::now()] {
    return (Clock::now() - start) / 400ms % 2 == 0 ? 5ms : 125ms;
  };
  LockManager locks = deploy({3, {.reply_delay = varying}});
  EXPECT_TRUE(in_time(50ms, [&] { return request(locks, 900, 250ms, 3333us) == 900; }));
}

TEST_F(UnevenNetworkTimed, ANearNodeThatHangsFailsNoCall) {
  LockManager locks = deploy({{}, {}, away(120ms)});
  servers.front().hang();
  EXPECT_TRUE(in_time(50ms, [&] { return request(locks, 900, 250ms, 3333us) == 900; }));
  servers.front().resume();
}

TEST_F(UnevenNetworkTimed, AStallFailsNoLaterBurst) {
  LockManager locks = deploy({away(80ms)});
  EXPECT_TRUE(in_time(100ms, [&] {
    servers.front().hang();
    const std::jthread stall([&] {
      std::this_thread::sleep_for(600ms);
      servers.front().resume();
    });
    EXPECT_EQ(request(locks, 20, 30s), 20);
    std::this_thread::sleep_for(10s);
    return request(locks, 150, 300ms) == 150;
  }));
}

TEST_F(UnevenNetworkTimed, ABatchJobDoesNotStarveRequestsWithADeadline) {
  std::atomic<bool> is_over = false;
  std::atomic<int> items = 0;
  std::function<void()> work;
  LockManager locks = deploy({3, {.request_bytes_per_second = 100000}});
  work = [&] {
    if (is_over) return;
    ++items;
    EXPECT_TRUE(locks.acquire_async(new_name(), {}, [&](const expected<Lease, Error>&) { work(); }));
  };
  for (int worker = 0; worker < 400; ++worker) work();
  std::this_thread::sleep_for(3s);
  const int before = items;
  EXPECT_TRUE(in_time(100ms, [&] { return request(locks, 40, 1s, 100ms) == 40; }));
  EXPECT_GT(items - before, 400) << "the batch job goes on";
  is_over = true;
}

}  // namespace
}  // namespace redlock::test
