// A detached lease is adopted by another manager, and by another process.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "tests/support/five_masters.h"
#include "tests/support/timed.h"

namespace redlock::test {
namespace {

class AdoptTest : public FiveMasters {};

// One manager detaches a lease, and the other one adopts and keeps it. Returns false if the lease expired
// before it was extended.
bool extends_after_adoption(LockManager& before, LockManager& after) {
  auto lease = before.acquire("a", {.ttl = 2s});
  EXPECT_TRUE(lease) << lease.error().message();
  if (!lease) return false;
  const Token token = lease->token();
  const Detached given = lease->detach();
  EXPECT_FALSE(*lease);
  EXPECT_EQ(given.name, "a");
  EXPECT_EQ(given.token, token);
  EXPECT_LE(given.validity, 2s);
  if (given.validity == 0ms) return false;

  auto adopted = after.adopt(given.name, given.token, {.ttl = 900ms});
  if (!adopted) return false;
  EXPECT_EQ(adopted->token(), token);
  EXPECT_EQ(adopted->nodes().size(), 5U);
  // Both ttls are shorter than these 3 s. So the lease lasts only if the new manager's watchdog extends it,
  // and the old manager does not release it.
  const auto begun = Clock::now();
  while (Clock::now() - begun < 3s) {
    if (adopted->valid_for() == 0ms) return false;
    std::this_thread::sleep_for(20ms);
  }
  auto refused = before.try_acquire("a");
  EXPECT_TRUE(!refused || adopted->valid_for() == 0ms);
  return !refused && refused.error().code == ErrorCode::contended && adopted->release() == Released::released;
}

using AdoptTimed = AdoptTest;

// The watchdog has two thirds of the ttl to extend the lease.
TEST_F(AdoptTimed, AnotherManagerKeepsTheLease) {
  auto before = manager();
  auto after = manager();
  EXPECT_TRUE(in_time(550ms, [&] { return extends_after_adoption(before, after); }));
}

TEST_F(AdoptTest, AnotherProcessAdoptsItFromText) {
  int channel[2];
  ASSERT_EQ(pipe(channel), 0);
  const pid_t child = fork();
  if (child == 0) {
    // The child ends with _exit, which runs no destructors. So nothing releases the lease.
    auto locks = manager();
    auto lease = locks.acquire("a", {.ttl = 10s});
    if (lease) lease = locks.adopt(lease->detach());  // it must free the adoption lock before it exits
    const std::string text = lease ? lease->detach().to_string() : std::string();
    _exit(write(channel[1], text.data(), text.size()) == static_cast<ssize_t>(text.size()) ? 0 : 1);
  }
  close(channel[1]);
  std::string text(200, ' ');
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(read(channel[0], text.data(), text.size()), 0)));
  close(channel[0]);
  int status = -1;
  ASSERT_EQ(waitpid(child, &status, 0), child);
  const auto given = Detached::parse(text);
  ASSERT_TRUE(given) << given.error();

  auto locks = manager();
  auto lease = locks.adopt(given->name, given->token);
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_GT(lease->valid_for(), 0ms);
  EXPECT_EQ(lease->release(), Released::released);
}

TEST_F(AdoptTest, ExactlyOneOfSimultaneousAdoptersWins) {  // S15
  std::vector<LockManager> workers;
  workers.reserve(3);
  for (int i = 0; i < 3; ++i) workers.push_back(manager());
  auto producer = manager();
  std::vector<Detached> jobs = producer.acquire_all({"a", "b"}).value().detach();
  jobs.push_back(producer.acquire_shared("read").value().detach());
  jobs.push_back(producer.acquire_permit("permit", 2).value().detach());
  for (const Detached& job : jobs) {
    std::vector<std::future<expected<Lease, Error>>> calls(4);  // two of them share a manager
    for (std::size_t i = 0; i < calls.size(); ++i)
      calls[i] = std::async(std::launch::async, [&, i] { return workers[i % 3].adopt(job); });
    std::vector<Lease> won;
    for (auto& call : calls)
      if (auto lease = call.get()) won.push_back(std::move(*lease));
    ASSERT_EQ(won.size(), 1U) << job.name;
    EXPECT_TRUE(won[0].extend());
    EXPECT_EQ(won[0].release(), Released::released);
  }
}

TEST_F(AdoptTest, AdoptingAReleasedOrForeignLockFailsAsLost) {
  auto locks = manager();
  auto gone = locks.adopt("a", Token{1, 2});
  ASSERT_FALSE(gone);
  EXPECT_EQ(gone.error().code, ErrorCode::lost) << gone.error().message();
  auto holder = manager();
  auto lease = holder.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(locks.adopt("a", Token{1, 2}).error().code, ErrorCode::lost);
  EXPECT_EQ(locks.adopt("", Token{1, 2}).error().code, ErrorCode::invalid);
  EXPECT_GT(lease->valid_for(), 0ms);
  EXPECT_EQ(lease->release(), Released::released);
}

TEST_F(AdoptTest, AdoptingFailsWithoutAMajorityAndMayBeRetried) {
  auto quick = options();
  quick.min_node_timeout = 1000ms;
  auto locks = manager(quick);
  auto lease = locks.acquire("a", {.ttl = 20s, .wait = 30s});
  ASSERT_TRUE(lease) << lease.error().message();
  ASSERT_TRUE(eventually([] { return copies("a") == 5; }));
  const Detached given = lease->detach();
  for (int i = 0; i < 3; ++i) servers()[i].hang();
  auto adopted = locks.adopt("a", given.token, {.ttl = 20s});
  for (int i = 0; i < 3; ++i) servers()[i].resume();
  ASSERT_FALSE(adopted);
  EXPECT_EQ(adopted.error().code, ErrorCode::too_slow) << adopted.error().message();
  EXPECT_EQ(copies_after_all_answered("a"), 5);  // a failed adoption removes no keys
  ASSERT_TRUE(eventually([&] {
    adopted = locks.adopt("a", given.token, {.ttl = 20s});
    return adopted.has_value();
  }));
  EXPECT_EQ(adopted->release(), Released::released);
}

TEST_F(AdoptTest, AWaiterOfTheSameManagerGetsTheLockNext) {
  auto locks = manager();
  auto lease = locks.acquire("a");
  ASSERT_TRUE(lease) << lease.error().message();
  auto adopted = locks.adopt("a", lease->detach().token);
  ASSERT_TRUE(adopted) << adopted.error().message();
  std::thread waiter([&] { EXPECT_TRUE(locks.acquire("a", {.wait = 30s})); });
  std::this_thread::sleep_for(50ms);
  EXPECT_EQ(adopted->release(), Released::released);
  waiter.join();
}

}  // namespace
}  // namespace redlock::test
