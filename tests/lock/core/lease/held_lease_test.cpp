// A lease by itself: which votes it remembers for renewal (rule S12 in docs/internals/protocol.md), and its
// exact deadlines. tests/lock/core/session covers the way from a call to its lease.
#include "lock/core/lease/held_lease.h"

#include "tests/lock/core/shorthand.h"

namespace redlock::core::test {
namespace {

using namespace std::chrono_literals;

// Of three nodes, A and B have granted the lease in round 2, which began at time 0.
class HeldLeaseTest : public testing::Test {
 protected:
  static constexpr Micros kVote = 9898ms;  // how long a vote with a ttl of 10 s is valid
  static inline const Reply kRenewal = test::renewable();

  HeldLeaseTest() {
    claim.token = token(7);
    claim.first = claim.last = Round{2};
    claim.sent(3, 10s, at(0us));
  }
  void hold(const Extend& extension = {}) {
    const Instant end = vote_end(at(0us), setup.ttl);
    now = 1ms;
    lease.emplace(setup, claim, LeaseTerm{end, at(Micros{setup.ttl} / 3), {}}, Votes(3, claim.first, at(0us)),
                  extension, at(now), LiveVotes(nodes({0, 1}), end));
  }
  Lines step(const Event& event) {
    out.clear();
    lease->step(event, at(now), out);
    Actions copy = out;
    return take(copy);
  }
  Lines reply(unsigned round, Node node, const Reply& answer) {
    return step({.kind = EventKind::reply, .node = node, .round = Round{round}, .reply = answer});
  }
  Lines wake_at(Micros time) {
    now = time;
    return step({});
  }
  Lines extend(Millis ttl) { return step({.kind = EventKind::extend, .ttl = ttl}); }
  [[nodiscard]] std::optional<Instant> deadline() const { return lease->deadline(at(now)); }
  // When the node's latest vote expires, or 0 if it has none.
  [[nodiscard]] Micros vote_expires(Node node) const {
    Micros valid{-1}, expired = 1h;
    while (expired - valid > 1us) {
      const Micros middle = (valid + expired) / 2;
      (lease->live_votes().is_valid(node, at(middle)) ? valid : expired) = middle;
    }
    return expired;
  }
  static Reply vote_for(Share share) { return test::judged({.kind = ReplyKind::granted, .share = share}); }

