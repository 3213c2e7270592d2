// Why a call has run out of time (rule L13).
#include "lock/client/calls/wait_cause.h"

#include <gtest/gtest.h>

#include <vector>

namespace redlock::client {
namespace {

using namespace std::chrono_literals;
using core::Sharing;

constexpr core::Instant kFirstRound{};

TEST(WaitCause, IsContendedAfterARecentHolderAndNoLaterFault) {
  using enum core::Finding::Kind;
  using enum ErrorCode;
  struct Row {
    std::vector<core::Finding> findings;
    ErrorCode soon;   // just after them
    ErrorCode later;  // after half of the call's wait
  };
  const std::vector<Row> table{{{}, too_slow, too_slow},
                               {{{holder}}, contended, contended},
                               {{{holder}, {nothing}}, contended, too_slow},
                               {{{holder}, {free}}, contended, contended},
                               {{{holder}, {free}, {nothing}}, contended, too_slow},
                               {{{holder}, {silent, no_quorum}}, contended, no_quorum},
                               {{{holder}, {fault, settling}}, settling, settling},
                               {{{holder}, {fault, settling}, {nothing}}, settling, settling},
                               {{{fault, settling}, {holder}, {nothing}}, contended, too_slow},
                               {{{fault, settling}, {free}}, too_slow, too_slow}};
  for (int number = 0; const Row& row : table) {
    WaitCause cause;
    for (const core::Finding finding : row.findings) cause.observe(finding, kFirstRound);
    EXPECT_EQ(cause.cause(Sharing::exclusive, 500ms, kFirstRound + 249ms), row.soon) << "row " << number;
    EXPECT_EQ(cause.cause(Sharing::exclusive, 500ms, kFirstRound + 251ms), row.later) << "row " << number;
    ++number;
  }
}

TEST(WaitCause, AHolderIsRecentForAtMostASecondAfterItsEnd) {
  WaitCause cause;
  cause.observe({WaitCause::Kind::holder}, kFirstRound);
  cause.observe({}, kFirstRound + 10s);
  EXPECT_EQ(cause.cause(Sharing::exclusive, 1min, kFirstRound + 10999ms), ErrorCode::contended);
  EXPECT_EQ(cause.cause(Sharing::exclusive, 1min, kFirstRound + 11001ms), ErrorCode::too_slow);
}

TEST(WaitCause, AShareIsNoHolderForItsOwnKind) {
  WaitCause cause;
  cause.on_share(Sharing::readers, kFirstRound);
  EXPECT_EQ(cause.cause(Sharing::exclusive, 1s, kFirstRound), ErrorCode::contended);
  EXPECT_EQ(cause.cause(Sharing::readers, 1s, kFirstRound), ErrorCode::too_slow);
}

}  // namespace
}  // namespace redlock::client
