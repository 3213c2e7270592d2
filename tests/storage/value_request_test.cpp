// A ValueRequest passes through the lock's client as an opaque GuestRequest.
#include "storage/core/value_request.h"

#include <gtest/gtest.h>

namespace redlock::core {
namespace {

TEST(ValueRequest, KeepsEveryFieldAsAGuestRequest) {
  const ValueTexts texts;
  const ValueRequest request{.token = {1, 2},
                             .step = ValueRequest::Step::write,
                             .hand_over = HandOver::nobody,
                             .shortens = true,
                             .sets_key = true,
                             .unconfirmed = true,
                             .tombstone = true,
                             .version = {{3, 4, 5}, 6},
                             .ttl = Millis{9},
                             .rest = Millis{10},
                             .sets_until = Millis{11},
                             .proposal = 12,
                             .max_ttl = Millis{13},
                             .texts = &texts};
  EXPECT_EQ(value_request(request), request);
  EXPECT_EQ(token_of(request), request.token);
  EXPECT_FALSE(value_request(LookRequest{}));
}

TEST(ValueRequest, TellsTheClientThatItIsAVoteAndWhetherItIsACleanup) {
  using Step = ValueRequest::Step;
  for (const Step step :
       {Step::read, Step::promise, Step::write, Step::release, Step::mark_counter, Step::lengthen}) {
    const Request request = ValueRequest{.step = step};
    EXPECT_TRUE(is_vote(request));
    EXPECT_EQ(is_cleanup(request), step == Step::release);
  }
}

}  // namespace
}  // namespace redlock::core
