// Extensions and releases take effect although too few nodes vote, but never on a later lock (rule A6).
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/agent/keeper/program_driver.h"

namespace redlock::keeper {
namespace {

class FailedCommand : public ProgramDriver {
 protected:
  static constexpr NodeSet kAll = NodeSet::first(kNodes);
  static constexpr NodeSet kMajority = NodeSet::first(2);

  void expect_no_quorum(Agent& agent, auto command) {
    const Reply reply = ask(agent, std::move(command));
    EXPECT_TRUE(reply.is_error(WireError::no_quorum)) << reply.text;
  }
  std::int64_t seconds_left() { return ask(first, {"TTL", "n"}).number; }

  // Leaves one level of a reentrant lock.
  static Program leave(bool has_latch) {
    return {{"n", "latch"}, 0, [has_latch](Transaction& keys) {
              if (has_latch && keys.execute({"GET", "latch"}) != Reply::nil()) return Reply::nil();
              if (Reply has = keys.execute({"HEXISTS", "n", "me"}); has != Reply::integer(1)) return has;
              if (keys.execute({"HINCRBY", "n", "me", "-1"}).number == 0) keys.execute({"DEL", "n"});
              keys.execute({"PUBLISH", "released", "n"});
              return has_latch ? keys.execute({"SET", "latch", "1", "PX", "1000"}) : Reply::ok();
            }};
  }
};

TEST_F(FailedCommand, AnyAgentReleasesOnSettlingNodesBeforeItAnswers) {
  for (Agent* releaser : {&first, &second}) {
    ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "EX", "30"}), Reply::ok());
    settling = kMajority;
    expect_no_quorum(*releaser, if_owner("you", {"DEL", "n"}));
    EXPECT_EQ(copies(), 3);
    expect_no_quorum(*releaser, if_owner("me", {"DEL", "n"}));
    EXPECT_EQ(copies(), 0);
    pass(10s);
    settling = {};
    pass(2s);
    EXPECT_EQ(ask(first, {"GET", "n"}), Reply::nil());
  }
}

TEST_F(FailedCommand, AReleaseFindsALockThatHasChangedHandsThroughAnotherAgent) {
  ASSERT_EQ(ask(first, {"SET", "n", "1", "NX", "EX", "30"}), Reply::ok());
  ASSERT_EQ(ask(second, {"DEL", "n"}), Reply::integer(1));
  ASSERT_EQ(ask(second, {"SET", "n", "1", "NX", "EX", "30"}), Reply::ok());
  settling = kAll;
  expect_no_quorum(first, Arguments{"DEL", "n"});
  EXPECT_EQ(copies(), 0);
}

TEST_F(FailedCommand, AHolderThatKeepsExtendingKeepsItsLockAndNoLonger) {
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "PX", "2000"}), Reply::ok());
  settling = kAll;
  for (int second_of_settling = 0; second_of_settling < 33; ++second_of_settling) {
    expect_no_quorum(second, if_owner("me", {"PEXPIRE", "n", "2000"}));
    expect_no_quorum(second, if_owner("you", {"PEXPIRE", "n", "9000"}));
    pass(1s);
  }
  settling = {};
  EXPECT_EQ(ask(first, {"GET", "n"}), Reply::bulk("me"));
  pass(1200ms);
  EXPECT_EQ(copies(), 0);
}

TEST_F(FailedCommand, ALongerTtlCountsFromItsCommand) {
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "PX", "2000"}), Reply::ok());
  settling = kAll;
  expect_no_quorum(second, Arguments{"EXPIRE", "n", "30"});
  pass(10s);
  settling = {};
  pass(1s);
  EXPECT_EQ(seconds_left(), 19);
}

TEST_F(FailedCommand, ANewValueDelaysNoCommandWhileItsMajorityIncludesASettlingNode) {
  const auto empty = nodes[2];
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "PX", "2000"}), Reply::ok());
  nodes[2] = empty;
  settling = NodeSet::first(1);
  for (int i = 0; i < 5; ++i) {
    const Micros began = now();
    expect_no_quorum(second, Arguments{"SET", "n", "new", "XX", "EX", "30"});
    EXPECT_LT(now() - began, 1100ms) << "its own read retries for a second";
    pass(300ms);
  }
  settling = {};
  pass(1s);
  EXPECT_EQ(ask(first, {"GET", "n"}), Reply::bulk("new"));
}

TEST_F(FailedCommand, AShorterTtlStartsAfterTheSettling) {
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "EX", "30"}), Reply::ok());
  settling = kAll;
  expect_no_quorum(second, Arguments{"EXPIRE", "n", "5"});
  pass(8s);
  settling = {};
  EXPECT_EQ(ask(second, {"TTL", "n"}), Reply::integer(5));
}

