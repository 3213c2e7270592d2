// Tests that notices which arrive through several nodes are delivered once, and in order.
#include "agent/server/messages/notice_order.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace redlock::agent {
namespace {

class AgentNoticeOrder : public testing::Test {
 protected:
  using Numbers = std::vector<std::uint64_t>;

  void receive(const Numbers& numbers, std::uint64_t sender = 7) {
    for (const auto number : numbers) order_.add(sender, number, {'m', "news", std::to_string(number)}, now_);
  }

  core::Instant now_{};
  Numbers delivered_;
  NoticeOrder order_{[this](const Notice& notice) { delivered_.push_back(std::stoull(notice.text)); }};
};

TEST_F(AgentNoticeOrder, NodeThatJoinsLateDoesNotHideEarlierNotices) {
  receive({5});
  receive({8, 9});        // through a node that has just connected
  receive({6, 7, 8, 9});  // through a slower one
  EXPECT_EQ(delivered_, (Numbers{5, 6, 7, 8, 9}));
  EXPECT_FALSE(order_.is_waiting());
}

TEST_F(AgentNoticeOrder, EachGapIsSkippedAtItsOwnDeadline) {
  const core::Instant first = now_ + NoticeOrder::kMaxDelay;
  receive({1, 3});
  now_ = first - core::Micros{1};
  receive({3, 4, 6});
  EXPECT_EQ(order_.expire(now_), first);
  EXPECT_EQ(delivered_, Numbers{1});
  EXPECT_EQ(order_.expire(first), now_ + NoticeOrder::kMaxDelay);
  receive({2, 5});
  EXPECT_EQ(delivered_, (Numbers{1, 3, 4, 5, 6}));
  EXPECT_EQ(order_.expire(first), std::nullopt);
}

TEST_F(AgentNoticeOrder, SendersAreIndependent) {
  receive({1, 3});
  receive({20, 21}, 6);
  EXPECT_EQ(delivered_, (Numbers{1, 20, 21}));
}

TEST_F(AgentNoticeOrder, FullBufferSkipsTheGap) {
  receive({1});
  for (std::uint64_t i = 0; i < NoticeOrder::kMaxHeld; ++i) receive({3 + i});
  EXPECT_EQ(delivered_.size(), 1U);
  receive({3 + NoticeOrder::kMaxHeld});
  EXPECT_EQ(delivered_.size(), NoticeOrder::kMaxHeld + 2);
}

}  // namespace
}  // namespace redlock::agent
