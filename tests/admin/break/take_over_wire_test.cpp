// The request and the reply of take_over.lua. scripts_test runs the script itself.
#include <gtest/gtest.h>

#include <string>

#include "admin/access/take_over.h"
#include "tests/lock/redis/replies.h"

namespace redlock::redis {
namespace {

using namespace std::chrono_literals;

Value takeover_reply(std::int64_t result, std::int64_t ttl = 5) {
  return array({integer(result), bulk("string"), bulk("owner"), integer(ttl)});
}

TEST(TakeOverWire, TheOwnersFollowTheTtl) {
  std::string out;
  append_take_over(out, {}, "k", {{1, 1}, 5ms, {"a", "b"}});
  EXPECT_TRUE(out.ends_with("$1\r\n5\r\n$1\r\na\r\n$1\r\nb\r\n"));
}

TEST(TakeOverWire, AReplyDescribesTheFormerKey) {
  for (const int result : {0, 1, 2}) {
    const TakenOver taken = read_take_over(takeover_reply(result, -2));
    EXPECT_EQ(taken.done, result > 0);
    EXPECT_EQ(taken.of_agent, result == 2);
    EXPECT_EQ(taken.type, "string");
    EXPECT_EQ(taken.owner, "owner");
    EXPECT_EQ(taken.ttl, -2ms);
  }
  EXPECT_EQ(read_take_over(takeover_reply(1, INT64_MAX)).ttl, 10000h);
}

TEST(TakeOverWire, AnyOtherReplyIsAnError) {
  EXPECT_EQ(read_take_over(error("NOPERM x")).cause, Cause::permission);
  EXPECT_EQ(read_take_over(error("NOPERM x")).text, "NOPERM x");
  std::vector<Value> replies{takeover_reply(-1), takeover_reply(3), takeover_reply(1, -3)};
  replies.emplace_back(takeover_reply(1)).type = Value::Type::push;
  replies.emplace_back(takeover_reply(1)).items.emplace_back();
  for (std::size_t item = 0; item < 4; ++item) replies.emplace_back(takeover_reply(1)).items[item] = {};
  for (const Value& reply : replies) {
    EXPECT_EQ(read_take_over(reply).cause, Cause::protocol);
    EXPECT_NE(read_take_over(reply).text, "");
  }
}

}  // namespace
}  // namespace redlock::redis
