// Why a call has run out of time (rule L13).
#include "lock/core/api/timeout_cause.h"

#include <gtest/gtest.h>

namespace redlock::core {
namespace {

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
