// Tests in which order a program's changes reach the nodes, and when it runs again.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "tests/agent/keeper/commands/memory_store.h"

namespace redlock::keeper {
namespace {

class CommandOrder : public OnMemoryStore {
 protected:
  Program by_value_of_b(const std::string& if_mine, const std::string& otherwise) {
    return {{"a", "b"}, 0, [mine = program("", if_mine), other = program("", otherwise)](Transaction& keys) {
              return (keys.execute({"GET", "b"}) == Reply::bulk("me") ? mine : other).run(keys);
            }};
  }
};

TEST_F(CommandOrder, ATakeNeedsNoReadAndAChangeNoneOfARememberedLock) {
  EXPECT_EQ(ask("a", "PUBLISH a b"), "-> 0");
  EXPECT_EQ(runs, 1);
  EXPECT_EQ(ask("a", "SETNX a me"), "take a, -> 1");
  EXPECT_EQ(ask("a", "SETNX a you"), "take a, -> 0");
  EXPECT_EQ(ask("a", "PEXPIRE a 9"), "look a, extend a, -> 1");
  remember("a");
  EXPECT_EQ(ask("a", "PEXPIRE a 9"), "extend a, -> 1");
  EXPECT_EQ(ask("a", "PEXPIRE a 9"), "extend a, look a, extend a, -> 1") << "it was out of date";
}

TEST_F(CommandOrder, MemoryIsTrustedOnlyIfAChangeOfThatOneLockChecksIt) {
  hold("a");
  remember("a");
  EXPECT_EQ(ask("a b", "GET a =me; PEXPIRE a 9"), "look a, extend a, -> 1");
  locks.clear();
  EXPECT_EQ(ask("a", "GET a"), "look a, -> nil");
  EXPECT_EQ(ask("a", "EXISTS a =1; SETNX b me"), "look a, -> 0");
}

TEST_F(CommandOrder, ACommandRunsAtMost400TimesAndAScript40Times) {
  hold("a");
  refused = "release a";
  EXPECT_TRUE(ask("a", "DEL a").ends_with("release a, -> ERR"));
  EXPECT_EQ(std::exchange(runs, 0), 400);
  Program script = program("a", "DEL a");
  script.rank = [](auto&&...) { return std::uint64_t{0}; };
  start(script);
  EXPECT_TRUE(finish().ends_with("release a, -> ERR"));
  EXPECT_EQ(runs, 40);
}

TEST_F(CommandOrder, AnOverwriteOutlastsAReservation) {
  free.is_reserved = true;
  refused = "take a";
  for (const bool is_last : {false, false, true})
    events.emplace("look a", [=, this] { refused = is_last ? "" : refused; });
  EXPECT_EQ(ask("a", "GETSET a me"), "take a, look a, take a, look a, take a, look a, take a, -> nil");
}

TEST_F(CommandOrder, AReleaseInDoubtIsAnErrorEvenIfTheLockIsGone) {  // V4
  hold("a");
  refused = "release a";
  doubt = "ERR unknown";
  EXPECT_EQ(ask("a", "DEL a"), "look a, release a, -> ERR");
}

TEST_F(CommandOrder, TheKeysOfAScriptHaveAtMost2MiB) {
  std::string script = "EXISTS";
  for (int i = 10; i < 74; ++i) script += ' ' + std::to_string(i) + std::string(32'766, 'k');
  hold(words_of(script).back());
  EXPECT_TRUE(ask("a", script).ends_with("-> 1"));
  EXPECT_TRUE(ask("a", script + " b") == "-> ERR");
}

TEST_F(CommandOrder, AFreeLockThatIsRefusedIsTriedForASecondAndThenGivesAnError) {  // A3
  refused = "take a";
  for (const bool is_last : {false, false, false, true})
    events.emplace("look a", [=, this] { refused = is_last ? "" : refused; });
  EXPECT_TRUE(ask("a", "SETNX a me =0; PTTL a").ends_with("look a, take a, -> 1"));
  EXPECT_EQ(locks.at("a").value, "me");

  refused = "take b";
  for (int look = 0; look < 4; ++look) events.emplace("look b", [this] { host.stop(300ms, 300ms); });
  EXPECT_EQ(ask("b", "SETNX b me =0; PTTL b"),
            "take b, look b, take b, look b, take b, look b, take b, look b, peek b, -> NOQUORUM");
}

TEST_F(CommandOrder, AReservedLockThatIsRefusedTwiceIsReportedAsHeld) {
  free.is_reserved = true;
  refused = "take a";
  EXPECT_EQ(ask("a", "SETNX a me =0; PTTL a"), "take a, look a, take a, look a, -> 1");
  events.emplace("look a", [] {});
  events.emplace("look a", [this] { hold("a"); });
  EXPECT_EQ(ask("a", "SETNX a me =0; PTTL a"), "take a, look a, take a, look a, -> 5000");
  refused = "release a";
  for (int look = 0; look < 3; ++look)
    events.emplace("look a", [=, this] { look == 2 ? locks.clear() : void(); });
  EXPECT_TRUE(ask("a", "GETDEL a").ends_with("release a, look a, -> nil"));
}

TEST_F(CommandOrder, ATtlAboveTheLimitReachesNoNode) {
  EXPECT_EQ(ask("a b", "SET a 1 PX 30000; SET b 1 PX 30001"), "-> MAXTTL");
  EXPECT_EQ(ask("a", "SET a 1 PX 30000"), "take a, -> OK");
  EXPECT_EQ(ask("a", "PEXPIRE a 30001"), "look a, -> MAXTTL");
}

TEST_F(CommandOrder, TooManyKeysAndInvalidNamesReachNoNode) {
  std::string keys;
  for (int i = 0; i < 1000; ++i) keys += " k" + std::to_string(i);
  EXPECT_EQ(ask(keys, "PUBLISH a b"), "-> 0");
  EXPECT_EQ(ask(keys + " more", "PUBLISH a b"), "-> ERR");
  EXPECT_EQ(ask("", "EXISTS more" + keys), "-> ERR");
  errors["look k0"] = "NOQUORUM";
  EXPECT_TRUE(ask("", "EXISTS" + keys).starts_with("look k0, look k1,"));
  const std::string endless(100'000, 'a');
  EXPECT_EQ(ask("", "EXISTS b " + endless), "-> ERR");
  EXPECT_EQ(ask("", "SETNX " + endless + " me"), "-> ERR");
  EXPECT_EQ(ask("", "SETNX a me; SADD a b; TIME"), "-> ERR");
}

TEST_F(CommandOrder, TakesAreGivenBackIfAnotherIsRefusedOrFails) {
  hold("b");
  EXPECT_EQ(ask("a b", "EXISTS b =0; SET a 1 PX 9; SETNX b 1"), "take a, take b, release a, -> 1");
  EXPECT_EQ(good_for, -1);
  EXPECT_FALSE(locks.contains("a"));
  EXPECT_EQ(ask("a b", "SETNX a 1; SETNX b 1"), "take a, take b, release a, take a, -> 0");

  errors["take e"] = "ERR";
  EXPECT_EQ(ask("d e", "MSETNX d 1 e 1"), "take d, take e, release d, -> ERR");
}

TEST_F(CommandOrder, ATakeIsGivenBackUnlessItsPremisesStillLeadToIt) {
  const std::pair<const char*, const char*> rows[] = {
      {"GET b =nil; SETNX a 1", "release a, -> me"},
      {"SETNX a 1; GET b", "-> me"},
      {"SETNX a 1; GET b =me; SET a 2", "release a, take a, look b, -> OK"},
      {"SET a 1 PX 5; GET b =me; PEXPIRE a 6", "release a, take a, look b, -> 1"},
      {"SET a 1 PX 5; GET b =me; PEXPIRE a 4", "-> 1"},
      {"SETNX a 1; GET b =me; GET c", "release a, look c, take a, look b, look c, -> nil"},
      {"SETNX a 1; GET b =me; DEL a; SETNX c 1", "release a, take c, look a, look b, -> 1"}};
  for (const auto& [script, rest] : rows) {
    locks.clear();
    events.emplace("take a", [this] { hold("b"); });
    EXPECT_EQ(ask("a b", script), std::string("look b, take a, look b, ") + rest) << script;
  }
}

TEST_F(CommandOrder, ATakeOfAnotherLockDoesNotConfirmATake) {
  events.emplace("take a", [this] { hold("b"); });
  hold("e");
  start(by_value_of_b("MGET a c; MSETNX c 1 d 1", "MGET a c; GET e =me; MSETNX a 1 d 1"));
  finish();
  EXPECT_FALSE(locks.contains("a"));
  EXPECT_TRUE(locks.contains("c"));
}

TEST_F(CommandOrder, OnlyTheSameChangeOfTheSameLockCountsAsMade) {
  for (const char* rerun : {"DEL b", "PEXPIRE a 9"}) {
    hold("a", "");
    hold("b");
    events.emplace("release b", [this] { hold("b", "you"); });
    start(by_value_of_b("GET a; DEL a b", std::string("GET a; ") + rerun));
    EXPECT_TRUE(finish().ends_with("release a, release b, look b, -> ERR")) << rerun;
  }
}

TEST_F(CommandOrder, PremisesAreCheckedAtTheTimeOfTheFirstRunAndNotAfterAnError) {
  host.wall_time = 1s;
  events.emplace("take a", [this] { host.wall_time = 0s; });
  EXPECT_EQ(ask("a b", "GET b; SET a 1 PXAT 1500"), "look b, take a, look b, -> OK");
  runs = 0;
  events.emplace("take c", [this] { errors["look b"] = "ERR"; });
  EXPECT_EQ(ask("c b", "GET b; SETNX c 1"), "look b, take c, look b, release c, -> ERR");
  EXPECT_EQ(runs, 2);
}

TEST_F(CommandOrder, AReleaseComesAfterTheTakesWhichStayOnlyIfItMayHaveBeenMade) {
  const char* const script = "GET b =me; SETNX a 1; DEL b";
  hold("b");
  EXPECT_EQ(ask("a b", script), "look b, take a, release b, -> 1");
  locks.clear();
  hold("b");
  events.emplace("release b", [this] { hold("b", "you"); });
  EXPECT_EQ(ask("a b", script), "look b, take a, release b, release a, look b, -> you");
  hold("b");
  events.emplace("release b",
                 [this] { hold("b"), events.emplace("take a", [this] { errors["take c"] = "ERR"; }); });
  EXPECT_TRUE(
      ask("a b", "GET b =me; MSETNX a 1 c 1; DEL b").ends_with("look b, take a, take c, release a, -> ERR"));
  errors["release b"] = "ERR";
  EXPECT_EQ(ask("a b", script), "look b, take a, release b, -> ERR");
}

TEST_F(CommandOrder, ARerunStartsWithoutTheLaterStepsOfTheRunBefore) {
  hold("b");
  events.emplace("take a", [this] { hold("a"); });
  EXPECT_EQ(ask("a b", "GET b =me; SETNX a 1 =1; DEL b"), "look b, take a, -> 0");
  EXPECT_EQ(ask("a c", "GET c; SETNX a 1"), "look c, take a, -> 0");
}

TEST_F(CommandOrder, ChangesThatWereMadeAreNotRepeatedAndAreAnErrorIfTheProgramNoLongerWantsThem) {
  const std::pair<const char*, const char*> rows[] = {
      {"DEL a b", "release a, release b, look b, release b, -> 2"},
      {"GET b =me; GET a; DEL a b", "release a, release b, look b, -> ERR"},
      {"GET b =me; GET a; PEXPIRE a 5000; PEXPIRE b 5000", "extend a, extend b, look b, -> you"},
      {"GET b =me; GET a; PEXPIRE a 4999; PEXPIRE b 5000", "extend a, extend b, look b, -> ERR"},
      {"GET b =me; GET a; SET a new; SET b new", "extend a, extend b, look b, -> ERR"}};
  for (const auto& [script, rest] : rows) {
    hold("a");
    hold("b");
    for (const char* call : {"release b", "extend b"}) events.emplace(call, [this] { hold("b", "you"); });
    Program both = program("a b", script);
    both.run = [run = both.run](Transaction& keys) { return keys.execute({"EXISTS", "a", "b"}), run(keys); };
    start(both);
    EXPECT_EQ(finish(), std::string("look a, look b, ") + rest) << script;
    events.clear();
  }
}

TEST_F(CommandOrder, TheReplyMustArriveWhileTheTtlsThatItPromisesLast) {
  const std::pair<const char*, std::int64_t> rows[] = {{"SET a 1 PX 9; SET c 1 PX 20", 9},
                                                       {"PEXPIRE b 9", 9},
                                                       {"SETNX a 1", 9000},
                                                       {"DEL b", -1},
                                                       {"EXPIRE c 9", -1},
                                                       {"SET b 1 XX KEEPTTL", -1},
                                                       {"GETDEL b; SET a 1 PX 100", -1},
                                                       {"GETDEL b; SET a 1 PX 101", 101}};
  for (const auto& [script, millis] : rows) {
    locks.clear();
    hold("b");
    if (script[0] == 'E') locks["c"] = {.kind = KeyState::Kind::missing, .is_counter = true};
    ask("a b c", script);
    EXPECT_EQ(good_for, millis) << script;
  }
}

TEST_F(CommandOrder, MessagesAndSignalsFollowASuccessfulReleaseAndPrecedeTheReply) {
  const char* const script = "LPUSH s 1; LPUSH t 1; PUBLISH c free; DEL a";
  hold("a");
  EXPECT_EQ(ask("a", script), "look a, release a, take s, take t, -> 1");
  EXPECT_EQ(locks.at("s").left, 5s);
  EXPECT_EQ(read_contents(locks.at("s").value.value()), (Contents{Contents::Type::signal, "1"}));
  operations.publish = [this](const Message& message) { log(message.text); };
  operations.signalled = [this](const std::string& name) { log("wake " + name); };
  hold("a");
  hold("t");
  EXPECT_EQ(ask("a", script),
            "look a, release a, free, take s, take t, look s, look t, extend s, wake t, wake s, -> 1");
  hold("a");
  locks.at("t").value.reset();
  EXPECT_EQ(ask("a", "LPUSH t 1; GETDEL a"), "look a, release a, take t, look t, wake t, -> me");
  hold("a");
  errors["release a"] = "ERR";
  EXPECT_EQ(ask("a", script), "look a, release a, -> ERR");
}

TEST_F(CommandOrder, ATakeNamesTheHolderOfItsProgramAndAReleaseNobody) {
  const Claims claims{};
  hold("held");
  for (const std::string command : {"SETNX free me", "DEL held"}) {
    Program one = program("", command);
    one.holder = "shop";
    Transaction keys = one.begin(locks, {}, claims);
    one.run(keys);
    EXPECT_EQ(keys.changes().at(0).holder, command == "DEL held" ? "" : "shop");
  }
}

TEST_F(CommandOrder, ARefusedOverwriteIsNotRepeated) {
  hold("a");
  EXPECT_EQ(ask("a", "EXISTS a =1; SET a you PX 1000"), "look a, -> ERR");
  EXPECT_EQ(runs, 2);
}

}  // namespace
}  // namespace redlock::keeper
