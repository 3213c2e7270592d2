// The guard's scripts on a real server. order.lua marks a node and makes it settle. trim.lua shortens the
// TTL of a key that would live too long.
#include <gtest/gtest.h>

#include "lock/redis/guard_wire.h"
#include "lock/redis/replication/replica_wire.h"
#include "storage/core/value.h"
#include "tests/lock/redis/scripts/wire.h"
#include "tests/support/redis_server.h"

namespace redlock::redis {
namespace {

using namespace std::chrono_literals;
using core::OrderResult;
using core::settle_time;

class ServerGuard : public testing::Test {
 protected:
  ServerGuard() : server({.durable = false, .password = {}, .settings = {}}), wire(server.port()) {
    order.mark = {{1, 2}, {3, 4}, 0, {5, 100s, core::Deployment("default")}};
    began = time();
  }
  OrderResult carry_out(const core::GuardOrder& what, bool reconfigure = false) {
    std::string resp;
    append_order(resp, {}, what, reconfigure);
    return *read_order_result(wire.raw(resp));
  }
  std::string mark() { return wire.command({"GET", kGuardKey}).text; }
  core::Millis settling() { return core::Millis{wire.command({"PTTL", kSettlingKey}).integer}; }
  // Returns the node's clock in whole milliseconds, the precision in which keys expire.
  core::Millis time() {
    const Value now = wire.command({"TIME"});
    return core::Millis{std::stoll(now.items[0].text) * 1000 + std::stoll(now.items[1].text) / 1000};
  }
  // Checks the remaining part of a `ttl` that began during this test. It may be shorter than `ttl` by no
  // more than the time that has passed on the node's clock.
  void expect_left(core::Millis left, core::Millis ttl) {
    EXPECT_LE(left, ttl);
    EXPECT_GE(left, ttl - (time() - began));
  }
  void expect_settling(core::Millis ttl) { expect_left(settling(), ttl); }

