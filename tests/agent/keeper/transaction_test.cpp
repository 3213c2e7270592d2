// Tests what commands on locks answer, change, and need to know.
#include "agent/keeper/commands/transaction.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "tests/support/mentions.h"

namespace redlock::keeper {
namespace {

using redlock::test::mentions;

constexpr Token kToken{1, 2};
using Kind = KeyState::Kind;

KeyState held(std::optional<std::string> value) {
  return {Kind::held, kToken, std::move(value), Millis{5000}};
}

class AgentTransaction : public testing::Test {
 protected:
  Transaction with(KeyState state) {
    states_["k"] = std::move(state);
    return begin();
  }
  Transaction begin() { return Transaction(states_, 0, std::chrono::seconds(1000)); }

  States states_;
};

TEST_F(AgentTransaction, SetTakesAFreeLock) {
  auto one = begin();
  EXPECT_EQ(one.execute({"set", "k", "me", "nx", "EX", "3"}), Reply::ok());
  EXPECT_EQ(one.changes(), (std::vector<Change>{{Change::Kind::take, "k", "me", Millis{3000}}}));
  EXPECT_TRUE(one.wanted().empty()) << "the nodes say whether it is free";
}

TEST_F(AgentTransaction, TakenLockIsRefusedWithoutAQuestion) {
  auto one = with({Kind::taken});
  EXPECT_EQ(one.execute({"SET", "k", "me", "NX", "PX", "3000"}), Reply::nil());
  EXPECT_EQ(one.execute({"EXISTS", "k"}), Reply::integer(1));
  EXPECT_TRUE(one.wanted().empty());
  EXPECT_TRUE(one.execute({"GET", "k"}).is_error());
  EXPECT_EQ(one.wanted(), std::vector<std::string>{"k"}) << "its holder must be known";
}

TEST_F(AgentTransaction, LookingAtAnAssumedLockAsksTheNodes) {
  auto one = begin();
  EXPECT_EQ(one.execute({"DEL", "k"}), Reply::integer(0));
  EXPECT_EQ(one.wanted(), std::vector<std::string>{"k"});
  auto other = with({Kind::missing});
  EXPECT_EQ(other.execute({"DEL", "k"}), Reply::integer(0));
  EXPECT_TRUE(other.wanted().empty());
  EXPECT_TRUE(other.changes().empty());
}

TEST_F(AgentTransaction, HolderExtendsAndReleases) {
  auto one = with(held("me"));
  EXPECT_EQ(one.execute({"GET", "k"}), Reply::bulk("me"));
  EXPECT_EQ(one.execute({"PTTL", "k"}), Reply::integer(5000));
  EXPECT_EQ(one.execute({"PEXPIRE", "k", "9000"}), Reply::integer(1));
  Change extension{Change::Kind::extend, "k", "me", Millis{9000}, false, kToken, 0, "me"};
  extension.ttl_before = Millis{5000};
  EXPECT_EQ(one.changes(), std::vector{extension});
  EXPECT_EQ(one.execute({"UNLINK", "k"}), Reply::integer(1));
  Change release{Change::Kind::release, "k", {}, {}, false, kToken, 0, "me"};
  release.ttl_before = Millis{5000};
  EXPECT_EQ(one.changes(), std::vector{release});
  auto moment = with(held("me"));
  EXPECT_EQ(moment.execute({"EXPIREAT", "k", "1007"}), Reply::integer(1));
  EXPECT_EQ(moment.changes().at(0).ttl, Millis{7000});
}

TEST_F(AgentTransaction, WhoeverWritesANewValueIsNamedAsTheHolder) {
  auto one = with(held("me"));
  one.holder = "writer";
  one.execute({"PEXPIRE", "k", "9000"});
  EXPECT_EQ(one.changes().at(0).holder, "");
  one.execute({"GETSET", "k", "you"});
  EXPECT_EQ(one.changes().at(0).holder, "writer");
}

TEST_F(AgentTransaction, LockOfAnotherProgramStaysAsItIs) {
  auto one = with(held(std::nullopt));
  EXPECT_EQ(one.execute({"GET", "k"}), Reply::bulk(kToken.to_string()));
  EXPECT_EQ(one.execute({"DEL", "k"}), Reply::integer(0));
  EXPECT_EQ(one.execute({"PEXPIRE", "k", "9000"}), Reply::integer(0));
  EXPECT_EQ(one.execute({"SET", "k", "me", "XX", "PX", "9000"}), Reply::nil());
  EXPECT_TRUE(one.changes().empty());
}

TEST_F(AgentTransaction, NobodyTakesALockFromItsHolder) {
  auto one = with(held("me"));
  EXPECT_TRUE(one.execute({"SET", "k", "you", "PX", "4000"}).is_error());
  ASSERT_TRUE(one.error());
  EXPECT_NE(one.error()->find("use SET with NX"), std::string::npos) << *one.error();
  auto compares = with(held("me"));
  compares.execute({"GET", "k"});
  EXPECT_EQ(compares.execute({"SET", "k", "me", "PX", "9000"}), Reply::ok())
      << "this is how redlock 5 extends";
}

TEST_F(AgentTransaction, ConditionsOfNewerServers) {
  auto one = with(held("me"));
  EXPECT_EQ(one.execute({"SET", "k", "me", "IFEQ", "you", "PX", "9000"}), Reply::nil());
  EXPECT_EQ(one.execute({"DELEX", "k", "IFEQ", "you"}), Reply::integer(0));
  EXPECT_TRUE(one.changes().empty());
  EXPECT_EQ(one.execute({"DELEX", "k", "IFEQ", "me"}), Reply::integer(1));
}

TEST_F(AgentTransaction, LockMayHaveNoEnd) {
  auto one = begin();
  EXPECT_EQ(one.execute({"SETNX", "k", "me"}), Reply::integer(1));
  EXPECT_EQ(one.execute({"PTTL", "k"}), Reply::integer(-1));
  EXPECT_EQ(one.changes().at(0).ttl, kEndless);
  one.execute({"EXPIRE", "k", "3"});
  EXPECT_EQ(one.changes().at(0).ttl, Millis{3000});
}

TEST_F(AgentTransaction, TakeBecauseAnotherLockIsFreeHasAPremise) {
  states_["other"].kind = Kind::missing;
  auto one = begin();
  one.execute({"EXISTS", "other"});
  one.execute({"SET", "k", "me", "NX", "PX", "3000"});
  EXPECT_EQ(one.changes().size(), 1U);
  EXPECT_EQ(one.premises(), Arguments{"other"});
  auto both = begin();
  both.execute({"EXISTS", "other", "k"});
  for (const char* key : {"k", "other"}) both.execute({"SET", key, "me", "PX", "3000"});
  EXPECT_EQ(both.changes().size(), 2U);
  EXPECT_TRUE(both.premises().empty());
}

TEST_F(AgentTransaction, KeyThatIsSetAndDeletedAgainGuardsNothing) {
  auto one = with({Kind::missing});
  for (const Arguments& args :
       {Arguments{"SET", "k", "me", "NX"}, {"DEL", "k"}, {"SET", "other", "me", "NX"}})
    one.execute(args);
  EXPECT_EQ(one.changes().size(), 1U);
  EXPECT_EQ(one.premises(), Arguments{"k"});
}

TEST_F(AgentTransaction, NewValueMustNotRestOnAnotherKey) {
  states_["other"].kind = Kind::missing;
  auto one = with(held("me"));
  for (const Arguments& args : {Arguments{"EXISTS", "other"}, {"GET", "k"}, {"SET", "k", "you"}})
    one.execute(args);
  EXPECT_TRUE(one.changes().empty());
  EXPECT_TRUE(mentions(one.error().value_or(""), {"set 'k'", "'other'"}));
}

TEST_F(AgentTransaction, ReleaseMustNotRestOnTheValueOfAnotherLock) {
  states_["other"] = held("you");
  for (const bool compares : {false, true}) {
    auto one = with(held("me"));
    one.execute({"GET", "other"});
    if (compares) one.execute({"GET", "k"});
    one.execute({"DEL", "k"});
    EXPECT_EQ(one.changes().size(), compares ? 1U : 0U);
    EXPECT_EQ(one.error().has_value(), !compares);
  }
}

TEST_F(AgentTransaction, WatchTellsHoldersAndChangesApart) {
  const auto watched = [this](Token token, std::uint64_t change) {
    return with({Kind::held, token, "same", Millis{5000}, change}).watch("k");
  };
  EXPECT_EQ(watched(kToken, 1), watched(kToken, 1));
  EXPECT_NE(watched(kToken, 1), watched(kToken, 2));
  EXPECT_NE(watched(kToken, 1), watched({3, 4}, 1));
}

TEST_F(AgentTransaction, OtherDataAreRefusedByName) {
  for (const std::string command : {"DECR", "SADD", "EVAL"}) {
    auto one = begin();
    EXPECT_TRUE(one.execute({command, "k"}).is_error());
    EXPECT_TRUE(mentions(one.error().value_or(""), {"'" + command + "'", "not supported", "only locks"}));
  }
}

TEST_F(AgentTransaction, WrongArgumentsAreErrors) {
  auto one = begin();
  for (const Arguments& args : std::vector<Arguments>{{"SET", "k"},
                                                      {"SET", "k", "v", "PX"},
                                                      {"SET", "k", "v", "PX", "ten"},
                                                      {"SET", "k", "v", "PX", "0"},
                                                      {"SET", "k", "v", "EX", "9223372036854775807"},
                                                      {"SET", "k", "v", "SOON"},
                                                      {"GET"},
                                                      {"PTTL", "k", "k"},
                                                      {"PEXPIRE", "k", "1.5"}})
    EXPECT_TRUE(one.execute(args).is_error()) << args.back();
  EXPECT_FALSE(one.error());
}

}  // namespace
}  // namespace redlock::keeper
