// What users may rely on, whatever kind of node keeps their locks. Only the URL differs between the backends.
// The manager in memory of redlock/testing.h must pass the same tests.
#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/admin.h"
#include "redlock/testing.h"
#include "tests/databases/contract/backend.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

// A name that no other test uses.
std::string name(const std::string& suffix = {}) {
  return ::testing::UnitTest::GetInstance()->current_test_info()->name() + suffix;
}

class Contract : public ::testing::TestWithParam<BackendKind> {
 protected:
  // The server lives as long as the tests of its kind. It settles first, since it is new.
  static void SetUpTestSuite() { backends().clear(); }
  static void TearDownTestSuite() { backends().clear(); }

  void SetUp() override {
    const auto lacking = GetParam().lacks.find(name().substr(0, name().find('/')));
    if (lacking != GetParam().lacks.end()) GTEST_SKIP() << lacking->second;
    auto& backend = backends()[GetParam().name];
    if (backend) return;
    backend = GetParam().start();
    auto probe = manager().acquire("probe", {.wait = 60s});
    ASSERT_TRUE(probe) << probe.error().message();
  }

 public:
  static ClientOptions options() {
    ClientOptions options;
    options.nodes = {backends().at(GetParam().name)->url()};
    options.max_ttl = 10s;
    options.min_node_timeout = 5s;
    options.connect_timeout = 20s;
    options.guard.grace = 0ms;
    return options;
  }
  static LockManager manager(const ClientOptions& with = options()) {
    auto made = LockManager::create(with);
    if (!made) throw std::runtime_error(made.error().message());
    return std::move(*made);
  }
  static std::size_t waiting(const std::string& lock) {
    const auto seen = admin::inspect(options(), {LockName::make(lock).value()});
    return seen ? seen->front().waiting.value_or(0) : 0;
  }

 private:
  static std::map<std::string, std::unique_ptr<Backend>>& backends() {
    static std::map<std::string, std::unique_ptr<Backend>> all;
    return all;
  }
};

// Its clock runs by itself, and never faster than the real one.
class ContractInMemory : public ::testing::Test {
 public:
  LockManager manager() { return world_.manager({.max_ttl = 10s}); }
  std::size_t waiting(const std::string& lock) { return world_.waiting(lock); }

 private:
  testing::World world_;
  std::jthread clock_{[this](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      std::this_thread::sleep_for(5ms);
      world_.advance(5ms);
    }
  }};
};

// Defines a test for both fixtures. Its body gets the fixture as `site`.
#define CONTRACT(Name)             \
  void Name(auto& site);           \
  TEST_P(Contract, Name) {         \
    Name(*this);                   \
  }                                \
  TEST_F(ContractInMemory, Name) { \
    Name(*this);                   \
  }                                \
  void Name(auto& site)

CONTRACT(OneClientHasTheLockUntilItReleasesIt) {
  auto one = site.manager();
  auto two = site.manager();
  auto held = one.acquire(name());
  ASSERT_TRUE(held) << held.error().message();
  EXPECT_GT(held->valid_for(), 0ms);
  const auto refused = two.try_acquire(name());
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::contended) << refused.error().message();
  EXPECT_EQ(held->release(), Released::released);
  EXPECT_TRUE(two.try_acquire(name()));
}

CONTRACT(ARefusalSaysHowLongTheLockIsTaken) {
  auto locks = site.manager();
  auto held = locks.acquire(name());
  ASSERT_TRUE(held) << held.error().message();
  const auto refused = site.manager().try_acquire(name(), {.want_time_left = true});
  ASSERT_FALSE(refused);
  ASSERT_TRUE(refused.error().time_left) << refused.error().message();
  EXPECT_LE(*refused.error().time_left, 10s);
}

