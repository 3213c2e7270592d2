// A holder that has detached its lease hears of no loss any more. So the client must leave the keys on the
// nodes, even if the lease ends before the client has executed the call (rule S1 of
// docs/internals/protocol.md).
#include <gtest/gtest.h>

#include <memory>
#include <tuple>
#include <vector>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

TEST_F(ClientTest, ALossRightAfterDetachRemovesNoKeys) {
  Caller a(host);
  hold(a);
  a.extend();
  host.finish_iteration();
  const auto before = host.sent.size();
  host.client->detach(a.call);
  all(kHeld);
  EXPECT_EQ(host.sent.size(), before);
  EXPECT_EQ(a.losses, 0);
  EXPECT_TRUE(host.client->quiet());
}

// A holder on another thread, whose call reaches the client late. Parameters: several locks, and with a log.
class LateDetachTest : public testing::TestWithParam<std::tuple<bool, bool>> {
 protected:
  void SetUp() override {
    const LeaseEvents events{.extended = {}, .lost = [this](const Error&) { ++losses; }, .keys = keys};
    const auto done = [this](const auto& granted) { call = granted->call; };
    const std::vector names{*LockName::make("a"), *LockName::make("b")};
    core::LockRequest request{names[0]};
    if (std::get<0>(GetParam())) request.all = names;
    ASSERT_TRUE(host.client->acquire(request, done, events));
    answer(kGranted);
    ASSERT_NE(call, CallId{});
    ASSERT_TRUE(host.client->extend(call, {}, [](const auto&) {}));
    host.finish_iteration();
    sent = host.sent.size();
  }
  void answer(const core::Reply& reply) {
    for (bool more = true; more;) {
      host.finish_iteration();
      more = false;
      for (int i = 0; i < 3; ++i) more = host.answer(core::node_at(i), reply) || more;
    }
  }

  std::shared_ptr<KeyFate> keys = std::make_shared<KeyFate>();
  int losses = 0;
  FakeHost host{3, 10, {}, core::kNobody, [](ClientConfig& config) {
                  if (std::get<1>(GetParam())) config.log = [](LogLevel, std::string_view) {};
                }};
  CallId call;
  std::size_t sent = 0;
};
INSTANTIATE_TEST_SUITE_P(Each, LateDetachTest, testing::Combine(testing::Bool(), testing::Bool()));

TEST_P(LateDetachTest, ALaterLossRemovesNoKeys) {
  EXPECT_GT(keys->detach(1s), 0ms);
  answer(kHeld);
  host.client->detach(call);
  host.finish_iteration();
  EXPECT_EQ(host.sent.size(), sent);
  EXPECT_EQ(losses, 0);
  EXPECT_TRUE(host.client->quiet());
}

TEST_P(LateDetachTest, TheEndOfTheClientRemovesNoKeys) {
  EXPECT_GT(keys->detach(1s), 0ms);
  host.client->close();
  host.finish_iteration();
  EXPECT_EQ(host.sent.size(), sent);
  EXPECT_TRUE(host.client->quiet());
}

TEST_P(LateDetachTest, AnEarlierLossLeavesNoValidity) {
  answer(kHeld);
  EXPECT_EQ(losses, 1);
  EXPECT_EQ(keys->detach(1s), 0ms);
  host.client->detach(call);
  host.client->close();
  host.finish_iteration();
  EXPECT_EQ(host.sent.size(), sent) << "another process may adopt the keys that are left";
}

TEST(DetachedKeys, ALeaseWithoutValidityKeepsNone) {
  KeyFate keys;
  EXPECT_EQ(keys.detach(0ms), 0ms);
  EXPECT_TRUE(keys.begin_removal());
}

}  // namespace
}  // namespace redlock::client::test
