// The scripts for fencing tokens on a real server: who may raise the counter and how far, what the server
// stores, and which numbers Lua represents exactly.
#include <gtest/gtest.h>

#include <string>

#include "lock/redis/codec.h"
#include "lock/redis/scripts.h"
#include "tests/lock/redis/scripts/values.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/support/redis_server.h"

namespace redlock::redis {
namespace {

using core::Fencing;
using core::kNoFencing;
using core::Millis;
using core::ReplyKind;
using namespace std::chrono_literals;

// The max_ttl in all requests. A proposed fencing token may differ from the node's clock by a quarter of it.
// That is half an hour, longer than any test takes.
constexpr Millis kMaxTtl = 7200s;
constexpr Fencing kSlack = 1800000000;
constexpr Fencing kMax = 9007199254740991;
const std::string kFence = "redlock:fence:k";

core::AcquireRequest acquire_with(Fencing proposal, Token token = kOurs) {
  return {.token = token, .ttl = kLong, .proposal = proposal, .max_ttl = kMaxTtl};
}
core::ExtendRequest extend_with(Fencing value) {
  return {.token = kOurs, .ttl = kLong, .fencing = value, .max_ttl = kMaxTtl};
}
core::RaiseRequest raise_to(Fencing value, Token token = kOurs) {
  return {.token = token, .fencing = value, .max_ttl = kMaxTtl};
}

class ServerFencing : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    server_ = new test::RedisServer({.durable = false, .password = {}, .settings = {}});
  }
  static void TearDownTestSuite() {
    delete server_;
    server_ = nullptr;
  }
  void SetUp() override { wire_.command({"FLUSHALL"}); }

  Fencing clock() {
    const Value time = wire_.command({"TIME"});
    return std::stoll(time.items.at(0).text) * 1000000 + std::stoll(time.items.at(1).text);
  }
  std::string stored() { return wire_.command({"GET", kFence}).text; }
  void store(const std::string& text) { wire_.command({"SET", kFence, text}); }
  void expect_max_ttl() {
    const auto left = wire_.command({"PTTL", kFence}).integer;
    EXPECT_LE(left, kMaxTtl.count() + 1000);
    EXPECT_GT(left, kMaxTtl.count() - 600000);
  }
  Fencing acquire(Fencing proposal, Token token = kOurs) {
    const auto got = wire_.ask(acquire_with(proposal, token), "k");
    EXPECT_EQ(got.reply.kind, ReplyKind::granted);
    return got.reply.fencing;
  }

  static test::RedisServer* server_;
  Wire wire_{server_->port()};
};

test::RedisServer* ServerFencing::server_ = nullptr;

TEST_F(ServerFencing, AProposalNearTheNodesClockIsStored) {
  const Fencing proposal = clock() + 12345;
  EXPECT_EQ(acquire(proposal), proposal);
  EXPECT_EQ(stored(), std::to_string(proposal));
  expect_max_ttl();
}

TEST_F(ServerFencing, ACounterAheadOfTheClockStaysUntilTheClockHasPassedIt) {  // S5
  const Fencing ahead = clock() + 48 * kHourMs * 1000;
  store(std::to_string(ahead));
  EXPECT_EQ(acquire(clock()), ahead + 1);
  EXPECT_GT(wire_.command({"PTTL", kFence}).integer, 48 * kHourMs);
}

TEST_F(ServerFencing, AnyOtherProposalIsCutToAQuarterOfMaxTtlFromTheNodesClock) {
  for (const Fencing wrong : {Fencing{1}, kMax}) {
    wire_.command({"FLUSHALL"});
    const Fencing before = clock();
    const Fencing value = acquire(wrong);
    const Fencing after = clock();
    const Fencing bound = wrong == 1 ? -kSlack : kSlack;
    EXPECT_GE(value, before + bound);
    EXPECT_LE(value, after + bound);
  }
}

TEST_F(ServerFencing, EachGrantRaisesTheCounter) {
  const Fencing first = acquire(clock());
  wire_.ask(remove(), "k");
  EXPECT_EQ(acquire(first - 500), first + 1);
  wire_.ask(remove(), "k");
  EXPECT_EQ(acquire(first + 1), first + 2);
  wire_.ask(remove(), "k");
  EXPECT_EQ(acquire(first + 100), first + 100);
}

