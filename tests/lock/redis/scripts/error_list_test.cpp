// The transcripts stop the server's clock, so they spend no time on INFO. This test stops it afterwards.
#include <gtest/gtest.h>

#include <string>

#include "lock/os/clocks.h"
#include "lock/redis/scripts.h"
#include "tests/support/redis_server.h"

namespace redlock::redis {
namespace {

TEST(ServerErrorList, TimeSpentOnInfoProvesThatThereWasNoReset) {
  if (test::server_is_before(7, 0)) GTEST_SKIP() << "it needs Redis 7";
  const test::RedisServer server(
      {.durable = false, .password = {}, .settings = {}, .clock_shim = REDLOCK_CLOCK_SHIM});
  server.command({"INFO", "all"});
  const core::Micros now = os::wall_clock();
  server.stop_clock(now);
  const auto read = [&] {
    return server.command(
        {"EVAL", std::string(kErrorListScript.text()), "0", "1000", std::to_string(now.count()), "0"});
  };
  EXPECT_EQ(read(), "# Errorstats, as before\r\n");
  server.command({"CONFIG", "RESETSTAT"});
  EXPECT_EQ(read(), "# Errorstats\r\n");
}

}  // namespace
}  // namespace redlock::redis
