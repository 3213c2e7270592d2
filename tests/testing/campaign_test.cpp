// LockManager::campaign() and with_lock(), with simulated nodes and time.
#include <gtest/gtest.h>

#include <chrono>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <vector>

#include "redlock/testing.h"
#include "tests/support/mentions.h"

namespace redlock::test {
namespace {

using namespace std::chrono_literals;

class WorkUnderLock : public ::testing::Test {
 protected:
  WorkUnderLock() { world_.ignore_other_threads(); }

  static void never_leads(const Lease& /*lease*/, const std::stop_token& /*term*/) { ADD_FAILURE(); }

  testing::World world_;
  LockManager rival_ = world_.manager();
  LockManager locks_ = world_.manager();
  std::stop_source shutdown_;
};

TEST_F(WorkUnderLock, ACandidateOutwaitsTheLeaderAndEndsWithItsWork) {
  const auto first = rival_.acquire("boss", {.max_hold = 1h});
  int terms = 0;
  EXPECT_TRUE(locks_.campaign("boss", {.wait = 1s}, [&](const Lease& lease, const std::stop_token&) {
    ++terms;
    EXPECT_EQ(world_.now(), 1h);
    EXPECT_EQ(world_.owner("boss"), lease.token());
  }));
  EXPECT_EQ(terms, 1);
  EXPECT_FALSE(world_.owner("boss"));
}

TEST_F(WorkUnderLock, ALossStopsTheWorkAndTheNextTermHasALargerFencingToken) {
  std::vector<std::uint64_t> tokens;
  EXPECT_TRUE(
      locks_.campaign("boss", {.fencing = true}, [&](const Lease& lease, const std::stop_token& term) {
        tokens.push_back(lease.fencing_token().value());
        EXPECT_FALSE(term.stop_requested());
        if (tokens.size() == 3) return;
        world_.quarantine();
        world_.advance(10s);
        EXPECT_TRUE(term.stop_requested());
      }));
  ASSERT_EQ(tokens.size(), 3U);
  EXPECT_TRUE(tokens[0] < tokens[1] && tokens[1] < tokens[2]);
  EXPECT_EQ(world_.now(), 60s);
}

TEST_F(WorkUnderLock, AStoppedLeaderKeepsItsLockUntilTheWorkHasReturned) {
  const auto work = [&](const Lease& lease, const std::stop_token& term) {
    shutdown_.request_stop();
    EXPECT_TRUE(term.stop_requested());
    world_.advance(1h);
    EXPECT_EQ(world_.owner("boss"), lease.token());
  };
  EXPECT_TRUE(locks_.campaign("boss", {.stop = shutdown_.get_token()}, work));
  EXPECT_EQ(world_.now(), 1h);
  EXPECT_FALSE(world_.owner("boss"));
}

TEST_F(WorkUnderLock, AStopEndsTheWaitOfAStandby) {
  const auto leader = rival_.acquire("boss");
  const auto timer = rival_.acquire("timer", {.max_hold = 1min});
  const std::stop_callback later(timer->lost(), [&] { shutdown_.request_stop(); });
  EXPECT_TRUE(locks_.campaign("boss", {.stop = shutdown_.get_token()}, never_leads));
  EXPECT_EQ(world_.now(), 1min);
}

TEST_F(WorkUnderLock, ACampaignOutlastsADenial) {
  const auto timer = rival_.acquire("timer", {.max_hold = 1s});
  const std::stop_callback later(timer->lost(), [&] { world_.restore(); });
  world_.cut_off(ErrorCode::denied);
  EXPECT_TRUE(locks_.campaign("boss", {}, [&](const auto&...) { EXPECT_EQ(world_.now(), 1s); }));
}

TEST_F(WorkUnderLock, ACampaignEndsAtAMistakeOrAnException) {
  EXPECT_EQ(locks_.campaign("boss", {.ttl = 1h}, never_leads).error().code, ErrorCode::invalid);
  EXPECT_EQ(locks_.campaign("boss", {}, nullptr).error().code, ErrorCode::invalid);
  const auto fail = [](const auto&...) { throw std::runtime_error("failed"); };
  EXPECT_THROW(static_cast<void>(locks_.campaign("boss", {}, fail)), std::runtime_error);
  EXPECT_FALSE(world_.owner("boss"));
  const auto close = [&](const auto&...) { locks_ = world_.manager(); };
  EXPECT_EQ(locks_.campaign("boss", {}, close).error().code, ErrorCode::closed);
}

TEST_F(WorkUnderLock, WithLockHoldsSeveralLocksAndReleasesThem) {
  const auto count = [&](const MultiLease& lease) {
    for (const std::string& name : lease.names()) EXPECT_TRUE(world_.owner(name));
    return lease.names().size();
  };
  const std::string name = "a";
  EXPECT_EQ(locks_.with_lock({"a", "b"}, {}, count), 2U);
  EXPECT_EQ(locks_.with_lock({name, name + "2", "b"}, {}, count), 3U);
  EXPECT_EQ(locks_.with_lock(std::vector{name, name}, {}, count), 1U);
  EXPECT_EQ(locks_.with_lock("a", {}, [](const auto& only) { return only.name(); }), name);
  EXPECT_FALSE(world_.owner("a") || world_.owner("b"));
}

TEST_F(WorkUnderLock, WithLockSaysWhichLockWasLostAndFreesNoOtherEarly) {
  const auto result = locks_.with_lock({"a", "b"}, {}, [&](const MultiLease& lease) {
    world_.forget("b");
    const auto thief = rival_.acquire("b");
    world_.advance(4s);
    EXPECT_TRUE(lease.why_lost());
    EXPECT_TRUE(world_.owner("a"));
  });
  EXPECT_EQ(result.error().code, ErrorCode::lost);
  EXPECT_EQ(result.error().lock, "b");
  EXPECT_TRUE(mentions(result.error().message(), {"another client"}));
  EXPECT_FALSE(world_.owner("a"));
}

}  // namespace
}  // namespace redlock::test
