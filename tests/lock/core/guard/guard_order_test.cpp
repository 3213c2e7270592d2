// What the guard orders a node to do, and what it concludes from the answer (S7, S13).
#include "tests/lock/core/guard/guard_driver.h"

namespace redlock::core::test {
namespace {

class GuardOrders : public GuardTest {
 protected:
  void SetUp() override { start_over(); }
  // Node 0 still matches its mark afterwards, so only this client knows that it must settle.
  void evict_for_a_moment() {
    for (const bool evicts : {true, false}) {
      nodes[0].evicts = evicts;
      verify(0);
    }
  }
  [[nodiscard]] GuardOrder order_to_settle(Why why) const {
    GuardOrder order;
    order.why = why;
    order.expected = nodes[0].mark;
    order.mark = {nodes[0].run_id, nodes[0].history, nodes[0].lost, kSettings};
    return order;
  }
};

TEST_F(GuardOrders, ANodeWithoutReplicasSettlesWithoutGrace) {
  nodes[0].mark_state = MarkState::missing;
  verify(0);
  EXPECT_EQ(take_order(), order_to_settle(Why::lost));
  EXPECT_EQ(check(0), kMustSettle);
}

TEST_F(GuardOrders, ANodeWithAReplicaSettlesWithGrace) {
  nodes[0].mark_state = MarkState::missing;
  nodes[0].replicas = 1;
  verify(0);
  EXPECT_EQ(take_order().value().grace, 12s);
  EXPECT_EQ(check(0), kMustSettleWithGrace);
}

TEST_F(GuardOrders, EvictedKeysMakeANodeSettleWhateverItsMarkSays) {
  nodes[0].lost = 1;
  verify(0);
  EXPECT_EQ(take_order(), order_to_settle(Why::again));
}

TEST_F(GuardOrders, ReplicasAndNodesWithForeignOrCorruptMarksGetNone) {  // I1
  const std::vector<void (*)(FakeNode&)> changes = {
      [](FakeNode& node) { node.master = false; },
      [](FakeNode& node) { node.mark.settings.nodes = 3; },
      [](FakeNode& node) { node.mark_state = MarkState::garbled; },
  };
  for (const auto& change : changes) {
    start_over();
    nodes[0].mark.server = {9, 9};
    change(nodes[0]);
    verify(0);
    EXPECT_EQ(take_commands(), "") << &change - changes.data();
  }
}

TEST_F(GuardOrders, AFormerReplicaSettlesIfItHidesItsReplicationId) {
  for (const bool hides : {false, true}) {
    start_over();
    if (hides) nodes[0].history = nodes[0].mark.history = kHiddenHistory;
    verify(0);
    EXPECT_EQ(take_commands(), "") << "it has always been a master";
    for (const bool master : {false, true}) {
      nodes[0].master = master;
      verify(0);
    }
    EXPECT_EQ(take_order(), hides ? std::optional(order_to_settle(Why::again)) : std::nullopt);
  }
}

TEST_F(GuardOrders, AWatchedNodeSettlesUntilItHasAReceipt) {  // S13
  nodes[0].eviction = Eviction::watched;
  verify(0);
  GuardOrder expected = order_to_settle(Why::again);
  expected.receipt = Receipt{7, 0};
  EXPECT_EQ(take_order(), expected);
  EXPECT_EQ(check(0), kMustSettle);
  nodes[0].has_receipt = true;
  verify(0);
  EXPECT_EQ(check(0), kCounts);
}

TEST_F(GuardOrders, ANewMarkAloneEarnsNoReceipt) {  // S13
  nodes[0].eviction = Eviction::watched;
  nodes[0].has_receipt = true;
  nodes[0].history = {9, 9};
  verify(0);
  const GuardOrder order = take_order().value();
  EXPECT_FALSE(order.settle);
  EXPECT_FALSE(order.receipt);
}

// The settling time is 10,102 ms, and 22,102 ms with the grace for a replica.
TEST_F(GuardOrders, OnlyAListedNodeWithTenfoldSettlingTimeStartsAgain) {
  const struct {
    bool listed;
    bool settling;
    std::uint16_t replicas;
    Millis left;
    bool starts_again;
  } rows[] = {
      {true, true, 0, 101021ms, true},   {true, true, 0, 101020ms, false}, {false, true, 0, 101021ms, false},
      {true, false, 0, 101021ms, false}, {true, true, 1, 221021ms, true},  {true, true, 1, 221020ms, false},
  };
  for (const auto& row : rows) {
    start_over();
    nodes[0].listed = row.listed;
    nodes[0].settling = row.settling;
    nodes[0].replicas = row.replicas;
    nodes[0].settling_left = row.left;
    verify(0);
    GuardOrder expected = order_to_settle(Why::endless);
    expected.grace = row.replicas * 12s;
    EXPECT_EQ(take_order(), row.starts_again ? std::optional(expected) : std::nullopt) << &row - rows;
  }
}

TEST_F(GuardOrders, ARepairReplacesOnlyTheMarkAndListThatWereRead) {  // I4
  nodes[0].mark.settings.nodes = 3;
  Verification found = verification(0);
  found.voters = "the list";
  guard.replace_mark(kA, found, commands);
  GuardOrder expected = order_to_settle(Why::reclaim);
  expected.voters = "the list";
  EXPECT_EQ(take_order(), expected);
}

TEST_F(GuardOrders, ANodeMustSettleUntilItConfirmsOurOwnOrder) {
  for (const OrderResult result :
       {OrderResult::done, OrderResult::unneeded, OrderResult::mismatched, OrderResult::failed}) {
    start_over();
    evict_for_a_moment();
    EXPECT_EQ(take_commands(), "order 0");
    EXPECT_EQ(guard.judge(kA, reading(0), now), kMustSettle);
    guard.order_ended(kA, result, now, commands);
    EXPECT_EQ(take_commands(), result == OrderResult::failed ? "" : "verify 0");
    verify(0);
    EXPECT_EQ(take_commands(), result == OrderResult::done ? "" : "order 0");
  }
}

TEST_F(GuardOrders, ALossAfterTheOrderNeedsAnotherOrder) {
  evict_for_a_moment();
  evict_for_a_moment();
  EXPECT_EQ(take_commands(), "order 0") << "one at a time";
  guard.order_ended(kA, OrderResult::done, now, commands);
  verify(0);
  EXPECT_EQ(take_commands(), "verify 0, order 0");
}

TEST_F(GuardOrders, AnAnswerFromAnEarlierConnectionIsIgnored) {
  evict_for_a_moment();
  commands.clear();
  guard.connected(kA, nodes[0].run_id, now);
  guard.order_ended(kA, OrderResult::done, now, commands);
  verify(0);
  EXPECT_EQ(take_commands(), "order 0");
}

TEST_F(GuardOrders, ANodeStillMustSettleAfterTheConnectionBroke) {
  evict_for_a_moment();
  commands.clear();
  guard.disconnected(kA, now);
  guard.order_ended(kA, OrderResult::done, now, commands);
  connect(0);
  EXPECT_EQ(take_commands(), "order 0");
}

TEST_F(GuardOrders, ChecksSentBeforeTheConfirmationDoNotCount) {
  evict_for_a_moment();
  guard.order_ended(kA, OrderResult::done, now, commands);
  Reading found = reading(0);
  found.sent = now - 1us;
  EXPECT_EQ(guard.judge(kA, found, now), kUnverified);
  found.sent = now;
  EXPECT_EQ(guard.judge(kA, found, now), kCounts);
}

}  // namespace
}  // namespace redlock::core::test
