// Tests the commands for keys of any type, and those without a key.
#include <gtest/gtest.h>

#include "agent/keeper/commands/command_table.h"
#include "tests/agent/keeper/commands/command_rows.h"

namespace redlock::keeper {
namespace {

using CommandOnKey = CommandRows;

TEST_F(CommandOnKey, DelReleasesOnlyTheLocksOfAgents) {
  expect({{"DEL held foreign hash free", "2 => release hash => release held given free"},
          {"DEL taken", "ERR reads taken"},
          {"DEL held; DEL held", "1 0 => release held"}});
}

TEST_F(CommandOnKey, ReadsShowTheTypeAndTheTtl) {
  expect({{"EXISTS held free taken", "2"},
          {"TYPE free; TYPE held; TYPE hash; TYPE zset; TYPE list", "none string hash zset list"},
          {"TYPE taken", "ERR reads taken"},
          {"TTL free; TTL endless; TTL held; PTTL held", "-2 -1 5 5000"},
          {"PTTL known", "ERR reads known"},
          {"PTTL taken", "ERR reads taken"},
          {"PEXPIRE known 9; PTTL known", "1 9 => extend known=me 9"},
          {"HGET hash you; TTL hash; PTTL hash", "nil 5 5000"}});
}

TEST_F(CommandOnKey, OnlyAScriptThatReadsTheTtlOfAnotherOwnersLockAwaitsIt) {
  const auto awaited_by = [this](const std::string& script) {
    Transaction keys = begin();
    for (const Arguments& args : commands_of(script)) keys.execute(args);
    return keys.awaited();
  };
  EXPECT_EQ(awaited_by("HEXISTS hash you; PTTL hash; PTTL held"), Arguments{"hash"});
  EXPECT_EQ(awaited_by("HEXISTS foreign you; PTTL foreign"), Arguments{"foreign"});
  EXPECT_EQ(awaited_by("HEXISTS hash me; PTTL hash"), Arguments{});
  EXPECT_EQ(awaited_by("HEXISTS hash you"), Arguments{});
  is_in_script = false;
  EXPECT_EQ(awaited_by("HEXISTS hash you; PTTL hash"), Arguments{});
}

TEST_F(CommandOnKey, ExpireSetsTheTtlIfItsOptionAllows) {
  expect({{"PEXPIRE held 1", "1 => extend held=me 1"},
          {"PEXPIRE held 0", "1 => release held"},
          {"PEXPIRE held -4503599627370496", "1 => release held"},
          {"PEXPIRE held 4503599627370496", "1 => extend held=me 4503599627370496"},
          {"PEXPIRE held -4503599627370497; PEXPIRE held x; PEXPIRE held 1 SOON", "ERR ERR ERR"},
          {"PEXPIREAT held 1000009", "1 => extend held=me 9"},
          {"PEXPIRE free 9; PEXPIRE foreign 9", "0 0"},
          {"PEXPIRE taken 9", "ERR reads taken"},
          {"PEXPIRE known 9 XX", "ERR reads known"},
          {"PEXPIRE held 9 NX; PEXPIRE endless 9 XX; PEXPIRE held 5000 GT; PEXPIRE held 5000 LT", "0 0 0 0"},
          {"PEXPIRE endless 9 nx", "1 => extend endless=me 9"},
          {"PEXPIRE held 9 XX", "1 => extend held=me 9"},
          {"PEXPIRE held 5001 GT", "1 => extend held=me 5001"},
          {"PEXPIRE held 4999 LT", "1 => extend held=me 4999"}});
}

TEST_F(CommandOnKey, PersistRemovesTheTtlOfAnAgentsLock) {
  expect({{"PERSIST held", "1 => extend held=me endless"},
          {"PERSIST free; PERSIST endless; PERSIST foreign", "0 0 0"},
          {"PERSIST known", "ERR reads known"}});
}

TEST_F(CommandOnKey, OnlyAScriptMaySelectAnotherDatabase) {
  expect({{"SELECT 15; SETNX held a", "OK 1 => take db15:held=a endless reads db15:held"},
          {"SELECT 16; SELECT x", "ERR ERR"}});
  is_in_script = false;
  expect({{"SELECT 1", "refused"}});
}

TEST_F(CommandOnKey, OnlyAKnownCommandHasAWrongNumberOfArguments) {
  EXPECT_TRUE(has_wrong_number({"ttl"}));
  EXPECT_FALSE(has_wrong_number({"ttl", "a"}));
  EXPECT_FALSE(has_wrong_number({"ping"}));
}

}  // namespace
}  // namespace redlock::keeper
