// Leases whose grant, extension or release meets a stall, a disconnect or settling nodes.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tests/agent/keeper/locks/lease_driver.h"

namespace redlock::keeper {
namespace {

TEST_F(KeeperLeases, AGrantWithLessThanAThirdOfItsTtlIsNone) {
  before_reply = [this](const auto& sent, auto& /*reply*/) { stall(sent.key == kKey ? 1s : 0s); };
  EXPECT_NE(acquire(), "granted");
}

TEST_F(KeeperLeases, AGrantThatExpiresBeforeItsCallbackRunsIsAnError) {
  for (const bool is_noticed : {false, true}) {
    // Callbacks do not nest, so the grant waits for the callback of another call.
    const auto grant_and_stall = [&](const auto& /*other*/) {
      for (const auto& sent : std::vector(first.host.sent.end() - kNodes, first.host.sent.end()))
        first.host.client->on_reply(sent.node, sent.tag, {core::ReplyKind::granted}, "");
      stall(is_noticed ? 2967ms : 3s);
      if (is_noticed) first.host.client->on_wake();
    };
    run(first, [&] {
      EXPECT_TRUE(first.host.client->acquire({*LockName::make("m"), options}, grant_and_stall, {}));
      start();
    });
    EXPECT_EQ(result, "NOQUORUM");
    EXPECT_EQ(leases.size(), 0U);
    pass(4s);
  }
}

TEST_F(KeeperLeases, ExtensionsAndLossesThatComeAfterADisconnectAreIgnored) {
  for (const Sharing sharing : {Sharing::exclusive, Sharing::readers}) {
    acquire(sharing);
    before_request = [this](const auto& sent) {
      sent.key == kKey&& sent.node == core::node_at(1) ? leases.end(1) : void();
    };
    pass(1100ms);
    before_request = nullptr;
    pass(3100ms);
    EXPECT_FALSE(has_keys());
  }
  first.lost.clear();
  acquire(Sharing::readers);
  leases.end(1);
  stall(3s);
  first.host.wake();
  EXPECT_EQ(first.lost, std::vector{token});
}

TEST_F(KeeperLeases, ARenewalDoesNotReviveALeaseThatHasEnded) {
  acquire();
  first.unreachable = NodeSet::first(kNodes);
  before_each<core::ExtendRequest>([this](const auto& /*request*/) {
    if (!std::exchange(first.unreachable, {}).empty()) stall(validity());
  });
  pass(970ms);
  EXPECT_EQ(first.lost, std::vector{token});
}

TEST_F(KeeperLeases, ARenewalDoesNotShortenALeaseWhoseKeysOutlastItsVotes) {
  acquire();
  for (auto& node : nodes) node.data.keys.at(kKey).expires += 1500ms;
  pass(1200ms);
  const Instant end = leases.valid_until(token);
  first.unreachable = NodeSet::first(2);
  EXPECT_FALSE(make(first, {Change::Kind::extend, "n", "", 3s, false, token}));  // a later vote of one node
  first.unreachable = NodeSet::first(kNodes);
  before_each<core::ExtendRequest>(
      [this](const auto& /*request*/) { first.unreachable.remove(core::node_at(0)); });
  pass(1300ms);
  EXPECT_EQ(leases.valid_until(token), end);
}

TEST_F(KeeperLeases, APauseOfTheClockLosesLeasesAndForgetsTheirWrites) {
  acquire();
  run(first, [this] { static_cast<client::Guest&>(first.keeper->nodes).on_clock_stopped(); });
  EXPECT_EQ(first.lost, std::vector{token});
  EXPECT_FALSE(first.locks().last_write("n"));
}

TEST_F(KeeperLeases, AWriteOfALeaseThatTheClientExtendsIsNoVoteForARenewal) {
  names.push_back(*LockName::make("m"));
  acquire();
  EXPECT_TRUE(extend(first, token, "", 3s).made);
}

TEST_F(KeeperLeases, OnlyALeaseThatDependsOnRenewalsIsReleasedWithoutItsRecord) {
  acquire();
  settling = NodeSet::first(kNodes);
  pass(1s);
  settling = {};
  pass(1s);
  settling = NodeSet::first(kNodes);
  release_through(first);
  pass(1ms);
  settling = {};
  acquire();
  settling = NodeSet::first(kNodes);
  pass(1s);
  settling = {};
  release_through(first);
  pass(1ms);
  EXPECT_FALSE(has_keys());
  EXPECT_EQ(count_sent<core::RemoveRequest>(), 0);
}

TEST_F(KeeperLeases, AReleaseHandsTheLockOverUnlessItsSuccessorCanFollowAtOnce) {
  options.wait = 5s;
  std::vector<core::HandOver> kinds;
  before_each<core::GuestRequest>([&](const auto& guest) {
    if (guest.is_cleanup) kinds.push_back(core::unpack_value(guest).hand_over);
  });
  acquire();
  release_through(first);
  run(first, [&] { start(), start(Sharing::exclusive, 2); });
  hung = NodeSet::first(kNodes);
  run(first, [&] { first.locks().look("n", [](const auto&) {}); });
  release_through(first);
  hung = {};
  pass(1ms);
  EXPECT_EQ(kinds, std::vector(2 * kNodes, core::HandOver::ours));
}

TEST_F(KeeperLeases, AnIncrementHoldsItsLockForTwoSecondsAndFailsIfTheMarkerTakesLonger) {
  for (const bool is_refused : {false, true}) {
    before_each(core::ValueRequest::Step::mark_counter, [this] { hung = NodeSet::first(kNodes); });
    run(first, [&] {
      leases.count(names.front(),
                   [this](const auto& got) { result = got ? "counted" : error_code(got.error()); });
    });
    before_request = nullptr;
    pass(1968ms);
    EXPECT_EQ(count_sent<core::ExtendRequest>(), 0);
    stall(10ms);
    first.unreachable = NodeSet::first(is_refused ? kNodes : 0);
    first.why_unreachable = Cause::mismatch;
    hung = {};
    run(first, [] {});
    EXPECT_EQ(result, is_refused ? "ERR" : "NOQUORUM");
  }
}

}  // namespace
}  // namespace redlock::keeper
