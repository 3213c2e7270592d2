// A client adopts a lease that another process detached (docs/internals/protocol.md, "Hold"). It sends one
// round of requests, and needs the votes of a majority. T0 is the time before that round. Tags such as `//
// S2` name rules of docs/internals/protocol.md.
#include <gtest/gtest.h>

#include "tests/lock/core/session/session_driver.h"

namespace redlock::core {
namespace {

using test::kEnd;
using test::kNothing;
using test::nodes;
using namespace std::chrono_literals;
using test::at;
using test::Lines;
using test::SessionDriver;
using Phase = Session::Phase;

struct Adopter : SessionDriver {
  explicit Adopter(const Session::Setup& setup) : SessionDriver(setup) {
    first = step({.kind = EventKind::adopt, .token = test::token(7)});
  }
  Lines first;
};

TEST(Adopt, AsksOnceAndSetsNoMissingKey) {
  Adopter lease(nodes(3));
  EXPECT_EQ(lease.first, (Lines{"send {0,1,2} round=1 extend token=7 ttl=10000ms share=any"}));
  EXPECT_EQ(lease.session.phase(), Phase::adopting);
  EXPECT_EQ(lease.deadline(), kEnd);
}

TEST(Adopt, IsHeldAtTheQthVoteFromT0On) {  // S2
  Adopter lease(nodes(3));
  lease.now = 40ms;
  EXPECT_EQ(lease.reply(0, test::granted()), kNothing);
  EXPECT_EQ(lease.session.phase(), Phase::adopting);
  EXPECT_EQ(lease.reply(2, test::granted()).size(), 1U);
  EXPECT_EQ(lease.session.phase(), Phase::held);
  EXPECT_EQ(lease.session.valid_until(), at(kEnd));
  EXPECT_EQ(lease.session.votes().tally().granted(), test::nodes({0, 2}));
  // The client now knows the end of its lease, so a missing key was lost and has not expired. The next
  // extension sets such keys again.
  EXPECT_EQ(lease.wake_at(3333334us), (Lines{"send {0,1,2} round=2 extend token=7 ttl=10000ms heal"}));
}

TEST(Adopt, VotesOfOtherRoundsDoNotCount) {  // S3
  Adopter lease(nodes(3));
  lease.reply(0, test::granted());
  lease.reply_of(Round{0}, 1, test::granted());
  lease.reply_of(Round{2}, 2, test::granted());
  EXPECT_EQ(lease.session.phase(), Phase::adopting);
}

TEST(Adopt, RemovesTheKeysOfALeaseThatIsOver) {
  Adopter lease(nodes(3));
  lease.reply(0, test::missing());
  EXPECT_EQ(lease.reply(1, test::held()),
            (Lines{"clean remove token=7 touched={0,1,2} broken={}", "failed lost"}));
  EXPECT_EQ(lease.session.phase(), Phase::ended);
}

TEST(Adopt, RemovesNothingIfTooFewNodesAnswer) {
  Adopter lease(nodes(3));
  lease.reply(0, test::granted());
  lease.reply(1, test::not_connected());
  EXPECT_EQ(lease.reply(2, test::not_connected()), (Lines{"failed no_quorum"}));
}

TEST(Adopt, EndsByItselfAndByCancelling) {
  Adopter silent(nodes(3));
  EXPECT_EQ(silent.wake_at(kEnd - 1us), kNothing);
  EXPECT_EQ(silent.wake_at(kEnd), (Lines{"failed too_slow"}));
  Adopter cancelled(nodes(3));
  EXPECT_EQ(cancelled.cancel(), (Lines{"failed cancelled"}));
  EXPECT_EQ(cancelled.reply(0, test::granted()), kNothing);
}

TEST(Adopt, FailsIfLessThanTheMinimumValidityIsLeft) {
  auto setup = nodes(1);
  setup.min_validity = 9s;
  Adopter lease(setup);
  lease.now = 2s;
  EXPECT_EQ(lease.reply(0, test::granted()), (Lines{"failed too_slow"}));
}

TEST(Adopt, MaxHoldCountsFromTheAdoption) {
  auto setup = nodes(1);
  setup.max_hold = 5s;
  Adopter lease(setup);
  lease.reply(0, test::granted());
  EXPECT_EQ(lease.session.valid_until(), at(5s));
}

TEST(Adopt, AReleaseGoesToEveryNode) {  // L3: the previous holder may have left keys on any of them
  Adopter lease(nodes(3));
  lease.reply(0, test::granted());
  lease.reply(1, test::failed());
  lease.reply(2, test::granted());
  EXPECT_EQ(lease.release(), (Lines{"clean release token=7 touched={0,1,2} broken={}"}));
}

}  // namespace
}  // namespace redlock::core
