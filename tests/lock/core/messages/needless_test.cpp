// Which unsent requests a client may drop when it ends.
#include "lock/core/messages/needless.h"

#include <gtest/gtest.h>

#include <vector>

namespace redlock::core {
namespace {

bool needless(const std::vector<Request>& requests) {
  std::vector<const Request*> pointers;
  for (const Request& request : requests) pointers.push_back(&request);
  return is_needless(pointers);
}

const AcquireRequest kAcquire{.token = {1, 1}};
const EnterRequest kEnter{.token = {1, 1}};
const RemoveRequest kRemove{.token = {1, 1}};

TEST(Needless, ARequestAndItsRemovalCancelOut) {
  EXPECT_TRUE(needless({}));
  EXPECT_TRUE(needless({kAcquire, kRemove}));
  EXPECT_TRUE(needless({kAcquire, kEnter, kRemove}));
}

TEST(Needless, ARemovalOfAnOlderKeyIsNeeded) {
  EXPECT_FALSE(needless({kRemove}));
  EXPECT_FALSE(needless({kAcquire, kRemove, RemoveRequest{.token = {1, 2}}}));
}

TEST(Needless, ARequestWithoutARemovalAfterItIsNeeded) {
  EXPECT_FALSE(needless({kAcquire}));
  EXPECT_FALSE(needless({kAcquire, kRemove, kAcquire}));
  EXPECT_FALSE(needless({ExtendRequest{.token = {1, 1}}, kRemove})) << "the node may have this key";
}

TEST(Needless, EachKindOfRequestIsCancelledOnlyByItsOwnToken) {
  EXPECT_TRUE(needless({kEnter, kRemove}));
  EXPECT_TRUE(needless({JoinRequest{.token = {1, 1}}, kRemove}));
  EXPECT_FALSE(needless({AcquireRequest{.token = {1, 2}}, kAcquire, kRemove}));
}

}  // namespace
}  // namespace redlock::core
