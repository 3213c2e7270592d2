// An adopted lease and its adoption lock (rule S15), on one node that stores their keys.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

class Adoption : public testing::Test {
 protected:
  static constexpr Token kToken{1, 2};
  static constexpr const char* kLease = "lock:x";
  static constexpr const char* kLock = "redlock:adoption:11400714819323198487";

  void begin(Caller& caller, const AcquireOptions& options = {}) {
    caller.acquire({.name = *LockName::make("x"), .options = options, .adopted = {{kToken, {}}}});
    host.finish_iteration();
  }
  void adopt(Caller& caller, const AcquireOptions& options = {}) {
    begin(caller, options);
    run();
  }
  void answer_one() {
    const Sent one = host.sent.at(answered++);
    const Token token = core::token_of(one.request);
    core::Reply reply{core::ReplyKind::failed, Cause::other};
    if (one.key != failing)
      reply = keys.try_emplace(one.key, token).first->second == token ? kGranted : kHeld;
    if (reply == kGranted && one.is<core::RemoveRequest>()) keys.erase(one.key);
    host.answer(core::node_at(0), reply);
    host.finish_iteration();
  }
  void run(core::Millis time = 0ms) {
    for (host.finish_iteration();; time -= 10ms) {
      while (answered < host.sent.size()) answer_one();
      if (time <= 0ms) return;
      host.advance(10ms);
    }
  }

  FakeHost host{1};
  Caller first{host};
  Caller second{host};
  std::map<std::string, Token> keys{{kLease, kToken}};
  std::string failing;  // requests for this key fail
  std::size_t answered = 0;
};

TEST_F(Adoption, ASecondAdopterFailsAndChangesNothing) {
  adopt(first);
  const auto before = keys;
  adopt(second);
  run(250ms);
  EXPECT_EQ(second.error.value().code, ErrorCode::lost);
  run(20s);
  EXPECT_EQ(keys, before);
  EXPECT_EQ(first.losses, 0);
  EXPECT_GE(first.heartbeats, 5);
}

TEST_F(Adoption, TheNextAdopterMayOvertakeTheDetach) {
  adopt(first);
  adopt(second);
  run(240ms);
  bool is_detached = false;
  host.client->detach(first.call, [&](Released, const Reports&) { is_detached = !keys.contains(kLock); });
  run();
  EXPECT_TRUE(is_detached);
  EXPECT_EQ(second.lease.value().token, kToken);
}

TEST_F(Adoption, TheAdoptionLockOutlastsTheLeaseByMaxTtl) {
  adopt(first, {.watchdog = false});
  EXPECT_EQ(host.sent.back().key, kLock);
  EXPECT_EQ(host.sent.back().as<core::ExtendRequest>().ttl, 40302ms);
  first.release();
  run();
  EXPECT_EQ(first.released, Released::released);
  EXPECT_FALSE(keys.contains(kLease));
  EXPECT_TRUE(keys.contains(kLock));
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(Adoption, ClosingReleasesOnlyTheLease) {
  adopt(first);
  adopt(second);
  host.client->close();
  run();
  EXPECT_EQ(second.error.value().code, ErrorCode::closed);
  EXPECT_FALSE(keys.contains(kLease));
  EXPECT_TRUE(keys.contains(kLock));
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(Adoption, TheLeaseEndsWithItsAdoptionLock) {
  adopt(first);
  failing = kLock;
  run(9900ms);
  EXPECT_EQ(first.heartbeats, 0);
  EXPECT_EQ(first.losses, 1);
  EXPECT_FALSE(keys.contains(kLease));
}

TEST_F(Adoption, AnExtensionNeedsBothLocks) {
  adopt(first, {.watchdog = false});
  for (const char* key : {kLock, kLease, ""}) {
    failing = key;
    first.extend(20s);
    first.extend(20s);
    EXPECT_EQ(first.refused.value().code, ErrorCode::overloaded);
    run();
    EXPECT_EQ(first.extended, failing.empty()) << key;
  }
  run(15s);
  EXPECT_EQ(first.losses, 0);
  first.extend();
  first.release();
  run();
  EXPECT_EQ(first.extensions, 4);
  EXPECT_FALSE(first.extended);
}

TEST_F(Adoption, AfterALongPauseTheKeysAreLeftToTheNextAdopter) {
  adopt(first);
  host.stop(25s, 25s);
  host.wake();
  run();
  EXPECT_EQ(first.losses, 1);
  EXPECT_TRUE(keys.contains(kLease));
}

TEST_F(Adoption, ACancelledAdoptionLeavesOnlyTheLease) {
  const auto before = keys;
  for (int replies = 0; replies < 3; ++replies) {
    Caller caller(host);
    begin(caller);
    for (int i = 0; i < replies; ++i) answer_one();
    host.client->cancel(caller.call);
    run();
    EXPECT_EQ(caller.error.value().code, ErrorCode::cancelled);
    EXPECT_EQ(keys, before) << replies;
    EXPECT_TRUE(host.client->quiet());
  }
}

TEST_F(Adoption, AnAdoptionThatEndsTooLateMayBeRetried) {
  begin(first, {.min_validity = 9s});
  answer_one();
  answer_one();
  host.advance(1s);
  run();
  EXPECT_EQ(first.error.value().code, ErrorCode::too_slow);
  EXPECT_TRUE(keys.contains(kLease));
  adopt(second);
  EXPECT_TRUE(second.lease);
}

}  // namespace
}  // namespace redlock::client::test
