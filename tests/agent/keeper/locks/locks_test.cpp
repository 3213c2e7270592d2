// Tests what the agent remembers of its locks, counters, and fencing tokens.
#include <gtest/gtest.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class KeeperLocks : public KeeperDriver {
 protected:
  static constexpr Token kOfLibrary{9, 9};
  static std::string code(const std::string& error) { return error.substr(0, error.find(' ')); }

  std::string fence(const std::string& owner) {
    std::string result = "pending";
    run(first, [&] {
      first.locks().fence("n", owner, [&](const auto& got) {
        result = !got ? code(got.error()) : *got == core::kNoFencing ? "none" : "token";
      });
    });
    return result;
  }
  // Calls `event` with the index of the node before each request of this type.
  template <class Request>
  void before_each(const std::function<void(std::size_t)>& event) {
    before_request = [event](const client::test::Sent& sent) {
      if (sent.is<Request>()) event(core::position(sent.node));
    };
  }
  void start_read() {
    run(first, [this] { first.locks().look("n", [](const auto&) {}); });
  }
  void adopt() {
    on_all_nodes(core::AcquireRequest{kOfLibrary, 10s});
    client::Granted lease;
    lease.token = kOfLibrary;
    lease.valid_until = first.host.now() + 9s;
    run(first, [&] { first.locks().adopt("n", lease, 10s, "note"); });
  }
  bool is_remembered() { return first.locks().known("n").remembered; }
  bool writes_at_once(Token token) { return first.locks().writes_at_once("n", token); }
};

TEST_F(KeeperLocks, OnlyAConfirmedValueUnderALeaseIsRemembered) {
  hung = NodeSet::first(kNodes);
  start_read();
  EXPECT_FALSE(is_remembered() || first.locks().last_write("n") || first.locks().last_write("other"));
  hung = {};
  const Outcome taken = take(first, "a", 1s);
  EXPECT_EQ(first.locks().known("n"),
            (KeyState{KeyState::Kind::held, taken.token, "a", 1s, taken.change, false, true}));
  EXPECT_EQ(first.locks().last_write("n"), Sighting(taken.token, taken.change, "a"));
  first.host.stop(1051ms, 1051ms);
  EXPECT_FALSE(is_remembered());
  pass(20ms);
  const Token token = take(first, "a").token;
  first.unreachable = NodeSet::first(2);
  EXPECT_FALSE(make(first, {Change::Kind::extend, "n", "b", 10s, false, token}));
  EXPECT_FALSE(is_remembered());
}

TEST_F(KeeperLocks, AnAdoptedLeaseIsWrittenAtOnceAndItsReleaseLeavesATombstone) {
  EXPECT_FALSE(writes_at_once(kOfLibrary));
  adopt();
  EXPECT_FALSE(is_remembered());
  EXPECT_EQ(first.locks().last_write("n"), Sighting(kOfLibrary, 0, "note"));
  EXPECT_TRUE(writes_at_once(kOfLibrary));
  EXPECT_FALSE(writes_at_once({7, 7}));
  first.unreachable = NodeSet::first(1);
  run(first, [&] {
    first.locks().change_lease({.kind = Change::Kind::release, .name = "n", .token = kOfLibrary, .change = 0},
                               {});
  });
  EXPECT_EQ(requests_of(first), kNodes);
  EXPECT_TRUE(nodes[1].data.values.contains(kOfLibrary));
  first.unreachable = {};
  pass(10ms);
  EXPECT_EQ(keys_of(kOfLibrary), 0);
}

TEST_F(KeeperLocks, TheReleaseOfAnAdoptedLeaseSucceedsIfItDeletesOnlyAMinorityOfKeys) {
  pass(1min);
  nodes[1].execute(now(), core::AcquireRequest{Token{7, 7}, 10s}, kKey);
  adopt();
  first.unreachable = NodeSet::first(1);
  std::string result = "pending";
  run(first, [&] {
    first.locks().change_lease({.kind = Change::Kind::release, .name = "n", .token = kOfLibrary},
                               [&](const auto& got) {
                                 result = !got ? got.error() : got->made ? "made" : "gone";
                               });
  });
  EXPECT_EQ(result, "made");
}

TEST_F(KeeperLocks, ALeaseIsNotAdoptedDuringAJobAndIsForgottenAtItsEnd) {
  adopt();
  hung = NodeSet::first(kNodes);
  start_read();
  EXPECT_FALSE(writes_at_once(kOfLibrary));
  run(first, [&] { first.locks().distrust(); });
  adopt();
  EXPECT_FALSE(first.locks().last_write("n"));
  hung = {};
  pass(1ms);
  adopt();
  pass(9s);
  EXPECT_FALSE(first.locks().last_write("n"));
}

