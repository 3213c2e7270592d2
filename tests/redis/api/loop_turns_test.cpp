// The loop thread and many callers take turns with one loop. Only one of them runs it at a time. Each command is
// executed, even if nobody calls after it.
#include "blocking/loop_turns.h"

#include <gtest/gtest.h>
#include <poll.h>

#include <atomic>
#include <chrono>
#include <thread>
#include <vector>

#include "blocking/lease_state.h"
#include "blocking/mailbox.h"
#include "support/five_masters.h"

namespace redlock::detail {
namespace {

constexpr auto kNoTimer = std::chrono::milliseconds::max();

struct Job : Command {
  std::atomic<bool> done{false};
};

// Stands for the event loop. Only the turns protect `executed`: if two threads run the loop at once, some jobs are not
// counted, and ThreadSanitizer reports them.
class Loop {
 public:
  Loop() {
    EXPECT_EQ(mailbox_.open(), 0);
    thread_ = std::thread([this] {
      while (!ended_) {
        pollfd fd{mailbox_.descriptor(), POLLIN, 0};
        ::poll(&fd, 1, -1);  // a lost command would leave the thread here
        execute(mailbox_.take());
        if (!ended_) turns_.lend(kNoTimer);
        ++returns;
      }
    });
  }
  ~Loop() {
    Job last;
    last.kind = Command::Kind::shut_down;
    push(last);
    thread_.join();
  }
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  // Returns whether the calling thread has run the loop.
  bool run(Job& job) {
    if (!turns_.try_take()) {
      push(job);
      return false;
    }
    execute(mailbox_.take());
    execute(&job);
    turns_.give_back(false, kNoTimer);
    return true;
  }
  void push(Job& job) {
    EXPECT_TRUE(mailbox_.push(job));
    turns_.recall_if_idle();
  }
  // Returns once the calling thread has the loop. A thread that stalls misses the time for which the loop is lent, and
  // only another command makes the loop thread lend it again.
  [[nodiscard]] bool borrow() {
    return test::eventually([this] {
      if (turns_.try_take()) return true;
      Job job;
      push(job);
      while (!job.done) std::this_thread::yield();
      return false;
    });
  }
  LoopTurns& turns() { return turns_; }
  std::thread::id thread() const { return thread_.get_id(); }

  int executed = 0;
  std::atomic<int> returns{0};  // how often the loop thread took the loop back

 private:
  void execute(Command* command) {
    while (command != nullptr) {
      Job& job = static_cast<Job&>(*command);
      command = command->next;
      if (job.kind == Command::Kind::shut_down) ended_ = true;
      ++executed;
      job.done = true;
    }
  }

  Mailbox mailbox_;
  LoopTurns turns_{mailbox_};
  std::atomic<bool> ended_{false};
  std::thread thread_;
};

// Returns whether both the loop thread and callers have run the loop. That depends on the scheduler.
bool executes_each_command_once() {
  constexpr int kThreads = 4;
  constexpr int kEach = 5000;
  std::atomic<int> by_callers{0};
  int executed = 0;
  {
    Loop loop;
    std::vector<std::jthread> threads;
    for (int t = 0; t < kThreads; ++t)
      threads.emplace_back([&] {
        for (int i = 0; i < kEach; ++i) {
          Job job;
          if (loop.run(job)) ++by_callers;
          while (!job.done) std::this_thread::yield();
        }
      });
    threads.clear();
    Job last;  // its execution makes what the other threads have written visible here
    loop.push(last);
    while (!last.done) std::this_thread::yield();
    executed = loop.executed;
  }
  EXPECT_EQ(executed, kThreads * kEach + 1);
  return by_callers > 0 && by_callers < kThreads * kEach;
}

TEST(LoopTurns, EachCommandIsExecutedOnce) {
  EXPECT_TRUE(test::in_some_round(executes_each_command_once));
}

// Callers come all the time, but none of them runs the timer. If the machine stalls, they come too seldom, and the loop
// thread returns before it is due.
TEST(LoopTurns, TheLoopThreadComesWhenATimerIsDue) {
  using Clock = std::chrono::steady_clock;
  EXPECT_TRUE(test::eventually([] {
    Loop loop;
    if (!loop.borrow()) return false;
    const int returns = loop.returns;
    const auto due = Clock::now() + std::chrono::milliseconds(50);
    loop.turns().give_back(false, std::chrono::milliseconds(50));
    while (loop.returns == returns && Clock::now() < due + std::chrono::seconds(30)) {
      if (loop.turns().try_take())
        loop.turns().give_back(false, std::chrono::ceil<std::chrono::milliseconds>(due - Clock::now()));
    }
    EXPECT_GT(loop.returns, returns);
    return Clock::now() >= due;
  }));
}

TEST(LoopTurns, ALoopThatNobodyUsesGoesBackUntilTheNextCommand) {
  Loop loop;
  ASSERT_TRUE(loop.borrow());
  const int returns = loop.returns;
  loop.turns().give_back(false, kNoTimer);
  ASSERT_TRUE(test::eventually([&] { return loop.returns > returns && !loop.turns().is_free(); }));
  ASSERT_TRUE(loop.borrow());
  loop.turns().give_back(false, kNoTimer);
}

TEST(LoopTurns, ErrandsRunOnTheLoopsThread) {
  Loop loop;
  ASSERT_TRUE(loop.borrow());
  std::vector<int> order;  // only the loop thread writes to it
  for (int i = 0; i < 100; ++i) {
    const auto note = [&, i] { order.push_back(std::this_thread::get_id() == loop.thread() ? i : -1); };
    loop.turns().run_on_own_thread(note);
  }
  std::atomic<bool> all{false};
  loop.turns().run_on_own_thread([&] { all = true; });
  while (!all) std::this_thread::yield();
  ASSERT_EQ(order.size(), 100U);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(order[static_cast<std::size_t>(i)], i);
  loop.turns().give_back(false, kNoTimer);
}

}  // namespace
}  // namespace redlock::detail
