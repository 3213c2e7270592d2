// When a lease passes to the next caller of the same client, and what that caller gets (rules S14 and L8 in
// docs/internals/protocol.md).
#include "lock/core/lease/cohort.h"

#include "tests/lock/core/session/session_driver.h"

namespace redlock::core::test {
namespace {

// A lease on three nodes, requested at time 0 and granted after 1 ms, while the calls up to number 5 wait.
struct Passing : SessionDriver {
  explicit Passing(const Session::Setup& setup = nodes(3)) : SessionDriver(setup), next(setup) {
    hold();
    session.form_cohort({4, 5}, at(now));
  }
  // Two nodes report these counters.
  Passing(const Reply& first, const Reply& second, std::size_t waiting)
      : SessionDriver(fenced()), next(fenced()) {
    begin();
    attempt();
    reply(0, first);
    reply(1, second);
    session.form_cohort({waiting, 5}, at(now));
  }
  static Session::Setup fenced() {
    Session::Setup setup = nodes(3);
    setup.fenced = true;
    setup.max_ttl = 30s;
    return setup;
  }
  bool pass_at(Micros time, TokenIs token = TokenIs::secret, bool at_once = false) {
    now = time;
    const Session before = session;
    const bool passed = session.pass_on({next, order}, token, at_once, at(now));
    EXPECT_TRUE(passed || session == before) << "a refusal must change nothing";
    return passed;
  }
  // The fencing tokens of the first holder and of all that can follow.
  std::vector<Fencing> fencing_tokens() {
    std::vector<Fencing> all{session.fencing()};
    while (all.size() < 2000 && pass_at(1ms)) all.push_back(session.fencing());
    return all;
  }

