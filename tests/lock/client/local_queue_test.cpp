// Callers of a lock are served in order. The first caller for each lock, the head, may send requests. The
// number of callers behind it is limited (docs/internals/waiting.md, "The queue"; rule L5 in
// docs/internals/protocol.md).
#include "lock/client/calls/local_queue.h"

#include <gtest/gtest.h>

#include <string>

namespace redlock::client {
namespace {

using Entered = LocalQueue::Admission;
CallId call(std::uint32_t slot) {
  return {slot, 1};
}

TEST(LocalQueue, TheFirstIsTheHeadAndTheRestWaitInOrder) {
  LocalQueue queue;
  EXPECT_EQ(queue.enter("x", call(1), 10), Entered::head);
  EXPECT_EQ(queue.enter("x", call(2), 10), Entered::waiting);
  EXPECT_EQ(queue.enter("x", call(3), 10), Entered::waiting);
  EXPECT_EQ(queue.head("x"), call(1));
  EXPECT_EQ(queue.leave("x", call(1)), call(2));
  EXPECT_EQ(queue.leave("x", call(2)), call(3));
  EXPECT_EQ(queue.leave("x", call(3)), std::nullopt);
  EXPECT_EQ(queue.head("x"), std::nullopt);
}

TEST(LocalQueue, EachNameHasAQueueOfItsOwn) {
  LocalQueue queue;
  EXPECT_EQ(queue.enter("x", call(1), 10), Entered::head);
  EXPECT_EQ(queue.enter("y", call(2), 10), Entered::head);
  EXPECT_EQ(queue.leave("x", call(2)), std::nullopt);  // call 2 is in the queue of another name
  EXPECT_EQ(queue.head("y"), call(2));
}

TEST(LocalQueue, LeavingTheMiddleKeepsTheOrder) {
  LocalQueue queue;
  for (std::uint32_t i = 1; i <= 4; ++i) queue.enter("x", call(i), 10);
  EXPECT_EQ(queue.leave("x", call(3)), std::nullopt);
  EXPECT_EQ(queue.leave("x", call(1)), call(2));
  EXPECT_EQ(queue.leave("x", call(2)), call(4));
}

TEST(LocalQueue, TheLimitDoesNotCountTheHead) {
  LocalQueue queue;
  EXPECT_EQ(queue.enter("x", call(1), 0), Entered::head);
  EXPECT_EQ(queue.enter("x", call(2), 0), Entered::full);
  EXPECT_EQ(queue.enter("x", call(3), 1), Entered::waiting);
  EXPECT_EQ(queue.enter("x", call(4), 1), Entered::full);
  EXPECT_EQ(queue.leave("x", call(4)), std::nullopt);  // it was refused, and is not in the queue
  EXPECT_EQ(queue.leave("x", call(1)), call(3));
  EXPECT_EQ(queue.enter("x", call(5), 1), Entered::waiting);
}

TEST(LocalQueue, TheSameSlotInAnotherGenerationIsAnotherCall) {
  LocalQueue queue;
  queue.enter("x", {1, 1}, 10);
  queue.enter("x", {2, 1}, 10);
  EXPECT_EQ(queue.leave("x", {1, 2}), std::nullopt);
  EXPECT_EQ(queue.head("x"), (CallId{1, 1}));
}

// The memory of an empty queue is used again for another name. Nothing from the old name may stay in it.
TEST(LocalQueue, AnEmptiedQueueServesAnyOtherName) {
  LocalQueue queue;
  for (std::uint32_t i = 0; i < 1000; ++i) {
    const std::string name = std::string(i % 60, 'x') + std::to_string(i);
    EXPECT_EQ(queue.enter(name, call(3 * i), 1), Entered::head);
    EXPECT_EQ(queue.enter(name, call(3 * i + 1), 1), Entered::waiting);
    EXPECT_EQ(queue.enter(name, call(3 * i + 2), 1), Entered::full);
    EXPECT_EQ(queue.leave(name, call(3 * i)), call(3 * i + 1));
    EXPECT_EQ(queue.leave(name, call(3 * i + 1)), std::nullopt);
    EXPECT_EQ(queue.head(name), std::nullopt);
  }
}

TEST(LocalQueue, TheOrderHoldsWhileCallersComeAndGo) {
  LocalQueue queue;
  std::uint32_t last = 0;
  queue.enter("x", call(last), 100);
  for (std::uint32_t head = 0; head < 1000; ++head) {
    // Two callers enter for each one that leaves, up to the limit.
    for (int i = 0; i < 2; ++i)
      if (queue.enter("x", call(last + 1), 50) == Entered::waiting) ++last;
    ASSERT_EQ(queue.head("x"), call(head));
    ASSERT_EQ(queue.leave("x", call(head)), call(head + 1));
    EXPECT_EQ(queue.leave("x", call(head)), std::nullopt);  // it has left already
  }
}

}  // namespace
}  // namespace redlock::client
