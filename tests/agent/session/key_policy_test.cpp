// Which commands --keys refuses, and which ones are logged without it.
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

class SessionKeys : public SessionDriver {
 protected:
  SessionKeys() : SessionDriver({"a*", "b"}) {}

  std::string warning_for(const std::string& command) {
    std::string warning;
    Journal fresh(statistics, [&](LogLevel /*level*/, std::string_view line) { warning = line; });
    KeyPolicy({}, fresh).warn_of_misuse(words_of(command).front(), words_of(command));
    return warning;
  }
};

TEST_F(SessionKeys, EveryKeyOfACommandMustMatchAPattern) {
  for (const std::string form :
       {"get %", "DEL a % a", "watch % a", "WATCH a %", "BLPOP a % 1", "BRPOP % a 1", "INCR %",
        "REDLOCK.RELEASE % token", "redlock.acquire a 9000 AND %", "REDLOCK.REQUEST % id 9000 AND a"})
    for (const char key : {'b', 'x'}) {
      std::string command = form;
      command[form.find('%')] = key;
      EXPECT_EQ(shared.keys.refusal(words_of(command)).has_value(), key == 'x') << command;
    }
  EXPECT_EQ(ask(me, "INCR; BLPOP; SET a v PX 9000"), "ERR ERR OK");
  EXPECT_TRUE(log.empty());
}

TEST_F(SessionKeys, TransactionsAndScriptsAreCheckedToo) {
  EXPECT_EQ(ask(me, "SET x v NX; REDLOCK.ACQUIRE x 9000; MULTI; SET x v NX; EXEC"),
            "NOPERM NOPERM OK NOPERM EXECABORT");
  EXPECT_EQ(ask(me, "WATCH x; MULTI; SET a v NX; EXEC"), "NOPERM OK QUEUED EXECABORT");
  EXPECT_EQ(ask(me, "EVAL redis.call('SET','x','v','NX') 0"), "NOPERM");
  EXPECT_TRUE(nodes[0].keys(now()).empty());
}

TEST_F(SessionKeys, OnlyPlainWritesAndCountersLookLikeMisuse) {
  for (const char* command : {"SET k v", "SET nx nx PX 1", "SETEX k 1 v", "PSETEX k 1 v", "MSET k v"})
    EXPECT_TRUE(mentions(warning_for(command), {"cache"})) << command;
  EXPECT_TRUE(mentions(warning_for("INCR k"), {"counter"}));
  for (const char* command :
       {"SET k v nx", "SET k v PX 1 XX", "SET k v IFEQ v", "SETNX k v", "MSET k", "INCR k 1"})
    EXPECT_EQ(warning_for(command), "") << command;
}

TEST_F(SessionKeys, TheEndOfALongKeyIsNotShown) {
  const std::string start(32, 'x');
  EXPECT_TRUE(mentions(warning_for("INCR " + start), {start + "'"}));
  EXPECT_TRUE(mentions(warning_for("INCR " + start + "secret"), {start + "...'"}));
}

}  // namespace
}  // namespace redlock::agent
