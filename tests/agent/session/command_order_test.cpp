// When the commands of a pipeline start. The rival holds the lock `w`, so a command for it waits.
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

class SessionOrder : public SessionDriver {
 protected:
  SessionOrder() { ask(rival, "SET w theirs NX PX 20000"); }
  std::string behind_a_wait(const std::string& commands) {
    return ask(me, "REDLOCK.ACQUIRE w 9000 WAIT 500;" + commands);
  }
  void set_full(bool is_full) {
    me.session->set_full(is_full);
    run(first, [] {});
  }
};

TEST_F(SessionOrder, NothingTakesALockBehindAWait) {
  behind_a_wait(
      "SET a v NX PX 9000; REDLOCK.ACQUIRE b 9000; REDLOCK.REQUEST c id 9000; MULTI; SET d v NX PX 9000; "
      "EXEC");
  send(me, {"EVAL", "return redis.call('SET', 'undeclared', 'v', 'NX', 'PX', 9000)", "0"});
  EXPECT_EQ(after(400ms, me), "? ? ? ? OK QUEUED ? ?");
  EXPECT_EQ(nodes[0].keys(now()).size(), 1U);
  EXPECT_EQ(after(200ms, me), "nil OK token [waiting] OK QUEUED [OK] OK");
}

TEST_F(SessionOrder, ExtensionsAndReleasesPassAWait) {
  ask(me, "SET a v NX PX 9000; REDLOCK.REQUEST b id 9000");
  ask(me, "REDLOCK.ACQUIRE c 9000");
  behind_a_wait("GET a; PEXPIRE a 5000; DEL a; REDLOCK.CANCEL c other; REDLOCK.RELEASE c " + me.last.text);
  EXPECT_EQ(ask(me), "? v 1 1 0 1");
  ask(me, "REDLOCK.REQUEST b id 9000");
  EXPECT_EQ(me.last.parts.at(0).text, "held");
}

TEST_F(SessionOrder, ATakeWaitsForAllEarlierWaitsButNoLaterOne) {
  behind_a_wait("SET a v NX PX 9000; BLPOP s 2; BRPOP s 1; SET b v NX PX 9000; REDLOCK.ACQUIRE c 9000");
  EXPECT_EQ(after(1100ms, me), "nil OK ? none ? ?");
  EXPECT_EQ(after(1s, me), "nil OK none none OK token");
}

TEST_F(SessionOrder, OnlyAdjacentExclusiveWaitsForOneLockQueueTogether) {
  EXPECT_EQ(behind_a_wait("REDLOCK.ACQUIRE w 9000 WAIT 100; REDLOCK.ACQUIRE w 9000 WAIT 100"), "? ? ?");
  EXPECT_EQ(after(200ms, me), "? nil nil");
  EXPECT_EQ(after(400ms, me), "nil nil nil");
  for (const std::string option : {"SHARED", "PERMITS 2", "AND x"}) {
    behind_a_wait("REDLOCK.ACQUIRE w 9000 WAIT 100 " + option +
                  "; REDLOCK.ACQUIRE w 9000 WAIT 100; REDLOCK.ACQUIRE w 9000 WAIT 100");
    EXPECT_EQ(after(400ms, me), "? ? ? ?") << option;
    EXPECT_EQ(after(600ms, me), "nil nil nil nil") << option;
  }
  EXPECT_EQ(behind_a_wait("SELECT 1; REDLOCK.ACQUIRE w 9000 WAIT 100"), "? OK ?");
  EXPECT_EQ(after(600ms, me), "nil OK token");
  EXPECT_EQ(ask(me, "BLPOP s 1; REDLOCK.ACQUIRE x 9000 SHARED"), "? ?");
}

TEST_F(SessionOrder, ATryIsNoWait) {
  hung = core::NodeSet::first(3);
  ask(me, "REDLOCK.ACQUIRE a 9000; REDLOCK.ACQUIRE n 9000");
  EXPECT_EQ(first.host.sent.back().key, "lock:n");
}

