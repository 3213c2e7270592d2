// Clients of several processes wait for one lock on real servers. A release hands the lock to the first in
// the queue, in order of arrival. A waiter that dies, hangs or gives up does not keep the lock from the next.
// With the guard, a hand-over counts as a vote only if the guard's check passes.
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <future>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "redlock/guard_admin.h"
#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"
#include "tests/support/granted.h"

namespace redlock::test {
namespace {

using Acquired = expected<Lease, Error>;

std::future<Acquired> waiting(LockManager& locks, AcquireOptions options = {.wait = 120s}) {
  return std::async(std::launch::async, [&locks, options] { return locks.acquire("a", options); });
}
bool is_ready(const std::future<Acquired>& call) {
  return call.wait_for(0s) == std::future_status::ready;
}

// A second process. It is forked before this process has threads, and runs `body` after go() is called.
class OtherProcess {
 public:
  explicit OtherProcess(const std::function<void()>& body) {
    if (pipe(ends_.data()) != 0) throw std::runtime_error("no pipe");
    pid_ = fork();
    if (pid_ != 0) return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    char word = 0;
    if (read(ends_[0], &word, 1) == 1) body();
    _exit(0);
  }
  ~OtherProcess() {
    kill();
    for (const int end : ends_) close(end);
  }
  OtherProcess(const OtherProcess&) = delete;
  OtherProcess& operator=(const OtherProcess&) = delete;

  void go() const { EXPECT_EQ(write(ends_[1], "x", 1), 1); }
  void hang() const { ::kill(pid_, SIGSTOP); }
  void kill() {
    if (pid_ <= 0) return;
    ::kill(pid_, SIGKILL);
    waitpid(std::exchange(pid_, -1), nullptr, 0);
  }