  SessionSetup setup{.nodes = 3, .ttl = 10s, .max_ttl = 30s};
  Claim claim;
  std::optional<HeldLease> lease;
  Micros now{0};
  Actions out;
};

TEST_F(HeldLeaseTest, ALateVoteIsRenewedOnlyIfItIsForTheSameShare) {  // S10, S12
  struct Row {
    Share ours, voted;
    bool renewed;
  };
  for (const Row& row :
       {Row{Share{1}, Share{1}, true}, Row{Share{1}, Share{2}, false}, Row{Share{1}, Share::whole, true},
        Row{Share{1}, Share::reader, false}, Row{Share::reader, Share::reader, true},
        Row{Share::whole, Share::whole, true}, Row{Share::whole, Share{1}, false}}) {
    SCOPED_TRACE(testing::Message() << "share " << int(row.ours) << ", vote for " << int(row.voted));
    claim.share = row.ours;
    hold();
    reply(2, kC, vote_for(row.voted));
    EXPECT_EQ(vote_expires(kC), row.renewed ? kVote : 0us);
    wake_at(4s);
    reply(3, kA, kRenewal);
    EXPECT_EQ(reply(3, kC, kRenewal).size(), row.renewed ? 1U : 0U);
    EXPECT_EQ(lease->term().valid_until, at(row.renewed ? 4s + kVote : kVote));
  }
}

TEST_F(HeldLeaseTest, AVoteLastsFromTheStartOfItsRoundForTheTtlOfThatRound) {
  hold();
  now = 1s;
  extend(20s);
  now = 2s;
  reply(3, kA, granted());
  reply(3, kB, kRenewal);
  reply(2, kC, granted());
  EXPECT_EQ(vote_expires(kA), 1s + 19798ms);
  EXPECT_EQ(vote_expires(kB), 1s + 19798ms) << "a renewed vote can be renewed again";
  EXPECT_EQ(vote_expires(kC), kVote);
}

TEST_F(HeldLeaseTest, RepliesOfOtherTokensAndOfUnknownRoundsAreNoVotes) {
  claim.raised = claim.last = Round{3};
  Actions sent;
  hold(Extend(3, token(6), 10s, at(kVote), Round{1}, at(0us), sent));
  for (const unsigned round : {1U, 3U}) reply(round, kC, granted());
  EXPECT_EQ(vote_expires(kC), 0us);
  extend(20s);
  for (const Node node : {kA, kB}) reply(4, node, granted());
  extend(20s);
  reply(4, kC, granted());
  EXPECT_EQ(vote_expires(kC), 0us) << "the lease no longer knows when that round began";
}

TEST_F(HeldLeaseTest, OnlyTheReplyToTheCurrentExtensionRenewsAVote) {
  claim.queued = true;
  Actions sent;
  claim.wait =
      QueueWait({.nodes = 3, .key_ttl = 20s}, claim.token, kNoFencing, NodeSet{}, claim.first, at(0us), sent);
  claim.wait->on_wake(at(2s), sent);
  claim.last = claim.wait->last_round();
  ASSERT_EQ(claim.last, Round{3});
  hold();
  for (const unsigned heartbeat : {2U, 3U}) reply(heartbeat, kA, kRenewal);
  EXPECT_EQ(vote_expires(kA), kVote);
}

TEST_F(HeldLeaseTest, AnAdoptionRenewsNoVote) {
  claim.adopted = true;
  Actions sent;
  Extend adoption(3, claim.token, 20s, std::nullopt, claim.first, at(0us), sent);
  for (const Node node : {kA, kB}) adoption.on_reply(node, claim.first, granted(), at(0us));
  hold(adoption);
  reply(2, kA, kRenewal);
  reply(2, kB, granted());
  EXPECT_EQ(vote_expires(kA), kVote);
  EXPECT_EQ(vote_expires(kB), 19798ms);
  extend(10s);
  reply(2, kC, granted());
  EXPECT_EQ(vote_expires(kC), 0us);
}

TEST_F(HeldLeaseTest, AKeyThatIsHandedOverLateCountsFromItsHeartbeat) {
  claim.queued = true;
  Actions sent;
  claim.wait = QueueWait({.nodes = 3, .key_ttl = 4s}, claim.token, kNoFencing, NodeSet{}, claim.first,
                         at(100us), sent);
  hold();
  const auto hand_over = [&](Token to, unsigned heartbeat) {
    EXPECT_EQ(step({EventKind::hand_over, kC, Round{heartbeat}, granted(), to}), kNothing);
    return vote_expires(kC);
  };
  EXPECT_EQ(hand_over(token(8), 2), 0us);
  EXPECT_EQ(hand_over(claim.token, 9), 0us);
  EXPECT_EQ(hand_over(claim.token, 2), 100us + 3958ms);
}

TEST_F(HeldLeaseTest, ARenewalMustArriveBeforeTheVoteExpires) {
  for (const Micros arrival : {kVote - 1us, kVote}) {
    hold();
    reply(2, kC, granted());
    wake_at(4s);
    for (const Node node : {kA, kB}) reply(3, node, granted());
    wake_at(9s);
    now = arrival;
    reply(4, kA, granted());
    reply(4, kC, kRenewal);
    EXPECT_EQ(lease->term().valid_until, at(kVote + (arrival < kVote ? 9s : 4s)));
  }
}

TEST_F(HeldLeaseTest, AnExtensionCarriesAllThatTheNodesMayHaveLost) {
  claim.share = Share{2};
  claim.fencing = 55;
  hold();
  now = 1s;
  extend(20s);
  const ExtendRequest request{token(7), 20s, true, 55, 30s, false, Share{2}};
  EXPECT_EQ(out, Actions{send_action(nodes({0, 1, 2}), Round{3}, request, 20s)});
  EXPECT_EQ(lease->claim().write_set.last_send(), at(1s));
  EXPECT_EQ(lease->claim().write_set.ttl(), 20s);
}

TEST_F(HeldLeaseTest, AnUnansweredExtensionIsRepeatedAfterATwentiethOfTheTtlWithinLimits) {
  for (const auto& [ttl, pause] : {std::pair(60ms, 5ms), {1000ms, 50ms}, {30000ms, 500ms}}) {
    setup.ttl = ttl;
    hold();
    wake_at(ttl / 2);
    for (const Node node : {kA, kB}) EXPECT_EQ(reply(3, node, not_connected()), kNothing);
    EXPECT_EQ(deadline(), at(ttl / 2 + pause));
    now += 1ms;
    reply(3, kC, timed_out());
    EXPECT_EQ(deadline(), at(ttl / 2 + pause)) << "a reply that changes nothing does not postpone it";
    EXPECT_EQ(wake_at(ttl / 2 + pause - 1us), kNothing);
    EXPECT_EQ(wake_at(ttl / 2 + pause).size(), 1U);
  }
}

TEST_F(HeldLeaseTest, AfterAFailureAnExtensionAsksAgainAfterAQuarterOfItsTtl) {
  hold();
  wake_at(4s);
  EXPECT_EQ(deadline(), at(kVote - 2ms));
  reply(3, kA, disconnected());
  EXPECT_EQ(deadline(), at(6500ms));
  EXPECT_EQ(wake_at(6500ms - 1us), kNothing);
  EXPECT_EQ(lease->state(), HeldLease::State::background);
  EXPECT_EQ(wake_at(6500ms), Lines{"send {0} round=3 extend token=7 ttl=10000ms heal"});
  EXPECT_EQ(lease->claim().write_set.last_send(), at(6500ms));
}

TEST_F(HeldLeaseTest, ACallerWaitsForHalfOfTheTtlAndTheRoundGoesOn) {  // L2, L9
  for (const bool behind_watchdog : {false, true}) {
    hold();
    behind_watchdog ? static_cast<void>(wake_at(4s)) : static_cast<void>(now = 4s);
    extend(10s);
    EXPECT_EQ(deadline(), at(9s));
    EXPECT_EQ(wake_at(9s - 1us), kNothing);
    EXPECT_EQ(wake_at(9s), Lines{"extend_failed too_slow"});
    EXPECT_EQ(deadline(), at(kVote - 2ms));
    for (const Node node : {kA, kB}) reply(3, node, granted());
    ASSERT_EQ(out.size(), 1U);
    EXPECT_EQ(out.front().kind, ActionKind::auto_extended);
  }
}

TEST_F(HeldLeaseTest, AShortExtensionFailsWhenItsOwnVotesExpire) {
  hold();
  extend(1s);
  EXPECT_EQ(deadline(), at(989ms));
  wake_at(989ms);
  EXPECT_EQ(out, (Actions{{.kind = ActionKind::extend_failed, .error = ErrorCode::too_slow}}));
}

TEST_F(HeldLeaseTest, TheWatchdogExtendsAfterAThirdOfTheSmallerTtl) {
  for (const auto& [ttl, next] : {std::pair<Millis, Micros>(3s, 1s), {30s, 3333333us}}) {
    hold();
    now = 1s;
    extend(ttl);
    now = 1100ms;
    for (const Node node : {kA, kB}) reply(3, node, granted());
    EXPECT_EQ(deadline(), at(1s + next));
    reply(3, kC, granted());
    EXPECT_EQ(out, Actions{}) << "the result is reported once";
  }
}

TEST_F(HeldLeaseTest, IsLostTwoMillisecondsBeforeEitherClockReachesItsEnd) {  // L4
  setup.watchdog = false;
  for (const auto& [boot, raw] : {std::pair(1us, 0us), {0us, 1us}}) {
    hold();
    EXPECT_EQ(wake_at(kVote - 2001us), kNothing);
    lease->step({}, apart(now, boot, raw), out);
    EXPECT_EQ(lease->state(), HeldLease::State::ended);
    EXPECT_EQ(deadline(), std::nullopt);
  }
}

TEST_F(HeldLeaseTest, InvalidationFailsAWaitingExtensionAndRemovesTheKeys) {
  const Action failure{.kind = ActionKind::extend_failed, .error = ErrorCode::lost};
  for (const bool queue : {false, true}) {
    setup.queue = queue;
    hold();
    wake_at(4s);
    EXPECT_EQ(extend(5s), kNothing);
    step({.kind = EventKind::invalidate});
    ASSERT_EQ(out.size(), 3U);
    EXPECT_EQ(out[0], failure);
    EXPECT_EQ(out[1], (Action{.kind = ActionKind::lost, .error = ErrorCode::lost}));
    EXPECT_EQ(out[2].hand_over, queue ? HandOver::ours : HandOver::not_queued);
    EXPECT_EQ(out[2].ttl, 10s);
    EXPECT_EQ(wake_at(20s), kNothing);
    extend(5s);
    EXPECT_EQ(out, Actions{failure});
  }
}

TEST_F(HeldLeaseTest, EventsOfAWaitDoNotAffectIt) {
  hold();
  const HeldLease before = *lease;
  for (const EventKind kind : {EventKind::subscribed, EventKind::cancel, EventKind::precede})
    EXPECT_EQ(
        step({.kind = kind, .node = kC, .round = claim.first, .reply = granted(), .token = claim.token}),
        kNothing);
  EXPECT_TRUE(*lease == before);
}

TEST_F(HeldLeaseTest, OnlyAReleaseAtOnceIgnoresTheMinimumHoldTime) {  // S8
  setup.min_hold = 1ms;
  for (const bool at_once : {false, true}) {
    hold();
    now = 1999us;
    step({.kind = EventKind::release, .at_once = at_once});
    ASSERT_EQ(out.size(), 1U);
    EXPECT_EQ(out[0].end, at_once ? Instant{} : at(2ms));
  }
}

TEST_F(HeldLeaseTest, TheLimitsOfACommonLeaseCountFromTheGrantOfAllLocks) {
  hold();
  now = 1s;
  lease->join({.watchdog = false, .max_hold = 5s, .min_hold = 3s, .fencing = 77}, at(now));
  EXPECT_EQ(lease->term().valid_until, at(6s));
  EXPECT_EQ(lease->setup().max_hold, 5s);
  EXPECT_EQ(lease->claim().fencing, 77);
  step({.kind = EventKind::release});
  EXPECT_EQ(out.at(0).end, at(4s));

  hold();
  lease->join({.watchdog = false}, at(now));
  EXPECT_EQ(lease->term().max_until, std::nullopt);
  EXPECT_EQ(deadline(), at(kVote - 2ms));
}

TEST_F(HeldLeaseTest, ASuspensionIsReportedIfItLastedASecondAndTheLeaseIsOver) {
  hold();
  EXPECT_EQ(lease->suspended(apart(9s, 1s, 0s)), 1s);
  EXPECT_EQ(lease->suspended(apart(9s, 1s - 1us, 0s)), 0s);
  EXPECT_EQ(lease->suspended(apart(1s, 5s, 0s)), 0s);
}

TEST_F(HeldLeaseTest, OnlyKeysThatVanishDuringTheirVotesEndTheLease) {  // S17
  const Reply restored = test::judged({.kind = ReplyKind::granted, .restored = true});
  const auto ends = [&](unsigned round, Node node) {
    hold();
    wake_at(4s);
    reply(round, node, held());
    return !reply(3, kA, restored).empty();
  };
  EXPECT_TRUE(ends(3, kB));
  EXPECT_FALSE(ends(3, kC)) << "it has never had the key";
  EXPECT_FALSE(ends(1, kB)) << "that was before the grant";
}

}  // namespace
}  // namespace redlock::core::test