  Session::Setup next;
  std::uint64_t order = 5;
};

Reply skipping(Fencing value, std::uint16_t skipped) {
  Reply reply = counted(value);
  reply.skipped = skipped;
  return reply;
}

TEST(Cohort, ThePassedLeaseKeepsItsTokenItsEndAndItsExtension) {
  Passing lease;
  ASSERT_TRUE(lease.pass_at(5ms));
  EXPECT_EQ(lease.session.phase(), Session::Phase::held);
  EXPECT_EQ(lease.session.token(), token(1));
  EXPECT_EQ(lease.session.fencing(), kNoFencing);
  EXPECT_EQ(lease.session.valid_until(), at(kEnd));
  EXPECT_EQ(lease.deadline(), Micros{10s} / 3);
}

TEST(Cohort, HasOnlyCallersThatWaitedAtTheGrant) {  // L8
  Passing lease;
  lease.order = 6;
  EXPECT_FALSE(lease.pass_at(2ms));
}

TEST(Cohort, Ends20MillisecondsAfterTheGrant) {  // L8
  Passing lease;
  EXPECT_TRUE(lease.pass_at(21ms - 1us));
  EXPECT_FALSE(lease.pass_at(21ms));
}

TEST(Cohort, ARevealedTokenIsNotPassedOn) {  // S14
  EXPECT_FALSE(Passing().pass_at(2ms, TokenIs::revealed));
}

TEST(Cohort, ALeaseThatHasEndedOrWasExtendedIsNotPassedOn) {
  Passing lost;
  lost.step({.kind = EventKind::invalidate});
  EXPECT_FALSE(lost.pass_at(2ms));
  Passing extended;
  extended.extend(20s);
  EXPECT_FALSE(extended.pass_at(2ms));
}

TEST(Cohort, OnlyWholeLocksWithTheSameTtlPass) {
  Passing other_ttl;
  other_ttl.next.ttl = 9s;
  EXPECT_FALSE(other_ttl.pass_at(2ms));
  Passing to_reader;
  to_reader.next.sharing = Sharing::readers;
  EXPECT_FALSE(to_reader.pass_at(2ms));
  Passing from_reader(to_reader.next);
  from_reader.next.sharing = Sharing::exclusive;
  EXPECT_FALSE(from_reader.pass_at(2ms));
}

TEST(Cohort, AnAdoptedLeaseKeepsItsFencingTokenAndIsNotPassedOn) {
  SessionDriver adopted(Passing::fenced());
  adopted.step({.kind = EventKind::adopt, .token = token(7), .fencing = 500});
  adopted.reply(0, granted());
  adopted.reply(1, granted());
  adopted.session.form_cohort({4, 5}, at(0us));
  EXPECT_EQ(adopted.session.fencing(), 500);
  EXPECT_FALSE(adopted.session.pass_on({nodes(3), 5}, TokenIs::secret, false, at(0us)));
}

TEST(Cohort, ALeaseIsNotPassedOnOnceItsExtensionIsDue) {
  Passing lease(nodes(3, 30ms));
  EXPECT_TRUE(lease.pass_at(10ms - 1us));
  EXPECT_FALSE(lease.pass_at(10ms));
}

TEST(Cohort, ACallerWithoutWatchdogLosesAtMostAnotherDriftAllowance) {
  Passing lease(nodes(3, 1s));
  lease.next.watchdog = false;
  ASSERT_TRUE(lease.pass_at(12ms));
  EXPECT_EQ(lease.deadline(), 986ms) << "the lease is not extended";
  EXPECT_FALSE(lease.pass_at(12ms + 1us));
}

TEST(Cohort, TheNextCallerGetsItsMinimumValidity) {
  Passing lease;
  lease.next.min_validity = 9890ms;
  EXPECT_TRUE(lease.pass_at(8ms - 1us));
  EXPECT_FALSE(lease.pass_at(8ms));
}

TEST(Cohort, EachCallerHasItsOwnMaxHold) {
  Session::Setup limited = nodes(3);
  limited.max_hold = 100ms;
  Passing lease(limited);
  ASSERT_TRUE(lease.pass_at(5ms));
  EXPECT_EQ(lease.session.valid_until(), at(105ms));
  lease.next.max_hold.reset();
  ASSERT_TRUE(lease.pass_at(6ms));
  EXPECT_EQ(lease.session.valid_until(), at(kEnd));
}

TEST(Cohort, EachCallerHasItsOwnMinHold) {  // S8
  Passing lease;
  lease.next.min_hold = 5ms;
  ASSERT_TRUE(lease.pass_at(2ms));
  EXPECT_FALSE(lease.pass_at(7ms - 1us));
  ASSERT_TRUE(lease.pass_at(7ms));
  ASSERT_TRUE(lease.pass_at(8ms, TokenIs::secret, true));
  lease.release();
  EXPECT_EQ(lease.last.back().end, at(13ms));
}

TEST(Cohort, ALeaseRemembersWhetherTheNodesPermitTheQueue) {
  for (const bool permitted : {false, true}) {
    Session::Setup setup = nodes(3);
    setup.queue = permitted;
    Passing lease(setup);
    lease.next.queue = true;
    ASSERT_TRUE(lease.pass_at(2ms));
    EXPECT_EQ(lease.session.setup().queue, permitted);
  }
}

using Tokens = std::vector<Fencing>;

TEST(Cohort, FencingTokensRiseToTheOneThatAMajorityHasStored) {  // S5
  EXPECT_EQ(Passing(skipping(100, 50), skipping(100, 50), 3).fencing_tokens(), (Tokens{97, 98, 99, 100}));
}

TEST(Cohort, UsesOnlyFencingTokensThatAMajorityHasSkipped) {  // S5
  EXPECT_EQ(Passing(skipping(100, 50), skipping(100, 1), 3).fencing_tokens(), (Tokens{99, 100}));
  EXPECT_EQ(Passing(skipping(100, 0), skipping(100, 50), 3).fencing_tokens(), (Tokens{100}));
  EXPECT_EQ(Passing(skipping(2, 50), skipping(2, 50), 3).fencing_tokens(), (Tokens{1, 2}));
  EXPECT_EQ(Passing(skipping(9000, 5000), skipping(9000, 5000), 5000).fencing_tokens().size(), 1000U);
}

TEST(Cohort, OnlyCallersThatWantAFencingTokenNeedOne) {
  Passing lease(skipping(100, 1), skipping(100, 1), 3);
  lease.next.fenced = false;
  ASSERT_TRUE(lease.pass_at(1ms));
  EXPECT_EQ(lease.session.fencing(), kNoFencing);
  lease.next.fenced = true;
  ASSERT_TRUE(lease.pass_at(1ms));
  EXPECT_EQ(lease.session.fencing(), 100);
  lease.next.fenced = false;
  EXPECT_TRUE(lease.pass_at(1ms));
  Passing unfenced;
  unfenced.next.fenced = true;
  EXPECT_FALSE(unfenced.pass_at(2ms));
}

}  // namespace
}  // namespace redlock::core::test
