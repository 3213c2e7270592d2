// What the scripts do on a real server that settles or may evict keys: receipts, hand-overs, and the settling
// time.
#include <thread>

#include "lock/redis/guard_wire.h"
#include "lock/redis/info.h"
#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

class ServerSettling : public QueueFixture {
 protected:
  ServerSettling() {
    order_.mark = {{1, 2}, {3, 4}, 0, {5, 100s, core::Deployment("default")}};
    wire_.command({"CONFIG", "SET", "maxmemory", "100mb"});
    wire_.command({"CONFIG", "SET", "maxmemory-policy", "volatile-lru"});
    wire_.command({"CONFIG", "RESETSTAT"});
  }
  core::OrderResult settle() {
    std::string resp;
    append_order(resp, {}, order_);
    return read_order_result(wire_.raw(resp)).value();
  }
  core::Verification verify() {
    std::vector<Value> values{wire_.raw(verification_commands({}))};
    while (values.size() < kVerificationReplies) values.push_back(wire_.read());
    return read_verification(values.data()).value();
  }

  core::GuardOrder order_;
};

TEST_F(ServerSettling, TheReceiptLastsFromTheSettlingUntilAReset) {
  if (info_field(wire_.command({"INFO", "server"}).text, "redis_version").starts_with("6.")) {
    EXPECT_TRUE(verify().evicts) << "this version keeps no receipts";
    return;
  }
  order_.receipt = verify().needed_receipt();
  EXPECT_TRUE(verify().lacks_receipt());
  EXPECT_EQ(settle(), core::OrderResult::done);
  EXPECT_FALSE(verify().lacks_receipt());
  wire_.command({"CONFIG", "RESETSTAT"});
  EXPECT_EQ(settle(), core::OrderResult::unneeded);
  EXPECT_TRUE(verify().lacks_receipt());
}

TEST_F(ServerSettling, AnOutdatedCountOfEvictionsIsNotStored) {
  order_.receipt = core::Receipt{.evicted = 1};
  EXPECT_EQ(settle(), core::OrderResult::failed);
  EXPECT_EQ(verify().reading.mark_state, core::MarkState::missing);
}

TEST_F(ServerSettling, APolicyThatCanEvictTheMarkIsRefused) {
  wire_.command({"CONFIG", "SET", "maxmemory-policy", "allkeys-lru"});
  EXPECT_TRUE(verify().evicts);
}

TEST_F(ServerSettling, WaitersGetNothingUntilTheNodeHasSettled) {
  core::EnterRequest request = enter(kA);
  request.with_check = true;
  EXPECT_EQ(ask(request).kind, core::ReplyKind::missing) << "it has no mark";
  settle();
  EXPECT_EQ(ask(request).kind, core::ReplyKind::missing);
  Subscriber waiter(server_->port(), kA);
  hold();
  ask(release(kHolder));
  EXPECT_EQ(waiter.count(), 0U);
  wire_.command({"DEL", kSettlingKey});
  EXPECT_EQ(ask(request).kind, core::ReplyKind::granted);
}

TEST_F(ServerSettling, TheAgeOfTheServerIsNotCredited) {
  wire_.command({"EVAL", "for i = 1, 5e7 do end", "0"});
  std::this_thread::sleep_for(1200ms);
  wire_.command({"SET", kGuardKey, format_mark(order_.mark)});
  wire_.command({"CONFIG", "RESETSTAT"});
  order_.mark.server = {9, 9};
  const core::Millis before{clock() / 1000};
  ASSERT_EQ(settle(), core::OrderResult::done);
  const core::Millis end{std::stoll(wire_.command({"GET", kSettlingKey}).text)};
  EXPECT_GE(end - before, core::settle_time(100s, 0ms));
}

}  // namespace
}  // namespace redlock::redis