TEST_F(KeeperLocks, AChangeOfACounterSetsTheTtlOfItsMarker) {
  constexpr Millis kCentury = std::chrono::years(100);
  const std::pair<Millis, Millis> rows[] = {
      {kEndless, kCentury + kCentury / 99 + 3ms}, {99s, 100'003ms}, {0s, 0s}};
  for (const auto& [ttl, expected] : rows) {
    make(first, {.kind = ttl == 0s ? Change::Kind::release : Change::Kind::extend,
                 .name = "n",
                 .ttl = ttl,
                 .is_counter = true})
        .value();
    EXPECT_EQ(nodes[0].data.counter_markers.at(kKey), now() + expected);
  }
}

TEST_F(KeeperLocks, ALockWithoutAValueIsFencedByItsTokenUnlessItIsShared) {
  EXPECT_EQ(fence(Token{}.to_string()), "none");
  on_all_nodes(core::AcquireRequest{kOfLibrary, 10s});
  EXPECT_EQ(fence(kOfLibrary.to_string()), "token");
  EXPECT_EQ(fence("a"), "none");
  for (auto& node : nodes) node.data.keys.at(kKey).owner = {};
  EXPECT_EQ(fence("a"), "ERR");
}

TEST_F(KeeperLocks, NoFencingTokenIsGivenWithoutAMajority) {
  take(first, "a");
  int counts = 0;
  before_each<core::CountRequest>([&](std::size_t node) {
    ++counts;
    nodes[node].data.counters[kKey] = {core::kMaxFencing, 1000h};
  });
  EXPECT_EQ(fence("a"), "NOQUORUM");
  EXPECT_EQ(counts, 4 * kNodes);
  before_each<core::CountRequest>(
      [&](std::size_t node) { first.unreachable = NodeSet::first(node < 2 ? 2 : 0); });
  EXPECT_EQ(fence("a"), "NOQUORUM");
  first.unreachable = NodeSet::first(2);
  EXPECT_EQ(fence("a"), "NOQUORUM");
}

TEST_F(KeeperLocks, AFencingTokenIsDrawnAgainIfItsOwnerHasRetakenTheLockMeanwhile) {  // S5
  const Token token = take(first, "a").token;
  int counts = 0;
  before_each<core::CountRequest>([&](std::size_t node) {
    if (node != 2 || ++counts > 1) return;
    for (auto& each : nodes) {
      each.data.keys.at(kKey).owner = kOfLibrary;
      each.data.values[kOfLibrary] = {{{}, 0ms, kSeen, each.data.values.at(token).record.body}, 1000h};
    }
  });
  EXPECT_EQ(fence("a"), "token");
  EXPECT_EQ(counts, 2);
}

TEST_F(KeeperLocks, OnlyTakesShowWhetherAClientPolls) {
  on_all_nodes(core::AcquireRequest{kOfLibrary, 10s});
  for (int i = 0; i < 2; ++i) take(first, "a");
  EXPECT_FALSE(release(first, {7, 7}).made);
  EXPECT_EQ(nodes[0].live_entries(now()).size(), 1U);
}

TEST_F(KeeperLocks, ATentativeReleaseEndsTheWatchForALossButATentativeExtensionLeavesIt) {
  int losses = 0;
  first.locks().losses().report_to([&](auto&&...) { ++losses; });
  const Outcome taken = take(first, "a");
  for (const auto kind : {Change::Kind::extend, Change::Kind::release}) {
    make(first, {.kind = kind,
                 .name = "n",
                 .ttl = 1ms,
                 .token = taken.token,
                 .change = taken.change,
                 .is_tentative = true})
        .value();
    pass(1100ms);
  }
  EXPECT_EQ(keys_of(taken.token), 0);
  EXPECT_EQ(losses, 0);
  first.unreachable = NodeSet::first(kNodes);
  EXPECT_FALSE(make(first, {Change::Kind::take, "n", "a", 1s}));
}

TEST_F(KeeperLocks, ATakeThatWasSentBeforeAnyoneWantedLossesIsNotWatched) {
  before_each<core::GuestRequest>(
      [this](std::size_t /*node*/) { first.locks().losses().report_to([](auto&&...) {}); });
  take(first, "a");
  EXPECT_FALSE(first.locks().losses().lose("n"));
}

}  // namespace
}  // namespace redlock::keeper
