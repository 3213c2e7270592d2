// Many callers of one client on one lock, with default options and real servers. An observer counts how often
// the nodes granted the lock, because reading a lease's token would prevent what is tested.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "redlock/guard_admin.h"
#include "redlock/redlock.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/own_loop.h"

namespace redlock::test {
namespace {

class CohortTest : public FiveMasters {
 protected:
  static constexpr std::size_t kCallers = 8;
  static constexpr std::size_t kLeases = kCallers * 10;

  // Read it only after the clients have ended.
  struct Grants final : Observer {
    void on_lock(const LockEvent& event) override {
      if (event.kind == LockEventKind::acquired) tokens.insert(event.token);
    }
    std::set<std::string> tokens;
  };

  void SetUp() override {
    FiveMasters::SetUp();
    leaves_keys();
    defaults.nodes = servers().urls();
    ASSERT_TRUE(admin::init(defaults, {.force = true}).value().done);
    defaults.observer = grants;
  }
  // Runs `section` kLeases times, on kCallers threads. Returns how often the nodes granted the lock.
  std::size_t compete(const ClientOptions& options, const std::function<void(LockManager&)>& section) {
    {
      LockManager locks = manager(options);
      std::vector<std::jthread> threads;
      threads.reserve(kCallers);
      for (std::size_t i = 0; i < kCallers; ++i)
        threads.emplace_back([&] {
          for (std::size_t n = 0; n < kLeases / kCallers; ++n) section(locks);
        });
    }
    return std::exchange(static_cast<Grants&>(*options.observer).tokens, {}).size();
  }
  void work(std::optional<std::uint64_t> fencing_token = std::nullopt) {
    EXPECT_EQ(++holders, 1);
    if (fencing_token) {
      EXPECT_LT(last_fencing_token.exchange(*fencing_token), *fencing_token);
    }
    std::this_thread::yield();
    --holders;
  }
  // The same with an AsyncClient, whose callers all wait from the beginning. `use` gets each lease.
  std::size_t compete_async(const std::function<void(AsyncLease&)>& use) {
    {
      OwnLoop loop;
      auto client = AsyncClient::create(loop, defaults).value();
      std::size_t served = 0;
      for (std::size_t i = 0; i < kCallers; ++i)
        EXPECT_TRUE(client.acquire("hot", {.fencing = true}, [&](expected<AsyncLease, Error> lease) {
          work(lease.value().fencing_token());
          use(*lease);
          ++served;
        }));
      EXPECT_TRUE(loop.run_until([&] { return served == kCallers; }));
    }
    return std::exchange(grants->tokens, {}).size();
  }

  ClientOptions defaults;
  std::shared_ptr<Grants> grants = std::make_shared<Grants>();
  std::atomic<int> holders = 0;
  std::atomic<std::uint64_t> last_fencing_token = 0;
};

TEST_F(CohortTest, ThreadsOfTwoManagersPassTheLockOnWithRisingFencingTokens) {  // S5, S14
  const auto section = [this](LockManager& locks) {
    const auto lease = locks.acquire("hot", {.fencing = true}).value();
    work(lease.fencing_token());
  };
  ClientOptions other = defaults;
  other.observer = std::make_shared<Grants>();
  const std::jthread second([&] { EXPECT_LT(compete(other, section), kLeases); });
  EXPECT_LT(compete(defaults, section), kLeases);
}

TEST_F(CohortTest, AMutexAndAListOfOneNamePassTheLockOn) {
  const auto with_mutex = [this](LockManager& locks) {
    Mutex mutex(locks, "hot");
    const std::lock_guard held(mutex);
    work();
  };
  EXPECT_LT(compete(defaults, with_mutex), kLeases);
  const auto with_list = [this](LockManager& locks) {
    const auto lease = locks.acquire_all({"hot"}).value();
    work();
  };
  EXPECT_LT(compete(defaults, with_list), kLeases);
}

TEST_F(CohortTest, AnAsyncClientPassesTheLockOn) {
  EXPECT_LT(compete_async([](AsyncLease&) {}), kCallers);
}

TEST_F(CohortTest, WithStrictOrderTheNodesGrantEveryLease) {
  defaults.strict_order = true;
  EXPECT_EQ(compete(defaults, [](LockManager& locks) { EXPECT_TRUE(locks.acquire("hot")); }), kLeases);
}

TEST_F(CohortTest, AFormerHolderCannotAdoptWithTheTokenThatItHasRead) {  // S14
  const auto adopt_afterwards = [](LockManager& locks) {
    auto lease = locks.acquire("hot").value();
    const Token token = lease.token();
    EXPECT_EQ(lease.release(), Released::released);
    EXPECT_FALSE(granted(locks.adopt("hot", token)));
  };
  EXPECT_EQ(compete(defaults, adopt_afterwards), kLeases);
}

TEST_F(CohortTest, EveryWayToReadATokenPreventsPassingItOn) {  // S14
  const auto of_a_list = [](LockManager& locks) {
    EXPECT_EQ(locks.acquire_all({"hot"}).value().tokens().size(), 1U);
  };
  EXPECT_EQ(compete(defaults, of_a_list), kLeases);
  EXPECT_EQ(compete_async([](AsyncLease& lease) { EXPECT_NE(lease.token(), Token{}); }), kCallers);
}

TEST_F(CohortTest, ALeaseThatAForkedChildCouldReadIsNotPassedOn) {  // S14
  std::vector<pid_t> children;
  const auto fork_meanwhile = [&](AsyncLease&) {
    children.push_back(fork());
    if (children.back() == 0) _exit(0);
  };
  EXPECT_EQ(compete_async(fork_meanwhile), kCallers);
  for (const pid_t child : children) EXPECT_EQ(waitpid(child, nullptr, 0), child);
}

}  // namespace
}  // namespace redlock::test
