// Fencing tokens from five real masters. They grow from holder to holder, even if nodes lose their counters.
// The client needs a second round of requests only if these counters differ. REDLOCK_TEST_ACQUISITIONS sets
// how many locks the longest test acquires.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "lock/redis/scripts.h"
#include "redlock/async_client.h"
#include "redlock/lock_manager.h"
#include "redlock/mutex.h"
#include "tests/support/five_masters.h"
#include "tests/support/own_loop.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

constexpr std::int64_t kHour = 3600000000;

int acquisitions() {
  const char* asked = std::getenv("REDLOCK_TEST_ACQUISITIONS");
  return asked != nullptr ? std::atoi(asked) : 1000;
}

std::int64_t wall() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::microseconds>(now).count();
}

AcquireOptions fenced(std::chrono::milliseconds ttl = 10s) {
  AcquireOptions options;
  options.ttl = ttl;
  options.watchdog = false;
  options.fencing = true;
  return options;
}

class Fencing : public FiveMasters {
 protected:
  // The nodes keep the fencing counters for a day after the lock. So the fixture must not expect empty nodes.
  void SetUp() override {
    FiveMasters::SetUp();
    leaves_keys();
  }

  std::uint64_t one(LockManager& locks, const AcquireOptions& options = fenced()) {
    auto lease = locks.acquire("a", options);
    if (!lease) {
      ADD_FAILURE() << lease.error().message();
      return 0;
    }
    const auto token = lease->fencing_token();
    EXPECT_TRUE(token);
    lease->release();
    return token.value_or(0);
  }
  static std::string fence_of(int node) { return servers()[node].command({"GET", "redlock:fence:lock:a"}); }
  static void set_fence(int node, std::int64_t value) {
    servers()[node].command({"SET", "redlock:fence:lock:a", std::to_string(value)});
  }
  // How often clients ran a script, by EVAL or EVALSHA, since the last CONFIG RESETSTAT.
  static int script_calls(int node) {
    const auto stats = servers()[node].command({"INFO", "commandstats"});
    int calls = 0;
    for (const std::string command : {"cmdstat_eval:calls=", "cmdstat_evalsha:calls="}) {
      const auto at = stats.find(command);
      if (at != std::string::npos) calls += std::atoi(stats.c_str() + at + command.size());
    }
    return calls;
  }
};

// Each acquisition runs two scripts on each node: one raises the counter, one releases the lock. A second
// round of requests would run a third script, so the test counts scripts.
TEST_F(Fencing, WithoutAContenderThereIsNoSecondRound) {
  const int rounds = acquisitions();
  // The node timeout is long, because a slow node would cause a second round for another reason.
  auto patient = options();
  patient.min_node_timeout = 30s;
  {
    auto locks = manager(patient);
    std::uint64_t last = one(locks, fenced(30s));
    for (int i = 0; i < 5; ++i) {
      // The first acquisition runs three scripts. The third is part of the handshake, and finds out whether
      // scripts are permitted.
      EXPECT_TRUE(eventually([&] { return script_calls(i) == 3; }));
      servers()[i].command({"CONFIG", "RESETSTAT"});
    }
    for (int i = 0; i < rounds; ++i) {
      const auto token = one(locks, fenced(30s));
      ASSERT_GT(token, last) << "acquisition " << i;
      last = token;
    }
  }
  for (int i = 0; i < 5; ++i) {
    EXPECT_TRUE(eventually([&] { return script_calls(i) >= 2 * rounds; }));
    EXPECT_EQ(script_calls(i), 2 * rounds) << "node " << i;
  }
}

TEST_F(Fencing, TokensGrowAcrossClientsWhileServersRestartAndForget) {
  std::vector<std::uint64_t> tokens;
  std::mutex guard;  // locked while the lease is held, so that `tokens` is in the order of the grants
  std::vector<std::jthread> threads;
  std::atomic<bool> stop{false};
  for (int i = 0; i < 3; ++i) {
    threads.emplace_back([&] {
      auto locks = manager();
      while (!stop) {
        auto options = fenced();
        options.wait = 30s;
        auto lease = locks.acquire("a", options);
        if (!lease) continue;
        const std::lock_guard order(guard);
        if (lease->valid_for().count() > 0) tokens.push_back(lease->fencing_token().value_or(0));
      }
    });
  }
  const auto more = [&](std::size_t than) {
    const std::lock_guard order(guard);
    return tokens.size() > than;
  };
  for (int node = 0; node < 5; ++node) {
    std::size_t before = 0;
    {
      const std::lock_guard order(guard);
      before = tokens.size();
    }
    ASSERT_TRUE(eventually([&] { return more(before + 20); }));
    servers()[node].kill();
    ASSERT_TRUE(eventually([&] { return more(before + 40); }));
    servers()[node].start();
  }
  stop = true;
  threads.clear();
  for (std::size_t i = 1; i < tokens.size(); ++i) ASSERT_GT(tokens[i], tokens[i - 1]) << i;
}