TEST_F(ServerFencing, ARefusedAcquireDoesNotRaiseTheCounter) {
  const Fencing first = acquire(clock(), kTheirs);
  const auto got = wire_.ask(acquire_with(first + 100), "k");
  EXPECT_EQ(got.reply.kind, ReplyKind::held);
  EXPECT_EQ(stored(), std::to_string(first));
}

// Numbers in Lua are doubles, which are exact up to 2^53. But tostring() rounds them to 14 digits, so the
// scripts must not use it for counters.
TEST_F(ServerFencing, CountersAreExactUpToTheLargestInteger) {
  for (const Fencing value : {Fencing{4503599627370497}, Fencing{9007199254740987}, kMax - 1}) {
    store(std::to_string(value));
    EXPECT_EQ(acquire(1), value + 1);
    EXPECT_EQ(stored(), std::to_string(value + 1));
    EXPECT_EQ(wire_.ask(raise_to(value), "k").reply.fencing, value + 1);
    wire_.ask(remove(), "k");
  }
  store(std::to_string(kMax));
  const auto beyond = wire_.ask(acquire_with(1), "k");
  EXPECT_EQ(beyond.reply.kind, ReplyKind::granted);
  EXPECT_EQ(beyond.reply.fencing, kNoFencing);
  EXPECT_NE(beyond.text, "");
  EXPECT_EQ(stored(), std::to_string(kMax));
}

// A lock's name can be chosen so that its key is the fencing counter's key of another lock. Then that key
// holds a token, and the fencing scripts must not change it.
TEST_F(ServerFencing, AKeyThatHoldsNoNumberIsLeftAlone) {
  for (const std::string strange : {"", "-1", " 5", "5 ", "0x10", "1e3", "inf", "nan", "5.0",
                                    "99999999999999999", "12345678901234567890123456789012"}) {
    store(strange);
    const auto got = wire_.ask(acquire_with(1), "k");
    EXPECT_EQ(got.reply.kind, ReplyKind::granted) << strange;
    EXPECT_EQ(got.reply.fencing, kNoFencing) << strange;
    EXPECT_EQ(wire_.ask(raise_to(clock()), "k").reply.kind, ReplyKind::failed) << strange;
    EXPECT_EQ(wire_.ask(extend_with(clock()), "k").reply.kind, ReplyKind::granted) << strange;
    EXPECT_EQ(stored(), strange);
    EXPECT_EQ(wire_.command({"PTTL", kFence}).integer, -1) << "nobody's business";
    wire_.ask(remove(), "k");
  }
  wire_.command({"DEL", kFence});
  wire_.command({"LPUSH", kFence, "x"});
  EXPECT_EQ(acquire(1), kNoFencing);
  EXPECT_EQ(wire_.ask(extend_with(clock()), "k").reply.kind, ReplyKind::granted);
}

TEST_F(ServerFencing, OnlyTheOwnerRaisesTheCounter) {
  const Fencing now = clock();
  EXPECT_EQ(wire_.ask(raise_to(now), "k").reply.kind, ReplyKind::missing);
  acquire(now, kTheirs);
  EXPECT_EQ(wire_.ask(raise_to(now + 5), "k").reply.kind, ReplyKind::held);
  EXPECT_EQ(stored(), std::to_string(now));
  EXPECT_EQ(wire_.ask(raise_to(now + 5, kTheirs), "k").reply.fencing, now + 5);
  EXPECT_EQ(stored(), std::to_string(now + 5));
  EXPECT_EQ(wire_.ask(raise_to(now + 4, kTheirs), "k").reply.fencing, now + 5);
  EXPECT_EQ(stored(), std::to_string(now + 5));
}

TEST_F(ServerFencing, ARaiseToMoreThanHalfOfMaxTtlAheadIsRefused) {
  const Fencing now = clock();
  acquire(now);
  const Fencing near = clock() + 2 * kSlack;
  EXPECT_EQ(wire_.ask(raise_to(near), "k").reply.fencing, near);
  const Fencing far = clock() + 2 * kSlack + 600000000;
  EXPECT_EQ(wire_.ask(raise_to(far), "k").reply.fencing, near);
  wire_.command({"DEL", kFence});
  EXPECT_EQ(wire_.ask(raise_to(far), "k").reply.fencing, 1);
  EXPECT_EQ(stored(), "");
}

