// An adopted lease and its adoption lock (rule S15), on one node that stores their keys.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

class Adoption : public testing::Test {
 protected:
  static constexpr Token kToken{1, 2};
  static constexpr const char* kLease = "lock:x";
  static constexpr const char* kLock = "redlock:adoption:11400714819323198487";
  static constexpr Token kOther{9, 9};
  static constexpr core::Reply kDisconnected{core::ReplyKind::unknown, Cause::disconnected};

  static core::LockRequest request(const AcquireOptions& options = {}) {
    return {.name = *LockName::make("x"), .options = options, .adopted = {{kToken, {}}}};
  }
  void begin(Caller& caller, const AcquireOptions& options = {}) {
    caller.acquire(request(options));
    host.finish_iteration();
  }
  void adopt(Caller& caller, const AcquireOptions& options = {}) {
    begin(caller, options);
    run();
  }
  CallId adopt_with(const LeaseEvents& events) {
    const auto call = host.client->acquire(
        request(), [](const auto& lease) { EXPECT_TRUE(lease.value().is_adopted); }, events);
    run();
    return call.value();
  }
  void answer_one() {
    const Sent one = host.sent.at(answered++);
    const Token token = core::token_of(one.request);
    core::Reply reply = failure;
    if (failing.empty() || !one.key.starts_with(failing))
      reply = keys.try_emplace(one.key, token).first->second == token ? kGranted : kHeld;
    if (reply == kGranted && one.is<core::RemoveRequest>()) keys.erase(one.key);
    host.answer(core::node_at(0), reply, failure_text);
    host.finish_iteration();
  }
  void run(core::Millis time = 0ms) {
    for (host.finish_iteration();; time -= 10ms) {
      while (answered < host.sent.size()) answer_one();
      if (time <= 0ms) return;
      host.advance(10ms);
    }
  }
  [[nodiscard]] auto requests_for(const std::string& key) const {
    return std::ranges::count(host.sent, key, &Sent::key);
  }

  FakeHost host{1, 10000, {}, core::kNobody, [](ClientConfig& config) { config.log = nullptr; }};
  Caller first{host};
  Caller second{host};
  std::map<std::string, Token> keys{{kLease, kToken}};
  std::string failing;  // requests for keys with this prefix fail
  std::string failure_text;
  core::Reply failure{core::ReplyKind::failed, Cause::other};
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
  first.release();
  run();
  EXPECT_FALSE(keys.contains(kLease));
}

