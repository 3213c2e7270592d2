// Tests the commands for hashes, sorted sets and signals.
#include <gtest/gtest.h>

#include <string>

#include "tests/agent/keeper/commands/command_rows.h"

namespace redlock::keeper {
namespace {

using CommandOnMembers = CommandRows;

TEST_F(CommandOnMembers, AHashHasOneOwner) {
  expect({{"HSET free me 1", "1 => take free=h,me:1 endless"},
          {"HMSET free me 1 me 2", "OK => take free=h,me:2 endless"},
          {"HSET hash me 2", "0 => extend hash=h,me:2 keeping 5000"},
          {"HSET free me 1 you 1", "refused"},
          {"HSET foreign me 1", "refused"},
          {"HSET free me 1 you", "ERR"},
          {"HSET held me 1", "WRONGTYPE"},
          {"HSET taken me 1", "ERR reads taken"},
          {"HSETNX free me 1", "1 => take free=h,me:1 endless"},
          {"HSETNX hash me 2; HSETNX foreign me 2", "0 0"},
          {"HDEL hash you", "0"},
          {"HDEL hash you me", "1 => release hash"}});
  Transaction keys = begin();
  EXPECT_TRUE(keys.execute({"HSET", "hash", "you", "1"}).is_error());
  EXPECT_TRUE(keys.execute({"ZADD", "zset", "1", "you"}).is_error());
}

TEST_F(CommandOnMembers, ACountChangesOnlyByIntegers) {
  expect({{"HINCRBY free me 2", "2 => take free=h,me:2 endless"},
          {"HINCRBY hash me -1", "0 => extend hash=h,me:0 keeping 5000"},
          {"HINCRBY hash me x; HINCRBY hash me 9223372036854775807", "ERR ERR"},
          {"HSET free me x; HINCRBY free me 1", "1 ERR => take free=h,me:x endless"}});
}

TEST_F(CommandOnMembers, AForeignLockHasOneMemberThatNobodyKnows) {
  expect({{"HLEN foreign; HLEN free; ZCARD zset; HEXISTS hash me; HEXISTS foreign me", "1 0 3 1 0"},
          {"HKEYS hash; HGETALL hash; HGETALL free; HGET hash me", "[me] {me 1} {} 1"},
          {"HGETALL foreign", "{00000000000000000000000000000007 1}"},
          {"ZRANGE foreign 0 -1 WITHSCORES", "(00000000000000000000000000000007 inf)"},
          {"ZCOUNT foreign 0 1", "1"},
          {"ZSCORE zset you; PTTL zset", "nil 5000"}});
}

TEST_F(CommandOnMembers, AChangeMayDependOnAHashOnlyIfItsOwnerWasNotSeen) {
  expect({{"HLEN hash; DEL held", "1 1 => release held given hash"},
          {"HKEYS free; DEL held", "[] 1 => release held given free"},
          {"HKEYS hash; DEL held", "refused"},
          {"HGET hash me; DEL held", "refused"},
          {"HDEL hash me; HKEYS hash; GET held2", "1 [] you => release hash given held2"}});
}

TEST_F(CommandOnMembers, OnlyItsOwnerAddsToASortedSet) {
  expect({{"ZADD free +1.50 me 1e3 flag", "2 => take free=z,flag:1000,me:1.5 endless"},
          {"ZADD free 1e16 a 1e17 b 1e-9 c", "3 => take free=z,a:10000000000000000,b:1e+17,c:1e-09 endless"},
          {"ZADD zset NX 9 a; ZADD zset XX 9 d", "0 0"},
          {"ZADD zset xx 9 a", "0 => extend zset=z,a:9,b:1,c:2 keeping 5000"},
          {"ZADD free NX 9 a", "1 => take free=z,a:9 endless"},
          {"ZADD zset 9 d", "refused"},
          {"ZADD free NX 9; ZADD free 1 a x b; ZADD free nan a", "ERR ERR ERR"},
          {"ZREM zset a d", "1 => extend zset=z,b:1,c:2 keeping 5000"}});
  std::string add = "ZADD free";
  for (int member = 0; member < 16; ++member) add += " 1 " + std::to_string(member);
  EXPECT_TRUE(effect_of(add).starts_with("16 => take"));
  EXPECT_EQ(effect_of(add + " 1 more"), "refused");
}

TEST_F(CommandOnMembers, RangesIncludeTheirLimitsUnlessTheseAreMarked) {
  expect({{"ZCOUNT zset 1 3; ZCOUNT zset (1 3; ZCOUNT zset 1 (3; ZCOUNT zset 2 2", "3 2 2 1"},
          {"ZCOUNT zset x 3; ZCOUNT zset 1 x; ZREMRANGEBYSCORE zset x 3", "ERR ERR ERR"},
          {"ZREMRANGEBYSCORE zset 1 2", "2 => extend zset=z,a:3 keeping 5000"},
          {"ZRANGE zset 0 -1; ZRANGE zset -9 0; ZRANGE zset 1 9", "[b c a] [b] [c a]"},
          {"ZREVRANGE zset 0 0 withscores", "(a 3)"},
          {"ZSCORE zset a", "3"},
          {"ZRANGE zset 0 1 REV; ZRANGE zset x 1; ZRANGE zset 0 x", "ERR ERR ERR"}});
}

TEST_F(CommandOnMembers, AnOwnerThatOnlyTheAgentsClockWouldRemoveNeedsATtl) {  // A1
  states["zset"].left = kEndless;
  expect({{"TIME; ZREMRANGEBYSCORE zset 1 3", "refused"}, {"TIME; ZREMRANGEBYSCORE zset 8 9", "[1000 5] 0"}});
}

TEST_F(CommandOnMembers, AListHoldsOneSignalThatComesWithARelease) {
  expect({{"DEL held; LPUSH list 1", "1 1 => release held => signal take list=1 5000"},
          {"DEL held; RPUSH taken 1; EXPIRE taken 2", "1 1 1 => release held => signal take taken=1 2000"},
          {"DEL held; LPUSH new 1; PEXPIRE new 0", "1 1 1 => release held reads new"},
          {"DEL held; DEL list; LPUSH list 1", "1 1 1 => release held => signal take list=1 5000"},
          {"DEL held; LPUSH new 1 2", "refused"},
          {"DEL held; LPUSH new 1; LLEN new", "refused"},
          {"DEL new; LPUSH new 1", "refused"},
          {"GET held; LPUSH new 1", "refused"},
          {"DEL free; PEXPIRE held 9; LPUSH new 1", "refused"},
          {"LPOP list", "go => release list"},
          {"LPOP list; GET held2", "go you => release list given held2"},
          {"LPOP free; RPOP foreign; LLEN list", "nil nil 1"}});
}

}  // namespace
}  // namespace redlock::keeper
