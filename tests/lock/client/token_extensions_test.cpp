// When a client that knows only a lock's token restores the keys that nodes have lost.
#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "tests/lock/client/guarded_client.h"

namespace redlock::client::test {
namespace {

class TokenExtension : public ClientGuardTest {
 protected:
  static constexpr Token kToken{7, 7};
  static constexpr core::Reply kNoKey{core::ReplyKind::missing, Cause::missing};

  static TokenExtendCallback ignore() {
    return [](const auto&...) {};
  }
  void extend(TokenExtendCallback done = ignore()) {
    host.client->extend_by_token(*LockName::make("x"), kToken, 10s, std::move(done));
    host.finish_iteration();
  }
  void adopt() {
    core::LockRequest request{*LockName::make("x"), {.watchdog = false}};
    request.adopted = {kToken, std::nullopt};
    ASSERT_TRUE(host.client->acquire(request, [](const expected<Granted, Error>&) {}, {}));
    host.finish_iteration();
  }
  void confirm(const core::Reply& vote = kGranted) {
    for (const int node : {0, 1}) answer(node, vote, reading(node));
  }
  core::Reading settling(int node) {
    core::Reading check = reading(node);
    check.settling = true;
    return check;
  }
  [[nodiscard]] std::vector<Sent> restoring() const {
    std::vector<Sent> found;
    for (const Sent& one : host.sent)
      if (one.key == "lock:x" && one.is<core::ExtendRequest>() && one.as<core::ExtendRequest>().heal)
        found.push_back(one);
    return found;
  }
};

TEST_F(TokenExtension, ASettlingNodeGetsItsKeyOnceAMajorityHasConfirmedTheLease) {
  extend();
  answer(2, kNoKey, settling(2));
  answer(0, kGranted, reading(0));
  EXPECT_TRUE(restoring().empty());
  answer(1, kGranted, reading(1));
  const auto sent = restoring();
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].node, core::node_at(2));
  EXPECT_EQ(sent[0].key, "lock:x");
  const core::ExtendRequest without_trimming{.token = kToken, .ttl = 10s, .heal = true, .max_ttl = 30s};
  EXPECT_EQ(sent[0].as<core::ExtendRequest>(), without_trimming);
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(TokenExtension, TheShareThatHasTheMajorityIsRestored) {  // S10
  extend();
  confirm({.kind = core::ReplyKind::granted, .share = core::Share{3}});
  answer(2, kNoKey, reading(2));
  ASSERT_EQ(restoring().size(), 1U);
  EXPECT_EQ(restoring()[0].as<core::ExtendRequest>().share, core::Share{3});
}

TEST_F(TokenExtension, AKeyOnASettlingNodeConfirmsNothing) {  // S3, S12
  extend();
  answer(0, kGranted, reading(0));
  answer(1, kGranted, settling(1));
  answer(2, kNoKey, reading(2));
  EXPECT_TRUE(restoring().empty());
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(TokenExtension, NothingIsRestoredOnceTheConfirmationHasExpired) {  // S3
  extend();
  confirm();
  host.stop(9898ms, 9898ms);
  answer(2, kNoKey, reading(2));
  EXPECT_TRUE(restoring().empty());
}

TEST_F(TokenExtension, ASilentNodeIsAwaitedOnlyWhileTheLeaseLasts) {
  extend();
  confirm();
  EXPECT_FALSE(host.client->quiet());
  host.advance(9898ms);
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(TokenExtension, NothingIsRestoredAfterARelease) {  // L3
  extend();
  confirm();
  host.client->release_by_token(*LockName::make("x"), kToken, nullptr);
  host.finish_iteration();
  answer(2, kNoKey, reading(2));
  EXPECT_TRUE(restoring().empty());
}

TEST_F(TokenExtension, ADetachedLeaseIsRestoredOnlyOnANodeThatDoesNotVote) {  // L3
  for (const bool settles : {false, true}) {
    extend(nullptr);
    confirm();
    answer(2, kNoKey, settles ? settling(2) : reading(2));
    EXPECT_EQ(restoring().size(), settles ? 1U : 0U);
  }
}

TEST_F(TokenExtension, TheKeysOfAnAdoptedLeaseAreLeftToItsHolder) {  // L3
  extend();
  confirm();
  adopt();
  answer(2, kNoKey, reading(2));
  EXPECT_TRUE(restoring().empty());
}

TEST_F(TokenExtension, AnAdoptionRestoresKeysOnceEvenWithoutAWatchdog) {
  adopt();
  for (const int node : {0, 1, 2}) answer(node, kGranted, reading(node));  // the adoption lock
  host.finish_iteration();
  confirm();
  confirm();
  answer(2, kNoKey, settling(2));
  host.advance(0ms);
  EXPECT_EQ(restoring().size(), 3U);
  confirm();
  host.advance(5s);
  EXPECT_EQ(restoring().size(), 3U);
}

TEST_F(TokenExtension, TheReleaseOfAnotherTokenStopsNoRestoration) {
  extend();
  confirm();
  host.client->release_by_token(*LockName::make("y"), {8, 8}, nullptr);
  host.finish_iteration();
  answer(2, kNoKey, reading(2));
  EXPECT_EQ(restoring().size(), 1U);
}

TEST_F(TokenExtension, AKeyIsRestoredOnlyOnce) {
  FakeHost five(5);
  five.client->extend_by_token(*LockName::make("x"), kToken, 10s, ignore());
  five.finish_iteration();
  for (int i = 0; i < 5; ++i) five.answer(core::node_at(i), i == 0 ? kNoKey : kGranted);
  EXPECT_EQ(five.sent.size(), 6U);
}

}  // namespace
}  // namespace redlock::client::test
