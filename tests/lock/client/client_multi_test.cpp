// Calls for several locks in one client: which requests travel in one write, when locks are released, and how
// the common lease ends. tests/lock/core/acquire/multi_acquisition_test.cpp tests which locks a call tries,
// waits for or gives up.
//
// Comments such as L6 after a test name the rule of docs/internals/protocol.md that it checks.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "tests/lock/client/caller.h"

namespace redlock::client::test {
namespace {

struct MultiCaller {
  explicit MultiCaller(FakeHost& host) : host(host) {}
  void acquire(const std::vector<std::string>& names, const AcquireOptions& options = {}) {
    std::vector<LockName> locks;
    for (const std::string& name : names) locks.push_back(*LockName::make(name));
    const auto begun = host.client->acquire(
        {.name = locks.front(), .options = options, .all = locks},
        [this](expected<Granted, Error> result) {
          ++answers;
          if (result) {
            lease = std::move(*result);
          } else {
            error = std::move(result.error());
          }
        },
        {[this](core::Instant end) { extended = end; }, [this](const Error& why) { lost = why; }});
    ASSERT_TRUE(begun);
    call = *begun;
  }

  FakeHost& host;
  CallId call;
  int answers = 0;
  std::optional<Granted> lease;
  std::optional<Error> error, lost;
  std::optional<core::Instant> extended;
};

class ClientMultiTest : public ClientTest {
 protected:
  // Refuses the attempts for `key` on all nodes, and grants those for other locks.
  void refuse(const std::string& key) {
    for (int i = 0; i < 3; ++i)
      for (const Sent& sent : std::vector<Sent>(host.sent))
        if (sent.node == core::node_at(i) && sent.is<core::AcquireRequest>())
          host.answer(sent.node, sent.key == "lock:" + key ? kHeld : kGranted);
    host.finish_iteration();
  }
  int sent_of_kind(auto&& fits) const {
    return static_cast<int>(std::count_if(host.sent.begin(), host.sent.end(), fits));
  }
};

TEST_F(ClientMultiTest, FreeLocksAreTakenInOneWriteAndReleasedInOne) {
  MultiCaller both(host);
  both.acquire({"a", "b"});
  host.one_iteration_end();
  EXPECT_EQ(host.sent.size(), 6U) << "one request for each lock and node";
  all(kGranted);
  EXPECT_EQ(both.answers, 0) << "a alone is not enough";
  all(kGranted);
  ASSERT_TRUE(both.lease);
  EXPECT_EQ(both.lease->tokens().size(), 2U);
  EXPECT_NE(both.lease->tokens()[0], both.lease->tokens()[1]);
  host.sent.clear();
  std::optional<Released> released;
  host.client->release(both.call, [&](Released result, const Reports&) { released = result; });
  host.one_iteration_end();
  EXPECT_EQ(host.sent.size(), 6U);
  all(kGranted);
  EXPECT_FALSE(released);
  all(kHeld);
  EXPECT_EQ(released, Released::already_gone) << "the worst result of both";
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientMultiTest, ACallThatDoesNotWaitKeepsNothingAndSaysWhichLockIsHeld) {
  MultiCaller both(host);
  both.acquire({"a", "b"}, {.wait = 0ms});
  host.finish_iteration();
  refuse("b");
  ASSERT_TRUE(both.error);
  EXPECT_EQ(both.error->code, ErrorCode::contended);
  EXPECT_EQ(both.error->detail, "'b'");
  settle();
  EXPECT_EQ(sent_of_kind([](const Sent& one) { return one.key == "lock:a" && one.hand_over(); }), 3);
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientMultiTest, WhileItWaitsForOneLockTheOthersAreFree) {  // L6
  MultiCaller both(host);
  Caller other(host);
  both.acquire({"a", "b"});
  host.finish_iteration();
  refuse("b");
  host.sent.clear();
  other.acquire("a", {.wait = 0ms});
  host.finish_iteration();
  settle();
  EXPECT_TRUE(other.lease) << "a was given back";
}

TEST_F(ClientMultiTest, IfOneLockIsLostTheLeaseIsLostAndTheOthersStayUntilItIsReleased) {  // S4, S9
  MultiCaller both(host);
  both.acquire({"a", "b"}, {.watchdog = false});
  host.finish_iteration();
  settle();
  ASSERT_TRUE(both.lease);
  host.client->extend(both.call, std::nullopt, [](const expected<core::Instant, Error>&) {});
  host.finish_iteration();
  host.sent.clear();
  all(kHeld);  // other clients have taken `a`
  ASSERT_TRUE(both.lost);
  EXPECT_EQ(both.lost->code, ErrorCode::lost);
  EXPECT_TRUE(both.lost->detail.starts_with("'a'")) << both.lost->detail;
  settle();
  EXPECT_TRUE(host.sent.empty());
  host.client->release(both.call, nullptr);
  host.finish_iteration();
  EXPECT_EQ(sent_of_kind([](const Sent& one) { return one.key == "lock:b" && one.hand_over(); }), 3);
  settle();
  EXPECT_TRUE(host.client->quiet());
}

TEST_F(ClientMultiTest, TheLargestFencingTokenIsStoredForAllLocks) {  // S5, S9
  MultiCaller both(host);
  both.acquire({"a", "b"}, {.fencing = true});
  host.finish_iteration();
  core::Reply reply = kGranted;
  reply.fencing = 70;
  all(reply);
  reply.fencing = 90;
  host.sent.clear();
  all(reply);
  EXPECT_FALSE(both.lease) << "no node has stored 90 for a";
  ASSERT_EQ(host.sent.size(), 3U);
  for (const Sent& sent : host.sent) {
    EXPECT_EQ(sent.key, "lock:a");
    EXPECT_EQ(sent.as<core::RaiseRequest>().fencing, 90);
  }
  all(reply);
  ASSERT_TRUE(both.lease);
  EXPECT_EQ(both.lease->fencing, 90);
  host.sent.clear();
  host.client->extend(both.call, std::nullopt, [](const expected<core::Instant, Error>&) {});
  host.finish_iteration();
  for (const Sent& sent : host.sent) EXPECT_EQ(sent.as<core::ExtendRequest>().fencing, 90) << sent.key;
  settle();
}

// If callers only waited for each lock in order of arrival, two of them could block each other for ever. Each
// would hold one lock and wait for the other's.
TEST_F(ClientMultiTest, CallersOfOneProcessThatNameTheLocksInAnyOrderAreAllServed) {  // L6
  std::vector<MultiCaller> callers(12, MultiCaller(host));
  const std::vector<std::vector<std::string>> orders = {{"a", "b"}, {"b", "c"}, {"c", "a"}, {"c", "b", "a"}};
  for (std::size_t i = 0; i < callers.size(); ++i) callers[i].acquire(orders[i % orders.size()]);
  std::size_t served = 0;
  for (int round = 0; round < 2000 && served < callers.size(); ++round) {
    host.finish_iteration();
    settle();
    host.advance(1ms);
    for (MultiCaller& caller : callers) {
      if (!caller.lease) continue;
      host.client->release(caller.call, {});
      caller.lease.reset();
      ++served;
    }
  }
  EXPECT_EQ(served, callers.size());
}

TEST_F(ClientMultiTest, ClosingAnswersWaitingCallsAndReleasesLeases) {  // L2
  MultiCaller holds(host), waits(host);
  holds.acquire({"a", "b"});
  host.finish_iteration();
  settle();
  waits.acquire({"b", "c"});
  host.finish_iteration();
  settle();
  EXPECT_EQ(waits.answers, 0);
  host.client->close();
  host.finish_iteration();
  settle();
  ASSERT_TRUE(waits.error);
  EXPECT_EQ(waits.error->code, ErrorCode::closed);
  EXPECT_EQ(waits.answers, 1);
  EXPECT_TRUE(host.client->quiet());
}

}  // namespace
}  // namespace redlock::client::test
