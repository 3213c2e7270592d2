// MULTI, EXEC and WATCH.
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

class SessionMulti : public SessionDriver {
 protected:
  static std::string keys(int count) {
    std::string text;
    for (int i = 0; i < count; ++i) text += " k" + std::to_string(i);
    return text;
  }
  // Returns the program of a transaction with so many copies of `part`.
  Program batch_of(int count, const Program& part) {
    multi.begin();
    for (int i = 0; i < count; ++i) multi.queue({"X"}, [&](const Arguments&) { return part; });
    multi.execute(0, {});
    return started;
  }

  Budget budget;
  Program started{};
  Multi multi{shared.keys, budget, [this](Program program, const Respond&) { started = std::move(program); }};
};

TEST_F(SessionMulti, CommandsTakeEffectOnlyWithExecAndInOrder) {
  EXPECT_EQ(ask(me, "MULTI; SET a 1 NX PX 9000; DISCARD; EXEC; DISCARD"), "OK QUEUED OK ERR ERR");
  EXPECT_EQ(ask(me, "MULTI; SET a 2 NX PX 9000; MULTI; WATCH a; PING; ECHO x; UNWATCH"),
            "OK QUEUED ERR ERR QUEUED QUEUED QUEUED");
  EXPECT_FALSE(is_locked("a"));
  EXPECT_EQ(ask(me, "EXEC"), "[OK PONG x OK]");
  EXPECT_TRUE(me.good_until);
  EXPECT_EQ(ask(me, "SET a 3 PX 5000"), "OK") << "the lock belongs to this connection";
  EXPECT_EQ(ask(me, "SELECT 1; MULTI; GET a; SET a 4 NX PX 9000; EXEC; GET a"),
            "OK OK QUEUED QUEUED [nil OK] 4");
}

TEST_F(SessionMulti, AChangeOfAnyWatchedLockAbortsTheTransaction) {
  ask(me, "SET a v NX PX 9000; SET b v NX PX 9000");
  for (const char* change : {"PEXPIRE a 8000", "DEL b; SET b v NX PX 9000", "DEL b", "SET c v NX PX 9000"}) {
    EXPECT_EQ(ask(me, "WATCH a b; WATCH c"), "OK OK");
    ask(rival, change);
    EXPECT_EQ(ask(me, "WATCH a b c; MULTI; SET n v NX PX 9000; EXEC"), "OK OK QUEUED none") << change;
  }
  EXPECT_EQ(ask(me, "WATCH a b c; MULTI; SET n v NX PX 9000; EXEC"), "OK OK QUEUED [OK]");
}

TEST_F(SessionMulti, AWatchEndsWithItsTransaction) {
  for (const std::string end : {"UNWATCH", "MULTI; DISCARD", "MULTI; EXEC", "MULTI; RESET"}) {
    ask(me, "DEL a; WATCH a;" + end);
    EXPECT_EQ(me.session->held(), 0U);
    ask(rival, "SET a v NX PX 9000");
    EXPECT_EQ(ask(me, "MULTI; EXEC"), "OK []") << end;
  }
}

TEST_F(SessionMulti, AWatchThatFailedAbortsTheTransaction) {
  first.unreachable = core::NodeSet::first(3);
  ask(me, "WATCH n");
  EXPECT_EQ(after(10s, me), "NOQUORUM");
  first.unreachable = {};
  EXPECT_EQ(ask(me, "MULTI; SET n v PX 9000; EXEC"), "OK QUEUED none");
}

TEST_F(SessionMulti, WhileNodesSettleOnlyAWatchedReadIsAnswered) {
  ask(me, "SET n v NX PX 20000");
  settling = core::NodeSet::first(2);
  EXPECT_EQ(ask(me, "GET n"), "NOQUORUM");
  EXPECT_EQ(ask(me, "WATCH n; GET n; EVAL return(redis.call('GET',KEYS[1])) 1 n"), "OK v NOQUORUM");
}

TEST_F(SessionMulti, WatchedKeysBelongToOneDatabase) {
  EXPECT_EQ(ask(me, "WATCH; WATCH a; SELECT 1; MULTI; EXEC"), "ERR OK OK OK ERR");
  EXPECT_EQ(ask(me, "WATCH a; SELECT 2; WATCH a; SELECT 1; MULTI; EXEC"), "OK OK ERR OK OK EXECABORT");
  EXPECT_EQ(ask(me, "SET a v NX PX 9000; WATCH a; MULTI; DEL a; EXEC"), "OK OK OK QUEUED [1]");
}