// Sends the request of a client whose clock is wrong by an hour. The counters must not follow that clock, and
// the client's token must still be larger than all earlier ones.
TEST_F(Fencing, AClientsWrongClockDoesNoHarm) {
  auto locks = manager();
  std::uint64_t last = one(locks);
  for (const std::int64_t wrong : {kHour, -kHour}) {
    const std::string token = Token{1, 2}.to_string();
    for (int i = 0; i < 5; ++i) {
      servers()[i].command({"SET", "lock:a", token});
      const auto value = std::stoull(
          servers()[i].command({"EVAL", std::string(redis::kCountScript.text()), "2", "lock:a",
                                "redlock:fence:lock:a", token, std::to_string(wall() + wrong), "30000"}));
      EXPECT_GT(value, last);
      EXPECT_LT(static_cast<std::int64_t>(value), wall() + 10000000);
    }
    for (int i = 0; i < 5; ++i) servers()[i].command({"DEL", "lock:a"});
    const auto counted = std::stoull(fence_of(0));
    const auto next = one(locks);
    EXPECT_GT(next, counted);
    last = next;
  }
}

TEST_F(Fencing, ASecondRoundRestoresCountersThatAMinorityLost) {
  auto locks = manager();
  const auto ahead = wall() + 5000000;  // as if a client whose clock is 5 s ahead had raised the counters
  for (int i = 0; i < 5; ++i) set_fence(i, ahead);
  for (int i = 0; i < 2; ++i) servers()[i].command({"DEL", "redlock:fence:lock:a"});
  std::uint64_t last = static_cast<std::uint64_t>(ahead);
  for (int i = 0; i < 20; ++i) {
    const auto token = one(locks);
    ASSERT_GT(token, last);
    last = token;
  }
}

// All nodes lose their counters, and the next client comes after max_ttl. It must get a larger token, because
// tokens follow the clocks of the nodes.
TEST_F(Fencing, TokensGrowAfterAllNodesLostTheirCounters) {
  auto from = options();
  from.max_ttl = 1000ms;
  auto locks = manager(from);
  const auto before = one(locks, fenced(900ms));
  for (int i = 0; i < 5; ++i) servers()[i].command({"FLUSHALL"});
  std::this_thread::sleep_for(1100ms);
  EXPECT_GT(one(locks, fenced(900ms)), before);
}

// One node's clock ran an hour ahead, so its counter is far too high. The client must ignore this counter,
// since the other four nodes are a quorum.
TEST_F(Fencing, OneCounterFarAheadIsIgnored) {
  auto locks = manager();
  set_fence(3, wall() + kHour);
  std::uint64_t last = 0;
  for (int i = 0; i < 50; ++i) {
    const auto token = one(locks);
    ASSERT_GT(token, last);
    ASSERT_LT(static_cast<std::int64_t>(token), wall() + kHour / 2);
    last = token;
  }
}

TEST_F(Fencing, AServerThatForgotItsScriptsCostsNoAttempt) {
  auto locks = manager();
  one(locks);
  for (int i = 0; i < 5; ++i) servers()[i].command({"SCRIPT", "FLUSH"});
  auto options = fenced();
  options.wait = 0ms;
  EXPECT_NE(one(locks, options), 0U);
}

TEST_F(Fencing, AnExtensionRestoresLostCounters) {
  auto locks = manager();
  auto lease = locks.acquire("a", fenced());
  ASSERT_TRUE(lease);
  const auto token = std::to_string(*lease->fencing_token());
  for (int i = 0; i < 5; ++i) servers()[i].command({"FLUSHALL"});
  ASSERT_TRUE(lease->extend());
  EXPECT_TRUE(eventually([&] {
    int back = 0;
    for (int i = 0; i < 5; ++i) back += fence_of(i) == token ? 1 : 0;
    return back == 5;
  }));
  EXPECT_EQ(std::to_string(*lease->fencing_token()), token);
}