CONTRACT(NamesAreAnyBytes) {
  auto locks = site.manager();
  for (const std::string& lock : {std::string("\0 '\"\\\xff\n%_{x}", 12), std::string(1024, '\xfe')}) {
    auto held = locks.try_acquire(lock);
    ASSERT_TRUE(held) << held.error().message();
    EXPECT_FALSE(granted(site.manager().try_acquire(lock)));
  }
  auto lower = locks.try_acquire("order");
  EXPECT_TRUE(site.manager().try_acquire("ORDER")) << "upper and lower case differ";
  EXPECT_TRUE(site.manager().try_acquire("order ")) << "a blank at the end counts";
}

CONTRACT(TheWatchdogKeepsALongJobsLock) {
  auto locks = site.manager();
  auto others = site.manager();
  auto held = locks.acquire(name(), {.ttl = 3s});
  ASSERT_TRUE(held) << held.error().message();
  const auto until = Clock::now() + 5s;
  while (Clock::now() < until && !held->lost().stop_requested())
    EXPECT_FALSE(granted(others.acquire(name(), {.wait = 200ms})) && held->valid_for() > 0ms);
  EXPECT_FALSE(held->lost().stop_requested());
}

CONTRACT(AnAbandonedLockExpires) {
  auto holder = site.manager();
  auto held = holder.acquire(name(), {.ttl = 1s, .watchdog = false});
  ASSERT_TRUE(held) << held.error().message();
  auto next = site.manager().acquire(name(), {.wait = 60s});
  ASSERT_TRUE(next) << next.error().message();
  EXPECT_EQ(held->valid_for(), 0ms);
  EXPECT_EQ(held->release(), Released::already_gone);
}

CONTRACT(WaitersAreServedInTheOrderOfTheirArrival) {
  auto holder = site.manager();
  auto held = holder.acquire(name());
  ASSERT_TRUE(held) << held.error().message();
  std::vector<std::thread> threads;
  std::vector<int> served;  // protected by the lock
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&, i] {
      auto mine = site.manager();
      auto lease = mine.acquire(name(), {.wait = 60s});
      ASSERT_TRUE(lease) << lease.error().message();
      served.push_back(i);
    });
    EXPECT_TRUE(eventually([&] { return site.waiting(name()) == static_cast<std::size_t>(i) + 1; })) << i;
  }
  held->release();
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(served, (std::vector{0, 1, 2, 3}));
}

CONTRACT(NoUpdateIsLost) {
  int counter = 0;  // not atomic: only the lock protects it
  std::atomic<int> late = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i)
    threads.emplace_back([&] {
      auto mine = site.manager();
      for (int n = 0; n < 25; ++n) {
        auto lease = mine.acquire(name(), {.wait = 120s});
        ASSERT_TRUE(lease) << lease.error().message();
        const int read = counter;
        std::this_thread::yield();
        counter = read + 1;
        if (lease->valid_for() == 0ms) ++late;
      }
    });
  for (auto& thread : threads) thread.join();
  if (late == 0) {
    EXPECT_EQ(counter, 100);
  }
}

CONTRACT(FencingTokensGrow) {
  std::uint64_t last = 0;
  for (int i = 0; i < 5; ++i) {
    auto mine = site.manager();
    auto lease = mine.acquire(name(), {.wait = 60s, .fencing = true});
    ASSERT_TRUE(lease) << lease.error().message();
    ASSERT_TRUE(lease->fencing_token());
    EXPECT_GT(*lease->fencing_token(), last);
    last = *lease->fencing_token();
  }
}

CONTRACT(ReadersShareTheLockAndWritersDoNot) {
  auto locks = site.manager();
  auto others = site.manager();
  auto one = locks.acquire_shared(name());
  ASSERT_TRUE(one) << one.error().message();
  auto two = others.acquire_shared(name());
  ASSERT_TRUE(two) << two.error().message();
  EXPECT_FALSE(granted(others.try_acquire(name())));
  one->release();
  two->release();
  auto alone = others.acquire(name(), {.wait = 60s});
  ASSERT_TRUE(alone) << alone.error().message();
  EXPECT_FALSE(granted(locks.acquire_shared(name(), {.wait = 0ms})));
}

