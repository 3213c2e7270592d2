// Why a call has run out of time (rule L13).
#include "lock/core/api/timeout_cause.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace redlock::core {
namespace {

TEST(TimeoutCause, FollowsFromTheEvidence) {
  using enum ErrorCode;
  const std::vector<std::pair<TimeoutEvidence, ErrorCode>> table{
      {{}, too_slow},
      {{.seen = contended}, too_slow},
      {{.seen = contended, .is_stall = true}, too_slow},
      {{.seen = contended, .is_confirmed = true}, contended},
      {{.seen = contended, .has_recent_holder = true}, contended},
      {{.seen = too_slow, .is_stall = true, .is_confirmed = true}, too_slow},
      {{.seen = too_slow, .is_stall = true, .has_recent_holder = true}, contended},
      {{.seen = no_quorum, .is_stall = true}, no_quorum},
      {{.seen = no_quorum, .is_stall = true, .has_recent_holder = true}, contended},
      {{.seen = settling, .has_recent_holder = true}, settling}};
  for (int row = 0; const auto& [evidence, cause] : table) {
    EXPECT_EQ(timeout_cause(evidence), cause) << "row " << row;
    ++row;
  }
}

TEST(TimeoutCause, AHolderIsRecentForHalfTheWaitButAtMostASecond) {
  EXPECT_EQ(holder_memory(Millis{500}), Millis{250});
  EXPECT_EQ(holder_memory(Millis{5000}), Millis{1000});
}

TEST(TimeoutCause, AFinalRequestIsCutShortUnlessAMajorityIsOutOfReach) {
  const auto error = [](ErrorCode code, std::size_t nodes, std::size_t late) {
    Error why{code, {}, {}, {}};
    why.nodes.resize(nodes);
    for (std::size_t i = 0; i < nodes; ++i) why.nodes[i].vote = i < late ? Vote::unknown : Vote::pending;
    return why;
  };
  EXPECT_TRUE(is_cut_short(error(ErrorCode::too_slow, 0, 0)));
  EXPECT_TRUE(is_cut_short(error(ErrorCode::too_slow, 5, 2)));
  EXPECT_FALSE(is_cut_short(error(ErrorCode::too_slow, 5, 3)));
  EXPECT_FALSE(is_cut_short(error(ErrorCode::too_slow, 4, 2)));
  EXPECT_FALSE(is_cut_short(error(ErrorCode::settling, 5, 0)));
  EXPECT_FALSE(is_cut_short(error(ErrorCode::contended, 5, 3)));
}

}  // namespace
}  // namespace redlock::core
