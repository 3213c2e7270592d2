// The classes behind a Client, without it. So a test can ask them directly, and can let several things happen
// before any callback runs.
#include <gtest/gtest.h>

#include "tests/lock/client/calls/answering_nodes.h"
#include "tests/lock/core/judged.h"

namespace redlock::client::test {
namespace {

class ClientParts : public testing::Test {
 protected:
  struct Calls {
    Context& context;
    Releases releases{context};
    HolderNotes notes{context};
    Sessions sessions{context, releases, notes, admission};
    Admission admission{context, sessions};
    MultiCalls multi{context, sessions, admission};
  };

  static ClientConfig one_node() {
    ClientConfig config;
    config.node_labels = {"node"};
    config.waiter = core::Waiter{77};
    return config;
  }
  // Runs `fn` as an event, and ends the loop iteration.
  void event(const std::function<void()>& fn) {
    host.event([&](Client& /*unused*/) {
      fn();
      context.scheduler.finish_event();
      context.scheduler.begin_calls();
      calls.admission.review_queues();
      context.scheduler.finish_event();
    });
  }
  // Returns the first request.
  Sent acquire(const core::LockRequest& request = {*LockName::make("x")}) {
    const auto done = [this](const expected<Granted, Error>& result) { lease = result.value().call; };
    const LeaseEvents events{[this](core::Instant) { ++extensions; },
                             [this](const Error& why) { loss = why; }};
    event([&] {
      EXPECT_TRUE(request.all.empty() ? calls.admission.acquire(request, done, events, {.order = 1})
                                      : calls.multi.acquire(request, done, events, 1));
    });
    return host.sent.at(0);
  }
  void reply(const Sent& one, const core::Reply& vote) {
    sessions.on_reply(one.node, one.tag, core::test::judged(vote), "");
  }
  void answer(const core::Reply& vote) {
    event([&, one = host.sent.back()] { reply(one, vote); });
  }
  // Lets the watchdog send an extension.
  Sent watchdog() {
    host.stop(4s, 4s);
    event([&] { sessions.on_timer(lease.value().slot, host.time); });
    return host.sent.back();
  }
  bool awaits_hand_over(const Sent& one) {
    return sessions.awaiting("x", core::token_of(one.request)) != nullptr;
  }

