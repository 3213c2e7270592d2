// No lock outlasts the quarantine (rule A1). A lock of exactly max_ttl is an ordinary one, although the
// agent's margin makes its keys last a little longer.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "lock/core/guard/guard_facts.h"
#include "tests/agent/keeper/commands/command_text.h"
#include "tests/agent/keeper/program_driver.h"

namespace redlock::keeper {
namespace {

class TtlLimit : public ProgramDriver {
 protected:
  static constexpr NodeSet kAll = NodeSet::first(kNodes);

  // Returns the last reply, or the code of the error.
  std::string run_script(Agent& agent, const std::string& script) {
    const auto execute = [commands = commands_of(script)](Transaction& keys) {
      Reply reply;
      for (const Arguments& args : commands) reply = keys.execute(args);
      return reply;
    };
    return text_of(ask(agent, Program{{"n"}, 0, execute}));
  }
  Token hold_for_max_ttl() { return take(first, "me", 30s).token; }
};

TEST_F(TtlLimit, EveryKindOfLockIsGrantedForMaxTtlButNoLonger) {
  first.host.wall_time = 1000s;
  const struct {
    const char* script;
    const char* longest;
    const char* too_long;
  } rows[] = {
      {"SET n me NX PX ", "30000", "30001"},       {"SET n me EX ", "30", "31"},
      {"SET n me NX PXAT ", "1030000", "1030001"}, {"SETNX n me; PEXPIRE n ", "30000", "30001"},
      {"SETNX n me; EXPIREAT n ", "1030", "1031"}, {"HINCRBY n me 1; PEXPIRE n ", "30000", "30001"},
      {"ZADD n 1 me; EXPIRE n ", "30", "31"},      {"SET n me PX 60000; PEXPIRE n ", "30000", "30001"}};
  for (const auto& row : rows) {
    SCOPED_TRACE(row.script);
    EXPECT_EQ(run_script(first, std::string(row.script) + row.too_long), "MAXTTL");
    EXPECT_EQ(copies(), 0);
    EXPECT_NE(run_script(first, std::string(row.script) + row.longest), "MAXTTL");
    EXPECT_EQ(run_script(second, "TTL n"), "30");
    ASSERT_EQ(run_script(first, "DEL n"), "1");
  }
}

TEST_F(TtlLimit, ALockWithoutATtlIsRefused) {
  for (const char* script :
       {"SET n me", "SET n me NX", "SET n me KEEPTTL", "SETNX n me", "GETSET n me", "MSET n me",
        "MSETNX n me", "HSET n me 1", "HSETNX n me 1", "HINCRBY n me 1", "ZADD n 1 me",
        "SET n me PX 1000; PERSIST n", "SET other me PX 1000; SETNX n me"}) {
    EXPECT_EQ(run_script(first, script), "MAXTTL") << script;
    for (auto& node : nodes) EXPECT_TRUE(node.keys(now()).empty()) << script;
  }
}

TEST_F(TtlLimit, ARefusedChangeLeavesTheLockIntact) {
  ASSERT_EQ(run_script(first, "SET n me NX EX 10"), "OK");
  for (Agent* agent : {&first, &second})
    for (const char* script :
         {"PEXPIRE n 30001", "EXPIRE n 60 GT", "PERSIST n", "SET n new XX", "GETSET n new", "SETEX n 31 new",
          "PSETEX n 30001 new", "DEL n; SET n new KEEPTTL"}) {
      EXPECT_EQ(run_script(*agent, script), "MAXTTL") << script;
      EXPECT_EQ(run_script(second, "GET n") + run_script(second, "TTL n"), "me10") << script;
    }
}

TEST_F(TtlLimit, AChangeThatKeepsTheTtlIsAllowedAtAnyAgent) {
  const struct {
    const char* acquisition;
    const char* change;
    const char* reply;
  } rows[] = {{"SET n me EX 10", "SET n me KEEPTTL", "OK"},
              {"HSET n me 1; EXPIRE n 10", "HINCRBY n me 1", "2"},
              {"ZADD n 1 me; EXPIRE n 10", "ZADD n 2 me", "0"}};
  for (const auto& row : rows) {
    run_script(first, row.acquisition);
    EXPECT_EQ(run_script(second, row.change), row.reply);
    EXPECT_EQ(run_script(first, "TTL n"), "10");
    ASSERT_EQ(run_script(second, "DEL n"), "1");
  }
}

TEST_F(TtlLimit, TheBacklogAppliesNoTtlAboveTheLimit) {
  ASSERT_EQ(run_script(first, "SET n me NX EX 2"), "OK");
  settling = kAll;
  for (const char* script : {"PEXPIRE n 30001", "PERSIST n"})
    EXPECT_EQ(run_script(second, script), "NOQUORUM");
  pass(1s);
  settling = {};
  pass(1100ms);
  EXPECT_EQ(copies(), 0);
}

TEST_F(TtlLimit, TheLongestLockThatIsGrantedEndsWithinTheQuarantineOfEmptiedNodes) {  // A1
  Millis ttl = 31s;
  while (run_script(first, "SET n me NX PX " + std::to_string(ttl.count())) != "OK") ttl -= 1ms;
  const Micros end = now() + ttl;
  EXPECT_EQ(ttl, 30s);
  nodes[0].data = nodes[1].data = {};
  settling = NodeSet::first(2);
  EXPECT_EQ(run_script(first, "PEXPIRE n 30000"), "NOQUORUM") << "that would promise more time";
  pass(core::settle_time(30s, 0s) * 100 / 101);  // on clocks that are 1 % fast
  settling = {};
  EXPECT_EQ(run_script(second, "SET n you NX PX 1000"), "OK");
  EXPECT_GE(now(), end);
}

using LockOfMaxTtl = TtlLimit;

TEST_F(LockOfMaxTtl, EachChangeTakesOneRoundAndNothingIsSentInBetween) {
  const Token token = hold_for_max_ttl();
  pass(20s);
  EXPECT_EQ(requests_of(first), kNodes);
  EXPECT_TRUE(extend(first, token, "me", 30s).made);
  pass(20s);
  EXPECT_EQ(requests_of(first), kNodes);
  EXPECT_TRUE(release(first, token).made);
  EXPECT_EQ(requests_of(first), kNodes);
  EXPECT_TRUE(nodes[0].data.values.empty()) << "it needs no tombstone";
}

TEST_F(LockOfMaxTtl, ItsKeysHaveTheWholeMarginWhoeverWritesThem) {  // A1
  for (const char* script : {"GET n", "SET n new XX KEEPTTL"}) {
    const Token token = hold_for_max_ttl();
    pass(100ms);
    run_script(second, script);
    pass(30'250ms);
    EXPECT_EQ(keys_of(token), kNodes) << script;
    pass(10ms);
    EXPECT_EQ(keys_of(token), 0) << script;
  }
}

TEST_F(LockOfMaxTtl, ItCanBeExtendedUntilItsLastMoment) {
  for (const Millis age : {29'697ms, 29'999ms}) {  // the agent's lease ends in between
    const Token token = hold_for_max_ttl();
    pass(age);
    EXPECT_TRUE(extend(first, token, "me", 30s).made);
    EXPECT_EQ(look(second).value().left, 30s);
    release(first, token);
  }
}

TEST_F(LockOfMaxTtl, AMissingKeyIsRestoredWithTheSameEnd) {
  first.unreachable = NodeSet::first(1);
  const Token token = hold_for_max_ttl();
  const Millis end = nodes[1].data.keys.at(kKey).expires;
  pass(25s);
  first.unreachable = {};
  pass(1100ms);
  EXPECT_EQ(keys_of(token), kNodes);
  EXPECT_EQ(nodes[0].data.keys.at(kKey).expires, end);
}

TEST_F(LockOfMaxTtl, ItsReplyHasADeadline) {
  std::optional<Instant> deadline;
  const Instant sent = first.host.now();
  operations_of(first).start(with_ttl({"SETNX", "n", "me"}, 30s),
                             [&](const Reply& /*reply*/, auto good_until) { deadline = good_until; });
  run(first, [] {});
  EXPECT_EQ(deadline, core::vote_end(sent, 30s));
}

TEST_F(LockOfMaxTtl, ItsExpiryAndItsRemovalAreReportedAsLosses) {
  int losses = 0;
  first.locks().losses().report_to([&](auto&&...) { ++losses; });
  hold_for_max_ttl();
  pass(29'950ms);
  EXPECT_EQ(losses, 0);
  pass(50ms);
  EXPECT_EQ(losses, 1);
  pass(1s);
  on_all_nodes(core::RemoveRequest{hold_for_max_ttl()});
  pass(1s);
  EXPECT_EQ(losses, 2);
}

TEST_F(LockOfMaxTtl, ItIsExtendedAndReleasedWhileTheNodesSettle) {  // A6
  for (Agent* agent : {&first, &second}) {
    hold_for_max_ttl();
    settling = kAll;
    for (int extensions = 0; extensions < 4; ++extensions) {
      pass(10s);
      EXPECT_EQ(run_script(*agent, "PEXPIRE n 30000"), "NOQUORUM");
    }
    pass(29'900ms);
    EXPECT_EQ(copies(), kNodes);
    EXPECT_EQ(run_script(*agent, "DEL n"), "NOQUORUM");
    EXPECT_EQ(copies(), 0);
    settling = {};
    pass(1s);
  }
}

}  // namespace
}  // namespace redlock::keeper
