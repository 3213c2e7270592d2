// Tests of the simulator's own parts: clocks, event queue, and the model of Redis.
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <vector>

#include "tests/model/sim/nodes/redis_model.h"
#include "tests/model/sim/world/clock.h"
#include "tests/model/sim/world/event_queue.h"
#include "tests/model/sim/world/exemptions.h"
#include "tests/model/sim/world/random.h"
#include "tests/model/sim/world/severity.h"
#include "tests/model/sim/world/world.h"

namespace redlock::sim {
namespace {

using namespace std::chrono_literals;
using core::HandOver;
using core::Micros;
using core::Millis;
using core::Reply;
using core::ReplyKind;

core::AcquireRequest acquire_by(std::uint64_t who, Millis ttl = 100ms) {
  return {.token = Token{1, who}, .ttl = ttl};
}
core::ExtendRequest extend_by(std::uint64_t who, Millis ttl) {
  return {.token = Token{1, who}, .ttl = ttl};
}
core::RemoveRequest remove_by(std::uint64_t who, HandOver hand_over = HandOver::not_queued) {
  return {.token = Token{1, who}, .hand_over = hand_over};
}

TEST(Clock, WhenGivesTheFirstTimeOfAReading) {
  Dice dice(1);
  for (int i = 0; i < 20000; ++i) {
    const SkewedClock clock{Micros{dice.between(-1000000, 1000000)}, dice.between(-9000, 9000)};
    const Micros truth{dice.between(0, 1000000000)};
    const auto found = clock.when(clock.read(truth));
    EXPECT_LE(found, truth);
    EXPECT_EQ(clock.read(found), clock.read(truth));
    EXPECT_LT(clock.read(found - 1us), clock.read(truth));
  }
}

TEST(Clock, RunsAtItsRate) {
  const SkewedClock fast{5s, 5000};
  EXPECT_EQ(fast.read(0s), 5s);
  EXPECT_EQ(fast.read(100s) - fast.read(0s), 100500ms);
}

TEST(Clock, StepsSlewsAndStandsStill) {
  SkewedClock clock{5s, 500};
  const auto before = clock.read(10s);
  clock.slew(10s, -300);
  EXPECT_EQ(clock.read(10s), before);
  EXPECT_EQ(clock.read(20s) - before, 10s - 3ms);
  clock.step(-1h);
  EXPECT_EQ(clock.read(20s) - before, 10s - 3ms - 1h);
  ClockPair pair{clock, {0us, 100}};
  const auto then = pair.read(30s);
  pair.stand_still(30s, 7s);
  EXPECT_EQ(pair.read(37s), then);
  EXPECT_GT(pair.read(38s).boot, then.boot);
}

TEST(EventQueue, RunsEventsByTimeAndThenInOrderOfAdding) {
  EventQueue queue;
  std::vector<int> order;
  queue.at(2ms, [&] { order.push_back(2); });
  queue.at(1ms, [&] {
    order.push_back(0);
    queue.at(0ms, [&] { order.push_back(1); });  // an event in the past runs now
  });
  queue.at(2ms, [&] { order.push_back(3); });
  queue.run_until(2ms);
  EXPECT_EQ(order, (std::vector<int>{0, 1, 2, 3}));
  EXPECT_FALSE(queue.run_one());
  EXPECT_EQ(queue.now(), 2ms);
}

// If one part of a run is left out, the other parts must still draw the same random numbers. Otherwise
// shrink() could not shorten a history by leaving out parts.
TEST(World, EachPartHasItsOwnRandomNumbers) {
  const World world(1, Swarm{}, false);
  std::set<std::uint64_t> seen;
  for (const auto what : {World::Luck::process, World::Luck::fault}) {
    for (std::uint64_t which = 0; which < 20; ++which) {
      for (std::uint64_t nth = 0; nth < 20; ++nth) seen.insert(world.dice_for(what, which, nth).next());
    }
  }
  EXPECT_EQ(seen.size(), 800U);
  EXPECT_EQ(world.dice_for(World::Luck::fault, 3, 4).next(), world.dice_for(World::Luck::fault, 3, 4).next());
  EXPECT_NE(World(2, Swarm{}, false).dice_for(World::Luck::fault, 3, 4).next(),
            world.dice_for(World::Luck::fault, 3, 4).next());
}

TEST(EventQueue, DestroysEachActionExactlyOnce) {
  const auto counted = std::make_shared<int>(0);
  {
    EventQueue queue;
    for (int i = 0; i < 100; ++i) queue.at(core::Micros{i % 7}, [counted] { ++*counted; });
    EXPECT_EQ(counted.use_count(), 101);
    queue.run_until(3us);
    EXPECT_EQ(counted.use_count(), 1 + 42);
    queue.at(9us, [counted] { ++*counted; });
  }
  EXPECT_EQ(*counted, 58);
  EXPECT_EQ(counted.use_count(), 1);
}

TEST(RedisModel, AKeyIsHeldUntilItExpires) {
  RedisModel node(SkewedClock{});
  EXPECT_EQ(node.execute(1ms, acquire_by(1), "k").kind, ReplyKind::granted);
  auto second = acquire_by(2);
  second.want_time_left = true;
  EXPECT_EQ(node.execute(31ms, second, "k"), (Reply{ReplyKind::held, Cause::held, 70ms}));
  EXPECT_EQ(node.execute(31ms, second, "other").kind, ReplyKind::granted);
  EXPECT_EQ(node.execute(101999us, second, "k").kind,
            // The key expires at 101 ms. Redis counts whole milliseconds, so it is still 101 ms now. The key
            // is removed only after that.
            ReplyKind::held);
  EXPECT_EQ(node.execute(102ms, second, "k").kind, ReplyKind::granted);
}

TEST(RedisModel,
     ExtendNeverLowersATtlAndSetsAMissingKeyOnRequest) {  // rule S3 of docs/internals/protocol.md
  RedisModel node(SkewedClock{});
  auto extend = extend_by(1, 50ms);
  EXPECT_EQ(node.execute(0ms, extend, "k").kind, ReplyKind::missing);
  extend.heal = true;
  EXPECT_EQ(node.execute(0ms, extend, "k").kind, ReplyKind::granted);
  EXPECT_EQ(node.execute(10ms, extend_by(1, 500ms), "k").kind, ReplyKind::granted);
  EXPECT_EQ(node.execute(20ms, extend_by(1, 5ms), "k").kind, ReplyKind::granted);
  EXPECT_EQ(node.keys(21ms).at("k").expires, 510ms);
  EXPECT_EQ(node.execute(30ms, extend_by(2, 900ms), "k").kind, ReplyKind::held);
  EXPECT_EQ(node.keys(31ms).at("k").expires, 510ms);
}

TEST(RedisModel, OnlyTheOwnerDeletes) {
  for (const auto hand_over : {HandOver::ours_or_free, HandOver::not_queued}) {
    RedisModel node(SkewedClock{});
    EXPECT_EQ(node.execute(0ms, remove_by(1, hand_over), "k").kind, ReplyKind::missing);
    node.execute(0ms, acquire_by(1), "k");
    EXPECT_EQ(node.execute(1ms, remove_by(2, hand_over), "k").kind, ReplyKind::held);
    EXPECT_EQ(node.keys(1ms).size(), 1U);
    EXPECT_EQ(node.execute(1ms, remove_by(1, hand_over), "k").kind, ReplyKind::granted);
    EXPECT_TRUE(node.keys(1ms).empty());
  }
}

// Fencing tokens follow the node's clock, in microseconds. If a client proposes a token further than
// max_ttl/4 from the clock, the node moves it to that limit. The node also refuses to raise its counter to
// more than max_ttl/2 ahead of the clock. These requests have a max_ttl of 4 s, so the limits are 1 s and 2
// s.
core::AcquireRequest fenced_by(std::uint64_t who, core::Fencing proposal) {
  auto made = acquire_by(who);
  made.proposal = proposal;
  made.max_ttl = 4s;
  return made;
}
core::RaiseRequest raise_by(std::uint64_t who, core::Fencing value) {
  return {.token = Token{1, who}, .fencing = value, .max_ttl = 4s};
}

TEST(RedisModel, FencingCountersStayNearTheNodesClock) {
  RedisModel node(SkewedClock{100s, 0});
  EXPECT_EQ(node.execute(0ms, fenced_by(1, 100000005), "k").fencing, 100000005);
  EXPECT_EQ(node.execute(0ms, fenced_by(2, 100000009), "k").kind, ReplyKind::held);
  EXPECT_EQ(node.execute(0ms, raise_by(2, 100000009), "k").kind, ReplyKind::held);
  EXPECT_EQ(node.execute(0ms, raise_by(1, 102000001), "k").fencing, 100000005);
  EXPECT_EQ(node.execute(0ms, raise_by(1, 102000000), "k").fencing, 102000000);
  node.execute(0ms, remove_by(1), "k");
  EXPECT_EQ(node.execute(0ms, raise_by(1, 101000000), "k").kind, ReplyKind::missing);
  EXPECT_EQ(node.execute(0ms, fenced_by(2, 999000000), "k").fencing, 102000001);
  EXPECT_EQ(node.execute(0ms, fenced_by(3, 1), "other").fencing, 99000000);
  EXPECT_EQ(node.execute(0ms, fenced_by(4, 999000000), "third").fencing, 101000000);
}

TEST(RedisModel, ReportsTheCounterOnlyForTheOwnerOfTheKey) {
  RedisModel node(SkewedClock{100s, 0});
  const auto kept = [&](std::uint64_t who, const char* key = "k") {
    return node.kept_for(0ms, Token{1, who}, key);
  };
  EXPECT_EQ(kept(1), core::kNoFencing);
  node.execute(0ms, fenced_by(1, 100000005), "k");
  EXPECT_EQ(kept(1), 100000005);
  EXPECT_EQ(kept(2), core::kNoFencing);
  EXPECT_EQ(kept(1, "other"), core::kNoFencing);
  node.execute(0ms, raise_by(1, 100000009), "k");
  EXPECT_EQ(kept(1), 100000009);
  node.execute(0ms, remove_by(1), "k");
  EXPECT_EQ(kept(1), core::kNoFencing);
  node.execute(0ms, acquire_by(2), "k");
  EXPECT_EQ(kept(1), core::kNoFencing);
  EXPECT_EQ(node.kept_for(1h, Token{1, 2}, "k"), core::kNoFencing);  // the key expired long ago
}

TEST(RedisModel, KeysExpireByTheNodesOwnClock) {
  RedisModel fast(SkewedClock{0us, 10000});
  fast.execute(0ms, acquire_by(1, 1000ms), "k");
  EXPECT_EQ(fast.keys(990ms).size(), 1U);
  EXPECT_TRUE(fast.keys(992ms).empty());
}

// ---- the guard

constexpr core::DeploymentSettings kSettings{3, 1000ms, core::Deployment("sim")};

core::GuardOrder order_for(RedisModel& node, core::Micros at) {
  const auto found = node.verify(at);
  core::GuardOrder order;
  order.mark = {found.server, found.reading.history, found.reading.lost, kSettings};
  order.expected = found.reading.mark;
  return order;
}

TEST(RedisModel, SettlesOncePerServerRunAndAgainOnRequest) {
  using core::OrderResult;
  RedisModel node(SkewedClock{});
  auto order = order_for(node, 0ms);
  EXPECT_EQ(node.verify(0ms).reading.mark_state, core::MarkState::missing);
  EXPECT_EQ(node.carry_out(0ms, order), OrderResult::done);
  EXPECT_EQ(node.verify(5ms).reading.settling_left, 1007ms);
  EXPECT_EQ(node.verify(5ms).reading.mark, order.mark);
  EXPECT_EQ(node.carry_out(500ms, order), OrderResult::unneeded);
  order.why = core::Why::again;
  EXPECT_EQ(node.carry_out(500ms, order), OrderResult::done);
  EXPECT_TRUE(node.settling(1512ms));
  EXPECT_FALSE(node.settling(1513ms));
}

// A server may execute the commands of a guard check in two loop iterations. If the node changes in between,
// only the commands after the change may show the change.
TEST(RedisModel, ACheckCanBeSplitInTwo) {
  for (const auto cut : {RedisModel::time, RedisModel::info_replication, RedisModel::info_rest}) {
    RedisModel node(SkewedClock{});
    auto order = order_for(node, 0ms);
    node.carry_out(0ms, order);
    core::Verification found;
    node.read(5ms, RedisModel::mget, cut, found);
    node.data = {};
    node.identity.master = false;
    node.identity.lost = 3;
    node.read(7ms, cut, RedisModel::all_commands, found);
    EXPECT_EQ(found.reading.mark, order.mark);
    EXPECT_EQ(found.reading.node_time, cut == RedisModel::time ? 7ms : 5ms);
    EXPECT_EQ(found.reading.settling_left, cut == RedisModel::time ? 1005ms : 1007ms);
    EXPECT_EQ(found.reading.master, cut == RedisModel::info_rest);
    EXPECT_EQ(found.reading.lost, 3);
  }
}

TEST(RedisModel, ARunningSettlingIsNeverShortened) {
  RedisModel node(SkewedClock{});
  auto order = order_for(node, 0ms);
  order.grace = 500ms;
  node.carry_out(0ms, order);
  order.grace = 0ms;
  order.why = core::Why::again;
  node.carry_out(1ms, order);
  EXPECT_EQ(node.verify(1ms).reading.settling_left, 1511ms);
}

TEST(RedisModel, ReplacesTheMarkOnlyIfItIsTheExpectedOne) {
  using core::OrderResult;
  RedisModel node(SkewedClock{});
  auto order = order_for(node, 0ms);
  order.settle = false;
  EXPECT_EQ(node.carry_out(0ms, order), OrderResult::unneeded);
  order.settle = true;
  node.carry_out(0ms, order);
  auto benign = order_for(node, 2s);
  benign.mark.history = {9, 9};
  benign.settle = false;
  EXPECT_EQ(node.carry_out(2s, benign), OrderResult::done);
  EXPECT_EQ(node.carry_out(2s, benign), OrderResult::unneeded);
  EXPECT_FALSE(node.settling(2s));
}

TEST(RedisModel, KeepsTheMarkOfOtherDeploymentSettings) {
  RedisModel node(SkewedClock{});
  auto order = order_for(node, 0ms);
  node.carry_out(0ms, order);
  order.mark.settings.nodes = 5;
  EXPECT_EQ(node.carry_out(2s, order), core::OrderResult::mismatched);
  EXPECT_FALSE(node.settling(2s));
}

TEST(RedisModel, CutsATtlLongerThanMaxTtl) {
  RedisModel node(SkewedClock{});
  node.execute(10s, acquire_by(1, 1000ms), "k");
  node.clock.step(-9s);
  node.data.mark.emplace().settings.max_ttl = 1000ms;
  node.trim(10s, "k", node.data.mark->settings, true);
  EXPECT_EQ(node.keys(10s).at("k").expires, 2012ms);
  node.clock.step(-1s);
  auto extend = extend_by(1, 500ms);
  extend.max_ttl = 1000ms;
  extend.trims_ttl = true;
  EXPECT_EQ(node.execute(10s, extend, "k").kind, ReplyKind::granted);
  EXPECT_EQ(node.keys(10s).at("k").expires, 1012ms);
}

TEST(Exemptions, EachLimitCanBeExceededInAShortRunButNotByOneSeed) {
  for (int kind = 0; kind <= static_cast<int>(Exemption::split_votes); ++kind) {
    Exemptions seed;
    seed.count(static_cast<Exemption>(kind), 5, 5);
    Exemptions run;
    run.add_seed(seed);
    EXPECT_FALSE(run.exceed_a_bound()) << run.report();
    for (int more = 0; more < 20; ++more) run.add_seed(seed);
    EXPECT_TRUE(run.exceed_a_bound()) << run.report();
  }
}

TEST(Severity, OnlyListedRulesAreLivenessAndNoLeaseMayBeLostInRoutineOperation) {
  const Swarm faults = Swarm::draw(1);
  const Swarm routine = Swarm::draw_routine(1, false);
  for (const char* violation : {"S1: two holders", "A1: lost", "L4: not told", "granted twice: t1.1"})
    EXPECT_FALSE(is_liveness_failure(violation, faults)) << violation;
  EXPECT_TRUE(is_liveness_failure("L13: wrong cause", routine));
  EXPECT_TRUE(is_liveness_failure("L9: lost", faults));
  EXPECT_FALSE(is_liveness_failure("L9: lost", routine));
}

}  // namespace
}  // namespace redlock::sim