  FakeHost host{1};
  Context context{host, one_node()};
  Calls calls{context};
  Sessions& sessions = calls.sessions;
  std::optional<CallId> lease;
  std::optional<Error> loss;
  int extensions = 0;
};

TEST_F(ClientParts, OutdatedIdsFindNothing) {
  event([&] {
    sessions.forget({});
    calls.releases.on_reply(core::node_at(0), {}, kGranted, "");
    calls.releases.on_reply_to_origin(core::node_at(0), {}, kNotConnected);
  });
  EXPECT_FALSE(sessions.awaiting("x", {}));
  EXPECT_FALSE(sessions.awaits({}));
  EXPECT_FALSE(calls.admission.earlier_waits({}));
  EXPECT_FALSE(TokenExtensions(context).awaits({}));
}

TEST_F(ClientParts, OnlyTheLatestRoundAwaitsVotesAndOnlyAnExtensionHasAnEnd) {
  const Sent attempt = acquire();
  EXPECT_TRUE(sessions.awaits(attempt.tag));
  EXPECT_FALSE(sessions.holds(attempt.tag));
  answer(kGranted);
  const Sent extension = watchdog();
  EXPECT_FALSE(sessions.awaits(attempt.tag));
  EXPECT_FALSE(sessions.end_of_extension(attempt.tag));
  EXPECT_EQ(sessions.end_of_extension(extension.tag), host.time + 9898ms);
}

TEST_F(ClientParts, AFailedAttemptAwaitsNoVotes) {
  const Sent attempt = acquire();
  answer(kNotConnected);
  EXPECT_FALSE(sessions.awaits(attempt.tag));
}

TEST_F(ClientParts, OnlyTheCurrentTokenInTheQueuesAwaitsAHandOver) {
  context.subscriptions.set(core::node_at(0), true);
  EXPECT_FALSE(awaits_hand_over(acquire()));
  answer(kHeld);
  const Sent before = host.sent.back();
  event([&] { sessions.invalidate(); });
  const Sent after = host.sent.back();
  EXPECT_FALSE(awaits_hand_over(before));
  EXPECT_TRUE(awaits_hand_over(after));
  answer(kGranted);
  event([&] { sessions.release(lease.value(), nullptr, true); });
  EXPECT_FALSE(awaits_hand_over(after));
}

TEST_F(ClientParts, TheClockIsTheCauseIfItEndsALease) {
  acquire();
  answer(kGranted);
  event([&] { sessions.invalidate(); });
  EXPECT_EQ(loss.value().nodes.at(0).cause, Cause::own_clock);
}

TEST_F(ClientParts, TheClockIsNoCauseForALeaseThatBeganLater) {
  acquire();
  event([&] { sessions.invalidate(); });
  answer(kGranted);
  watchdog();
  answer(kHeld);
  EXPECT_EQ(loss.value().nodes.at(0).cause, Cause::held);
}

TEST_F(ClientParts, ALeaseThatHasJustEndedReportsNoExtension) {
  acquire();
  answer(kGranted);
  event([&, extension = watchdog()] {
    reply(extension, kGranted);
    sessions.forget(lease.value());
  });
  EXPECT_EQ(extensions, 0);
}

TEST_F(ClientParts, NoCommonLeaseBeginsIfALockIsLostAsTheLastIsGranted) {  // S9
  const std::vector names{*LockName::make("a"), *LockName::make("b")};
  const Sent first = acquire({.name = names[0], .options = {.fencing = true}, .all = names});
  const Sent last = host.sent.back();
  event([&] { reply(first, {.kind = core::ReplyKind::granted, .fencing = 1}); });
  event([&] {
    reply(last, {.kind = core::ReplyKind::granted, .fencing = 2});
    sessions.on_lost(first.node, "a", core::token_of(first.request), "");
  });
  EXPECT_FALSE(lease);
}

TEST_F(ClientParts, ACallForSeveralLocksWaitsOnIfItsFirstIsLostAsItIsGranted) {
  const std::vector names{*LockName::make("a"), *LockName::make("b")};
  event([&, first = acquire({.name = names[0], .all = names})] { reply(first, kHeld); });
  event([&, entry = host.sent.back()] {
    reply(entry, kGranted);
    sessions.invalidate();
  });
  EXPECT_FALSE(lease);
  EXPECT_EQ(host.sent.back().key, "a");
}

TEST_F(ClientParts, NoRequestStartsOrChangesItsCallOnceTheSessionsAreClosed) {
  const auto start = [this](const char* name) {
    return calls.admission.acquire({*LockName::make(name)}, [](const auto& /*result*/) {}, {}, {}).value();
  };
  const CallId first = start("x");
  event([&] { start("x"); });
  event([&] {
    start("y");
    calls.admission.cancel(first);
    sessions.close();
  });
  EXPECT_TRUE(host.sent.back().is<core::RemoveRequest>());
}

// The node is down. The token has sent an attempt in round 3, a raise in round 4 and an extension in round 5.
TEST_F(ClientParts, ARemovalEndsEarlyOnlyIfAllRequestsOfItsTokenWereNeverSent) {  // L3
  const auto tag = [](std::uint32_t round, std::uint32_t slot = 1, std::uint32_t generation = 7) {
    return RequestTag{slot, generation, core::Round{round}};
  };
  const auto ends_after = [&](RequestTag first, RequestTag second, const core::Reply& last = kNotConnected) {
    const core::Node node = core::node_at(0);
    Context own{host, one_node()};
    Releases releases(own);
    core::Action clean{.kind = core::ActionKind::clean, .ttl = 10s, .hand_over = core::HandOver::ours};
    for (int i = 0; i < 2; ++i) clean.write_set.sent(core::NodeSet::of(node), 10s, host.time);
    event([&] {
      releases.start({tag(3), core::Round{4}}, "x", clean, core::kNobody, nullptr, ReleaseWait::result);
      releases.on_reply(node, host.sent.back().tag, kNotConnected, "");
      releases.on_reply_to_origin(node, first, kNotConnected);
      releases.on_reply_to_origin(node, second, last);
    });
    return releases.empty();
  };
  EXPECT_TRUE(ends_after(tag(5), tag(3)));
  EXPECT_FALSE(ends_after(tag(3), tag(5)));
  EXPECT_FALSE(ends_after(tag(5), tag(3), kHeld));
  for (const RequestTag other : {tag(2), tag(4), tag(5, 0), tag(5, 2), tag(5, 1, 6)})
    EXPECT_FALSE(ends_after(other, tag(3)));
}

}  // namespace
}  // namespace redlock::client::test
