// Tests what the agent remembers of its latest write, and how it repairs and refreshes the lock between jobs.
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
  using Listing = core::ValueRequest::Listing;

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
    Millis ttl;
    Event event;
    const char* expected;
  } rows[] = {
      {10s, [] {}, ""},
      {10s, [this] { down("2"); }, "lacking"},
      {10s, [this] { down("2", Cause::disconnected); }, "stray lacking"},
      {10s, [this] { wipe("2"); }, "lacking free"},
      {10s, [this] { delete_keys("2"), record_on(2).key_end = clock() + 2ms; }, "lacking free"},
      {10s, [this] { delete_keys("2"), record_on(2).key_end = clock() + 3ms; }, "lacking"},
      {10s, [this] { store("2", kSeen, {Value::Kind::released}); }, "lacking free"},
      {10s, [this] { store("2", kRivalsWrite, {Value::Kind::released}); }, "lacking"},
      {10s, [this] { promise("2"); }, "lacking"},
      {10s, [this] { set_keys("2", kRival); }, "lacking blocked"},
      {10s, [this] { settling = of("2"); }, "lacking"},
      {10s, [this] { settling = of("2"), wipe("2"); }, "lacking"},
      {1h, [this] { settling = of("2"); }, ""},
      {1h, [this] { settling = of("2"), wipe("2"); }, "lacking free"},
      {1h, [this] { settling = of("2"), set_keys("2", kRival); }, "lacking"},
      {1h, [this] { on_reply = [](int, auto& reply) { reply.reply.reject(Cause::mismatch); }; }, "lacking"}};
  for (const auto& row : rows) {
    hold(row.ttl);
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
  hold(1h);
  down("01");
  make(extension(1h));
  EXPECT_EQ(rounds_in(1ms), "write") << "the refresh of a long lock is due at once";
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

TEST_F(BetweenJobs, ALongLockIsRefreshedFiveTimesInMaxTtl) {
  context.stored_long_locks = 1000;
  hold(1h);
  EXPECT_EQ(context.long_locks, 1U);
  EXPECT_EQ(rounds_in(5999ms), "");
  EXPECT_EQ(rounds_in(6001ms), "write ... write");
  EXPECT_EQ(asked[1].request.listing, Listing::add);
  make(extension());
  make(removal());
  reset();
  EXPECT_EQ(context.long_locks, 0U);
}

TEST_F(BetweenJobs, ALockThatIsHardlyLongIsRefreshedAsSoonAsThatMakesItOrdinary) {
  hold(30s);
  EXPECT_EQ(rounds_in(357ms), "");
  EXPECT_EQ(rounds_in(1ms), "write");
  EXPECT_EQ(asked[0].request.listing, Listing::remove);
  EXPECT_EQ(context.long_locks, 0U);
  EXPECT_EQ(rounds_in(7s), "");
  hold(35'588ms);
  EXPECT_EQ(rounds_in(6s), "write");
}

TEST_F(BetweenJobs, ALockThatBecomesLongIsUnlistedWhenItIsShortAgain) {
  hold();
  Change change = extension(1h);
  change.change.reset();
  make(change);
  change.ttl = 1s;
  make(change);
  EXPECT_TRUE(nodes[0].data.index.empty());
}

TEST_F(BetweenJobs, WithOverAThousandLongLocksTheAuditTakesOverAfterThreeRepairs) {
  for (const auto& [stored, ttl] : {std::pair{1001U, 3600s}, {1001U, 10s}, {1000U, 3600s}}) {
    context.stored_long_locks = stored;
    reset();
    down("2");
    acquire(ttl);
    const bool is_left = stored > 1000 && ttl == 1h;
    EXPECT_EQ(asked.back().request.listing, is_left     ? Listing::remove
                                            : ttl == 1h ? Listing::add
                                                        : Listing::none);
    rounds_in(is_left ? 31s : 100ms);
    EXPECT_EQ(asked.size(), is_left ? 3U : 4U);
    EXPECT_EQ(lock->known.has_value(), !is_left);
  }
}

TEST_F(BetweenJobs, OnlyALongLockWithTimeLeftCanBeLost) {
  for (const auto& [left, expected] : {std::pair{2ms, 1}, {1ms, 0}}) {
    hold(1h);
    lock->on_ended(kRival, false);
    lock->known.value().value.rest = lock->known->value.slack + left;
    lock->known->key_end = first.host.now();
    lock->on_ended(token, false);
    EXPECT_EQ(lost, expected);
  }
  hold(1h);
  context.lost = nullptr;
  lock->on_ended(token, false);
  EXPECT_FALSE(lock->known);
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

TEST_F(BetweenJobs, ALongLockIsNotRepairedAfterItsLease) {
  down("2");
  acquire(1h);
  lock->known.value().valid_until = first.host.now();
  EXPECT_EQ(rounds_in(20ms), "");
}

TEST_F(BetweenJobs, ARefreshThatIsNoLongerWantedIsSkipped) {
  for (const char* unreachable : {"", "2"}) {
    context.stored_long_locks = 0;
    reset();
    down(unreachable);
    acquire(1h);
    rounds_in(5999ms);
    context.stored_long_locks = 1001;
    EXPECT_EQ(rounds_in(30s), "");
    EXPECT_FALSE(lock->known);
  }
}

class BetweenJobsWithShortMaxTtl : public BetweenJobs {
 protected:
  BetweenJobsWithShortMaxTtl() : BetweenJobs([](client::ClientConfig& config) { config.max_ttl = 3s; }) {}
};

TEST_F(BetweenJobsWithShortMaxTtl, AFailedRefreshIsRepeatedAndGetsANewEpochAfterTheLease) {
  hold(1h);
  down("012");
  pass(3s);
  rounds();
  EXPECT_EQ(rounds_in(300ms), "promise ... promise ... promise");
  EXPECT_EQ(pauses(), (Pauses{100, 100}));
  down("");
  EXPECT_EQ(rounds_in(100ms), "promise write");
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
