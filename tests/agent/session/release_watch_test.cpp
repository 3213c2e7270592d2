// How waiters of Redisson learn of a release that nobody has published.
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

class SessionReleaseWatch : public SessionDriver {
 protected:
  SessionReleaseWatch() { ask(rival, "SUBSCRIBE redisson_lock__channel:{n}"); }

  // Returns the lock's PTTL if it has another owner.
  std::string try_lock(const std::string& owner) {
    const std::string script =
        "if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then "
        "return redis.call('pttl', KEYS[1]) end "
        "redis.call('hincrby', KEYS[1], ARGV[1], 1) redis.call('pexpire', KEYS[1], 20000)";
    send(me, {"EVAL", script, "1", "n", owner});
    return ask(me);
  }
};

TEST_F(SessionReleaseWatch, AWaiterGetsTheWholeTtlAndIsWokenOnlyOnceTheLockIsFree) {
  EXPECT_EQ(try_lock("holder"), "nil");
  EXPECT_EQ(try_lock("waiter"), "20000");
  pass(3500ms);
  EXPECT_TRUE(rival.messages.empty());
  EXPECT_EQ(ask(me, "DEL n"), "1");
  pass(1s);
  EXPECT_EQ(rival.messages, Arguments{"0"});
  requests_of(first);
  pass(5s);
  EXPECT_EQ(requests_of(first), 0);
}

TEST_F(SessionReleaseWatch, AWaiterQueuesBehindAForeignHolderAndIsWokenWithin100Milliseconds) {
  EXPECT_EQ(ask(me, "REDLOCK.ACQUIRE n 9000 SHARED"), "token");
  const std::string token = me.last.text;
  EXPECT_NE(try_lock("waiter"), "nil");
  pass(1050ms);
  EXPECT_TRUE(rival.messages.empty());
  EXPECT_EQ(ask(me, "REDLOCK.RELEASE n " + token), "1");
  pass(100ms);
  EXPECT_EQ(rival.messages, Arguments{"0"});
  EXPECT_EQ(try_lock("waiter"), "nil");
}

TEST_F(SessionReleaseWatch, ALockIsNotPolledBeyondTheTtlThatTheWaiterGot) {
  try_lock("holder");
  try_lock("waiter");
  pass(15s);
  try_lock("holder");
  pass(6s);
  requests_of(first);
  pass(5s);
  EXPECT_EQ(requests_of(first), 0);
}

TEST_F(SessionReleaseWatch, WithoutASubscriberTheAgentPollsSlowlyAndTellsTheOtherAgents) {
  ask(rival, "UNSUBSCRIBE");
  EXPECT_EQ(ask(me, "REDLOCK.ACQUIRE n 30000 SHARED"), "token");
  const std::string token = me.last.text;
  try_lock("waiter");
  pass(500ms);
  requests_of(first);
  pass(3s);
  EXPECT_EQ(requests_of(first), 3 * kNodes);
  EXPECT_EQ(ask(me, "REDLOCK.RELEASE n " + token), "1");
  announced.clear();
  pass(1s);
  ASSERT_FALSE(announced.empty());
  EXPECT_TRUE(announced.front().ends_with("redisson_lock__channel:{n}0"));
}

TEST_F(SessionReleaseWatch, ManyLocksThatWereOnlyTriedCauseABoundedNumberOfReads) {
  for (int i = 0; i < 1500; ++i) {
    const std::string name = "job" + std::to_string(i);
    ask(me, "SET " + name + " theirs NX PX 30000");
    run(first,
        [&] { channels.wake_when_free(name, {.kind = KeyState::Kind::held, .value = "", .left = 30s}); });
  }
  pass(1500ms);
  int reads = 0;
  before_request = [&](const client::test::Sent& sent) { reads += sent.node == core::node_at(0) ? 1 : 0; };
  pass(8s);
  before_request = nullptr;
  EXPECT_GE(reads, 1500);
  EXPECT_LE(reads, 8 * 500);
}

}  // namespace
}  // namespace redlock::agent