  test::RedisServer server;
  Wire wire;
  core::GuardOrder order;
  core::Millis began{0};
};

TEST_F(ServerGuard, AnUnmarkedNodeSettlesOnce) {
  EXPECT_EQ(carry_out(order), OrderResult::done);
  EXPECT_EQ(mark(), format_mark(order.mark));
  expect_settling(settle_time(100s, 0ms));
  wire.command({"DEL", kSettlingKey});
  EXPECT_EQ(carry_out(order), OrderResult::unneeded) << "somebody did it already";
  EXPECT_EQ(settling(), -2ms);
  order.why = core::Why::again;
  EXPECT_EQ(carry_out(order), OrderResult::done) << "whatever the mark says";
  expect_settling(settle_time(100s, 0ms));
}

TEST_F(ServerGuard, NeverShortensARunningSettling) {
  wire.command({"SET", kSettlingKey, "x", "PX", "900000"});
  EXPECT_EQ(carry_out(order), OrderResult::done);
  expect_settling(900s);
  wire.command({"SET", kSettlingKey, "x", "PX", "1000"});
  order.mark.server = {9, 9};
  EXPECT_EQ(carry_out(order), OrderResult::done);
  expect_settling(settle_time(100s, 0ms));
}

TEST_F(ServerGuard, GraceIsAddedToTheSettlingTime) {
  order.grace = 500s;
  EXPECT_EQ(carry_out(order), OrderResult::done);
  expect_settling(settle_time(100s, 500s));
}

TEST_F(ServerGuard, TheSettlingKeyHoldsTheTimeOfItsExpiry) {
  EXPECT_EQ(carry_out(order), OrderResult::done);
  std::array<Value, kCheckReplies> answers;
  answers[0] = wire.command({"MGET", kGuardKey, kSettlingKey, kReplicasKey});
  answers[1] = wire.command({"TIME"});
  answers[2] = wire.command({"INFO", "replication"});
  answers[3] = wire.command({"INFO", "stats"});
  const auto reading = read_check(answers.data(), Sections::apart);
  ASSERT_TRUE(reading);
  EXPECT_EQ(reading->mark, order.mark);
  // Some servers accept two sections in one INFO command. The result must be the same as with two commands.
  answers[2] = wire.command({"INFO", "replication", "stats"});
  if (sections_of(answers[2]) == Sections::joined) {
    const auto joined = read_check(answers.data(), Sections::joined);
    EXPECT_TRUE(joined == reading);
  } else {
    EXPECT_EQ(answers[2].type, Value::Type::error);
  }
  expect_left(reading->settling_left, settle_time(100s, 0ms));
}

TEST_F(ServerGuard, KeepsAMarkWithOtherSettingsUnlessReconfigured) {
  EXPECT_EQ(carry_out(order), OrderResult::done);
  wire.command({"DEL", kSettlingKey});
  auto other = order;
  other.mark.settings.max_ttl = 10s;
  const auto before = mark();
  EXPECT_EQ(carry_out(other), OrderResult::mismatched);
  EXPECT_EQ(mark(), before);
  EXPECT_EQ(settling(), -2ms);
  EXPECT_EQ(carry_out(other, true), OrderResult::done);
  EXPECT_EQ(mark(), format_mark(other.mark));
  expect_settling(settle_time(100s, 0ms));  // the larger max_ttl of the old and the new mark counts
  wire.command({"SET", kGuardKey, "garbled"});
  EXPECT_EQ(carry_out(order), OrderResult::mismatched);
  EXPECT_EQ(mark(), "garbled");
}

TEST_F(ServerGuard, ReplacesOnlyTheExpectedMark) {
  EXPECT_EQ(carry_out(order), OrderResult::done);
  wire.command({"DEL", kSettlingKey});
  auto renewed = order;
  renewed.settle = false;
  renewed.expected = order.mark;
  renewed.mark.history = {7, 7};
  EXPECT_EQ(carry_out(renewed), OrderResult::done);
  EXPECT_EQ(mark(), format_mark(renewed.mark));
  EXPECT_EQ(settling(), -2ms);
  renewed.mark.history = {8, 8};
  EXPECT_EQ(carry_out(renewed), OrderResult::unneeded) << "it is not what was seen any more";
}

TEST_F(ServerGuard, RepairNeedsTheExpectedMarkAndListAndASettlingNode) {  // I4
  core::GuardOrder stray = order;
  stray.mark.settings.nodes = 1;
  order.why = core::Why::reclaim;
  order.expected = stray.mark;
  EXPECT_EQ(carry_out(order), OrderResult::unneeded) << "there is no mark";
  ASSERT_EQ(carry_out(stray), OrderResult::done);
  wire.command({"SET", kVotersKey, "a list"});
  EXPECT_EQ(carry_out(order), OrderResult::unneeded) << "the list has changed";
  wire.command({"DEL", kVotersKey, kSettlingKey});
  EXPECT_EQ(carry_out(order), OrderResult::unneeded) << "the stray client may have a lease";
  EXPECT_EQ(mark(), format_mark(stray.mark));
  wire.command({"SET", kSettlingKey, "1", "PX", "50000"});
  EXPECT_EQ(carry_out(order), OrderResult::done);
  EXPECT_EQ(mark(), format_mark(order.mark));
  expect_settling(settle_time(100s, 0ms));
}

TEST_F(ServerGuard, AClientStoresItsListOnlyUnderAFittingMark) {  // I4
  const std::string list =
      core::format_voters({{1, 2}, 0, core::Deployment("default"), {1, 0, 0, {{{"a b"}}, {{"c", "d"}}}}});
  std::string resp;
  append_voters(resp, {}, {"", list});
  EXPECT_EQ(wire.raw(resp).text, "") << "the node was emptied";
  carry_out(order);
  EXPECT_EQ(wire.raw(resp).text, "") << "the mark is for five nodes";
  order.mark.settings.nodes = 2;
  carry_out(order, true);
  EXPECT_EQ(wire.raw(resp).text, list);
}

TEST_F(ServerGuard, AKeyOfAnotherTypeIsNoMark) {
  wire.command({"HSET", kGuardKey, "a", "b"});
  EXPECT_EQ(carry_out(order), OrderResult::done);
  expect_settling(settle_time(100s, 0ms));
}

TEST_F(ServerGuard, AnOrderChangesNothingUnlessTheRecordIsTheExpectedOne) {  // S18
  using enum core::RecordChange::Reason;
  const core::ReplicaRecord one{1, {1, 2}, {3, 4}, 5};
  const core::ReplicaRecord two{2, {1, 2}, {3, 4}, 6};
  const auto record = [this] { return wire.command({"GET", kReplicasKey}).text; };
  order.why = core::Why::again;
  order.record = {new_master, one, two};
  EXPECT_EQ(carry_out(order), OrderResult::unneeded) << "there is no record";
  EXPECT_EQ(wire.command({"DBSIZE"}).integer, 0);
  order.record = {new_master, std::nullopt, one};
  EXPECT_EQ(carry_out(order), OrderResult::done);
  EXPECT_EQ(record(), format_record(one));
  expect_settling(settle_time(100s, 0ms));
  wire.command({"DEL", kSettlingKey});
  EXPECT_EQ(carry_out(order), OrderResult::unneeded) << "another client has stored one";

  core::GuardOrder growth = order;
  growth.settle = false;
  growth.expected = order.mark;
  growth.record = {update, two, one};
  EXPECT_EQ(carry_out(growth), OrderResult::unneeded);
  growth.record = {update, one, two};
  EXPECT_EQ(carry_out(growth), OrderResult::done);
  EXPECT_EQ(record(), format_record(two));
  EXPECT_EQ(settling(), -2ms);

  order.record = {by_operator, std::nullopt, std::nullopt};
  EXPECT_EQ(carry_out(order), OrderResult::done) << "any record will do";
  EXPECT_EQ(wire.command({"EXISTS", kReplicasKey}).integer, 0);
  expect_settling(settle_time(100s, 0ms));
}

class ServerTrim : public ServerGuard {
 protected:
  ServerTrim() {
    carry_out(order);
    wire.command({"SET", "lock:x", token, "PX", "500000"});
    wire.command({"SET", "redlock:holder:" + token, "a note"});
  }
  // Trims the key. Returns whether it now expires within max_ttl and the `rest` of its record.
  bool cuts(core::Millis rest = 0ms) {
    std::string resp;
    append_trim(resp, {}, "lock:x", order.mark.settings);
    EXPECT_EQ(wire.raw(resp).type, Value::Type::integer);
    const core::Millis left{wire.command({"PTTL", "lock:x"}).integer};
    return left > 0ms && left <= settle_time(100s, 0ms) + rest;
  }
  void store_record(const std::string& body) {
    wire.command({"SET", "redlock:value1:" + token, core::record_text({.body = body})});
  }

