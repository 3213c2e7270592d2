// The containers of the local queues (docs/internals/waiting.md, "The local queue"; rule L5 in
// docs/internals/protocol.md).
#include "lock/client/calls/local_queues.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "lock/client/calls/next_call.h"

namespace redlock::client {
namespace {

using testing::ElementsAre;

class CallListTest : public testing::Test {
 protected:
  void insert(std::uint64_t order) {
    calls.at(order).spec.order = order;
    list.insert(calls.at(order));
  }
  // Also checks the links in the other direction.
  [[nodiscard]] std::vector<std::uint64_t> orders() const {
    std::vector<std::uint64_t> found;
    const Call* previous = nullptr;
    for (const Call* call = list.first(); call != nullptr; previous = call, call = call->following) {
      EXPECT_EQ(call->previous, previous);
      found.push_back(call->spec.order);
    }
    EXPECT_EQ(list.last(), previous);
    EXPECT_EQ(list.size(), found.size());
    return found;
  }

  std::array<Call, 6> calls;
  CallList list;
};

TEST_F(CallListTest, ACallThatBeganEarlierMovesForward) {
  for (const std::uint64_t order : {3U, 5U, 4U, 1U}) insert(order);
  EXPECT_THAT(orders(), ElementsAre(1, 3, 4, 5));
}

TEST_F(CallListTest, PartsOfTheSameCallStayInTheOrderOfTheirArrival) {
  for (Call& call : calls) list.insert(call);
  EXPECT_EQ(list.first(), &calls.front());
}

TEST_F(CallListTest, CallsLeaveFromAnyPosition) {
  for (const std::uint64_t order : {1U, 2U, 3U, 4U}) insert(order);
  list.remove(calls[2]);
  EXPECT_THAT(orders(), ElementsAre(1, 3, 4));
  list.remove(calls[1]);
  list.remove(calls[4]);
  EXPECT_THAT(orders(), ElementsAre(3));
  list.remove(calls[3]);
  EXPECT_THAT(orders(), ElementsAre());
}

TEST(LocalQueues, EachNameHasAQueueOfItsOwn) {
  LocalQueues queues;
  const LocalQueue& first = queues.of("x");
  EXPECT_NE(&queues.of("y"), &first);
  EXPECT_EQ(&queues.of("x"), &first);
  EXPECT_EQ(queues.find(first.id), &first);
  EXPECT_EQ(queues.find("z"), nullptr);
}

// The memory of an erased queue is used again for another name. Nothing from the old name may stay in it.
TEST(LocalQueues, AnErasedQueueServesAnyOtherName) {
  LocalQueues queues;
  for (std::size_t i = 0; i < 1000; ++i) {
    const std::string name = std::string(i % 60, 'x') + std::to_string(i);
    LocalQueue& queue = queues.of(name);
    const CallId id = queue.id;
    EXPECT_EQ(queues.find(name), &queue);
    EXPECT_FALSE(std::exchange(queue.history.was_held, true));
    queues.erase(queue);
    EXPECT_EQ(queues.find(name), nullptr);
    EXPECT_EQ(queues.find(id), nullptr);
  }
}

TEST(LocalQueues, NamesFindTheirOwnQueuesAfterManyWereErasedAtOnce) {
  LocalQueues queues;
  for (int i = 0; i < 300; ++i) queues.of(std::to_string(i));
  for (int i = 0; i < 300; ++i) queues.erase(queues.of(std::to_string(i)));
  const LocalQueue& queue = queues.of("x");
  EXPECT_EQ(queues.find("x"), &queue);
}

TEST(ReusedSlots, ACallInheritsNothing) {
  Call call;
  call.is_admitted = call.is_cancelled = call.may_wait_for_itself = true;
  call.events.keys = std::make_shared<KeyFate>();
  call.recycle();
  EXPECT_FALSE(call.is_admitted || call.is_cancelled || call.may_wait_for_itself);
  EXPECT_FALSE(call.events.keys);
}

TEST(ReusedSlots, ASessionInheritsNothing) {
  LocalQueue queue;
  SessionSlot slot;
  slot.messages = {{core::node_at(0), "down"}};
  slot.awaits_hand_over = slot.holder.detached = true;
  slot.queue = &queue;
  slot.recycle();
  EXPECT_TRUE(slot.messages.empty());
  EXPECT_FALSE(slot.awaits_hand_over);
  EXPECT_FALSE(slot.holder.detached);
  EXPECT_EQ(slot.queue, nullptr);
}

TEST(ReusedSlots, AQueueInheritsNoGuest) {
  LocalQueue queue;
  SessionEntry session;
  queue.ask(session);
  queue.hold();
  queue.hold_for_guest({});
  queue.leave();
  queue.recycle();
  EXPECT_TRUE(queue.is(LocalQueue::State::idle));
  EXPECT_FALSE(queue.guest_cohort());
}

TEST(LocalQueues, NamesWithTheSameHashHaveDifferentQueues) {  // S14
  std::unordered_map<std::uint32_t, int> numbers;
  const auto hash = [](int number) {
    return static_cast<std::uint32_t>(std::hash<std::string>{}(std::to_string(number)));
  };
  int number = 0;
  while (numbers.emplace(hash(number), number).second) ++number;

  LocalQueues queues;
  const LocalQueue& first = queues.of(std::to_string(numbers.at(hash(number))));
  const LocalQueue& second = queues.of(std::to_string(number));
  EXPECT_NE(&first, &second);
}

TEST(FirstJoiner, OnlyTheExcessOfAGroupIsPassedOverAndOnlyIfItHasNoTime) {  // L14
  using namespace std::chrono_literals;
  LocalQueue queue;
  std::vector<Call> calls(70);
  for (Call& call : calls) {
    call.spec.order = queue.group.last_order = queue.waiting.size();
    call.setup.sharing = core::Sharing::readers;
    call.deadline = {{}, 100ms};
    queue.waiting.insert(call);
  }
  const auto passed_over = [&](core::Micros needed, core::Micros waited) {
    return first_joiner(queue, needed, core::Instant{} + waited)->spec.order;
  };
  EXPECT_EQ(passed_over(0ms, 80ms), 0U);
  EXPECT_EQ(passed_over(0ms, 81ms), 6U);
  EXPECT_EQ(passed_over(1s, 50ms), 0U);
  calls[2].setup.sharing = core::Sharing::exclusive;
  EXPECT_EQ(passed_over(1s, 51ms), 2U);
}

}  // namespace
}  // namespace redlock::client