TEST_F(SessionOrder, ProgramsOnTheKeysOfAPostponedTakeKeepTheirOrder) {
  behind_a_wait("SET a 1 NX PX 9000; BLPOP s 1; SET b 2 NX PX 9000; GET a; MGET a b c; GET c; DEL a; GET d");
  EXPECT_EQ(ask(me), "? ? ? ? ? ? ? ? nil");
  EXPECT_EQ(after(600ms, me), "nil OK ? ? 1 ? ? ? nil");
  EXPECT_EQ(after(600ms, me), "nil OK none OK 1 [1 2 nil] nil 1 nil");
  EXPECT_EQ(ask(me, "MGET a b"), "[nil 2]");
}

TEST_F(SessionOrder, ATakeThatWouldFailWaitsUnlessItHoldsUpAnotherCommand) {
  ask(rival, "SET a v NX PX 300; SET b v NX PX 9000");
  EXPECT_EQ(behind_a_wait("SET a 1 NX PX 9000; SET b 2 NX PX 9000"), "? ? ?");
  EXPECT_EQ(ask(me, "DEL b; PEXPIRE b 1"), "? ? nil 1 0");
  EXPECT_EQ(after(600ms, me), "nil OK nil 1 0");
}

TEST_F(SessionOrder, AScriptThatCouldTakeALockExtendsItOnceAndAtOnce) {
  ask(me, "SET n v NX PX 1000");
  first.locks().distrust();
  behind_a_wait("");
  send(me,
       {"EVAL",
        "return redis.call('SET', KEYS[1], 'v', 'NX', 'PX', 9000) or redis.call('PEXPIRE', KEYS[1], 9000)",
        "1", "n"});
  EXPECT_EQ(ask(me), "? 1");
  EXPECT_TRUE(me.good_until);
  EXPECT_EQ(after(2s, me), "nil 1");
  EXPECT_TRUE(is_locked("n"));
}

TEST_F(SessionOrder, ATakeThatIsBeingTriedWhenTheWaitEndsRunsOnce) {
  std::optional<OnReply> end_wait;
  const auto order = std::make_shared<CommandOrder>(first.keeper->nodes, operations);
  order->run(
      {.waits = true},
      [&](OnReply done) {
        end_wait = std::move(done);
        return nullptr;
      },
      [](const Reply&) {});
  std::vector<Reply> replies;
  hung = core::NodeSet::first(3);
  order->run({{"n"}, 0, [](Transaction& keys) { return keys.execute(words_of("SET n v NX PX 9000")); }},
             [&](Reply reply, auto /*good_until*/) { replies.push_back(std::move(reply)); });
  pass(1ms);
  end_wait.value()(Reply::nil());
  hung = {};
  pass(1ms);
  EXPECT_EQ(replies, std::vector{Reply::ok()});
}

TEST_F(SessionOrder, ATrialThatFailsReportsItsError) {
  behind_a_wait("SET a v NX PX 9000");
  first.unreachable = core::NodeSet::first(3);
  ask(me, "GET a");
  pass(300ms);
  EXPECT_EQ(keeper::text_of(me.replies.at(1).value()), "NOQUORUM");
}

TEST_F(SessionOrder, FencingTokensMessagesAndScansFollowEarlierPrograms) {
  ask(rival, "SUBSCRIBE news");
  behind_a_wait(
      "SET a v NX PX 9000; REDLOCK.FENCE a v; PUBLISH news hello; SCAN x; INCR c; GET d; BLPOP s 1; SET b v "
      "NX PX 9000");
  EXPECT_EQ(ask(me), "? ? ? ? ? ? nil ? ?");
  EXPECT_EQ(after(600ms, me), "nil OK large 1 ERR large nil ? ?");
}