  const std::string token = std::string(32, 'a');
};

TEST_F(ServerTrim, CutsALeaseThatOutlivesMaxTtl) {
  EXPECT_TRUE(cuts());
  expect_left(core::Millis{wire.command({"PTTL", "lock:x"}).integer}, settle_time(100s, 0ms));
}

TEST_F(ServerTrim, NeedsOurMark) {  // I1
  order.mark.settings.max_ttl = 50s;
  EXPECT_FALSE(cuts());
  wire.command({"DEL", kGuardKey});
  EXPECT_FALSE(cuts());
}

TEST_F(ServerTrim, LeavesWhatMayBelongToOthers) {  // I1
  wire.command({"PERSIST", "lock:x"});
  EXPECT_FALSE(cuts()) << "our leases always expire";
  wire.command({"PEXPIRE", "lock:x", "500000"});
  wire.command({"DEL", "redlock:holder:" + token});
  EXPECT_FALSE(cuts()) << "the token only looks like ours";
  wire.command({"DEL", "lock:x"});
  wire.command({"HSET", "lock:x", "field", "value"});
  wire.command({"PEXPIRE", "lock:x", "500000"});
  EXPECT_FALSE(cuts());
}

TEST_F(ServerTrim, LeavesALongLockOfTheAgent) {
  store_record("s 400000 50 1 1\nvalue");
  EXPECT_FALSE(cuts());
  store_record("s 0 50 1 1\nvalue");
  EXPECT_TRUE(cuts());
}

TEST_F(ServerTrim, CutsALockWhoseRestIsTheAgentsMargin) {  // I1
  store_record("s 1063 1063 1 1\nvalue");
  EXPECT_TRUE(cuts(1063ms));
}

}  // namespace
}  // namespace redlock::redis
