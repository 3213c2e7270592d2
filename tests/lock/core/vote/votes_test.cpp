// The answers to one round, which is one request to each node. The tests check how each answer counts, and
// which error a lost round gives, for every combination of answers.
#include "lock/core/vote/votes.h"

#include <gtest/gtest.h>

#include <array>

#include "tests/lock/core/shorthand.h"

namespace redlock::core {
namespace {

using test::kA;
using test::kB;
using test::kC;
using namespace std::chrono_literals;
using test::at;

TEST(Votes, RecordsTheAnswerOfEachNode) {
  struct Row {
    Reply reply;
    bool grant;
    Vote vote;
    Cause cause;
  };
  for (const Row& row :
       {Row{test::granted(), true, Vote::granted, Cause::none},
        Row{test::held(), false, Vote::refused, Cause::held},
        Row{test::missing(), false, Vote::refused, Cause::missing},
        Row{test::missing(), true, Vote::granted, Cause::none},  // a release counts a missing key as a grant
        Row{test::failed(Cause::out_of_memory), false, Vote::refused, Cause::out_of_memory},
        Row{test::failed(Cause::permission), false, Vote::refused, Cause::permission},
        Row{test::timed_out(), false, Vote::unknown, Cause::timed_out},
        Row{test::disconnected(), false, Vote::unknown, Cause::disconnected},
        Row{test::not_connected(), false, Vote::unknown, Cause::not_connected}}) {
    Votes votes(3, Round{1}, at(0us));
    EXPECT_EQ(votes.vote(kB), Vote::pending);
    votes.record(kB, row.reply, row.grant, at(5ms));
    EXPECT_EQ(votes.vote(kB), row.vote);
    EXPECT_EQ(votes.answer(kB).cause, row.cause);
    EXPECT_EQ(votes.answer(kB).elapsed, 5ms);
    EXPECT_EQ(votes.vote(kA), Vote::pending);
  }
}

TEST(Votes, ANodeIsLateIfItIsSlowToAnswerToConnectOrToTakeRequests) {
  Votes votes(5, Round{1}, at(0us));
  int node = 0;
  for (const Cause cause :
       {Cause::timed_out, Cause::connecting, Cause::backlog, Cause::disconnected, Cause::not_connected})
    votes.record(node_at(node++), test::unknown(cause), false, at(1ms));
  EXPECT_EQ(votes.late(), test::nodes({0, 1, 2}));
}

TEST(Votes, ALateReplyReplacesTheTimeout) {
  Votes votes(3, Round{1}, at(0us));
  votes.record(kA, test::timed_out(), false, at(50ms));
  votes.record(kA, test::granted(), true, at(70ms));
  EXPECT_EQ(votes.vote(kA), Vote::granted);
  EXPECT_EQ(votes.answer(kA).cause, Cause::none);
  EXPECT_EQ(votes.answer(kA).elapsed, 70ms);
  EXPECT_EQ(votes.count(Cause::timed_out), 0);
}

TEST(Votes, TimesThatDoNotFitAreCutToTheLargestThatDoes) {
  Votes votes(3, Round{1}, at(0us));
  votes.record(kA, test::granted(), true, at(24h));
  EXPECT_EQ(votes.answer(kA).elapsed, 4294967295us);
  votes.record(kB, test::held(10000h), false, at(1ms));
  EXPECT_EQ(votes.answer(kB).time_left, 2147483647ms);
  EXPECT_EQ(votes.time_left(), 2147483647ms);
}

TEST(Votes, TimeLeftIsTheShortestThatARefusalNamed) {
  Votes votes(3, Round{1}, at(0us));
  EXPECT_EQ(votes.time_left(), kNoTimeLeft);
  votes.record(kA, test::held(), false, at(1ms));
  EXPECT_EQ(votes.time_left(), kNoTimeLeft);
  votes.record(kB, test::held(500ms), false, at(1ms));
  votes.record(kC, test::held(300ms), false, at(1ms));
  EXPECT_EQ(votes.time_left(), 300ms);
}

TEST(VotesDeathTest, AnUnknownIsNeverAGrant) {
  Votes votes(3, Round{1}, at(0us));
  EXPECT_DEATH(votes.record(kA, test::timed_out(), true, at(1ms)), "is_grant");
}

// How many nodes gave each answer.
struct Counts {
  enum { pending, granted, held, authentication, permission, timed_out, disconnected, oom, kinds };
  std::array<int, kinds> of{};
};

Votes votes_of(int n, const Counts& counts) {
  const Reply replies[] = {{},
                           test::granted(),
                           test::held(),
                           test::failed(Cause::authentication),
                           test::failed(Cause::permission),
                           test::timed_out(),
                           test::disconnected(),
                           test::failed(Cause::out_of_memory)};
  Votes votes(n, Round{1}, at(0us));
  int node = 0;
  for (int kind = 0; kind < Counts::kinds; ++kind)
    for (int i = 0; i < counts.of[static_cast<std::size_t>(kind)]; ++i, ++node)
      if (kind != Counts::pending)
        votes.record(node_at(node), replies[kind], kind == Counts::granted, at(1ms));
  return votes;
}

// Returns the error that follows from the order in redlock/error.h. A node without an answer counts as a
// possible grant. If a majority was still possible, the round was too slow, unless the answers show that
// another client has the lock.
ErrorCode expected_reason(int n, const Counts& c) {
  const int q = n / 2 + 1;
  const int grants = c.of[Counts::granted];
  const int open = c.of[Counts::pending];
  const int held = c.of[Counts::held];
  const int denied = c.of[Counts::authentication] + c.of[Counts::permission];
  const int late = c.of[Counts::timed_out];
  if (held > 0 && grants + held >= q) return ErrorCode::contended;
  if (grants + open >= q) return ErrorCode::too_slow;
  if (held > 0 && grants + open + held >= q) return ErrorCode::contended;
  if (denied > 0 && grants + open + held + denied >= q) return ErrorCode::denied;
  if (late > 0 && grants + open + held + denied + late >= q) return ErrorCode::too_slow;
  return ErrorCode::no_quorum;
}

void every_split(int n, int kind, int left, Counts& counts, int& seen) {
  if (kind == Counts::kinds - 1) {
    counts.of[static_cast<std::size_t>(kind)] = left;
    if (counts.of[Counts::granted] > n / 2) return;  // won
    ++seen;
    const Votes votes = votes_of(n, counts);
    EXPECT_EQ(to_string(votes.reason()), to_string(expected_reason(n, counts)))
        << n << " nodes: " << testing::PrintToString(counts.of);
    return;
  }
  for (int i = 0; i <= left; ++i) {
    counts.of[static_cast<std::size_t>(kind)] = i;
    every_split(n, kind + 1, left - i, counts, seen);
  }
}

TEST(VotesReason, FollowsTheOrderOfErrorsForEveryCombination) {
  int seen = 0;
  for (int n = 1; n <= 7; ++n) {
    Counts counts;
    every_split(n, 0, n, counts, seen);
  }
  EXPECT_GT(seen, 2000);
}

TEST(VotesReason, GivesTheseReasonsForTypicalFailures) {
  const auto reason = [](std::initializer_list<Reply> replies) {
    Votes votes(5, Round{1}, at(0us));
    int node = 0;
    for (const Reply& reply : replies)
      votes.record(node_at(node++), reply, reply.kind == ReplyKind::granted, at(1ms));
    return votes.reason();
  };
  const auto g = test::granted();
  const auto h = test::held();
  const auto t = test::timed_out();
  const auto x = test::not_connected();
  const auto oom = test::failed();
  const auto noauth = test::failed(Cause::authentication);
  EXPECT_EQ(reason({h, h, h}), ErrorCode::contended);
  EXPECT_EQ(reason({g, g, h, x, x}), ErrorCode::contended);  // a majority, if not for the other holder
  EXPECT_EQ(reason({g, h, x, x, x}), ErrorCode::no_quorum);  // no majority even without the other holder
  EXPECT_EQ(reason({g, h, t, t, x}), ErrorCode::too_slow);
  EXPECT_EQ(reason({g, h, noauth, t, x}), ErrorCode::denied);
  EXPECT_EQ(reason({g, h, h, noauth, noauth}), ErrorCode::contended);
  EXPECT_EQ(reason({oom, oom, oom, g, g}), ErrorCode::no_quorum);  // full memory is no sign of another holder
  EXPECT_EQ(reason({oom, oom, oom, h, g}), ErrorCode::no_quorum);
}

}  // namespace
}  // namespace redlock::core
