// Who may overwrite a held lock with a plain SET.
#include "agent/keeper/commands/claims.h"

#include <gtest/gtest.h>

#include "tests/agent/keeper/program_driver.h"

namespace redlock::keeper {
namespace {

constexpr std::uint64_t kHolder = 1;
constexpr std::uint64_t kOther = 2;

using Overwrite = ProgramDriver;

TEST_F(Overwrite, OnlyTheConnectionThatAcquiredALockMayShortenIt) {
  ASSERT_EQ(ask(first, {"SET", "n", "working", "NX", "EX", "3"}, kHolder), Reply::ok());
  EXPECT_TRUE(ask(first, {"SET", "n", "mine", "EX", "2"}, kOther).is_error(WireError::generic));
  EXPECT_TRUE(ask(second, {"SET", "n", "mine", "EX", "2"}, kHolder).is_error(WireError::generic));
  ASSERT_EQ(ask(second, {"EXPIRE", "n", "3"}, kOther), Reply::integer(1));
  EXPECT_EQ(ask(first, {"SET", "n", "done", "EX", "30"}, kHolder), Reply::ok());
  EXPECT_EQ(ask(first, {"SET", "n", "sent", "EX", "10"}, kHolder), Reply::ok());
  pass(5s);
  EXPECT_EQ(ask(second, {"GET", "n"}), Reply::bulk("sent"));
}

TEST_F(Overwrite, AClaimEndsWithItsLockAndWithItsValue) {
  ASSERT_EQ(ask(first, {"SET", "n", "working", "NX", "EX", "1"}, kHolder), Reply::ok());
  pass(2s);
  ASSERT_EQ(ask(second, {"SET", "n", "working", "NX", "EX", "9"}, kOther), Reply::ok());
  EXPECT_TRUE(ask(first, {"SET", "n", "done", "EX", "1"}, kHolder).is_error(WireError::generic));
  ASSERT_EQ(ask(first, {"SET", "n", "successor", "IFEQ", "working", "EX", "9"}, kHolder), Reply::ok());
  EXPECT_TRUE(ask(second, {"SET", "n", "done", "EX", "1"}, kOther).is_error(WireError::generic));
}

TEST_F(Overwrite, APlainSetIsNoClaim) {
  ASSERT_EQ(ask(first, {"SET", "n", "one request", "EX", "9"}, kHolder), Reply::ok());
  EXPECT_TRUE(ask(first, {"SET", "n", "another request", "EX", "8"}, kHolder).is_error(WireError::generic));
}

TEST_F(Overwrite, AnybodyMaySwapTheValueButNotShortenTheLock) {
  EXPECT_EQ(ask(first, {"SET", "n", "100", "GET", "EX", "9"}, kHolder), Reply::nil());
  EXPECT_EQ(ask(second, {"SET", "n", "200", "GET", "EX", "9"}, kOther), Reply::bulk("100"));
  ASSERT_EQ(ask(second, {"EXPIRE", "n", "10"}, kOther), Reply::integer(1));
  EXPECT_TRUE(ask(first, {"SET", "n", "300", "GET", "EX", "5"}, kHolder).is_error(WireError::generic));
  EXPECT_EQ(ask(first, {"SET", "n", "300", "GET", "EX", "15"}, kHolder), Reply::bulk("200"));
}

TEST_F(Overwrite, AnyConnectionOfAnyAgentMayMarkAClaimAsDone) {
  ASSERT_EQ(ask(first, {"SET", "n", "working", "NX", "EX", "3"}, kHolder), Reply::ok());
  EXPECT_EQ(ask(second, {"SET", "n", "same", "EX", "3"}, kOther), Reply::ok());
  EXPECT_EQ(ask(first, {"SET", "n", "done", "EX", "30"}, kOther), Reply::ok());
  pass(5s);
  EXPECT_EQ(ask(second, {"GET", "n"}), Reply::bulk("done"));
}

TEST_F(Overwrite, ASlightlyShorterTtlIsRaised) {
  ASSERT_EQ(ask(first, {"SET", "n", "working", "NX", "PX", "3000"}, kHolder), Reply::ok());
  EXPECT_TRUE(ask(second, {"SET", "n", "done", "PX", "2890"}, kOther).is_error(WireError::generic));
  EXPECT_EQ(ask(second, {"SET", "n", "done", "PX", "2900"}, kOther), Reply::ok());
  EXPECT_GE(ask(first, {"PTTL", "n"}).number, 2990);
}

TEST_F(Overwrite, NobodyMayReplaceAHashWithAString) {
  ASSERT_EQ(ask(first, with_ttl({"HSET", "n", "owner", "1"}, 9s)), Reply::integer(1));
  EXPECT_TRUE(ask(second, {"SET", "n", "done", "EX", "30"}, kOther).is_error(WireError::generic));
}

TEST_F(Overwrite, NobodyMaySwapALockOfTheLibrary) {
  on_all_nodes(core::AcquireRequest{.token = {7, 7}, .ttl = 10s});
  EXPECT_TRUE(ask(first, {"SET", "n", "mine", "GET", "EX", "30"}).is_error(WireError::generic));
  EXPECT_EQ(keys_of({7, 7}), 3);
}

TEST(Claims, OldOnesAreForgotten) {
  Claims claims;
  const Change take{Change::Kind::take, "n", "working"};
  for (std::uint64_t low = 0; low <= 2 * Claims::kMinRemembered; ++low)
    claims.on_made(kHolder, take, {1, low});
  EXPECT_FALSE(claims.has(kHolder, {1, Claims::kMinRemembered - 1}, "working"));
  EXPECT_TRUE(claims.has(kHolder, {1, Claims::kMinRemembered}, "working"));
}

}  // namespace
}  // namespace redlock::keeper
