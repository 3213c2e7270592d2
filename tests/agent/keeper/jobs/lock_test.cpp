// Tests what the agent remembers of its latest write, and how it repairs the lock between jobs.
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <utility>

#include "lock/core/messages/holder_note.h"
#include "tests/agent/keeper/jobs/job_driver.h"

namespace redlock::keeper {
namespace {

class BetweenJobs : public JobDriver {
 protected:
  using JobDriver::JobDriver;

  // What the agent believes about node 2.
  std::string belief() {
    const LastWrite& known = lock->known.value();
    std::string text = known.stray ? " stray" : "";
    for (const auto& [set, name] :
         {std::pair{known.lacking, " lacking"}, {known.free, " free"}, {known.blocked, " blocked"}})
      if (set.has(core::node_at(2))) text += name;
    return text.empty() ? text : text.substr(1);
  }
  std::string belief_after_a_write() {
    run(first, [this] { context.nodes.ask(lock->write_known(), of("2")); });
    return belief();
  }
};

TEST_F(BetweenJobs, ANodesAnswerShowsWhetherItsKeyMayBeSet) {
  const struct {
    Event event;
    const char* expected;
  } rows[] = {
      {[] {}, ""},
      {[this] { down("2"); }, "lacking"},
      {[this] { down("2", Cause::disconnected); }, "stray lacking"},
      {[this] { wipe("2"); }, "lacking free"},
      {[this] { delete_keys("2"), record_on(2).key_end = clock() + 2ms; }, "lacking free"},
      {[this] { delete_keys("2"), record_on(2).key_end = clock() + 3ms; }, "lacking"},
      {[this] { store("2", kSeen, {Value::Kind::released}); }, "lacking free"},
      {[this] { store("2", kRivalsWrite, {Value::Kind::released}); }, "lacking"},
      {[this] { promise("2"); }, "lacking"},
      {[this] { set_keys("2", kRival); }, "lacking blocked"},
      {[this] { settling = of("2"); }, ""},
      {[this] { settling = of("2"), wipe("2"); }, "lacking free"},
      {[this] { settling = of("2"), set_keys("2", kRival); }, "lacking"},
      {[this] { on_reply = [](int, auto& reply) { reply.reply.reject(Cause::mismatch); }; }, "lacking"}};
  for (const Millis ttl : {10s, 30s})
    for (const auto& row : rows) {
      hold(ttl);
      row.event();
      EXPECT_EQ(belief_after_a_write(), row.expected) << &row - rows;
    }
}

TEST_F(BetweenJobs, TheLatestAnswerCountsButANodeWhoseRivalHasLeftStaysMarked) {
  hold();
  const std::pair<Event, const char*> steps[] = {
      {[this] { wipe("2"), set_keys("2", kRival); }, "lacking blocked"},
      {[this] { wipe("2"); }, "lacking free blocked"},
      {[this] { down("2"); }, "lacking"},
      {[this] { down(""), set_keys("2", token); }, ""}};
  for (const auto& [event, expected] : steps) {
    event();
    EXPECT_EQ(belief_after_a_write(), expected);
  }
}

TEST_F(BetweenJobs, TimeoutsAndAnswersToEarlierWritesChangeNothing) {
  for (const bool is_same_token : {true, false}) {
    reset();
    hung = of("2");
    set_keys("2", kRival);
    acquire();
    time_out(2);
    EXPECT_EQ(belief(), "");
    is_same_token ? void(++lock->known->version.write) : void(lock->known->token = kThird);
    hung = {};
    pass(1ms);
    EXPECT_EQ(belief(), "");
  }
}

TEST_F(BetweenJobs, ANewWriteStartsWithoutTheAnswersToTheOldOne) {
  hold();
  wipe("2");
  belief_after_a_write();
  lock->known->repairs = 5;
  hung = of("2");
  make(extension());
  EXPECT_EQ(belief(), "");
  EXPECT_EQ(lock->known->repairs, 0);
}

TEST_F(BetweenJobs, AMissingKeyIsSetAfterAMajorityHasConfirmedTheWriteAgain) {
  hold();
  wipe("0");
  make(extension(9900ms));
  EXPECT_EQ(rounds_in(4ms), "");
  EXPECT_EQ(rounds_in(1ms), "write write+keys@0");
  EXPECT_EQ(asked[1].request.sets_until, clock() + 9836ms) << "10 ms before the lease ends, less the drift";
  EXPECT_EQ(ttl_on(0), ttl_on(1));
  EXPECT_EQ(rounds_in(1s), "");
}

TEST_F(BetweenJobs, ANodeThatIsDownIsProbedLessAndLessOftenAndRepairedAsSoonAsItIsBack) {
  down("2");
  start<AcquireJob>(Change{Change::Kind::take, "n", "a", 10s}, Token{});
  rounds_in(3275ms);
  EXPECT_EQ(pauses(), (Pauses{5, 10, 20, 40, 80, 160, 320, 640, 1000, 1000}));
  EXPECT_EQ(asked.back().name, "write@2");
  down("");
  EXPECT_EQ(rounds_in(1001ms), "write@2 ... write write+keys@2");
}

TEST_F(BetweenJobs, AnUnconfirmedWriteIsRepeatedToAllNodes) {
  hold();
  down("01");
  make(extension(19'800ms));
  EXPECT_EQ(rounds_in(15ms), "write ... write");
  down("");
  EXPECT_EQ(rounds_in(20ms), "write");
  EXPECT_EQ(ttl_on(0), 20'018);
}

TEST_F(BetweenJobs, NoRepairRunsAlongsideAJobOrAfterTheLease) {
  hold(99ms);
  wipe("2");
  belief_after_a_write();
  hung = of("01");
  start<ReadJob>();
  pass(10ms);
  EXPECT_EQ(lock->known.value().repairs, 0);
  stall(140ms);
  hung = {};
  EXPECT_EQ(rounds_in(1s), "write@2 read");
  EXPECT_FALSE(lock->known);
}

TEST_F(BetweenJobs, ALockIsForgottenWhenItsLeaseEnds) {
  hold(99ms);
  pass(149ms);
  EXPECT_EQ(idle, 0);
  EXPECT_EQ(context.known_bytes, 1538U);
  pass(1ms);
  EXPECT_EQ(idle, 1);
  EXPECT_EQ(context.known_bytes, 0U);
  hold();
  make(removal());
  pass(11s);
  EXPECT_EQ(idle, 2);
}

TEST_F(BetweenJobs, ALockWithAJobIsNotIdle) {
  hung = of("012");
  start<ReadJob>();
  run(first, [this] { lock->plan(); });
  EXPECT_EQ(idle, 0);
}

TEST_F(BetweenJobs, NoFurtherLockIsRememberedBeyond96Megabytes) {
  for (const std::size_t others : {96U << 20U, (96U << 20U) + 1}) {
    reset();
    context.known_bytes = others;
    acquire();
    run(first, [this] { lock->plan(); });
    EXPECT_EQ(lock->known.has_value(), others == 96U << 20U);
    reset();
    EXPECT_EQ(context.known_bytes, others);
  }
}

TEST_F(BetweenJobs, AWriteDescribesItsHolderAndIsLimitedToMaxTtl) {
  const auto note = [this](const Value& value) { return lock->write(token, kSeen, value, 1s)->texts.note; };
  EXPECT_EQ(note({.since = 1s, .text = "a"}), core::holder_text("", 1s, "", "noted a"));
  EXPECT_EQ(note({.rest = kEndless, .text = "a"}), core::holder_text("", 0s, core::kWithoutEnd, "noted a"));
  EXPECT_EQ(note({.kind = Value::Kind::lease, .text = "job"}), core::holder_text("", 0s, "job"));
  EXPECT_EQ(note({.kind = Value::Kind::noted}), "");
  EXPECT_EQ(lock->write(token, kSeen, {}, 31s)->request.ttl, 30s);
}

TEST_F(BetweenJobs, TheFirstRepairComes5MsAfterTheLatestJobAndOnlyIfANodeLacksTheWrite) {
  hold();
  pass(20ms);
  EXPECT_EQ(lock->known.value().repairs, 0);
  down("0");
  make(extension());
  before(2, [this] { hung = of("1"); });
  start<RepairJob>(RepairJob::Aim::take_over, token);
  pass(3ms);
  hung = {};
  finish();
  EXPECT_EQ(rounds_in(4ms), "");
  EXPECT_EQ(rounds_in(1ms), "write@0");
}

TEST_F(BetweenJobs, ALockIsNotRepairedAfterItsLease) {
  down("2");
  acquire(30s);
  lock->known.value().valid_until = first.host.now();
  EXPECT_EQ(rounds_in(20ms), "");
}

class BetweenJobsWithGuard : public BetweenJobs {
 protected:
  BetweenJobsWithGuard()
      : BetweenJobs([](client::ClientConfig& config) {
          config.guard = {true, {0, 30s, core::Deployment("default")}, 0ms};
        }) {}
};

TEST_F(BetweenJobsWithGuard, SettlingNodesAreToldWhetherAMajorityHasTheWrite) {
  for (const bool confirmed : {false, true}) {
    lock->known = {.token = token, .version = kSeen, .confirmed = confirmed};
    EXPECT_EQ(lock->write_known()->request.unconfirmed, !confirmed);
  }
}

TEST_F(BetweenJobs, WithoutTheGuardNoWriteIsMarkedAsUnconfirmed) {
  lock->known = {.token = token, .version = kSeen};
  EXPECT_FALSE(lock->write_known()->request.unconfirmed);
}

}  // namespace
}  // namespace redlock::keeper
