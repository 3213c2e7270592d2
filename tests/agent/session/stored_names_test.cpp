// The names under which the nodes store long keys and holders.
#include "agent/server/base/long_keys.h"
#include "tests/agent/session/session_driver.h"

namespace redlock::agent {
namespace {

using SessionNames = SessionDriver;

TEST_F(SessionNames, OnlyAKeyThatIsTooLongGetsADigest) {
  const std::string longest(LockName::kMaxBytes, 'k');
  EXPECT_EQ(stored_name(longest), longest);
  EXPECT_EQ(stored_name(longest + 'a'),
            std::string(64, 'k') + ":sha256:" + digest(longest + 'a', EVP_sha256()));
}

TEST_F(SessionNames, TheCutSplitsNoCharacter) {
  EXPECT_EQ(stored_name(std::string(63, 'k') + "\xC3\xA9" + std::string(2000, 'k')).find(':'), 63U);
  EXPECT_EQ(stored_name(std::string(2000, '\x80')).find(':'), 61U);
}

TEST_F(SessionNames, AllCommandsAgreeOnTheLockOfALongKey) {
  const std::string key(2000, 'k');
  LongKeys keys(first.locks());
  Token taken, seen;
  bool has_peeked = false;
  run(first, [&] {
    keys.make({.name = key, .value = "v", .ttl = 9s}, [&](const auto& made) { taken = made.value().token; });
  });
  run(first, [&] {
    keys.look(key, [&](const auto& state) { seen = state.value().token; });
    keys.peek(key, taken, [&](const auto& /*peek*/) { has_peeked = true; });
  });
  EXPECT_EQ(seen, taken);
  EXPECT_TRUE(has_peeked);
  EXPECT_EQ(ask(me, "REDLOCK.ACQUIRE " + key + " 9000; REDLOCK.FENCE " + key + " v"), "nil large");
}

TEST_F(SessionNames, AnEmptyKeyIsRefused) {
  send(me, {"REDLOCK.INSPECT", ""});
  send(me, {"REDLOCK.ACQUIRE", "n", "9000", "AND", ""});
  send(me, {"REDLOCK.ACQUIRE", "", "0"});
  EXPECT_EQ(ask(me), "ERR ERR ERR");
  for (const auto& reply : me.replies) EXPECT_TRUE(mentions(reply.value().text, {"empty"}));
}

TEST_F(SessionNames, ALockNamesTheClientThatSetItsValue) {
  std::string note;
  before_request = [&](const client::test::Sent& sent) {
    const auto request = core::value_request(sent.request);
    if (request && request->step == core::ValueRequest::Step::write) note = request->texts->note;
  };
  ask(me, "CLIENT SETNAME shop; SET n 1 NX PX 9000");
  EXPECT_TRUE(mentions(note, {"shop"}));
  ask(rival, "CLIENT SETNAME billing; MULTI; SET n 2 PX 9000; EXEC");
  EXPECT_TRUE(mentions(note, {"billing"}));
}

}  // namespace
}  // namespace redlock::agent
