// The commands that begin with REDLOCK.
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

using SessionOwn = SessionDriver;

TEST_F(SessionOwn, ALeaseLastsUntilItsTokenReleasesIt) {
  EXPECT_EQ(ask(me, "redlock.acquire n 3000"), "token");
  const std::string token = me.last.text;
  EXPECT_EQ(nodes[0].keys(now()).at(kKey).expires - nodes[0].clock.read(now()), 3s);
  pass(7s);
  ask(rival, "REDLOCK.ACQUIRE n 3000; REDLOCK.RELEASE n " + Token{5, 5}.to_string() + "; REDLOCK.RELEASE m " +
                 token);
  EXPECT_EQ(ask(rival, "REDLOCK.ACQUIRE n 3000"), "nil");
  EXPECT_EQ(ask(rival, "REDLOCK.RELEASE n " + token), "1");
  EXPECT_EQ(ask(rival, "REDLOCK.RELEASE n " + token), "0");
  EXPECT_EQ(ask(rival, "REDLOCK.ACQUIRE n 3000 fence"), "[token large]");
}

TEST_F(SessionOwn, OptionsChooseTheKindOfLock) {
  for (const std::string command : {"REDLOCK.ACQUIRE r 9000 SHARED", "REDLOCK.ACQUIRE p 9000 PERMITS 2"}) {
    EXPECT_EQ(ask(me, command), "token");
    EXPECT_EQ(ask(me, command), "token");
    EXPECT_EQ(ask(me, command), command.ends_with('2') ? "nil" : "token");
  }
  EXPECT_EQ(ask(me, "REDLOCK.ACQUIRE r 9000"), "nil");
}

TEST_F(SessionOwn, EveryNameIsInTheSelectedDatabase) {
  EXPECT_EQ(ask(me, "SELECT 2; REDLOCK.REQUEST d id 9000; REDLOCK.ACQUIRE a 9000 AND b AND c"),
            "OK [waiting] token");
  const std::string token = me.last.text;
  for (const char* name : {"db2:a", "db2:b", "db2:c", "db2:d"}) EXPECT_TRUE(is_locked(name)) << name;
  EXPECT_EQ(ask(me, "REDLOCK.RELEASE a " + token + "; REDLOCK.CANCEL d id"), "1 1");
  EXPECT_TRUE(nodes[0].keys(now()).empty());
}

TEST_F(SessionOwn, WaitCountsFromTheArrivalOfTheCommand) {
  take(second, "theirs", 20s);
  ask(me, "BLPOP s 1; REDLOCK.ACQUIRE n 9000 WAIT 6000; REDLOCK.ACQUIRE free 9000 WAIT 1");
  EXPECT_EQ(after(5999ms, me), "none ? ?");
  EXPECT_EQ(after(2ms, me), "none nil token");
}

TEST_F(SessionOwn, OnlyATryRidesOutAStall) {
  ask(me, "BLPOP s 0.1; REDLOCK.ACQUIRE a 9000 WAIT 1");
  before_request = [this](const client::test::Sent& sent) {
    if (sent.is<core::AcquireRequest>()) hung = core::NodeSet::first(3);
  };
  pass(100ms);
  ask(rival, "REDLOCK.ACQUIRE b 9000");
  EXPECT_EQ(after(500ms, me), "none NOQUORUM");
  EXPECT_EQ(ask(rival), "?");
}

TEST_F(SessionOwn, StackExchangeRedisIsAnsweredBeforeItsTimeout) {
  take(second, "theirs", 20s);
  ask(me, "CLIENT SETINFO lib-name SE.Redis; CLIENT SETINFO lib-ver 2");
  ask(rival, "CLIENT SETINFO lib-name redis-py");
  ask(rival, "REDLOCK.ACQUIRE n 9000 WAIT 5000");
  ask(me,
      "REDLOCK.ACQUIRE n 9000 WAIT 100; REDLOCK.ACQUIRE n 9000 WAIT 5000; REDLOCK.ACQUIRE n 9000 WAIT 5001");
  EXPECT_EQ(after(4499ms, me), "nil ? ?");
  EXPECT_EQ(after(2ms, me), "nil nil ERR");
  EXPECT_EQ(ask(rival), "?");
}