TEST_F(Adoption, AnEarlyLossOfTheAdoptionLockFreesNothing) {  // S4
  adopt(first);
  keys[kLock] = kOther;
  run(4s);
  EXPECT_EQ(first.losses, 1);
  EXPECT_TRUE(keys.contains(kLease));
  first.release();
  run();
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

TEST_F(Adoption, TheAdoptionLockHasTheTtlAndTheWatchdogOfTheLease) {
  adopt(first, {.ttl = 2s, .watchdog = false});
  EXPECT_EQ(host.sent.front().as<core::AcquireRequest>().ttl, 2s);
  run(1s);
  EXPECT_EQ(requests_for(kLock), 2);
}

TEST_F(Adoption, AFailureNamesItsCauseAndFreesTheAdoptionLock) {
  failing = kLock;
  adopt(first);
  EXPECT_EQ(first.error.value().code, ErrorCode::no_quorum);
  failing.clear();
  keys[kLease] = kOther;
  adopt(second);
  EXPECT_EQ(second.error.value().code, ErrorCode::lost);
  EXPECT_FALSE(keys.contains(kLock));
}

TEST_F(Adoption, IfTheAdoptionLockCannotBeExtendedTheLeaseIsLeftToOthers) {
  begin(first);
  answer_one();
  failing = kLock;
  run();
  EXPECT_EQ(first.error.value().code, ErrorCode::no_quorum);
  failing.clear();
  run(100ms);
  begin(second);
  answer_one();
  keys[kLock] = kOther;
  run();
  EXPECT_EQ(second.error.value().code, ErrorCode::too_slow);
  EXPECT_EQ(requests_for(kLease), 2);
}

TEST_F(Adoption, TheWaitForTheAdoptionLockObeysTheLimitOnWaiters) {
  FakeHost small(1, 0);
  Caller holder(small), next(small);
  for (Caller* caller : {&holder, &next}) {
    caller->acquire(request());
    do small.finish_iteration();
    while (small.answer(core::node_at(0), kGranted));
  }
  EXPECT_EQ(next.error.value().code, ErrorCode::overloaded);
}

TEST_F(Adoption, ACancelledAdoptionStopsWaitingForTheAdoptionLock) {
  keys[kLock] = kOther;
  adopt(first);
  for (int i = 0; i < 2; ++i) host.client->cancel(first.call);
  run();
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(Adoption, ACancelledAdoptionStopsExtendingTheLease) {
  begin(first);
  failing = kLease;
  failure = kDisconnected;
  run();
  host.client->cancel(first.call);
  run(100ms);
  EXPECT_EQ(requests_for(kLease), 1);
}

TEST_F(Adoption, AGrantThatOvertakesTheCancellationIsGivenUp) {
  const auto before = keys;
  for (int replies = 0; replies < 3; ++replies) {
    Caller caller(host);
    begin(caller);
    for (int i = 0; i < replies; ++i) answer_one();
    host.client->cancel(caller.call);
    host.one_iteration_end();
    answer_one();
    run();
    EXPECT_EQ(keys, before) << replies;
    EXPECT_TRUE(host.client->quiet()) << replies;
  }
}

TEST_F(Adoption, ACancellationAfterTheGrantHasNoEffect) {
  adopt(first);
  host.client->cancel(first.call);
  run(4s);
  EXPECT_EQ(first.heartbeats, 1);
}

TEST_F(Adoption, AClientThatClosesStartsNoFurtherStep) {
  begin(second);
  host.client->close();
  answer_one();
  run();
  EXPECT_EQ(second.error.value().code, ErrorCode::closed);
  EXPECT_EQ(requests_for(kLease), 0);
  begin(first);
  EXPECT_EQ(first.refused.value().code, ErrorCode::closed);
}

TEST_F(Adoption, ClosingDuringTheLastRoundLeavesOnlyTheLease) {
  const auto before = keys;
  begin(first);
  answer_one();
  answer_one();
  host.client->close();
  run();
  EXPECT_EQ(first.error.value().code, ErrorCode::closed);
  EXPECT_EQ(keys, before);
}

TEST_F(Adoption, NoExtensionIsReportedBeforeTheGrant) {
  begin(first);
  host.advance(1ms);
  answer_one();
  failing = kLock;
  failure = kDisconnected;
  run(4s);
  EXPECT_EQ(requests_for(kLease), 2);
  EXPECT_EQ(first.answers + first.heartbeats, 0);
}

TEST_F(Adoption, OnlyOneExtensionRunsAtATimeAndReturnsTheEarlierEnd) {
  adopt(first, {.max_hold = 15s});
  std::optional<core::Instant> end;
  ASSERT_TRUE(host.client->extend(first.call, 20s, [&](const auto& result) { end = result.value(); }));
  host.finish_iteration();
  answer_one();
  first.extend();
  run();
  EXPECT_EQ(requests_for(kLease), 2);
  EXPECT_EQ(end, host.time + 15s);
  host.client->close();
  first.extend();
  EXPECT_EQ(first.refused.value().code, ErrorCode::closed);
}

TEST_F(Adoption, TheObserverHearsOfTheLeaseAloneAndOtherEventsAreOptional) {
  std::string extended;
  adopt_with({nullptr, nullptr, [&](const WatchdogExtension& one) { extended += one.key; }});
  run(4s);
  EXPECT_EQ(extended, kLease);
  keys[kLock] = kOther;
  run(4s);
  EXPECT_TRUE(host.client->quiet());
}

// A holder on another thread, whose detach() reaches the client late. The parameter is the key that is lost.
class LateAdoptedDetach : public Adoption, public testing::WithParamInterface<const char*> {
 protected:
  std::shared_ptr<KeyFate> fate = std::make_shared<KeyFate>();
  int losses = 0;
  CallId lease = adopt_with({nullptr, [this](const Error&) { ++losses; }, nullptr, fate});
};
INSTANTIATE_TEST_SUITE_P(Each, LateAdoptedDetach,
                         testing::Values("lock:x", "redlock:adoption:11400714819323198487"),
                         [](const auto& info) { return info.index == 0 ? "Lease" : "AdoptionLock"; });

TEST_P(LateAdoptedDetach, ALaterLossRemovesNeitherKey) {
  EXPECT_GT(fate->detach(1s), 0ms);
  failing = GetParam();
  run(14s);
  failing.clear();
  host.client->detach(lease);
  run(3s);
  EXPECT_EQ(losses, 0);
  EXPECT_EQ(keys.size(), 2U);
}

TEST_P(LateAdoptedDetach, AnEarlierLossLeavesNoValidity) {
  keys[GetParam()] = kOther;
  run(4s);
  EXPECT_EQ(losses, 1);
  EXPECT_EQ(fate->detach(1s), 0ms);
}

TEST_F(Adoption, OnlyAMissingKeyPermissionIsBlamedOnTheAdoptionLock) {
  failing = kLock;
  for (const auto& [cause, text] : {std::pair(Cause::permission, "NOPERM to run the 'set' command"),
                                    std::pair(Cause::authentication, "cannot read the key file"),
                                    std::pair(Cause::permission, "NOPERM to access a key")}) {
    failure.cause = cause;
    failure_text = text;
    adopt(first);
    EXPECT_EQ(first.error.value().code, ErrorCode::denied);
    EXPECT_EQ(first.error->detail.ends_with("add ~redlock:adoption:* to the user's permissions"),
              failure_text.ends_with("a key"));
  }
  EXPECT_TRUE(keys.contains(kLease));
}

TEST_F(Adoption, AMinorityThatDeniesAccessIsNoWayAroundTheAdopter) {
  FakeHost three(3);
  Caller next(three);
  next.acquire(request());
  three.finish_iteration();
  three.answer(core::node_at(0), {core::ReplyKind::failed, Cause::permission}, "NOPERM to access a key");
  for (const int node : {1, 2}) three.answer(core::node_at(node), kHeld);
  three.finish_iteration();
  EXPECT_TRUE(three.sent.back().is<core::AcquireRequest>());
  EXPECT_EQ(three.sent.back().key, kLock);
}

}  // namespace
}  // namespace redlock::client::test
