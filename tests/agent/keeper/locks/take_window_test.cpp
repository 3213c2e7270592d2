// Tests that a flood of takes waits in the agent, and delays no holder (rule L14).
#include <gtest/gtest.h>

#include <string>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class KeeperTakeWindow : public KeeperDriver {
 protected:
  // Returns how many requests each node gets before it answers any.
  std::size_t send(const std::function<void()>& work) {
    const std::size_t before = first.host.sent.size();
    first.keeper->nodes.later(work);
    first.host.finish_iteration();
    return (first.host.sent.size() - before) / kNodes;
  }
  void start_take(const std::string& name) {
    first.locks().make({Change::Kind::take, name, "v", 10s},
                       [this](const auto& outcome) { ++(outcome ? answered : failed); });
  }
  std::size_t flood() {
    return send([this] {
      for (int i = 0; i < 600; ++i) start_take(std::to_string(i));
    });
  }

  int answered = 0;
  int failed = 0;
};

TEST_F(KeeperTakeWindow, TheExcessWaitsAndIsServed) {
  EXPECT_EQ(flood(), 256U);
  pass(5ms);
  EXPECT_EQ(answered, 600);
}

TEST_F(KeeperTakeWindow, ATakeOfAHeldLockDoesNotWait) {
  ASSERT_TRUE(take(first, "a").made);
  flood();
  EXPECT_EQ(send([this] { start_take("n"); }), 1U);
  EXPECT_EQ(send([this] { start_take("other"); }), 0U);
}

TEST_F(KeeperTakeWindow, ATakeOfAHeldLockTakesRoom) {
  ASSERT_TRUE(take(first, "a").made);
  send([this] { start_take("n"); });
  EXPECT_EQ(flood(), 255U);
}

TEST_F(KeeperTakeWindow, WaitingTakesFailDuringAnOutage) {
  first.unreachable = NodeSet::first(kNodes);
  flood();
  pass(5ms);
  EXPECT_EQ(failed, 600);
}

TEST_F(KeeperTakeWindow, TakesThatOtherKeysBlockNeitherDelayNorFailTheRest) {
  first.host.jitter = 1'599'999;  // each pause is as long as possible
  for (int i = 0; i < 600; ++i)
    for (const std::size_t node : {0U, 1U, 2U})
      nodes[node].execute(now(), core::AcquireRequest{{9, node + 1}, 10s}, "lock:" + std::to_string(i));
  flood();
  send([this] { start_take("free"); });
  pass(100ms);
  EXPECT_EQ(answered, 1);
  pass(2s);
  EXPECT_EQ(failed, 600);
}

TEST_F(KeeperTakeWindow, AShortStallFailsOnlyTheTakesThatWereSent) {
  flood();
  for (int take = 0; take < 256; ++take)
    for (const int node : {0, 1})
      first.host.answer(core::node_at(node), {core::ReplyKind::failed, Cause::permission});
  pass(5ms);
  EXPECT_EQ(failed, 256);
  EXPECT_EQ(answered, 344);
}

TEST_F(KeeperTakeWindow, AShortStallSparesTheWaitingTakesOfAWindowThatHasGrown) {
  TakeWindow window(first.keeper->nodes);
  int in_flight = 0;
  const auto fill = [&] {
    while (window.admit()) ++in_flight;
  };
  for (fill(); in_flight < 1000; fill()) {
    window.on_ended(std::nullopt);
    --in_flight;
  }
  for (int i = 0; i < 2000; ++i) window.wait([this](const auto& error) { failed += error ? 1 : 0; });
  for (; in_flight > 0; --in_flight) window.on_ended("timed out");
  first.host.finish_iteration();
  EXPECT_EQ(failed, 0);
}

TEST_F(KeeperTakeWindow, OneFailureDoesNotOpenTheWindow) {
  flood();
  for (const int node : {0, 1})
    first.host.answer(core::node_at(node), {core::ReplyKind::failed, Cause::permission});
  const std::size_t started = send([] {});
  EXPECT_EQ(failed, 1);
  EXPECT_LE(started, 3U) << "one take, and the removal of the failed one";
}

TEST_F(KeeperTakeWindow, ALockThatIsKeptForAPollerDoesNotWait) {
  on_all_nodes(core::AcquireRequest{{9, 9}, 450ms});
  for (int i = 0; i < 3; ++i) {
    ASSERT_FALSE(take(first, "a").made);
    pass(200ms);
  }
  flood();
  EXPECT_EQ(send([this] { start_take("n"); }), 1U);
}

}  // namespace
}  // namespace redlock::keeper