CONTRACT(AsManyClientsAsPermits) {
  std::vector<decltype(site.manager())> managers;
  for (int i = 0; i < 3; ++i) managers.push_back(site.manager());
  auto one = managers[0].acquire_permit(name(), 2);
  auto two = managers[1].acquire_permit(name(), 2);
  ASSERT_TRUE(one && two);
  EXPECT_FALSE(granted(managers[2].acquire_permit(name(), 2, {.wait = 0ms})));
  one->release();
  EXPECT_TRUE(managers[2].acquire_permit(name(), 2, {.wait = 60s}));
}

CONTRACT(SeveralLocksAreTakenTogether) {
  auto locks = site.manager();
  auto others = site.manager();
  auto held = others.acquire(name("b"));
  ASSERT_TRUE(held) << held.error().message();
  EXPECT_FALSE(granted(locks.acquire_all({name("a"), name("b")}, {.wait = 0ms})));
  EXPECT_TRUE(eventually([&] { return granted(others.try_acquire(name("a"))); })) << "nothing stays";
  held->release();
  auto both = locks.acquire_all({name("a"), name("b")}, {.wait = 60s});
  ASSERT_TRUE(both) << both.error().message();
  EXPECT_FALSE(granted(others.try_acquire(name("a"))));
  EXPECT_FALSE(granted(others.try_acquire(name("b"))));
}

CONTRACT(AnotherProcessCanTakeTheLeaseOver) {
  std::optional<Detached> detached;
  {
    auto first = site.manager();
    auto held = first.acquire(name(), {.fencing = true});
    ASSERT_TRUE(held) << held.error().message();
    detached = held->detach();
  }
  auto second = site.manager();
  EXPECT_FALSE(granted(second.try_acquire(name())));
  auto adopted = second.adopt(*detached);
  ASSERT_TRUE(adopted) << adopted.error().message();
  EXPECT_EQ(adopted->token(), detached->token);
  auto third = site.manager();
  const auto duplicate = third.adopt(*detached);  // S15
  ASSERT_TRUE(!duplicate && duplicate.error().code == ErrorCode::lost);
  ASSERT_TRUE(adopted->extend());
  adopted = third.adopt(adopted->detach());
  ASSERT_TRUE(adopted) << adopted.error().message();
  EXPECT_EQ(adopted->release(), Released::released);
}

CONTRACT(AMinimumHoldOutlastsTheRelease) {
  auto locks = site.manager();
  auto others = site.manager();
  const auto began = Clock::now();
  auto held = locks.acquire(name(), {.min_hold = 2s});
  ASSERT_TRUE(held) << held.error().message();
  held->release();
  auto next = others.acquire(name(), {.wait = 60s});
  ASSERT_TRUE(next) << next.error().message();
  EXPECT_GE(Clock::now() - began, 2s);
}

TEST_P(Contract, ALostLockStaysTakenUntilItsHolderIsTold) {
  auto locks = manager();
  auto rival = manager();
  auto held = locks.acquire(name(), {.max_hold = 2s});
  ASSERT_TRUE(held) << held.error().message();
  bool was_free = true;
  std::latch told(1);
  const std::stop_callback on_loss(held->lost(), [&] {
    was_free = granted(rival.acquire(name(), {.wait = 200ms}));
    told.count_down();
  });
  told.wait();
  EXPECT_FALSE(was_free);
}

CONTRACT(AMaximumHoldEndsTheLease) {
  auto locks = site.manager();
  auto held = locks.acquire(name(), {.max_hold = 1s});
  ASSERT_TRUE(held) << held.error().message();
  EXPECT_LE(held->valid_for(), 1s);
  EXPECT_TRUE(site.manager().acquire(name(), {.wait = 60s}));
  EXPECT_TRUE(held->lost().stop_requested());
  const auto extended = held->extend();
  ASSERT_FALSE(extended);
  EXPECT_EQ(extended.error().code, ErrorCode::lost);
}