TEST_F(FailedCommand, ANewScoreIsStoredAlthoughAnotherAgentWroteTheLastOne) {
  ASSERT_EQ(ask(first, with_ttl({"ZADD", "n", "1", "me"})), Reply::integer(1));
  ASSERT_EQ(ask(second, {"ZADD", "n", "2", "me"}), Reply::integer(0));
  settling = kAll;
  expect_no_quorum(first, Arguments{"ZADD", "n", "3", "me"});
  settling = {};
  pass(1s);
  EXPECT_EQ(ask(second, {"ZSCORE", "n", "me"}).text, "3");
}

TEST_F(FailedCommand, AResultReplacesItsClaimAfterTheSettling) {
  ASSERT_EQ(ask(first, {"SET", "n", "working", "NX", "EX", "2"}), Reply::ok());
  settling = kAll;
  expect_no_quorum(second, Arguments{"SET", "n", "done", "XX", "EX", "30"});
  pass(10s);
  settling = {};
  EXPECT_EQ(ask(second, {"GET", "n"}), Reply::bulk("done"));
  EXPECT_EQ(seconds_left(), 20);
}

TEST_F(FailedCommand, ANewCountIsNotRepeated) {
  ASSERT_EQ(ask(first, with_ttl({"HINCRBY", "n", "me", "2"})), Reply::integer(2));
  settling = kAll;
  expect_no_quorum(second, leave(false));
  settling = {};
  EXPECT_EQ(ask(second, {"HGET", "n", "me"}), Reply::bulk("2"));
}

TEST_F(FailedCommand, AFullBacklogReportsWhatItDrops) {
  int dropped = 0;
  operations_of(second).backlog().gave_up = [&](const std::string& /*name*/) { ++dropped; };
  second.unreachable = kAll;
  Program large = if_owner("me", {"DEL", "n"});
  large.script = {&large, Backlog::kMaxBytes / 2};
  for (int i = 0; i < 3; ++i) expect_no_quorum(second, large);
  EXPECT_EQ(dropped, 0);  // they share one script
  large.script.id = &dropped;
  expect_no_quorum(second, large);
  EXPECT_EQ(dropped, 1);
}

TEST_F(FailedCommand, AReleaseWaitsForNodesThatAreDownIfItsAgentKnowsTheLock) {
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "EX", "30"}), Reply::ok());
  first.unreachable = kAll;
  pass(1s);
  Program release = if_owner("me", {"DEL", "n"});
  release.keys.emplace_back("other");  // so that it fails on a read, before a release is sent
  expect_no_quorum(first, release);
  pass(10s);
  settling = kAll;
  first.unreachable = {};
  pass(1s);
  EXPECT_EQ(copies(), 0);
}

TEST_F(FailedCommand, AReleaseLeavesALockThatWasAcquiredAfterIt) {
  second.unreachable = kAll;
  expect_no_quorum(second, Arguments{"DEL", "n"});
  pass(100ms);
  ASSERT_EQ(ask(first, {"SET", "n", "later", "NX", "EX", "30"}), Reply::ok());
  pass(2s);
  second.unreachable = {};
  pass(2s);
  EXPECT_EQ(ask(second, {"GET", "n"}), Reply::bulk("later"));
}

TEST_F(FailedCommand, AReleaseOfStaleDataLeavesTheNodeThatKnowsBetter) {
  ASSERT_EQ(ask(first, {"SET", "n", "former", "NX", "EX", "20"}), Reply::ok());
  const auto snapshot = nodes;
  ASSERT_EQ(ask(first, {"SET", "n", "present", "IFEQ", "former", "EX", "20"}), Reply::ok());
  nodes[0] = snapshot[0];
  nodes[1] = snapshot[1];
  settling = kMajority;
  hung = kAll - kMajority;
  expect_no_quorum(second, if_owner("former", {"DEL", "n"}));
  ASSERT_EQ(copies(), 1);
  hung = {};
  pass(1s);
  EXPECT_EQ(copies(), 1);
}

TEST_F(FailedCommand, AChangeThatWasSentIsNotMadeTwice) {
  ASSERT_EQ(ask(first, with_ttl({"HINCRBY", "n", "me", "2"})), Reply::integer(2));
  Program once = leave(false);
  once.keys = {"n"};
  settling = kMajority;
  expect_no_quorum(first, once);
  pass(1s);
  EXPECT_EQ(copies(), 3);
}

