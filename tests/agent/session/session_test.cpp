// The state of a connection, and what becomes of its locks when it ends.
#include "agent/server/base/digest.h"
#include "lock/core/messages/holder_note.h"
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

using SessionState = SessionDriver;

TEST_F(SessionState, ADisconnectEndsOnlyItsLeasesWaitsAndSubscriptions) {
  ask(rival, "REDLOCK.ACQUIRE theirs 9000; SET w v NX PX 9000");
  ask(me,
      "REDLOCK.ACQUIRE lease 1500; SET key v NX PX 9000; REDLOCK.REQUEST w id 9000 WAIT 9000; SUBSCRIBE "
      "news");
  me.session.reset();
  EXPECT_EQ(ask(rival, "DEL w; PUBLISH news hello"), "1 0");
  pass(2s);
  for (const char* name : {"theirs", "key"}) EXPECT_TRUE(is_locked(name)) << name;
  for (const char* name : {"lease", "w"}) EXPECT_FALSE(is_locked(name)) << name;
}

TEST_F(SessionState, TheLeaseOfAClosedConnectionIsLeftToExpire) {
  ask(me, "REDLOCK.ACQUIRE n 3000");
  me.session.reset();
  pass(2999ms);
  EXPECT_TRUE(is_locked("n"));
  pass(2ms);
  EXPECT_FALSE(is_locked("n"));
}

TEST_F(SessionState, OnlyTheConnectionThatTookALockOverwritesItWithAShorterTtl) {
  EXPECT_EQ(ask(me, "SET n 1 NX PX 9000; WATCH n; SET n 2 PX 5000"), "OK OK OK");
  EXPECT_TRUE(log.empty());
  ask(rival, "SET n 3 PX 1000");
  EXPECT_EQ(ask(me, "GET n"), "2");
  EXPECT_EQ(log.size(), 1U);
}

TEST_F(SessionState, OnlyTheExactPasswordLogsIn) {
  EXPECT_EQ(ask(me, "AUTH x"), "ERR");
  shared.password = "abc";
  Peer guest(shared);
  for (const std::string login :
       {"AUTH ab", "AUTH abcabc", "AUTH xbc", "AUTH abx", "AUTH other abc", "HELLO 3 AUTH default x"})
    EXPECT_EQ(ask(guest, login + "; DEL n"), "WRONGPASS NOAUTH") << login;
  EXPECT_EQ(ask(guest, "HELLO 3; RESET; MULTI; EXEC"), "NOAUTH RESET NOAUTH NOAUTH");
  for (const std::string login : {"AUTH abc", "AUTH default abc"})
    EXPECT_EQ(ask(guest, login + "; DEL n; RESET; DEL n"), "OK 0 RESET NOAUTH");
  EXPECT_FALSE(guest.session->is_over());
  EXPECT_EQ(ask(guest, "QUIT"), "OK");
  EXPECT_TRUE(guest.session->is_over());
  EXPECT_EQ(ask(me, "MULTI; QUIT"), "OK OK");
}

TEST_F(SessionState, ResetRestoresTheDefaults) {
  ask(me, "HELLO 3 SETNAME me; SELECT 1; SUBSCRIBE news; RESET; SET n v NX PX 9000");
  EXPECT_TRUE(is_locked("n"));
  EXPECT_EQ(me.session->protocol(), 2);
  EXPECT_EQ(me.session->held(), 0U);
}

TEST_F(SessionState, APostponedCommandKeepsItsDatabase) {
  EXPECT_EQ(ask(me, "SELECT 1; SELECT; SELECT x; SELECT " + std::to_string(LockPlace::kDatabases)),
            "OK ERR ERR ERR");
  ask(me,
      "BLPOP s 0.1; SET a v NX PX 9000; REDLOCK.ACQUIRE b 9000; EVAL "
      "redis.call('SET',KEYS[1],1,'NX','PX',9000) 1 c; "
      "SELECT 2");
  pass(200ms);
  for (const char* name : {"db1:a", "db1:b", "db1:c"}) EXPECT_TRUE(is_locked(name)) << name;
}

TEST_F(SessionState, CommandsAreRoutedByNameAndArguments) {
  EXPECT_EQ(ask(me, "INCRBY c 2; INCRBY c 1 1; PEXPIRE c 1; PUBLISH c"), "ERR ERR 0 ERR");
  EXPECT_EQ(ask(me, "EVAL_RO return(7) 0; EVALSHA x 0; EVALSHA_RO x 0"), "7 NOSCRIPT NOSCRIPT");
  ask(rival, "SUBSCRIBE c");
  const std::string longest(keeper::Message::kMaxBytes - 1, 'x');
  EXPECT_EQ(ask(me, "PUBLISH c " + longest + "; PUBLISH c x" + longest), "1 ERR");
}

TEST_F(SessionState, TheHashedValueInANoteCountsOnlyIfTheRecordRefersToIt) {
  const std::string value(1000, 'v');
  on_all_nodes(core::AcquireRequest{{9, 9}, 9s});
  before_reply = [&](const client::test::Sent& /*sent*/, record::ValueResult& result) {
    auto found = core::read_found(result.text);
    if (!found) return;
    found->note = core::holder_text(core::holder_identity("host", "agent", 1), 1s, "", noted_value(value));
    result.text = core::found_text(*found);
  };
  EXPECT_EQ(ask(me, "DELEX n IFEQ " + value), "0");
  const auto clock = std::chrono::floor<Millis>(now());
  const core::ValueRecord noted{
      {}, clock + 9s, {{}, 2}, keeper::body_of({.kind = keeper::Value::Kind::noted})};
  for (auto& node : nodes) node.data.values[{9, 9}] = {noted, clock + 1h};
  EXPECT_EQ(ask(me, "DELEX n IFEQ x" + value + "; DELEX n IFEQ " + value), "0 1");
}

TEST_F(SessionState, TheBacklogCountsTheArgumentsOfEachCommandButAScriptOnce) {
  int dropped = 0;
  operations.backlog().gave_up = [&](const std::string& /*name*/) { ++dropped; };
  first.unreachable = core::NodeSet::first(3);
  const std::string padding(60'000, ' ');
  for (int i = 0; i < 120; ++i) send(me, {"EVAL", "return redis.call('DEL', KEYS[1])" + padding, "1", "n"});
  pass(1s);
  EXPECT_EQ(dropped, 0);
  send(me, {"DELEX", "m", "IFEQ", std::string(32U << 20U, 'v')});
  pass(1s);
  EXPECT_EQ(dropped, 1);
}

TEST_F(SessionState, AWrongNumberOfArgumentsAbortsATransaction) {
  EXPECT_EQ(ask(me, "MULTI; SET n v NX PX 9000; GET; EXEC"), "OK QUEUED ERR EXECABORT");
}

}  // namespace
}  // namespace redlock::agent
