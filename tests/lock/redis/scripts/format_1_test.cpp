// Format 1: the keys and messages of the first released version, compared byte by byte. Clients of all later
// versions share nodes with clients of that version. So these texts must never change, and new data must use
// new keys.
#include <regex>

#include "lock/redis/guard_wire.h"
#include "tests/lock/redis/scripts/queue_fixture.h"

namespace redlock::redis {
namespace {

using Format1 = QueueFixture;

const std::string kTokenOfHolder = "00000000000000070000000000000007";
const std::string kTokenOfA = "0000000000000001000000000000000a";
const std::string kNoHandOver(106, '-');

// Replaces the time at which a queue entry expires, because it depends on the node's clock. The client
// chooses all other fields.
std::string without_times(const std::string& text) {
  return std::regex_replace(text, std::regex(" [0-9]{13} "), " <end> ");
}

TEST_F(Format1, TheLockIsAStringWithTheToken) {
  ask(core::AcquireRequest{.token = kHolder, .ttl = kLongTtl});
  EXPECT_EQ(wire_.command({"TYPE", key_}).text, "string");
  EXPECT_EQ(wire_.command({"GET", key_}).text, kTokenOfHolder);
  expect_ttl_near(kLongTtl);
}

TEST_F(Format1, TheGuardsMarkAndSettlingKey) {
  core::GuardOrder order;
  order.mark = {{1, 2}, {3, 4}, 17, {5, 30s, core::Deployment("default")}};
  std::string resp;
  append_order(resp, {}, order);
  wire_.raw(resp);
  EXPECT_EQ(wire_.command({"GET", "redlock:guard"}).text,
            "redlock1 00000000000000010000000000000002 00000000000000030000000000000004 5 30000 default 17");
  EXPECT_TRUE(std::regex_match(wire_.command({"GET", "redlock:settling"}).text, std::regex("[0-9]{13}")));
  EXPECT_GT(wire_.command({"PTTL", "redlock:settling"}).integer, 0);
}

TEST_F(Format1, TheWaitQueue) {
  hold();
  ask(enter(kA, 1700000000000001));
  const std::string queue = wire_.command({"GET", "redlock:line:lock:a"}).text;
  EXPECT_EQ(queue.size(), 2 * 107U);
  EXPECT_EQ(without_times(queue), kNoHandOver + "-1700000000000001 000000000000000a " + kTokenOfA +
                                      " 0000000003 0001000000 <end> 0 0\n");
}

TEST_F(Format1, TheHandOverMessageAndItsRecordInTheQueue) {
  Wire listener(server_->port());
  listener.command({"SUBSCRIBE", "redlock:line:000000000000000a"});
  hold();
  ask(enter(kA, 1700000000000001));
  ask(release(kHolder));
  EXPECT_EQ(listener.read().items.at(2).text,
            "*5\r\n$8\r\nredlock1\r\n$32\r\n" + kTokenOfA +
                "\r\n$10\r\n0000000003\r\n$16\r\n0000000000000000\r\n$6\r\nlock:a\r\n");
  EXPECT_EQ(wire_.command({"GET", key_}).text, kTokenOfA);
  EXPECT_EQ(without_times(wire_.command({"GET", "redlock:line:lock:a"}).text),
            "1700000000000001 000000000000000a " + kTokenOfA + " 0000000003 0001000000 <end> 0 0\n");
}

TEST_F(Format1, TheFencingCounter) {
  const core::AcquireRequest request{
      .token = kHolder, .ttl = kLongTtl, .proposal = clock(), .max_ttl = kQueueMaxTtl};
  EXPECT_EQ(ask(request).fencing, request.proposal);
  EXPECT_EQ(wire_.command({"GET", "redlock:fence:lock:a"}).text, std::to_string(request.proposal));
}

}  // namespace
}  // namespace redlock::redis
