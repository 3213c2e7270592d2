// What `extend` and `release` wait for and report. The nodes pose as databases, whose links can be replaced.
#include <gtest/gtest.h>

#include "tests/admin/break/break_driver.h"

namespace redlock::admin {
namespace {

class TokenCommands : public BreakDriver {
 protected:
  TokenCommands() { reset(); }
  void reset() {
    deploy(3, "postgresql");
    options.guard.enabled = false;
    nodes[1].delay = 100ms;
    nodes[2].delay = 1s;
  }
  static void reply_with(core::ReplyKind kind) {
    for (NodeInMemory& node : nodes) node.reply = kind;
  }

  const LockName name = *LockName::make("a");
  const Token token{1, 2};
};

TEST_F(TokenCommands, AnExtensionCountsFromItsRequestAndAwaitsSlowNodesBriefly) {
  EXPECT_EQ(extend(options, name, token, 10s).value().validity, 9798ms);
  EXPECT_EQ(nodes[0].asked_at, 0ms);
  EXPECT_GE(now(), 300ms);
}

TEST_F(TokenCommands, AnExtensionWithACredentialsProviderWaitsForTheLogins) {
  options.credentials = [](auto&&...) { return Credentials{}; };
  EXPECT_TRUE(extend(options, name, token, 10s));
  EXPECT_EQ(nodes[0].asked_at, 100ms);
}

TEST_F(TokenCommands, AReleaseWaitsUntilAMajorityHasLoggedInOrAllHaveFailed) {
  EXPECT_EQ(release(options, name, token).value().result, Released::released);
  EXPECT_EQ(nodes[0].asked_at, 100ms);
  EXPECT_GE(now(), 400ms);
  reset();
  nodes[0].hangs = nodes[1].hangs = true;
  nodes[1].delay = 400ms;
  EXPECT_TRUE(release(options, name, token));
  EXPECT_EQ(nodes[0].asked_at, 1s);
}

TEST_F(TokenCommands, ErrorsSayWhatTheNodesAnswered) {
  nodes[1].delay = 400ms;
  reply_with(core::ReplyKind::held);
  const auto extended = extend(options, name, token, 10s);
  ASSERT_FALSE(extended);
  EXPECT_EQ(extended.error().code, ErrorCode::lost);
  EXPECT_EQ(extended.error().nodes.size(), 3U);
  reset();
  reply_with(core::ReplyKind::failed);
  EXPECT_FALSE(release(options, name, token));
}

TEST_F(TokenCommands, InvalidArgumentsAreRejected) {
  EXPECT_FALSE(extend(options, name, token, 1h));
  options.nodes = {"nothing://"};
  EXPECT_FALSE(extend(options, name, token, 10s));
  EXPECT_FALSE(release(options, name, token));
}

}  // namespace
}  // namespace redlock::admin