TEST_F(FailedCommand, AScriptWithALatchReleasesALockThatWasOnlyExtended) {
  std::vector<Message> published;
  operations_of(second).publish = [&](const Message& message) { published.push_back(message); };
  ASSERT_EQ(ask(first, with_ttl({"HINCRBY", "n", "me", "1"})), Reply::integer(1));
  for (Agent* agent : {&first, &second}) ASSERT_EQ(ask(*agent, {"EXPIRE", "n", "30"}), Reply::integer(1));
  settling = kAll;
  expect_no_quorum(second, leave(true));
  EXPECT_EQ(copies(), 0);
  EXPECT_EQ(published, (std::vector<Message>{{"released", "n"}}));
}

TEST_F(FailedCommand, ARepeatedScriptDoesNotLeaveASecondLevel) {
  ASSERT_EQ(ask(first, with_ttl({"HINCRBY", "n", "me", "2"})), Reply::integer(2));
  ASSERT_EQ(ask(first, leave(true)), Reply::ok());
  first.unreachable = kAll;
  pass(200ms);
  expect_no_quorum(first, leave(true));
  pass(2s);  // the latch expires
  first.unreachable = {};
  pass(1s);
  EXPECT_EQ(ask(first, {"HGET", "n", "me"}), Reply::bulk("1"));
}

TEST_F(FailedCommand, OnlyATransactionSeesWhatSettlingNodesHave) {
  const auto get = [](Program::Use use) {
    Program program{{"n"}, 0, [](Transaction& keys) { return keys.execute({"GET", "n"}); }};
    program.use = use;
    return program;
  };
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "EX", "2"}), Reply::ok());
  settling = kMajority;
  expect_no_quorum(second, get(Program::Use::reads));
  EXPECT_EQ(ask(second, get(Program::Use::watches)), Reply::bulk("me"));
  pass(3s);
  expect_no_quorum(second, get(Program::Use::watches));  // a lock is never reported as free
}

TEST_F(FailedCommand, AReadAfterWatchWaitsForNodesThatAreDown) {
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "EX", "30"}), Reply::ok());
  Program get{{"n"}, 0, [](Transaction& keys) { return keys.execute({"GET", "n"}); }};
  get.use = Program::Use::watches;
  for (const NodeSet back_settling : {NodeSet(), kAll}) {
    second.unreachable = kAll;
    Reply reply;
    operations_of(second).start(get, [&](Reply got, auto /*good_until*/) { reply = std::move(got); });
    pass(3s);
    second.unreachable = {};
    settling = back_settling;
    pass(200ms);
    EXPECT_EQ(reply, Reply::bulk("me"));
  }
  second.unreachable = kAll;
  const Micros began = now();
  expect_no_quorum(second, get);
  EXPECT_LT(now() - began, 4500ms);
}

TEST_F(FailedCommand, ReadsAfterWatchThatShareARefusalGetOneReplyEach) {
  Program get{{"n"}, 0, [](Transaction& keys) { return keys.execute({"GET", "n"}); }};
  get.use = Program::Use::watches;
  second.unreachable = kAll;
  second.why_unreachable = Cause::mismatch;
  std::vector<Reply> replies;
  for (int i = 0; i < 3; ++i)
    operations_of(second).start(get,
                                [&](Reply got, auto /*good_until*/) { replies.push_back(std::move(got)); });
  pass(1s);
  ASSERT_EQ(replies.size(), 3U);
  for (const Reply& reply : replies) EXPECT_FALSE(reply.is_error(WireError::no_quorum)) << reply.text;
  second.unreachable = {};
  EXPECT_EQ(ask(second, get), Reply::nil());
}

TEST_F(FailedCommand, AnAgentThatStopsNamesTheReleasesThatItOwes) {
  std::vector<std::string> dropped;
  operations_of(second).backlog().gave_up = [&](const std::string& name) { dropped.push_back(name); };
  second.unreachable = kAll;
  expect_no_quorum(second, Arguments{"DEL", "n"});
  operations_of(second).backlog().give_up();
  EXPECT_EQ(dropped, std::vector<std::string>{"n"});
}

TEST_F(FailedCommand, PollersLeaveNothingBehind) {
  ASSERT_EQ(ask(first, {"SET", "n", "me", "NX", "EX", "20"}), Reply::ok());
  second.unreachable = kAll;
  expect_no_quorum(second, Arguments{"SET", "n", "you", "NX", "EX", "30"});
  expect_no_quorum(second, with_ttl({"HSETNX", "n", "you", "1"}));
  expect_no_quorum(second, Arguments{"GET", "n"});
  EXPECT_FALSE(operations_of(second).backlog().has_any({"n"}));
}

}  // namespace
}  // namespace redlock::keeper
