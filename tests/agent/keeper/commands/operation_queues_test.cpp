// Tests programs that wait for each other or for the backlog, and the answers that they share.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "agent/keeper/commands/watched_read.h"
#include "tests/agent/keeper/commands/memory_store.h"

namespace redlock::keeper {
namespace {

class CommandQueues : public OnMemoryStore {
 protected:
  Program reading(Program::Use use = Program::Use::reads) {
    Program get = program("a", "GET a");
    get.use = use;
    return get;
  }
  bool is_in_backlog(const std::string& name) { return operations.backlog().has_any({name}); }
  std::optional<FailedProgram> failed(const Program& one) { return FailedProgram::of(one, nodes, claims); }

  Claims claims;
};

TEST_F(CommandQueues, AProgramWaitsForAllEarlierOnesWithOneOfItsKeys) {
  start("a", "SETNX a 1");
  start("b", "GET c =nil; SETNX b 1");
  start("a b", "MGET a b");
  EXPECT_EQ(finish(), "take a, look c, -> 1, take b, look c, -> 1, look a, look b, -> [1 1]");
}

TEST_F(CommandQueues, AnAnswerServesOnlyThoseThatWereWaitingWhenItWasAskedFor) {  // A2
  hold("a");
  start("a", "GET a");
  start("a", "GET a");
  start("a", "SETNX a 1");
  events.emplace("look a", [this] { start("a", "GET a"); });
  EXPECT_EQ(finish(), "look a, -> me, -> me, -> 0, look a, -> me");
}

TEST_F(CommandQueues, ARefusalServesOtherTakesButNoRead) {
  hold("a");
  for (const char* script : {"SETNX a 1", "SETNX a 2", "GET a"}) start("a", script);
  EXPECT_EQ(finish(), "take a, -> 0, -> 0, look a, -> me");
  EXPECT_EQ(runs, 6);
  for (const char* script : {"SETNX b 1", "SETNX b 2"}) start("b", script);
  EXPECT_EQ(finish(), "take b, -> 1, take b, -> 0");
}

TEST_F(CommandQueues, AChangeEndsTheSharingOfAnAnswer) {  // A2
  for (const char* script : {"GET a", "SETNX a me", "GET a", "DEL a", "GET a"}) start("a", script);
  EXPECT_EQ(finish(), "look a, -> nil, take a, -> 1, look a, -> me, release a, -> 1, look a, -> nil");
  EXPECT_EQ(runs, 9);
}

TEST_F(CommandQueues, PremisesAreReadAgainEvenIfAnAnswerWasShared) {
  start("b", "GET b");
  start("a b", "GET b =nil; SETNX a 1");
  events.emplace("take a", [this] { hold("b"); });
  EXPECT_EQ(finish(), "look b, -> nil, take a, look b, release a, -> me");
}

TEST_F(CommandQueues, ARefusedReleaseDoesNotShowThatTheLockIsHeld) {
  hold("a");
  hold("b");
  events.emplace("release a", [this] { locks.clear(); });
  start("a b", "GET b =me; GET a; DEL a b");
  start("a", "SETNX a 1");
  EXPECT_TRUE(finish().ends_with("release b, look b, -> nil, take a, -> 1"));
}

TEST_F(CommandQueues, OnlyTheLackOfAQuorumIsSharedAfterAChange) {
  for (const std::string error : {"NOQUORUM", "ERR"}) {
    errors["take a"] = error;
    start("a", "SETNX a 1");
    start("a", "SETNX a 2");
    start(reading());
    EXPECT_EQ(finish(), error == "ERR" ? "take a, -> ERR, take a, -> ERR, look a, -> nil"
                                       : "take a, -> NOQUORUM, -> NOQUORUM, -> NOQUORUM");
  }
}

TEST_F(CommandQueues, AnAnswerIsNotUsedForAKeyThatTheProgramDidNotName) {
  hold("a");
  hold("c");
  start("a", "GET a =me; GET c");
  start("a", "GET a");
  start("b", "GET c =me; GET a");
  EXPECT_EQ(finish(), "look a, look c, look c, look a, -> me, -> me, -> me");
}

TEST_F(CommandQueues, AnAnswerIsNotUsedForSeveralChanges) {
  hold("a");
  start("a", "GET a");
  start("a b", "MSETNX a 1 b 1");
  EXPECT_EQ(finish(), "look a, -> me, take a, take b, release b, -> 0");
}

TEST_F(CommandQueues, AnAnswerIsUsedOnlyInTheFirstThreeRuns) {
  for (const char* name : {"a", "b", "c", "d"}) hold(name);
  start("a", "GET a");
  start("a", "GET b =me; GET c =me; GET a");
  start("a", "GET b =me; GET c =me; GET d =me; GET a");
  EXPECT_EQ(finish(), "look a, -> me, look b, look c, -> me, look b, look c, look d, look a, -> me");
}

TEST_F(CommandQueues, OneIterationRunsAtMost128ProgramsOrFor2Ms) {
  for (int i = 0; i < 129; ++i) start("", "TIME");
  host.one_iteration_end();
  EXPECT_EQ(runs, 128);
  finish();
  EXPECT_EQ(std::exchange(runs, 0), 129);
  for (int i = 0; i < 3; ++i)
    start({{}, 0, [this](Transaction&) { return ++runs, host.stop(1ms, 1ms), Reply::ok(); }});
  host.one_iteration_end();
  EXPECT_EQ(runs, 2);
  finish();
  Program slow = program("", "TIME");
  slow.rank = [this](std::uint64_t /*served*/) { return host.stop(2ms, 2ms), 1U; };
  start(slow);
  start("", "TIME");
  host.one_iteration_end();
  EXPECT_EQ(runs, 4) << "but at least one";
}

TEST_F(CommandQueues, OnlyAChangeThatLackedAQuorumEntersTheBacklog) {
  errors = {{"look a", "ERR"}, {"look b", "NOQUORUM"}, {"take c", "NOQUORUM"}};
  EXPECT_EQ(ask("a", "DEL a"), "look a, -> ERR");
  EXPECT_EQ(ask("b", "DEL b"), "look b, peek b, -> NOQUORUM");
  EXPECT_EQ(ask("c", "SETNX c 1"), "take c, -> NOQUORUM");
  EXPECT_TRUE(is_in_backlog("b"));
}

TEST_F(CommandQueues, AProgramThatWasPartlyMadeIsRepeatedOnlyForItsChangesInDoubt) {
  for (const char* name : {"a", "b", "c", "d", "f"}) hold(name);
  errors["release b"] = "NOQUORUM";
  ask("a b", "DEL a b");
  EXPECT_TRUE(is_in_backlog("b"));
  events.emplace("release d", [this] { hold("d"), errors["look d"] = "NOQUORUM"; });
  EXPECT_TRUE(ask("c d", "DEL c d").ends_with("look d, -> NOQUORUM"));
  errors["take e"] = "NOQUORUM";
  EXPECT_TRUE(ask("e f", "GETDEL f; SETNX e 1").starts_with("look f, take e, peek"));
}

TEST_F(CommandQueues, AProgramWaitsForTheBacklogUnlessItWillShareAnError) {
  errors["look a"] = "NOQUORUM";
  start("a", "DEL a");
  start(reading());
  EXPECT_EQ(finish(), "look a, peek a, -> NOQUORUM, -> NOQUORUM");
  errors.clear();
  start(reading());
  start(reading());
  EXPECT_EQ(finish(), "peek a, look a, -> nil, peek a, -> nil");
}

TEST_F(CommandQueues, ASlowProgramWaitsForTheSlowLaneOnceMoreIfItMayEnterTheBacklog) {
  Program slow = program("a", "SETNX a 1");
  slow.rank = [this](std::uint64_t /*served*/) { return host.stop(2ms, 2ms), 1U; };
  for (const std::string error : {"ERR", "NOQUORUM"}) {
    errors["take a"] = error;
    start(slow);
    finish();
    host.wake();
    host.wake();
    EXPECT_EQ(finish(), error == "ERR" ? "take a, -> ERR" : "take a");
  }
  host.advance(2ms);
  EXPECT_EQ(finish(), "-> NOQUORUM");
}

TEST_F(CommandQueues, AProgramWhoseTakeIsInDoubtRunsAgainInTheBacklog) {
  hold("b");
  peeked = {.state = locks.at("b"), .is_decided = true, .is_complete = true};
  errors["take a"] = "NOQUORUM";
  ask("a b", "GET b =me; SETNX a 1; DEL b");
  EXPECT_GT(runs, 4) << "two runs for the nodes, and two that examine it";
  operations.backlog().publish({"channel", "for nobody"});
}

TEST_F(CommandQueues, AReadAfterWatchTriesAgainForFourSecondsWhileTheNodesMayShowAHolder) {
  errors["look a"] = "NOQUORUM";
  peeked = {.is_decided = true, .votes = true};
  start(reading(Program::Use::watches));
  finish();
  host.advance(3899ms);
  EXPECT_TRUE(finish().ends_with("look a, peek a"));
  host.advance(1ms);
  EXPECT_EQ(finish(), "look a, peek a, -> NOQUORUM");
  peeked.votes = false;
  start(reading(Program::Use::watches));
  start(reading(Program::Use::watches));
  EXPECT_EQ(finish(), "look a, peek a, -> NOQUORUM, peek a, -> NOQUORUM");
  errors["look a"] = "ERR";
  start(reading(Program::Use::watches));
  EXPECT_EQ(finish(), "look a, -> ERR");
  errors.clear();
  start(reading(Program::Use::watches));
  start(reading(Program::Use::watches));
  EXPECT_EQ(finish(), "look a, -> nil, -> nil");
}

TEST_F(CommandQueues, AFailedProgramIsKeptOnlyIfItMayChangeAHeldLockWithAValidName) {
  std::string keys;
  for (int i = 0; i < 1000; ++i) keys += " k" + std::to_string(i);
  EXPECT_EQ(failed(program("", "DEL" + keys)).value().names.size(), 1000U);
  EXPECT_FALSE(failed(program("", "DEL more" + keys)));
  EXPECT_FALSE(failed(program("", "DEL " + std::string(100'000, 'a'))));
  EXPECT_FALSE(failed(program("a", "SETNX a 1")) || failed(reading()));
  EXPECT_TRUE(failed(program("a", "SET a 1")).value().acquires);
  Program wrapper = program("a", "TIME");
  wrapper.wrapped = program("a", "DEL a").run;
  EXPECT_FALSE(failed(wrapper).value().acquires);
}

TEST_F(CommandQueues, AFailedProgramHasNoEffectOnUnknownStatesOrBeyondTheLimits) {
  hold("a");
  for (const auto& [script, changes] : {std::pair{"EXPIRE a 9", 1U}, {"EXPIRE a 99", 0U}, {"DEL a b", 0U}})
    EXPECT_EQ(failed(program("a", script)).value().run(locks).changes.size(), changes) << script;
}

TEST(CommandClaims, OnlyAKnownConnectionHasOneAndAReleaseEndsIt) {
  const Change take{Change::Kind::take, "n", "mine"};
  Claims claims;
  const States none;
  EXPECT_FALSE((Program{{}, 0, {}}.begin(none, 0s, claims).is_claimed({})));
  claims.on_made(0, take, {1, 0});
  EXPECT_FALSE(claims.has(0, {1, 0}, "mine"));
  claims.on_made(2, {Change::Kind::extend, "n", "mine"}, {1, 0});
  EXPECT_FALSE(claims.has(2, {1, 0}, "mine"));
  for (std::uint64_t low = 0; low <= Claims::kMinRemembered; ++low) claims.on_made(1, take, {1, low});
  for (const std::uint64_t low : {std::uint64_t{0}, std::uint64_t{Claims::kMinRemembered}}) {
    claims.on_made(2, {Change::Kind::release}, {1, low});
    EXPECT_FALSE(claims.has(1, {1, low}, "mine"));
  }
}

}  // namespace
}  // namespace redlock::keeper
