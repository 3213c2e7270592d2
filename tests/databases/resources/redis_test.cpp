// Tests the script with which a Redis server checks fencing tokens (redlock/fencing.h). It runs commands with
// a current token, and refuses the late write of a former lock holder.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "redlock/fencing.h"
#include "tests/support/redis_server.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class RedisResource : public testing::Test {
 protected:
  std::string write(const std::string& token, const std::vector<std::string>& command) {
    std::vector<std::string> arguments{"EVAL", std::string(fencing::kRedisScript), "1", "stock:fence", token};
    arguments.insert(arguments.end(), command.begin(), command.end());
    return server_.command(arguments);
  }
  std::string get(const std::string& key) { return server_.command({"GET", key}); }

  RedisServer server_{{.durable = false, .password = {}, .settings = {}}};
};

TEST_F(RedisResource, WriteWithAnOutdatedTokenIsRefused) {
  EXPECT_EQ(write("1790000000000000", {"SET", "stock", "sleeper's first"}), "OK");
  EXPECT_EQ(write("1790000000000001", {"SET", "stock", "next holder's"}), "OK");
  EXPECT_EQ(write("1790000000000000", {"SET", "stock", "sleeper's last"}),
            "FENCED by token 1790000000000001");
  EXPECT_EQ(get("stock"), "next holder's");
  EXPECT_EQ(write("1790000000000001", {"SET", "stock", "again"}), "OK");
  EXPECT_EQ(get("stock"), "again");
}

TEST_F(RedisResource, ReturnsTheReplyOfTheCommand) {
  EXPECT_EQ(write("5", {"INCRBY", "count", "3"}), "3");
  EXPECT_EQ(write("5", {"RPUSH", "list", "a", "b"}), "2");
  EXPECT_EQ(write("5", {"LRANGE", "list", "0", "-1"}), "a\nb\n");
  EXPECT_THAT(write("6", {"INCR", "list"}), HasSubstr("WRONGTYPE"));
  EXPECT_EQ(get("stock:fence"), "6");
}

// Tokens must be compared as integers of any size. As strings, "9" would be larger than "10". As doubles,
// 9007199254740992 and 9007199254740993 would be equal.
TEST_F(RedisResource, ComparesTokensOfAnySizeAsNumbers) {
  for (const std::string token : {"9", "10", "9007199254740992", "9007199254740993", "99999999999999999999"})
    EXPECT_EQ(write(token, {"PING"}), "PONG") << token;
  for (const std::string token : {"9", "9007199254740993", "99999999999999999998"})
    EXPECT_EQ(write(token, {"PING"}).substr(0, 6), "FENCED") << token;
}

TEST_F(RedisResource, InvalidTokensAreRefused) {
  for (const std::string token : {"", "0", "-1", "007", "1e9", "x", "1 "}) {
    EXPECT_EQ(write(token, {"SET", "stock", "x"}), "ERR a fencing token is a positive number") << token;
  }
  EXPECT_EQ(get("stock"), "(nil)");
  EXPECT_EQ(get("stock:fence"), "(nil)");
}

}  // namespace
}  // namespace redlock::test
