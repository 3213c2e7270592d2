// An observer of a LockManager gets its events on a thread of its own, so it can be slow without a cost for
// the locks. See observer.h and lock/api/blocking/observer_thread.h.
#include "redlock/observer.h"

#include <gtest/gtest.h>

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "lock/api/blocking/observer_thread.h"
#include "redlock/admin.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

// Keeps the events. Each call of on_lock() can be held up until the test lets it go on.
class Recorder final : public Observer {
 public:
  void on_lock(const LockEvent& event) override {
    std::unique_lock lock(mutex_);
    threads_.insert(std::this_thread::get_id());
    events_.push_back(event);
    changed_.notify_all();
    changed_.wait(lock, [this] { return open_; });
  }
  void on_node(const NodeEvent& event) override {
    const std::lock_guard lock(mutex_);
    voting_ = event.voting;
  }
  void on_dropped(std::uint64_t events) override { dropped += events; }

  void hold_up(bool wanted) {
    const std::lock_guard lock(mutex_);
    open_ = !wanted;
    changed_.notify_all();
  }
  bool wait_for(LockEventKind kind) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, 60s, [&] { return !events_.empty() && events_.back().kind == kind; });
  }
  std::vector<LockEvent> events() {
    const std::lock_guard lock(mutex_);
    return events_;
  }
  std::set<std::thread::id> threads() {
    const std::lock_guard lock(mutex_);
    return threads_;
  }
  int voting() {
    const std::lock_guard lock(mutex_);
    return voting_;
  }
  std::atomic<std::uint64_t> dropped = 0;

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<LockEvent> events_;
  std::set<std::thread::id> threads_;
  int voting_ = 0;
  bool open_ = true;
};

class ObserverTest : public FiveMasters {
 protected:
  std::shared_ptr<Recorder> recorder = std::make_shared<Recorder>();
  ClientOptions observed() const {
    ClientOptions from = options();
    from.observer = recorder;
    return from;
  }
};

TEST_F(ObserverTest, AManagerReportsOnAThreadOfItsOwn) {
  {
    auto locks = manager(observed());
    auto lease = locks.acquire("a", {.request_id = "r"});
    ASSERT_TRUE(lease);
    EXPECT_EQ(lease->release(), Released::released);
    // Three nodes are enough for a lock, so the others may begin to vote later.
    EXPECT_TRUE(eventually([&] { return recorder->voting() == 5; }));
  }
  const auto events = recorder->events();
  ASSERT_EQ(events.size(), 3U) << "all events arrive before the manager is gone";
  EXPECT_EQ(events[0].kind, LockEventKind::requested);
  EXPECT_EQ(events[1].kind, LockEventKind::acquired);
  EXPECT_EQ(events[2].kind, LockEventKind::released);
  EXPECT_EQ(events[2].request_id, "r");
  EXPECT_EQ(recorder->threads().size(), 1U);
  EXPECT_EQ(recorder->threads().count(std::this_thread::get_id()), 0U);
}

TEST_F(ObserverTest, ASlowObserverCostsNoLease) {
  recorder->hold_up(true);
  auto locks = manager(observed());
  auto lease = locks.acquire("a", {.ttl = 2s});
  ASSERT_TRUE(lease);
  // The observer still hangs in its first event. Meanwhile the watchdog extends the lease several times.
  const auto until = Clock::now() + 5s;
  while (Clock::now() < until && !lease->lost().stop_requested()) std::this_thread::sleep_for(10ms);
  EXPECT_FALSE(lease->lost().stop_requested());
  EXPECT_GT(lease->valid_for(), 0ms);
  EXPECT_EQ(recorder->events().size(), 1U);
  lease->release();
  recorder->hold_up(false);
  EXPECT_TRUE(recorder->wait_for(LockEventKind::released));
}

TEST_F(ObserverTest, AnObserverThatHangsDoesNotKeepTheManager) {
  recorder->hold_up(true);
  {
    auto locks = manager(observed());
    ASSERT_TRUE(locks.acquire("a"));
  }  // returns, although the observer is still busy
  recorder->hold_up(false);
}

TEST_F(ObserverTest, OtherPeopleLearnWhoHoldsALock) {
  ClientOptions from = options();
  from.holder = {.host = "app7", .program = "report.sh", .process_id = 4711};
  auto locks = manager(from);
  auto lease = locks.acquire("a", {.ttl = 1s, .note = "import"});
  ASSERT_TRUE(lease);
  std::optional<admin::HolderInfo> info;
  ASSERT_TRUE(eventually([&] {
    const auto seen = admin::inspect(options(), {*LockName::make("a")});
    info = seen->front().info;
    return info.has_value();
  }));
  EXPECT_EQ(info->host, "app7");
  EXPECT_EQ(info->program, "report.sh");
  EXPECT_EQ(info->process_id, 4711);
  EXPECT_EQ(info->note, "import");
}

TEST(ObserverThread, DropsWhatAnObserverCannotTake) {
  const auto recorder = std::make_shared<Recorder>();
  recorder->hold_up(true);
  const auto threaded = detail::on_own_thread(recorder);
  threaded->on_lock({});
  while (recorder->events().empty()) std::this_thread::sleep_for(1ms);
  for (std::size_t i = 0; i < detail::kMaxWaitingEvents + 5; ++i) threaded->on_lock({});
  recorder->hold_up(false);
  const auto until = Clock::now() + 60s;
  while (recorder->dropped == 0 && Clock::now() < until) std::this_thread::sleep_for(1ms);
  EXPECT_EQ(recorder->dropped, 5U);
  EXPECT_EQ(recorder->events().size(), detail::kMaxWaitingEvents + 1);
}

}  // namespace
}  // namespace redlock::test