TEST_F(SessionOwn, AGrantThatStackExchangeRedisMayDropIsReleased) {
  ask(me, "CLIENT SETINFO lib-name SE.Redis");
  ask(me, "BLPOP s 4.7995; REDLOCK.ACQUIRE a 9000; BLPOP s 4.8005; REDLOCK.ACQUIRE b 9000");
  EXPECT_EQ(after(5s, me), "none token none ERR");
  EXPECT_FALSE(is_locked("b"));
}

TEST_F(SessionOwn, ALongerClientTimeoutHasTheSameMargins) {
  own.client_timeout = 20s;
  take(second, "theirs", 25s);
  ask(me, "CLIENT SETINFO lib-name SE.Redis");
  ask(me, "REDLOCK.ACQUIRE n 9000 WAIT 20000; REDLOCK.ACQUIRE free 9000");
  EXPECT_EQ(after(19499ms, me), "? ?");
  EXPECT_EQ(after(2ms, me), "nil token");
}

TEST_F(SessionOwn, ARequestReportsEachStateAndNotifiesItsChannel) {
  ask(rival, "PSUBSCRIBE *");
  const std::string request = "REDLOCK.REQUEST n mine 3000 FENCE NOTIFY news";
  EXPECT_EQ(ask(me, request + "; REDLOCK.REQUEST m plain 3000"), "[waiting] [waiting]");
  EXPECT_EQ(rival.messages, Arguments{"mine"});
  pass(500ms);
  EXPECT_EQ(ask(me, request), "[held token large 2441]");
  EXPECT_EQ(ask(me, "REDLOCK.REQUEST m plain 3000"), "[held token nil 2441]");
  EXPECT_EQ(ask(me, "REDLOCK.REQUEST n late 3000; REDLOCK.REQUEST n mine 4000"), "[waiting] ERR");
  EXPECT_EQ(ask(me, "REDLOCK.REQUEST n late 3000"), "[timeout]");
  run(first, [&] { shared.leases.lose_all(""); });
  EXPECT_EQ(ask(me, request + "; REDLOCK.CANCEL n mine;" + request), "[lost] 1 [cancelled]");
}

TEST_F(SessionOwn, OnlyTheOwnerGetsAFencingToken) {
  EXPECT_EQ(
      ask(me, "SET n mine NX PX 9000; REDLOCK.FENCE n theirs; REDLOCK.FENCE m mine; REDLOCK.FENCE n mine"),
      "OK nil nil large");
}

TEST_F(SessionOwn, InspectDescribesTheHolder) {
  EXPECT_EQ(ask(me, "REDLOCK.INSPECT n"), "nil");
  ask(me, "REDLOCK.ACQUIRE n 3000 NOTE backup");
  EXPECT_EQ(ask(me, "REDLOCK.INSPECT n"), "{token token time_left 3000 waiting 0}");
  pass(2s);
  EXPECT_EQ(keeper::read_body(nodes[0].data.values.begin()->second.record.body).value().text, "backup");
  ask(me, "REDLOCK.ACQUIRE r 3000 SHARED; SET longest v NX PX 30000; SET short v NX PX 1000");
  EXPECT_EQ(ask(me, "REDLOCK.INSPECT r"), "{token '' time_left 3000 waiting 0}");
  EXPECT_TRUE(mentions(ask(me, "REDLOCK.INSPECT longest"), {"time_left 30000"}));
  ask(me, "REDLOCK.INSPECT short");
  EXPECT_EQ(Millis{me.last.parts.at(3).number},
            nodes[0].keys(now()).at("lock:short").expires - nodes[0].clock.read(now()));
}

TEST_F(SessionOwn, WithoutAMajorityEveryAnswerIsAnError) {
  ask(me, "REDLOCK.ACQUIRE n 9000");
  first.unreachable = core::NodeSet::first(2);
  ask(me, "REDLOCK.ACQUIRE a 9000; REDLOCK.FENCE b v; REDLOCK.INSPECT c; INCR d; REDLOCK.RELEASE n " +
              me.last.text);
  EXPECT_EQ(after(8s, me), "NOQUORUM NOQUORUM NOQUORUM NOQUORUM NOQUORUM");
}