 private:
  std::array<int, 2> ends_{};
  pid_t pid_ = -1;
};

class WaitQueueTest : public FiveMasters {
 protected:
  static LockManager manager(const ClientOptions& from = options()) { return FiveMasters::manager(from); }
  // Removes the wait queue, whose keys would otherwise stay on the nodes for ten seconds.
  void TearDown() override {
    for (int i = 0; i < servers().size(); ++i) servers()[i].command({"DEL", "redlock:line:lock:a"});
    FiveMasters::TearDown();
  }
  static std::int64_t number(int node, const std::vector<std::string>& arguments) {
    return std::stoll(servers()[node].command(arguments));
  }
  // Returns whether each node has `count` queue entries that ask for a message, and as many subscribers.
  static bool queued(int count) {
    return eventually([&] {
      for (int i = 0; i < servers().size(); ++i) {
        const auto subscribers = servers()[i].command({"CLIENT", "LIST", "TYPE", "pubsub"});
        // The value has one record of 107 bytes for the last owner, and then one for each queue entry.
        const auto entries = servers()[i].command({"GETRANGE", "redlock:line:lock:a", "107", "-1"});
        if (std::ssize(entries) / 107 != count) return false;
        // An entry ends like this until its client has seen the subscription confirmed, and has entered
        // again.
        if (entries.find(" 2\n") != std::string::npos) return false;
        if (std::count(subscribers.begin(), subscribers.end(), '\n') < count) return false;
      }
      return true;
    });
  }
  // Waits until each node has a queue entry, so that a release hands the lock over; or until nobody will
  // come.
  static void await_a_waiter(const std::function<bool()>& nobody_comes) {
    for (int i = 0; i < servers().size(); ++i)
      EXPECT_TRUE(eventually([&] {
        return nobody_comes() || number(i, {"STRLEN", "redlock:line:lock:a"}) > 107;
      }));
  }
  static std::int64_t calls(int node, const std::string& command) {
    const auto stats = servers()[node].command({"INFO", "commandstats"});
    const auto line = "cmdstat_" + command + ":calls=";
    const auto at = stats.find(line);
    return at == std::string::npos ? 0 : std::stoll(stats.substr(at + line.size()));
  }
  static std::string owner(int node) { return servers()[node].command({"GET", "lock:a"}); }
  static void reset_counts() {
    for (int i = 0; i < servers().size(); ++i) servers()[i].command({"CONFIG", "RESETSTAT"});
  }
};

TEST_F(WaitQueueTest, AReleaseHandsTheLockToTheFirstWaiter) {
  auto one = manager(), two = manager(), three = manager();
  auto held = one.acquire("a", {.wait = 60s});
  ASSERT_TRUE(held) << held.error().message();
  auto second = waiting(two);
  ASSERT_TRUE(queued(1));
  auto third = waiting(three);
  ASSERT_TRUE(queued(2));
  reset_counts();
  EXPECT_EQ(held->release(), Released::released);
  auto next = second.get();
  ASSERT_TRUE(next) << next.error().message();
  EXPECT_FALSE(is_ready(third));
  for (int i = 0; i < 5; ++i) {
    // The lease is granted once a majority has handed the lock over. The other nodes do so a moment later.
    EXPECT_TRUE(eventually([&] { return owner(i) == next->token().to_string(); })) << i;
    EXPECT_EQ(calls(i, "publish"), 1);
    // Each script writes the queue once at most, and the release also writes the key. More SETs than that
    // would be needless work for the node.
    const auto sets = calls(i, "set");
    EXPECT_LE(sets, 1 + calls(i, "evalsha") + calls(i, "eval"));
  }
  EXPECT_EQ(next->release(), Released::released);
  auto last = third.get();
  ASSERT_TRUE(last) << last.error().message();
  EXPECT_EQ(last->release(), Released::released);
  EXPECT_TRUE(eventually([] { return copies("a") == 0; }));
}

// Each lock needs two scripts: one enters the queue, one releases the lock. A waiter that misses the
// hand-over message learns only by its next heartbeat that it has the lock. This heartbeat is a third script.
TEST_F(WaitQueueTest, TwoClientsThatAlternateNeedTwoScriptsPerLock) {
  constexpr int kTurns = 150;
  auto one = manager(), two = manager();
  std::atomic<int> inside{0};
  std::atomic<int> turns{0};
  std::atomic<bool> again{true};
  const auto take_turns = [&](LockManager& locks) {
    while (again) {
      auto lease = locks.acquire("a", {.wait = 120s});
      ASSERT_TRUE(lease) << lease.error().message();
      EXPECT_EQ(++inside, 1);
      if (++turns == kTurns) again = false;
      await_a_waiter([&] { return !again; });
      --inside;
      lease->release();
    }
  };
  reset_counts();
  std::thread first([&] { take_turns(one); });
  take_turns(two);
  first.join();
  for (int i = 0; i < 5; ++i) {
    EXPECT_LT(calls(i, "evalsha") + calls(i, "eval"), kTurns * 5 / 2) << i;
    EXPECT_GT(calls(i, "publish"), kTurns / 4) << i;
  }
}

TEST_F(WaitQueueTest, ACancelledWaiterRemovesItsQueueEntries) {
  auto one = manager(), two = manager();
  auto held = one.acquire("a", {.wait = 60s});
  ASSERT_TRUE(held) << held.error().message();
  std::stop_source source;
  auto call = waiting(two, {.wait = 120s, .stop = source.get_token()});
  ASSERT_TRUE(queued(1));
  source.request_stop();
  const auto cancelled = call.get();
  ASSERT_FALSE(cancelled);
  EXPECT_EQ(cancelled.error().code, ErrorCode::cancelled);
  EXPECT_TRUE(queued(0));
  reset_counts();
  EXPECT_EQ(held->release(), Released::released);
  EXPECT_TRUE(eventually([] { return copies("a") == 0; }));
  for (int i = 0; i < 5; ++i) EXPECT_EQ(calls(i, "publish"), 0);
}

TEST_F(WaitQueueTest, WaitersGetTheLockOfADeadHolderWhenItsKeysExpire) {
  OtherProcess holder([] {
    auto locks = manager();
    const auto lease = locks.acquire("a", {.ttl = 9s, .wait = 60s});
    while (lease) pause();
  });
  holder.go();
  ASSERT_TRUE(eventually([] { return copies("a") == 5; }));
  auto two = manager();
  auto call = waiting(two);
  ASSERT_TRUE(queued(1));
  EXPECT_FALSE(is_ready(call));
  holder.kill();
  auto lease = call.get();
  ASSERT_TRUE(lease) << lease.error().message();
  EXPECT_EQ(lease->release(), Released::released);
}

// A dead waiter has no subscription, so the release skips it. A stopped waiter is still subscribed, and gets
// the lock. But its keys expire after a few seconds, and then the next waiter gets the lock.
TEST_F(WaitQueueTest, AWaiterThatDiesOrHangsDoesNotKeepTheLock) {
  for (const bool dies : {true, false}) {
    OtherProcess first([] {
      auto locks = manager();
      const auto lease = locks.acquire("a", {.wait = 120s});
      while (lease) pause();
    });
    auto one = manager(), two = manager();
    auto held = one.acquire("a", {.wait = 60s});
    ASSERT_TRUE(held) << held.error().message();
    first.go();
    ASSERT_TRUE(queued(1));
    auto call = waiting(two);
    ASSERT_TRUE(queued(2));
    if (dies) {
      first.kill();
    } else {
      first.hang();
    }
    EXPECT_EQ(held->release(), Released::released);
    auto lease = call.get();
    ASSERT_TRUE(lease) << lease.error().message();
    EXPECT_EQ(lease->release(), Released::released);
    // Remove the queue entries that the first waiter left.
    for (int i = 0; i < 5; ++i) servers()[i].command({"DEL", "redlock:line:lock:a"});
  }
}

// ---- with the guard ---------------------------------------------------------------------------------------

TEST_F(WaitQueueTest, WithTheGuardSettlingNodesHandNothingOver) {
  auto guarded = options();
  guarded.guard.enabled = true;
  const auto ready = admin::init(guarded, {.force = true});
  ASSERT_TRUE(ready && ready->done);
  {
    auto one = manager(guarded), two = manager(guarded);
    auto held = one.acquire("a", {.wait = 60s});
    ASSERT_TRUE(held) << held.error().message();
    auto call = waiting(two);
    ASSERT_TRUE(queued(1));
    for (int i = 0; i < 3; ++i) {
      const auto end = std::to_string(std::stoll(servers()[i].command({"TIME"})) * 1000 + 600000);
      servers()[i].command({"SET", "redlock:settling", end, "PX", "600000"});
    }
    reset_counts();
    held->release();
    // Settling nodes hand nothing over, and the other two are not a majority.
    for (int i = 3; i < 5; ++i) EXPECT_TRUE(eventually([&] { return calls(i, "publish") >= 1; })) << i;
    EXPECT_EQ(call.wait_for(1500ms), std::future_status::timeout);
    for (int i = 0; i < 3; ++i) EXPECT_EQ(calls(i, "publish"), 0) << i;
    for (int i = 0; i < 3; ++i) servers()[i].command({"DEL", "redlock:settling"});
    auto lease = call.get();
    ASSERT_TRUE(lease) << lease.error().message();
    EXPECT_EQ(lease->release(), Released::released);
  }
  for (int i = 0; i < 5; ++i) servers()[i].command({"DEL", "redlock:guard", "redlock:voters"});
}

TEST_F(WaitQueueTest, WithTheGuardTokensGrowFromHolderToHolder) {
  auto guarded = options();
  guarded.guard.enabled = true;
  const auto ready = admin::init(guarded, {.force = true});
  ASSERT_TRUE(ready && ready->done);
  {
    auto one = manager(guarded), two = manager(guarded), three = manager(guarded);
    std::atomic<std::uint64_t> last{0};
    std::atomic<int> finished{0};
    // Every second holder waits for a successor. The others release the lock wherever the others are.
    const auto take_turns = [&](LockManager& locks) {
      for (int i = 0; i < 80; ++i) {
        auto lease = locks.acquire("a", {.wait = 120s, .fencing = true});
        ASSERT_TRUE(lease) << lease.error().message();
        ASSERT_TRUE(lease->fencing_token());
        EXPECT_GT(*lease->fencing_token(), last.exchange(*lease->fencing_token()));
        if (i % 2 == 0) await_a_waiter([&] { return finished == 2; });
        lease->release();
      }
      ++finished;
    };
    reset_counts();
    std::thread first([&] { take_turns(one); });
    std::thread second([&] { take_turns(two); });
    take_turns(three);
    first.join();
    second.join();
    for (int i = 0; i < 5; ++i) EXPECT_GT(calls(i, "publish"), 40) << i;
  }
  for (int i = 0; i < 5; ++i)
    servers()[i].command({"DEL", "redlock:guard", "redlock:voters", "redlock:fence:lock:a"});
}

// Nodes forget the key one after the other. The holder must keep its majority, however many other clients try
// to get the lock and give up.
TEST_F(WaitQueueTest, WaitersLeaveAForgottenKeyToItsHolder) {
  auto holder = manager();
  auto held = holder.acquire("a", {.ttl = 6s, .wait = 60s});
  ASSERT_TRUE(held) << held.error().message();
  std::atomic<bool> over{false};
  std::vector<std::jthread> others;
  for (int i = 0; i < 3; ++i)
    others.emplace_back([&, i] {
      auto locks = manager();
      std::this_thread::sleep_for(i * 130ms);
      while (!over) EXPECT_FALSE(granted(locks.acquire("a", {.wait = 400ms})));
    });
  for (const int node : {4, 3, 2}) {
    servers()[node].command({"DEL", "lock:a"});
    EXPECT_TRUE(eventually([&] { return owner(node) == held->token().to_string(); })) << node;
  }
  over = true;
  others.clear();
  EXPECT_EQ(held->release(), Released::released);
}

// Each client sends its requests to a different node first, so none gets a majority at the first attempt.
// Exactly one of them must still get the lock.
TEST_F(WaitQueueTest, OneOfSeveralSimultaneousClientsGetsTheLock) {
  constexpr int kRounds = 200;
  std::vector<LockManager> managers;
  for (int i = 0; i < 5; ++i) {
    ClientOptions turned = options();
    std::rotate(turned.nodes.begin(), turned.nodes.begin() + i, turned.nodes.end());
    managers.push_back(manager(turned));
  }
  for (int round = 0; round < kRounds; ++round) {
    std::atomic<int> ready{0}, winners{0}, refused{0};
    std::vector<std::jthread> threads;
    for (auto& locks : managers)
      threads.emplace_back([&] {
        for (++ready; ready < 5;) std::this_thread::yield();
        auto lease = locks.try_acquire("a", {.ttl = 20s});
        EXPECT_TRUE(lease || lease.error().code == ErrorCode::contended) << lease.error().message();
        ++(lease ? winners : refused);
        while (winners + refused < 5) std::this_thread::sleep_for(1ms);
      });
    threads.clear();
    // The clients do not wait until the nodes have removed their keys and queue entries. The next round must,
    // because a key that is left can refuse all five clients.
    ASSERT_TRUE(eventually([] { return copies("a") == 0; }) && queued(0)) << round;
    EXPECT_EQ(winners, 1) << round;
  }
}

}  // namespace
}  // namespace redlock::test