TEST_F(Fencing, ADetachedLeaseKeepsItsFencingToken) {
  std::string text;
  std::uint64_t token = 0;
  {
    auto locks = manager();
    auto lease = locks.acquire("a", fenced());
    ASSERT_TRUE(lease);
    token = *lease->fencing_token();
    text = lease->detach().to_string();
  }
  auto locks = manager();
  auto lease = locks.adopt(*Detached::parse(text), {.ttl = 10s});
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(lease->fencing_token(), token);
  ASSERT_TRUE(lease->extend());
  lease->release();
  EXPECT_GT(one(locks), token);
}

TEST_F(Fencing, ALeaseHasNoFencingTokenUnlessAskedFor) {
  auto locks = manager();
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease);
  EXPECT_FALSE(lease->fencing_token());
  EXPECT_EQ(lease->detach().to_string().substr(0, 9), "redlock1 ");
  EXPECT_FALSE(Lease().fencing_token());
  EXPECT_EQ(fence_of(0), "(nil)");
}

TEST_F(Fencing, AMutexHasAFencingTokenWhileLocked) {
  auto locks = manager();
  Mutex mutex(locks, "a", {.acquire = fenced()});
  EXPECT_FALSE(mutex.fencing_token());
  std::uint64_t last = 0;
  for (int i = 0; i < 3; ++i) {
    const std::lock_guard guard(mutex);
    EXPECT_GT(mutex.fencing_token().value_or(0), last);
    last = mutex.fencing_token().value_or(0);
  }
  EXPECT_FALSE(mutex.fencing_token());
}

TEST_F(Fencing, AsyncLeasesHaveFencingTokens) {
  OwnLoop loop;
  std::optional<AsyncLease> lease;
  std::vector<std::uint64_t> tokens;
  {
    auto client = AsyncClient::create(loop, options());
    ASSERT_TRUE(client);
    for (int i = 0; i < 2; ++i) {
      ASSERT_TRUE(client->acquire("a", fenced(), [&](expected<AsyncLease, Error> result) {
        ASSERT_TRUE(result) << result.error().message();
        lease = std::move(*result);
      }));
      ASSERT_TRUE(loop.run_until([&] { return lease.has_value(); }));
      tokens.push_back(lease->fencing_token().value_or(0));
      if (i == 0) lease.reset();
    }
    std::optional<AsyncLease> adopted;
    ASSERT_TRUE(client->adopt(lease->detach(), {}, [&](expected<AsyncLease, Error> result) {
      ASSERT_TRUE(result) << result.error().message();
      adopted = std::move(*result);
    }));
    ASSERT_TRUE(loop.run_until([&] { return adopted.has_value(); }));
    tokens.push_back(adopted->fencing_token().value_or(0));
    adopted.reset();
  }
  loop.drain();
  EXPECT_GT(tokens[0], 0U);
  EXPECT_GT(tokens[1], tokens[0]);
  EXPECT_EQ(tokens[2], tokens[1]);
}

// Without permission for the counters' keys there is no fencing token. The attempt fails, and its keys are
// removed.
TEST_F(Fencing, WithoutPermissionToCountItFailsWithTheReason) {
  for (int i = 0; i < 5; ++i)
    servers()[i].command({"ACL", "SETUSER", "narrow", "on", ">pw", "~lock:*", "+@all"});
  auto from = options();
  from.user = "narrow";
  from.password = "pw";
  {
    auto locks = manager(from);
    auto options = fenced();
    options.wait = 0ms;
    const auto lease = locks.acquire("a", options);
    ASSERT_FALSE(lease);
    EXPECT_EQ(lease.error().code, ErrorCode::no_quorum);
    EXPECT_THAT(lease.error().message(), HasSubstr("fencing counter"));
    EXPECT_TRUE(eventually([] { return copies("a") == 0; }));
    EXPECT_TRUE(locks.acquire("a", {.wait = 30s})) << "without a token all is well";
  }
  for (int i = 0; i < 5; ++i) servers()[i].command({"ACL", "DELUSER", "narrow"});
}

}  // namespace
}  // namespace redlock::test