TEST_F(SessionOwn, WrongCallsAreRefusedWithTheirReason) {
  const std::string longest(256, 'x'), too_long(70000, 'x');
  std::map<std::string, std::string> facts{{"OTHER n", "REDLOCK.ACQUIRE"},
                                           {"ACQUIRE n", "arguments"},
                                           {"FENCE n", "arguments"},
                                           {"INSPECT n 9000", "arguments"},
                                           {"RELEASE n x", "token"},
                                           {"ACQUIRE n x", "TTL"},
                                           {"REQUEST n id 9000 NOTIFY", "channel"},
                                           {"REQUEST n id 9000 RESUME", "syntax"},
                                           {"REQUEST n id 9000 X y", "syntax"},
                                           {"ACQUIRE n 9000 SHARED AND m", "one"},
                                           {"ACQUIRE n 9000 SHARED PERMITS 2", "one"},
                                           {"ACQUIRE n 9000 PERMITS 2 AND m", "one"},
                                           {"ACQUIRE n 9000 PERMITS 0", "permits"},
                                           {"ACQUIRE n 9000 AND " + too_long, "70000"},
                                           {"ACQUIRE " + too_long + " 0", "70000"},
                                           {"INSPECT " + too_long, "70000"},
                                           {"REQUEST n x" + longest + " 9000", "257"},
                                           {"REQUEST n id 9000 NOTIFY x" + longest, "257"}};
  for (const std::string option : {"PERMITS", "PERMITS x", "AND", "WAIT", "WAIT -1", "WAIT 1000000000001",
                                   "NOTE", "NOTIFY c", "RESUME t", "X 1"})
    facts["ACQUIRE n 9000 " + option] = "name ttl";
  for (const auto& [command, fact] : facts) {
    EXPECT_EQ(ask(me, "REDLOCK." + command), "ERR") << command;
    EXPECT_TRUE(mentions(me.last.text, {fact}));
  }
  send(me, {"REDLOCK.REQUEST", "n", "", "9000"});
  EXPECT_EQ(ask(me, "REDLOCK.REQUEST n " + longest + " 9000 WAIT 0 NOTIFY " + longest), "ERR [waiting]");
}

TEST_F(SessionOwn, ATtlAboveTheLimitHasItsOwnErrorCode) {
  EXPECT_EQ(ask(me, "REDLOCK.ACQUIRE n 30001; REDLOCK.REQUEST n id 30001"), "MAXTTL MAXTTL");
  EXPECT_TRUE(mentions(me.last.text, {"max_ttl"}));
  EXPECT_EQ(ask(me, "REDLOCK.ACQUIRE n 30000"), "token");
}

TEST_F(SessionOwn, OnlyBlockingCommandsCountAsWaiting) {
  for (const char* command : {"blpop s 1", "BRPOP s 0", "redlock.acquire n 1 WAIT 1000000000000"})
    EXPECT_TRUE(OwnCommands::waits(words_of(command))) << command;
  for (const char* command :
       {"BLPOP s", "SET n v", "REDLOCK.ACQUIRE n 1", "REDLOCK.ACQUIRE n x", "REDLOCK.REQUEST n id 1 WAIT 1"})
    EXPECT_FALSE(OwnCommands::waits(words_of(command))) << command;
}

class SessionWithOldServer : public SessionDriver {
 protected:
  SessionWithOldServer() : SessionDriver({}, true) {}
};

TEST_F(SessionWithOldServer, NoLeaseOrFencingTokenBypassesIt) {
  EXPECT_EQ(ask(me, "REDLOCK.ACQUIRE n 9000; REDLOCK.REQUEST n id 9000; REDLOCK.FENCE n v; INCR c"),
            "ERR ERR ERR ERR");
}

}  // namespace
}  // namespace redlock::agent