TEST_F(ServerFencing, AnExtensionRestoresALostCounter) {
  const Fencing now = clock();
  auto extend = extend_with(now);
  EXPECT_EQ(wire_.ask(extend, "k").reply.kind, ReplyKind::missing);
  EXPECT_EQ(stored(), "");
  extend.heal = true;
  EXPECT_EQ(wire_.ask(extend, "k").reply.kind, ReplyKind::granted);
  EXPECT_EQ(stored(), std::to_string(now));
  expect_max_ttl();
  store(std::to_string(now + 9));
  EXPECT_EQ(wire_.ask(extend, "k").reply.kind, ReplyKind::granted);
  EXPECT_EQ(stored(), std::to_string(now + 9));
  expect_max_ttl();
  wire_.command({"FLUSHALL"});
  acquire(1, kTheirs);
  const auto theirs = stored();
  const auto refused = wire_.ask(extend, "k").reply;
  EXPECT_EQ(refused.kind, ReplyKind::held);
  EXPECT_GT(refused.time_left, 900s);
  EXPECT_EQ(stored(), theirs);
}

// If a node's clock is set back, a key may live longer than any lease. With the guard on, both extension
// scripts shorten the TTL of such a key.
TEST_F(ServerFencing, AnExtensionCutsATtlThatIsTooLong) {
  for (const Fencing value : {kNoFencing, clock()}) {
    wire_.command({"SET", "k", kOurs.to_string(), "PX", "99999999"});
    auto extend = extend_with(value);
    EXPECT_EQ(wire_.ask(extend, "k").reply.kind, ReplyKind::granted);
    EXPECT_GT(wire_.command({"PTTL", "k"}).integer, 90000000);
    extend.trims_ttl = true;
    EXPECT_EQ(wire_.ask(extend, "k").reply.kind, ReplyKind::granted);
    constexpr Millis kDrift = kMaxTtl / 100 + 2ms;
    EXPECT_LE(wire_.command({"PTTL", "k"}).integer, (kMaxTtl + kDrift).count());
    EXPECT_GT(wire_.command({"PTTL", "k"}).integer, 6000000);
  }
}

// An extension must succeed even if the node's memory is full. The stored counter is high enough already, so
// the script does not need to write it.
TEST_F(ServerFencing, WithMemoryFullALeaseIsStillExtended) {
  const Fencing value = acquire(clock());
  wire_.command({"CONFIG", "SET", "maxmemory", "1"});
  auto longer = extend_with(value);
  longer.ttl = 2000s;
  EXPECT_EQ(wire_.ask(longer, "k").reply.kind, ReplyKind::granted);
  EXPECT_GT(wire_.command({"PTTL", "k"}).integer, 1500000);
  EXPECT_EQ(wire_.ask(raise_to(value), "k").reply.fencing, value);
  wire_.command({"CONFIG", "SET", "maxmemory", "0"});
}

TEST_F(ServerFencing, AfterNoscriptOnlyTheCounterScriptIsSentAgain) {
  wire_.command({"SCRIPT", "FLUSH"});
  const Fencing proposal = clock();
  const auto first = wire_.ask_as(acquire_with(proposal), "k", false);
  EXPECT_TRUE(first.no_script);
  EXPECT_EQ(first.reply.kind, ReplyKind::granted);
  const auto again = wire_.ask_as(count_alone(acquire_with(proposal)), "k", true);
  EXPECT_EQ(again.reply.fencing, proposal);
  EXPECT_EQ(wire_.ask_as(count_alone(acquire_with(proposal)), "k", false).reply.fencing, proposal + 1);
  wire_.ask(remove(), "k");
  EXPECT_EQ(wire_.ask_as(count_alone(acquire_with(proposal)), "k", false).reply.fencing, kNoFencing);
}

}  // namespace
}  // namespace redlock::redis