CONTRACT(AnExtensionNeverShortensALease) {
  auto locks = site.manager();
  auto held = locks.acquire(name(), {.ttl = 5s, .watchdog = false});
  ASSERT_TRUE(held) << held.error().message();
  EXPECT_GT(held->extend(10s).value_or(0ms), 5s);
  EXPECT_GT(held->extend(2s).value_or(0ms), 2s);
  const auto too_long = held->extend(11s);
  ASSERT_FALSE(too_long);
  EXPECT_EQ(too_long.error().code, ErrorCode::invalid);
}

CONTRACT(AWaitEndsByItsDeadlineOrItsStopToken) {
  auto locks = site.manager();
  auto others = site.manager();
  auto held = locks.acquire(name());
  ASSERT_TRUE(held) << held.error().message();
  std::jthread cancelled([&](const std::stop_token& stop) {
    const auto lease = others.acquire(name(), {.stop = stop});
    ASSERT_FALSE(lease);
    EXPECT_EQ(lease.error().code, ErrorCode::cancelled);
  });
  const auto late = site.manager().acquire(name(), {.wait = 2s});
  ASSERT_FALSE(late);
  EXPECT_EQ(late.error().code, ErrorCode::contended) << late.error().message();
}

CONTRACT(TheEndOfAManagerEndsItsLeases) {
  auto locks = std::optional(site.manager());
  auto held = locks->acquire(name());
  ASSERT_TRUE(held) << held.error().message();
  locks.reset();
  EXPECT_TRUE(held->lost().stop_requested());
  EXPECT_EQ(held->valid_for(), 0ms);
  EXPECT_TRUE(site.manager().acquire(name(), {.wait = 60s}));
  const auto extended = held->extend();
  ASSERT_FALSE(extended);
  EXPECT_EQ(extended.error().code, ErrorCode::closed);
  EXPECT_NE(held->release(), Released::released);
}

// ---- with the calls of redlock::admin, which need nodes

TEST_P(Contract, ABrokenLockIsLost) {
  auto locks = manager();
  auto held = locks.acquire(name());
  ASSERT_TRUE(held) << held.error().message();
  const auto broken = admin::break_lock(options(), LockName::make(name()).value(), {});
  ASSERT_TRUE(broken) << broken.error().message();
  EXPECT_EQ(broken->result, admin::BreakResult::broken);
  EXPECT_TRUE(eventually([&] { return held->lost().stop_requested(); }));
  EXPECT_TRUE(manager().acquire(name(), {.wait = 60s}));
}

TEST_P(Contract, PeopleSeeWhoHasTheLock) {
  auto options = Contract::options();
  options.holder = {.host = "till-3", .program = "shop", .process_id = 42};
  auto locks = manager(options);
  auto held = locks.acquire(name(), {.ttl = 1s, .wait = 60s, .note = "order 4711"});
  ASSERT_TRUE(held) << held.error().message();
  const auto inspected = [&] {
    return admin::inspect(options, {LockName::make(name()).value()}).value().front();
  };
  EXPECT_TRUE(eventually([&] { return inspected().info.has_value(); }));
  const auto seen = inspected();
  ASSERT_TRUE(seen.info);
  EXPECT_EQ(seen.owner, held->token().to_string());
  EXPECT_EQ(seen.info->host, "till-3");
  EXPECT_EQ(seen.info->note, "order 4711");
  const auto found = admin::find_locks(options, {.pattern = "PeopleSee*"});
  ASSERT_TRUE(found) << found.error().message();
  ASSERT_EQ(found->names.size(), 1U);
  EXPECT_EQ(found->names.front().str(), name());
}

TEST_P(Contract, AClientWithOtherSettingsIsRefused) {
  auto options = Contract::options();
  options.max_ttl = 20s;
  auto other = manager(options);
  const auto refused = other.acquire(name(), {.wait = 10s});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::invalid) << refused.error().message();
  EXPECT_THAT(refused.error().message(), HasSubstr("max_ttl"));
  EXPECT_TRUE(manager().acquire(name(), {.wait = 60s})) << "the others are not disturbed";
}

INSTANTIATE_TEST_SUITE_P(Nodes, Contract, ::testing::ValuesIn(backend_kinds()),
                         [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace redlock::test
