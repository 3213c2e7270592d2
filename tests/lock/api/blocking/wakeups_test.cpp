// Threads sleep until their calls are answered. No wake-up is lost, whichever thread comes first, and threads
// that share a seat each wait for their own answer.
#include "lock/api/blocking/wakeups.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <thread>
#include <vector>

namespace redlock::detail {
namespace {

struct Question {
  Answered answered;
  int answer = 0;
};

TEST(Wakeups, AnAnswerThatIsNotedBeforeTheWaitEndsIt) {
  Wakeups wakeups;
  Question question;
  wakeups.note(question.answered);
  wakeups.wait(question.answered);
}

// The asking threads see what was written before the answer was noted. They destroy their questions at once,
// as a blocking call does, whose question is on the stack.
TEST(Wakeups, ManyThreadsEachGetTheirOwnAnswer) {
  constexpr int kThreads = 40;  // more than a group has seats
  constexpr int kEach = 2000;
  Wakeups wakeups;
  std::vector<std::atomic<Question*>> asked(kThreads);
  std::vector<std::jthread> threads;
  for (int t = 0; t < kThreads; ++t)
    threads.emplace_back([&, t] {
      for (int i = 0; i < kEach; ++i) {
        const auto question = std::make_unique<Question>();
        asked[static_cast<std::size_t>(t)] = question.get();
        wakeups.wait(question->answered);
        ASSERT_EQ(question->answer, t * kEach + i);
      }
    });
  std::vector<int> given(kThreads);
  for (int left = kThreads * kEach; left > 0; wakeups.wake())
    for (int t = 0; t < kThreads; ++t) {
      const auto at = static_cast<std::size_t>(t);
      Question* const question = asked[at].exchange(nullptr);
      if (question == nullptr) continue;
      question->answer = t * kEach + given[at]++;
      wakeups.note(question->answered);
      --left;
    }
}

// Of two threads with the same seat, only the one with an answer returns.
TEST(Wakeups, AThreadWithASharedSeatSleepsOn) {
  constexpr int kSeats = 2048;
  Wakeups wakeups;
  std::vector<std::unique_ptr<Question>> questions;
  for (int i = 0; i <= kSeats; ++i)  // a thread gets its seat with its first question
    std::thread([&] { questions.push_back(std::make_unique<Question>()); }).join();
  std::atomic<int> returned{0};
  const auto wait_for = [&](Question& question) {
    return std::jthread([&] {
      wakeups.wait(question.answered);
      ++returned;
    });
  };
  {
    const auto late = wait_for(*questions.back());
    {
      const auto early = wait_for(*questions.front());
      wakeups.note(questions.front()->answered);
      wakeups.wake();
    }
    EXPECT_EQ(returned, 1);
    wakeups.note(questions.back()->answered);
    wakeups.wake();
  }
  EXPECT_EQ(returned, 2);
}

}  // namespace
}  // namespace redlock::detail
