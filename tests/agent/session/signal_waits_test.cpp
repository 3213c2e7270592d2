// BLPOP and BRPOP.
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

class SessionSignals : public SessionDriver {
 protected:
  void signal(const std::string& key) {
    ask(sender,
        "SET lock v NX PX 9000; MULTI; DEL lock; LPUSH " + key + " 1; PEXPIRE " + key + " 5000; EXEC");
  }

  Peer sender{shared};
};

TEST_F(SessionSignals, EachSignalWakesOneWaiterOfItsDatabase) {
  ask(me, "SELECT 1");
  ask(me, "BLPOP a n 9; BRPOP n 9");
  signal("n");
  EXPECT_EQ(ask(me), "? ?");
  ask(sender, "SELECT 1");
  signal("n");
  EXPECT_EQ(ask(me), "[n 1] ?");
  signal("a");
  signal("n");
  EXPECT_EQ(ask(me), "[n 1] [n 1]");
  EXPECT_EQ(ask(me, "BLPOP a 9"), "[a 1]");
}

TEST_F(SessionSignals, AWaitEndsAtItsTimeoutOrAfterTwoSeconds) {
  ask(me, "BLPOP n 0.7; BLPOP n 0");
  EXPECT_EQ(after(699ms, me), "? ?");
  EXPECT_EQ(after(1ms, me), "none ?");
  EXPECT_EQ(after(1299ms, me), "none ?");
  EXPECT_EQ(after(1ms, me), "none none");
}

TEST_F(SessionSignals, ASignalWithoutANoticeIsFoundWithinHalfASecond) {
  operations.signalled = {};
  ask(me, "BLPOP n 9");
  signal("n");
  signals.on_signal("m");
  EXPECT_EQ(after(499ms, me), "?");
  EXPECT_EQ(after(1ms, me), "[n 1]");
}

TEST_F(SessionSignals, NoticesDuringATryCauseOneMore) {
  ask(me, "BLPOP n 9");
  const int of_a_try = requests_of(first);
  for (const int notices : {1, 3}) {
    pass(499ms);
    hung = core::NodeSet::first(3);
    for (int i = 0; i < notices; ++i) run(first, [&] { signals.on_signal("n"); });
    pass(1ms);
    hung = {};
    ask(me);
    EXPECT_EQ(requests_of(first), std::min(notices, 2) * of_a_try);
  }
}

TEST_F(SessionSignals, AClientThatHasGoneLeavesTheSignalToOthers) {
  ask(me, "BLPOP n 9");
  send(me, words_of("BLPOP n 9"));
  send(rival, words_of("BLPOP n 9"));
  me.session.reset();
  ask(rival);
  signal("n");
  EXPECT_EQ(ask(rival), "[n 1]");
}

TEST_F(SessionSignals, WrongCallsAreRefused) {
  EXPECT_EQ(ask(me, "BLPOP 1; BLPOP n x; BLPOP n -1; BLPOP n nan; BLPOP n 2e9"), "ERR ERR ERR ERR ERR");
  EXPECT_EQ(ask(me, "SET n v NX PX 9000; BLPOP n 1e9"), "OK WRONGTYPE");
}

TEST_F(SessionSignals, AWaitConsumesOnlyOneOfTwoSignals) {
  operations.signalled = {};
  ask(me, "BLPOP a b 9");
  for (const char* key : {"a", "b"}) signal(key);
  for (const char* key : {"a", "b"}) signals.on_signal(key);
  EXPECT_EQ(ask(me), "[a 1]");
  EXPECT_TRUE(is_locked("b"));
}

}  // namespace
}  // namespace redlock::agent
