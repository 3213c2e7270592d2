// Extensions and releases by a caller that knows only the token of a lock.
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"

namespace redlock::client::test {
namespace {

using core::RemoveRequest;

class CallsByToken : public AnsweringNodes {
 protected:
  using Result = std::optional<expected<core::Instant, Error>>;

  static constexpr core::Millis kTtl = 10s;
  static constexpr core::Millis kValidity = kTtl - kTtl / 100 - 2ms;  // less the allowance for clock drift

  void extend_by_token(Result* result) {
    const TokenExtendCallback done = [result](const auto& end, const auto& /*nodes*/) { *result = end; };
    nodes->client->extend_by_token(*LockName::make("x"), kForeignToken, kTtl,
                                   result != nullptr ? done : nullptr);
    nodes->finish_iteration();
  }
};

TEST_F(CallsByToken, AnExtensionByTokenReturnsTheNewEndOrTheCause) {
  Result result;
  extend_by_token(&result);
  serve();
  EXPECT_EQ(millis_until(result.value().value()), kValidity.count());
  EXPECT_TRUE(is_idle());
  extend_by_token(&result);
  nodes->advance(kValidity);
  ASSERT_FALSE(result.value());
  EXPECT_EQ(result->error().code, ErrorCode::too_slow);
}

TEST_F(CallsByToken, AnExtensionByTokenIsRepeatedOnlyForACaller) {
  for (const bool has_caller : {true, false}) {
    make({});
    Result result;
    extend_by_token(has_caller ? &result : nullptr);
    each({core::ReplyKind::unknown, Cause::disconnected});
    nodes->advance(5ms);  // longer than the pause before a retry (FakeHost::jitter)
    EXPECT_EQ(requests_for('x'), has_caller ? "extend extend" : "extend");
  }
}

TEST_F(CallsByToken, AReleaseByTokenInheritsNothingFromAnEarlierRelease) {
  nodes->client->release(get("x").call, nullptr, false, TokenIs::revealed, ReleaseWait::node_timeout);
  text = "slow";
  serve();
  std::vector<NodeReport> reports;
  nodes->client->release_by_token(*LockName::make("x"), kForeignToken,
                                  [&](Released result, const Reports& all) {
                                    EXPECT_EQ(result, Released::released);
                                    reports = all;
                                  });
  nodes->finish_iteration();
  EXPECT_EQ(latest<RemoveRequest>('x').waiter, core::kNobody);
  hang();
  each(kGranted);
  EXPECT_EQ(reports.at(0).text, "");
}

TEST_F(CallsByToken, AnAdoptionStoresANoteAndAReleaseByTokenDeletesIt) {
  make([](ClientConfig& config) { config.holder = "me"; });
  call({.name = *LockName::make("x"), .adopted = {{kForeignToken, {}}}});
  serve();
  constexpr std::size_t kOnePerNode = 3;
  EXPECT_EQ(nodes->notes.size(), kOnePerNode);
  nodes->client->release_by_token(*LockName::make("x"), kForeignToken, nullptr);
  serve();
  EXPECT_EQ(nodes->notes.at(kOnePerNode).ttl, 0ms);
}

}  // namespace
}  // namespace redlock::client::test
