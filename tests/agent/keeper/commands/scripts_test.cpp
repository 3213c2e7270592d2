// Tests which combinations of commands a script or transaction may use.
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "tests/agent/keeper/commands/command_rows.h"
#include "tests/support/mentions.h"

namespace redlock::keeper {
namespace {

using CommandsTogether = CommandRows;

TEST_F(CommandsTogether, EachNamesItsKeys) {
  for (const auto& [command, keys] : {std::pair{"set a b c", "a"},
                                      {"DEL a b c", "a b c"},
                                      {"MSET a 1 b 2", "a b"},
                                      {"GET", ""},
                                      {"PUBLISH a b", ""},
                                      {"SADD a b", ""}})
    EXPECT_EQ(keys_of(words_of(command)), words_of(keys)) << command;
  EXPECT_TRUE(only_reads({"get"}));
  EXPECT_FALSE(only_reads({"DEL"}) || only_reads({"SADD"}));
  EXPECT_EQ(upper("`az{AZ"), "`AZ{AZ");
}

TEST_F(CommandsTogether, AReadOnlyScriptChangesNothing) {
  is_read_only = true;
  expect({{"GET held; DEL held", "me ERR"}});
}

TEST_F(CommandsTogether, ACounterAllowsOnlyCommandsThatNeedNoValue) {
  expect({{"EXISTS counter; TYPE counter", "1 string"},
          {"DEL counter", "1 => release marker"},
          {"UNLINK counter", "1 => release marker"},
          {"EXPIRE counter 2", "1 => extend marker= 2000"},
          {"EXPIRE counter 2 NX", "refused"},
          {"SETNX counter a", "refused"},
          {"GET counter", "refused"}});
}

TEST_F(CommandsTogether, ATakeDependsOnKeysThatWereFreeOrWhoseValueWasRead) {
  expect({{"EXISTS held; SETNX free a", "1 1 => take free=a endless"},
          {"GET held; SETNX free a", "me 1 => take free=a endless given held"},
          {"SETNX new a; DEL new", "1 1 reads new"}});
}

TEST_F(CommandsTogether, HeldLocksAreAllChangedInTheSameWayAndComparedIfTakesComeWithThem) {
  expect({{"PEXPIRE held 9; PEXPIRE held2 9", "1 1 => extend held=me 9 => extend held2=you 9"},
          {"PEXPIRE held 9; DEL held2", "refused"},
          {"SETNX free a; DEL held", "refused"},
          {"SETNX free a; GETDEL held", "1 me => take free=a endless => release held"},
          {"SETNX free a; GETDEL held; GET free2", "refused"},
          {"PEXPIRE held 9; GET free", "1 nil => extend held=me 9 given free"}});
  for (const char* script :
       {"PEXPIRE held 9; DEL held2", "DEL held; SETNX new a", "DEL held; DEL held2; SETNX new a"}) {
    Transaction keys = begin();
    for (const Arguments& args : commands_of(script)) keys.execute(args);
    EXPECT_TRUE(keys.changes().empty());
    EXPECT_TRUE(test::mentions(keys.error().value(), {"'held'", script[0] == 'P' ? "'held2'" : "'new'"}));
  }
  Transaction keys = begin();
  for (const Arguments& args : commands_of("PEXPIRE hash 9; DEL held; PEXPIRE known 9")) keys.execute(args);
  EXPECT_TRUE(keys.changes().empty());
  EXPECT_TRUE(test::mentions(keys.error().value(), {"'hash'", "'held'"}));
}

TEST_F(CommandsTogether, ANotedValueCannotChange) {
  expect({{"SET noted a XX", "refused"},
          {"SET noted me XX PX 9", "OK => extend noted=me 9"},
          {"DEL noted", "1 => release noted"}});
  states["foreign"].noted = true;
  Transaction keys = begin();
  keys.reveal_by([](const std::string& digest) { return digest + " in full"; });
  EXPECT_EQ(keys.execute({"MGET", "noted", "held"}),
            Reply::array({Reply::bulk("me in full"), Reply::bulk("me")}));
  EXPECT_EQ(keys.execute({"DEL", "foreign"}), Reply::integer(0));
}

TEST_F(CommandsTogether, AChangeNamesTheStateThatItsClientSaw) {
  states["held"].change = 4;
  states["free"].change = 4;
  Transaction keys = begin();
  for (const Arguments& args : commands_of("GETDEL held; SETNX free a")) keys.execute(args);
  Change release{Change::Kind::release, "held", {}, {}, false, {1, 2}, 4, "me"};
  release.ttl_before = Millis{5000};
  EXPECT_EQ(keys.changes(), (std::vector<Change>{{Change::Kind::take, "free", "a", kEndless}, release}));
}

TEST_F(CommandsTogether, WatchSeesAValueThatChangesWithoutARecord) {
  states["old"] = states["held"];
  states["old"].token = {};
  for (const char* name : {"old", "held"}) {
    const auto before = begin().watch(name);
    states[name].value = "another";
    EXPECT_EQ(begin().watch(name) == before, name == std::string("held")) << name;
  }
  EXPECT_EQ(begin().watch("free"), "");
  EXPECT_EQ(begin().watch("taken"), std::nullopt);
}

TEST_F(CommandsTogether, AWatchedKeyIsAPremiseAndCountsAsCompared) {
  Transaction keys = begin();
  keys.watch("free");
  keys.watch("held");
  EXPECT_EQ(keys.execute({"SET", "held", "a", "PX", "10"}), Reply::ok());  // only a holder may shorten it
  EXPECT_EQ(keys.premises(), Arguments{"free"});
  EXPECT_FALSE(keys.error());
  keys.watch("counter");
  EXPECT_TRUE(keys.error());
}

TEST_F(CommandsTogether, TheFirstErrorIsReported) {
  Transaction keys = begin();
  const Reply first = keys.execute({"SADD"});
  EXPECT_EQ(keys.execute({"INCR", "a"}), first);
}

TEST_F(CommandsTogether, SignalsAndMessagesAreLimited) {
  const auto is_allowed = [this](const std::string& command, int times, std::size_t bytes) {
    std::string script = "DEL held";
    for (int i = 0; i < times; ++i)
      script += ';' + command + ' ' + static_cast<char>('a' + i % 26) + ' ' + std::string(bytes, 'x');
    return effect_of(script) != "refused";
  };
  EXPECT_TRUE(is_allowed("LPUSH", 16, 4096) && is_allowed("PUBLISH", 100, 4095));
  EXPECT_FALSE(is_allowed("LPUSH", 17, 1) || is_allowed("LPUSH", 1, 4097));
  EXPECT_FALSE(is_allowed("PUBLISH", 101, 1) || is_allowed("PUBLISH", 1, 4096));
}

TEST_F(CommandsTogether, AKeyOfDatabase0IsItsLocksNameUnlessItHasTheExactPrefixOfADatabase) {
  for (const char* key : {"xx1:k", "db1", "db16:k", "db01:k"}) EXPECT_EQ((LockPlace{0, key}.name()), key);
}

}  // namespace
}  // namespace redlock::keeper