TEST_F(SessionMulti, ARefusedCommandAbortsTheTransactionAndFreesItsMemory) {
  for (const std::string& refused : {std::string("EVAL"), std::string("GET"), "DEL" + keys(1001)}) {
    EXPECT_EQ(ask(me, "MULTI; SET a v NX PX 9000;" + refused + "; DEL" + keys(1000)), "OK QUEUED ERR QUEUED");
    EXPECT_EQ(me.session->held(), 0U);
    EXPECT_EQ(ask(me, "EXEC; MULTI; GET a; EXEC"), "EXECABORT OK QUEUED [nil]");
  }
  EXPECT_EQ(ask(me, "MULTI; EVALSHA x 0; EXEC"), "OK NOSCRIPT EXECABORT");
}

TEST_F(SessionMulti, ItsSizeIsLimited) {
  ask(me, "MULTI");
  for (int i = 0; i < 1000; ++i) send(me, {"PING"});
  EXPECT_FALSE(mentions(ask(me), {"ERR"}));
  EXPECT_EQ(ask(me, "PING; PING; DISCARD"), "ERR QUEUED OK");

  std::string refusals;
  const auto watch = [&](const Arguments& args) {
    refusals += '.';
    multi.watch(args, 0, [&](const Reply&, auto) { refusals.back() = 'x'; });
  };
  watch(words_of("WATCH" + keys(1000)));
  watch({"WATCH", "more"});
  multi.clear();
  const Arguments largest{"WATCH", std::string((24U << 20U) - 613, 'k')};
  watch(largest);
  EXPECT_EQ(multi.held(), 48U << 20U);
  watch({"WATCH", "a"});
  watch({"WATCH", "b"});
  EXPECT_EQ(refusals, ".x..x");

  multi.begin();
  const auto compile = [](const Arguments&) { return Program{}; };
  EXPECT_FALSE(multi.queue(largest, compile).is_error());
  EXPECT_TRUE(multi.queue({"PING"}, compile).is_error());
}

TEST_F(SessionMulti, UnderStrainOnlyASmallTransactionOfFastCommandsRunsAtOnce) {
  Budget::Account account;
  Budget::History history;
  budget.charge(account, history, 25, false, Budget::Clock::now() + 1h);
  Program part{{"a"}, 0, {}};
  EXPECT_EQ(batch_of(10, part).rank(0), 0U);
  EXPECT_EQ(started.bytes, 11220U);
  part.rank = [](std::uint64_t) { return 9; };
  EXPECT_EQ(batch_of(11, part).rank(0), 9U);
  EXPECT_EQ(batch_of(11, part).rank(0), 3U) << "the connection has had its try";
}

TEST_F(SessionMulti, ATransactionThatRunsTooLongFailsAndIsCharged) {
  const keeper::States states;
  Transaction transaction(states, 0, {});
  const auto use_a_tick = [](Transaction&) {
    for (const Ticks tick = cpu_ticks(); cpu_ticks() == tick;) continue;
    return Reply::ok();
  };
  const auto began = Budget::Clock::now();
  const std::int64_t& spare = budget.spare_steps(began);
  const std::int64_t before = spare;
  batch_of(40, {{}, 0, use_a_tick}).run(transaction);
  EXPECT_TRUE(transaction.error());
  EXPECT_LT(spare, before);
  Budget::Account other;
  EXPECT_NE(budget.rank(other, {}, 0, began), 0U);
}

TEST_F(SessionMulti, ItsRepliesAreLimited) {
  const keeper::States states;
  Transaction transaction(states, 0, {});
  Reply largest = Reply::bulk(std::string((48U << 20U) - size_of(Reply::bulk("")), 'x'));
  const Reply replies =
      batch_of(2, {{}, 0, [&](Transaction&) { return std::exchange(largest, {}); }}).run(transaction);
  EXPECT_FALSE(replies.parts.at(0).is_error());
  EXPECT_TRUE(replies.parts.at(1).is_error());
}

}  // namespace
}  // namespace redlock::agent