TEST_F(SessionOrder, AProgramFindsTheCounterOfEarlierIncrements) {
  EXPECT_EQ(ask(me, "INCR c; INCRBY c 1; EXISTS c; INCR c; DEL c"), "large large 1 large 1");
  EXPECT_EQ(ask(me, "EXISTS c"), "0");
}

TEST_F(SessionOrder, WaitsFailIfTheyKeepTheConnectionUnreadForASecond) {
  ask(me,
      "REDLOCK.ACQUIRE w 9000 WAIT 9000; BLPOP s 9; REDLOCK.ACQUIRE a 9000 WAIT 9000; SET b v NX PX 9000");
  set_full(true);
  pass(500ms);
  set_full(true);
  EXPECT_EQ(after(499ms, me), "? ? ? ?");
  EXPECT_EQ(after(1ms, me), "ERR ERR ERR OK");
  ask(rival, "MULTI; DEL w; LPUSH s 1; PEXPIRE s 5000; EXEC");
  pass(1s);
  EXPECT_FALSE(is_locked("w"));
  EXPECT_FALSE(is_locked("a"));
  EXPECT_TRUE(is_locked("s"));
}

TEST_F(SessionOrder, AConnectionThatMakesProgressIsNotStalled) {
  ask(me, "BLPOP s 2.5; BLPOP s 9");
  set_full(true);
  set_full(false);
  EXPECT_EQ(after(2s, me), "? ?");
  set_full(true);
  EXPECT_EQ(after(1999ms, me), "none ?");
  EXPECT_EQ(after(1ms, me), "none ERR");
}

TEST_F(SessionOrder, AClientThatHasGoneTakesNothing) {
  ask(me, "BLPOP s 0.2");
  hung = core::NodeSet::first(3);
  behind_a_wait("INCR c; GET b; SET a v NX PX 9000");
  me.session->set_full(true);
  me.session.reset();
  hung = {};
  ask(rival, "DEL w");
  pass(2s);
  EXPECT_FALSE(is_locked("a"));
  EXPECT_FALSE(is_locked("w"));
}

TEST_F(SessionOrder, AWaitThatCannotBeAbortedIsStillAnsweredOnce) {
  OnReply end_wait;
  int replies = 0;
  auto order = std::make_shared<CommandOrder>(first.keeper->nodes, operations);
  order->run(
      {.waits = true},
      [&](OnReply done) {
        end_wait = std::move(done);
        return nullptr;
      },
      [&](const Reply&) { ++replies; });
  order->set_full(true);
  pass(2s);
  end_wait(Reply::nil());
  order.reset();
  end_wait(Reply::nil());
  EXPECT_EQ(replies, 1);
}

TEST_F(SessionOrder, ATakeFailsIfAnotherCommandArrivesDuringItsFailingTrial) {
  const auto order = std::make_shared<CommandOrder>(first.keeper->nodes, operations);
  order->run({.waits = true}, [](const OnReply&) { return nullptr; }, {});
  int replies = 0;
  const auto start = [&] {
    const auto take = [](Transaction& keys) {
      keys.execute({"GET", "n"});
      return keys.execute(words_of("SET w v NX PX 9000"));
    };
    order->run({{"w"}, 0, take}, [&](const Reply&, auto /*good_until*/) { ++replies; });
  };
  before_request = [&](const client::test::Sent& sent) {
    if (sent.key == kKey && std::exchange(first.unreachable, core::NodeSet::first(3)).empty()) start();
  };
  start();
  pass(5s);
  EXPECT_EQ(replies, 1) << "the second take holds up nothing, so it waits";
}

TEST_F(SessionOrder, ATransactionFollowsEarlierProgramsButAnInspectionDoesNot) {
  EXPECT_EQ(behind_a_wait("SET a v NX PX 9000; MULTI; GET a; EXEC; REDLOCK.INSPECT a"),
            "? ? OK QUEUED ? nil");
  EXPECT_EQ(after(600ms, me), "nil OK OK QUEUED [v] nil");
}

}  // namespace
}  // namespace redlock::agent
