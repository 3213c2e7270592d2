// Reading, lengthening and releasing a lock with the help of nodes that settle.
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class TentativeTest : public KeeperDriver {
 protected:
  void start_peek(Token expected = {}) {
    seen.reset();
    run(second, [&] {
      second.locks().peek("n", expected,
                          [this](const Peek& result) { EXPECT_FALSE(std::exchange(seen, result)); });
    });
  }
  Peek peek(Token expected = {}) {
    start_peek(expected);
    return seen.value();
  }
  std::string facts() {
    const Peek found = peek();
    return std::string(found.is_decided ? "decided " : "") + (found.votes ? "votes " : "") +
           (found.is_on_voters ? "on_voters " : "") + (found.is_complete ? "complete " : "") +
           (found.is_likely ? "likely " : "");
  }
  bool make_tentatively(Change::Kind kind, const Outcome& lock) {
    return make(second, {.kind = kind,
                         .name = "n",
                         .ttl = 20s,
                         .token = lock.token,
                         .change = lock.change,
                         .is_tentative = true})
        .value()
        .made;
  }
  core::ValueRecord& record_on(std::size_t node) { return nodes[node].data.values.begin()->second.record; }

  std::optional<Peek> seen;
};

TEST_F(TentativeTest, APeekSaysWhoVotesAndWhoHasTheLock) {
  EXPECT_EQ(facts(), "decided votes complete ");
  EXPECT_EQ(peek().state.kind, KeyState::Kind::missing);
  const Outcome taken = take(first, "a");
  EXPECT_EQ(facts(), "decided votes on_voters complete ");
  EXPECT_EQ(peek().state, (KeyState{KeyState::Kind::held, taken.token, "a", 10s, taken.change}));
  EXPECT_TRUE(peek().has_first_value);
  settling = NodeSet::first(2);
  EXPECT_EQ(facts(), "decided complete likely ");
  second.unreachable = NodeSet::first(2);
  EXPECT_EQ(facts(), "");
  EXPECT_EQ(peek().state.token, taken.token);
  nodes[2].data = {};
  EXPECT_EQ(peek(taken.token).state.kind, KeyState::Kind::assumed);
}

TEST_F(TentativeTest, TheExpectedTokenIsShownWhileItMayHaveAMajority) {
  nodes[1].execute(now(), core::AcquireRequest{{1, 1}, 2s}, kKey);
  nodes[2].execute(now(), core::AcquireRequest{{2, 2}, 2s}, kKey);
  EXPECT_EQ(peek({2, 2}).state.kind, KeyState::Kind::missing);
  second.unreachable = NodeSet::first(1);
  EXPECT_EQ(peek({2, 2}).state, (KeyState{KeyState::Kind::held, {2, 2}}));
  EXPECT_EQ(peek({3, 3}).state.token, (Token{1, 1}));
}

TEST_F(TentativeTest, ANodeThatIsNotListedCannotCompleteAMajority) {
  nodes[2].execute(now(), core::AcquireRequest{{2, 2}, 2s}, kKey);
  second.unreachable = NodeSet::first(1);
  EXPECT_EQ(peek({2, 2}).state.kind, KeyState::Kind::held);
  second.why_unreachable = Cause::not_listed;
  EXPECT_EQ(peek({2, 2}).state.kind, KeyState::Kind::missing);
}

TEST_F(TentativeTest, TheNewestWriteIsShownEvenOnAMinority) {
  const Outcome taken = take(first, "a");
  const auto before = nodes;
  extend(first, taken.token, "b", 20s);
  nodes[0] = before[0];
  nodes[1] = before[1];
  nodes[1].data.values.clear();
  settling = NodeSet::first(3);
  EXPECT_EQ(facts(), "decided complete ");
  EXPECT_EQ(peek().state.value, "b");
  EXPECT_EQ(peek().sightings.size(), 2U);
  EXPECT_EQ(peek().shortest_ttl, 10'154ms);
  record_on(2).body.front() = static_cast<char>(Value::Kind::lease);
  EXPECT_EQ(peek().state.value, std::nullopt);
}

TEST_F(TentativeTest, AHungMinorityIsAwaitedFor20Milliseconds) {
  hung = NodeSet::first(1);
  start_peek();
  pass(19ms);
  EXPECT_FALSE(seen);
  pass(1ms);
  EXPECT_TRUE(seen);
  hung = {};
  pass(1s);
}

TEST_F(TentativeTest, AHungMajorityIsAwaitedUntilItsTimeoutsAndForASecond) {
  hung = NodeSet::first(2);
  for (const Millis timeout : {100ms, 2000ms}) {
    start_peek();
    pass(timeout);
    hung.each([&](Node node) {
      while (second.host.answer(node, {core::ReplyKind::unknown, Cause::timed_out})) continue;
    });
    pass(999ms - timeout);
    EXPECT_FALSE(seen);
    pass(1ms);
    EXPECT_TRUE(seen);
  }
}

TEST_F(TentativeTest, AnExtensionLengthensOnlyTheTokensKeys) {
  const Outcome taken = take(first, "a");
  EXPECT_FALSE(make_tentatively(Change::Kind::extend, {.token = {7, 7}}));
  EXPECT_TRUE(make_tentatively(Change::Kind::extend, taken));
  EXPECT_EQ(peek().shortest_ttl, 20'255ms);
}

TEST_F(TentativeTest, AReleaseLeavesATombstoneAfterOnePromise) {
  const Outcome taken = take(first, "a");
  EXPECT_TRUE(make_tentatively(Change::Kind::release, taken));
  EXPECT_EQ(requests_of(second), 2 * kNodes);
  const Value tombstone = read_body(record_on(0).body).value();
  EXPECT_EQ(tombstone.kind, Value::Kind::released);
  EXPECT_EQ(tombstone.text, "");
  EXPECT_EQ(tombstone.changes, 2U);
}

TEST_F(TentativeTest, AReleaseNeedsTheVersionThatItsClientSaw) {
  const Outcome taken = take(first, "a");
  extend(first, taken.token, "a", 20s);
  EXPECT_FALSE(make_tentatively(Change::Kind::release, taken));
  for (auto& node : nodes) node.data.values.clear();
  EXPECT_FALSE(make_tentatively(Change::Kind::release, taken));
  EXPECT_EQ(keys_of(taken.token), 3);
}

TEST_F(TentativeTest, AReleaseOutbidsAnotherAgentOnlyOnce) {
  const Outcome taken = take(first, "a");
  before_request = [this](const auto& /*sent*/) {
    record_on(1).promised.round = record_on(2).promised.round += 5;
  };
  EXPECT_FALSE(make_tentatively(Change::Kind::release, taken));
  EXPECT_EQ(keys_of(taken.token), 3);
  before_request = nullptr;
  EXPECT_TRUE(make_tentatively(Change::Kind::release, taken));
}

}  // namespace
}  // namespace redlock::keeper
