// Tests the commands for locks whose value is a string.
#include <gtest/gtest.h>

#include <string>

#include "tests/agent/keeper/commands/command_rows.h"
#include "tests/support/mentions.h"

namespace redlock::keeper {
namespace {

using CommandOnString = CommandRows;

TEST_F(CommandOnString, SetTakesAFreeLockWithTheTtlOfItsOptions) {
  expect({{"SET free a NX PX 100", "OK => take free=a 100"},
          {"SET free a ex 2 nx", "OK => take free=a 2000"},
          {"SET free a NX EXAT 1002", "OK => take free=a 2000"},
          {"SET free a NX PXAT 1000001", "OK => take free=a 1"},
          {"SET free a NX PXAT 1000000", "OK"},
          {"SET free a NX KEEPTTL", "OK => take free=a endless"},
          {"SET free a GET", "nil => take free=a endless"},
          {"SET free a", "OK => take free=a endless blindly"},
          {"GET free; SET free a", "nil OK => take free=a endless"},
          {"SET free a NX; SET free b", "OK OK => take free=b endless"},
          {"SETEX free 2 a", "OK => take free=a 2000 blindly"},
          {"PSETEX free 2 a", "OK => take free=a 2 blindly"},
          {"SETNX free a", "1 => take free=a endless"},
          {"SET free a XX", "nil"},
          {"SET free a IFEQ a", "nil"}});
}

TEST_F(CommandOnString, SetRejectsOptionsThatContradictEachOtherOrLackTheirValue) {
  for (const char* options : {"NX XX", "XX NX", "NX IFEQ a", "PX 1 KEEPTTL", "KEEPTTL PX 1", "IFEQ", "PX",
                              "PX x", "PX 0", "PX -1", "SOON 1", "PX 4503599627370497"})
    EXPECT_EQ(effect_of(std::string("SET free a ") + options), "ERR") << options;
  for (const char* condition : {"IFNE", "IFDEQ", "IFDNE"})
    EXPECT_TRUE(test::mentions(begin().execute({"SET", "free", "a", condition, "b"}).text, {"IFEQ"}));
}

TEST_F(CommandOnString, SetShortensAHeldLockOnlyForAClientThatKnowsItsValue) {
  expect({{"SET held a PX 9", "refused"},
          {"SET held a", "OK => extend held=a endless"},
          {"SET hash a", "refused"},
          {"GET held; SET held a PX 9", "me OK => extend held=a 9"},
          {"PEXPIRE held 999; SET held a PX 9", "1 OK => extend held=a 9"},
          {"SET held a NX", "nil"},
          {"SETNX held a", "0"},
          {"SET held a NX GET", "me"},
          {"SET taken a", "ERR reads taken"},
          {"SET held me PX 9", "OK => extend held=me 9"},
          {"SET held a XX", "OK => extend held=a endless"},
          {"SET held a XX KEEPTTL", "OK => extend held=a keeping 5000"},
          {"SET held a IFEQ me GET PX 9", "me => extend held=a 9"},
          {"SET held a IFEQ you GET", "me"},
          {"SET held a IFEQ you", "nil"},
          {"GET held; SET held a", "me OK => extend held=a endless"},
          {"PEXPIRE held 9; SET held a", "1 OK => extend held=a endless"},
          {"SET hash a XX", "OK => extend hash=a endless"},
          {"SET hash a GET", "WRONGTYPE"},
          {"SET hash a IFEQ me", "WRONGTYPE"},
          {"SET foreign a XX", "nil"},
          {"GET foreign; SET foreign a", "refused"}});
}

TEST_F(CommandOnString, ASwapMustNotShortenTheLock) {
  expect({{"SET held a GET PX 5000", "me => extend held=a 5000"},
          {"SET held a GET PX 4900", "me => extend held=a 5000"},
          {"SET held a GET PX 4899", "refused"},
          {"SET known a GET PX 9000", "ERR reads known"},
          {"GETSET known a", "me => extend known=a endless"}});
}

TEST_F(CommandOnString, OnlyTheProbeThatLibrariesMakeAfterTimeTakesNoLock) {
  expect({{"TIME; SET held a PX 1", "[1000 5] OK"},
          {"SET free a PX 1", "OK => take free=a 1 blindly"},
          {"TIME; SET free a PX 2", "[1000 5] OK => take free=a 2 blindly"},
          {"TIME; SET free a PX 1 NX", "[1000 5] OK => take free=a 1"},
          {"TIME; GET free; SET free a PX 1", "[1000 5] nil OK => take free=a 1"}});
}

TEST_F(CommandOnString, SeveralKeysAreSetTogetherOrNotAtAll) {
  expect({{"MSET free a free2 b", "OK => take free=a endless blindly => take free2=b endless blindly"},
          {"MSETNX free a free2 b", "1 => take free=a endless => take free2=b endless"},
          {"MSETNX free a held b", "0"},
          {"MSET free a held b", "refused"},
          {"MSET taken a free b", "ERR reads taken"},
          {"MSET free a free2", "ERR"}});
}

TEST_F(CommandOnString, AValueHasAtMost64Kilobytes) {
  const std::string largest(65'536, 'x');
  EXPECT_TRUE(effect_of("SETNX free " + largest).starts_with("1 => take"));
  Transaction keys = begin();
  EXPECT_TRUE(keys.execute({"SETNX", "held", largest + 'x'}).is_error());
  EXPECT_EQ(effect_of("HSET free me " + largest), "refused");
  states["held"].value = largest;
  Arguments many(33, "held");
  many.front() = "MGET";
  EXPECT_EQ(begin().execute(many).parts.size(), 32U);
  many.emplace_back("held");
  EXPECT_TRUE(begin().execute(many).is_error());
}

TEST_F(CommandOnString, ReadsShowOnlyStringsAndWaitForTheHolder) {
  states["held"].value = "holder";
  expect(
      {{"GET hash", "WRONGTYPE"},
       {"GET new", "nil reads new"},
       {"MGET held free hash", "[holder nil nil]"},
       {"MGET taken held", "ERR reads taken"},
       {"MGET hash; SETNX free a", "[nil] 1 => take free=a endless given hash"},
       {"STRLEN held; STRLEN free; STRLEN hash", "6 0 WRONGTYPE"},
       {"GETRANGE held 1 2; GETRANGE held 0 0; GETRANGE held -3 -1; GETRANGE held -9 9", "ol h der holder"},
       {"GETRANGE held 3 1; GETRANGE held 9 9; GETRANGE held -8 -9; GETRANGE held -9 -9", "'' '' '' h"},
       {"GETRANGE held 0 -1; GETRANGE held -6 0; GETRANGE held 0 -9", "holder h h"},
       {"GETRANGE held x 1; GETRANGE held 1 x; GETRANGE hash 0 1", "ERR ERR WRONGTYPE"}});
}

TEST_F(CommandOnString, AConditionalDeleteReleasesOnlyAMatchingString) {
  expect({{"GETDEL held", "me => release held"},
          {"GETDEL hash", "WRONGTYPE"},
          {"DELIFEQ held me", "1 => release held"},
          {"DELIFEQ held you; DELIFEQ hash me", "0 WRONGTYPE"},
          {"DELEX held", "1 => release held"},
          {"DELEX held IFNE you", "1 => release held"},
          {"DELEX held IFNE me; DELEX held IFEQ you", "0 0"},
          {"DELEX free IFNE me; LPUSH new 1", "refused"},
          {"DELEX held IFEQ; DELEX held IFDEQ you", "ERR ERR"}});
}

}  // namespace
}  // namespace redlock::keeper
