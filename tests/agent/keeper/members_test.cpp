// Tests locks whose values are hashes and sorted sets, and what follows a release: signals and messages.
#include <gtest/gtest.h>

#include <chrono>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "agent/keeper/commands/transaction.h"
#include "agent/keeper/state/number.h"
#include "tests/support/substrings.h"

namespace redlock::keeper {
namespace {

class AgentMembers : public testing::Test {
 protected:
  using Type = Contents::Type;

  // Without contents, the lock is one of the library.
  Transaction holding(const std::optional<Contents>& contents) {
    KeyState& state = states_["k"] = {KeyState::Kind::held, {1, 2}, {}, Millis{5000}};
    if (contents) state.value = stored_text(*contents);
    Transaction transaction(states_, 0, std::chrono::seconds(1000));
    transaction.is_in_script = true;
    return transaction;
  }
  static Contents with_member(Type type) { return {type, "", {{"me", "1"}}}; }
  // Returns why the commands are refused; empty if they are not.
  static std::string refusal(Transaction transaction, const std::vector<Arguments>& commands) {
    for (const Arguments& args : commands) transaction.execute(args);
    static_cast<void>(transaction.changes());
    return transaction.error().value_or("");
  }

  States states_;
};

TEST_F(AgentMembers, EveryValueIsStoredAsItself) {
  const Contents hash{Type::hash, "", {{"2:a", ""}, {std::string(1, '\0'), "1:"}}};
  for (const Contents& contents :
       {hash, Contents{Type::string, stored_text(hash)}, Contents{Type::signal, "1"}})
    EXPECT_EQ(read_contents(stored_text(contents)), contents);
  EXPECT_EQ(stored_text({Type::string, "me"}), "me");
}

TEST_F(AgentMembers, SecondOwnerIsRefusedByName) {
  EXPECT_THAT(refusal(holding(with_member(Type::hash)), {{"HGET", "k", "me"}, {"HSET", "k", "you", "1"}}),
              HasSubstr("PERMITS"));
  EXPECT_THAT(refusal(holding(with_member(Type::sorted_set)), {{"ZCARD", "k"}, {"ZADD", "k", "1", "you"}}),
              HasSubstr("PERMITS"));
  EXPECT_THAT(refusal(holding({}), {{"HINCRBY", "k", "me", "1"}}), HasSubstr("PERMITS"));
  EXPECT_EQ(
      refusal(holding(with_member(Type::sorted_set)), {{"ZSCORE", "k", "me"}, {"ZADD", "k", "1", "flag"}}),
      "");
}

TEST_F(AgentMembers, OwnerIsNotRemovedByTheAgentsClock) {
  for (const bool reads_clock : {false, true}) {
    auto one = holding(with_member(Type::sorted_set));
    if (reads_clock) one.execute({"TIME"});
    EXPECT_EQ(one.execute({"ZREMRANGEBYSCORE", "k", "-inf", "1000000"}), Reply::integer(reads_clock ? 0 : 1));
    EXPECT_EQ(one.changes().size(), reads_clock ? 0U : 1U);
  }
}

TEST_F(AgentMembers, RefusedClientLearnsTheWholeTtlAndAwaitsTheLock) {
  const auto awaits = [](Transaction one, const std::string& owner) {
    one.execute({"HEXISTS", "k", owner});
    EXPECT_EQ(one.execute({"PTTL", "k"}).number, 5000);
    return !one.awaited().empty();
  };
  EXPECT_FALSE(awaits(holding(with_member(Type::hash)), "me"));
  EXPECT_TRUE(awaits(holding(with_member(Type::hash)), "you"));
  EXPECT_TRUE(awaits(holding({}), "you"));
}

TEST_F(AgentMembers, SignalAndMessageFollowTheRelease) {
  auto one = holding(Contents{Type::string, "me"});
  for (const Arguments& args : {Arguments{"DEL", "s"},
                                {"LPUSH", "s", "1"},
                                {"PEXPIRE", "s", "1000"},
                                {"DEL", "k"},
                                {"PUBLISH", "c", "free"}})
    one.execute(args);
  EXPECT_EQ(one.changes().size(), 1U);
  EXPECT_TRUE(one.wanted().empty());
  EXPECT_EQ(one.signals(), (std::vector<Change>{{Change::Kind::take, "s", "1", Millis{1000}}}));
  EXPECT_EQ(one.messages(), (std::vector<Message>{{"c", "free"}}));
}

TEST_F(AgentMembers, ListGivesNoLock) {
  const std::vector<Arguments> scripts[] = {
      {{"LPUSH", "s", "1"}},
      {{"LPUSH", "k", "x"}, {"LPOP", "k"}, {"SET", "k", "thief", "NX"}},
      {{"SET", "s", "me", "NX"}, {"LPUSH", "s", "1"}, {"DEL", "k"}},
      {{"SET", "other", "me", "NX"}, {"LPUSH", "s", "1"}, {"DEL", "s2"}}};
  for (const auto& commands : scripts)
    EXPECT_THAT(refusal(holding({}), commands), HasSubstr("the list")) << commands.size();
}

TEST_F(AgentMembers, OnlyQuestionsAboutTheServerMayBeCaught) {
  EXPECT_EQ(refusal(holding({}), {{"INFO", "replication"}}), "");
  EXPECT_NE(refusal(holding({}), {{"SADD", "readers", "me"}}), "");
}

TEST(Members, ScoresAreDecimalFractionsAndNothingElse) {
  EXPECT_EQ(parse_fraction("-1.5e3"), -1500.0);
  EXPECT_EQ(parse_fraction("inf"), std::numeric_limits<double>::infinity());
  for (const char* text : {"", " 1", "1 ", "+1", "0x10", "1,5", "1e999"})
    EXPECT_FALSE(parse_fraction(text)) << text;
}

}  // namespace
}  // namespace redlock::keeper
