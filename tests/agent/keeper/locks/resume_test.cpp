// Resumable requests (rule A7): any agent continues them, and none takes the lock from a holder that has
// moved on.
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "agent/keeper/locks/requests.h"
#include "tests/agent/keeper/keeper_driver.h"

namespace redlock::keeper {
namespace {

class KeeperResume : public KeeperDriver {
 protected:
  using Answer = Requests::State;

  // Runs the test for an exclusive lock, a permit and two locks.
  template <class Body>
  void for_each_kind(const Body& body) {
    const Leases::Request kinds[] = {
        request, {{name}, {.ttl = 3s}, core::permits(1)}, {{*LockName::make("m"), name}, request.options}};
    for (const Leases::Request& kind : kinds) {
      SCOPED_TRACE(id += "+");
      request = kind;
      hold();
      body();
      pass(7s);
    }
  }
  Requests::Status ask(Requests& agent) {
    Requests::Status status = agent
                                  .ask(
                                      1, id, request, [this] { ++changes; }, ticket)
                                  .value();
    pass(1ms);
    return status;
  }
  void hold() {
    ticket = {};
    ASSERT_EQ(ask(granting).state, Answer::waiting);
    ticket = ask(granting).ticket.value();
    changes = 0;
  }
  void keep_at(Requests& agent, Millis time) {
    for (; time > 0ms; time -= 300ms) {
      const Requests::Status status = ask(agent);
      ASSERT_EQ(status.state, Answer::held);
      ASSERT_EQ(status.ticket, ticket);
      ASSERT_EQ(status.fencing, ticket.fencing);
      ASSERT_GT(status.valid_for, 2500ms);
      pass(300ms);
    }
  }
  expected<bool, std::string> cancel(Requests& agent) {
    std::optional<expected<bool, std::string>> had;
    agent.cancel(request.names.front(), id, [&](const auto& result) { had = result; });
    for (int waited = 0; !had && waited < 10'000; ++waited) pass(1ms);
    return had.value();
  }
  bool is_free() { return look(second).value().kind == KeyState::Kind::missing; }

  const LockName name = *LockName::make("n");
  Leases::Request request{{name}, {.ttl = 3s, .wait = 60s, .fencing = true}};
  std::string id = "id";
  Ticket ticket;
  int changes = 0;
  Requests granting{first.keeper->nodes, first.keeper->leases};
  Requests other{second.keeper->nodes, second.keeper->leases};
};

TEST_F(KeeperResume, AnotherAgentContinuesAndTheFormerOneLetsGo) {
  for_each_kind([this] {
    EXPECT_EQ(ask(other).state, Answer::resuming);
    keep_at(other, 9s);
    EXPECT_EQ(changes, 1);
    EXPECT_EQ(first.keeper->leases.size(), 0U);
    EXPECT_FALSE(is_free());
    EXPECT_TRUE(cancel(other).value());
    EXPECT_TRUE(is_free());
    EXPECT_EQ(second.keeper->leases.size(), 0U);
  });
  EXPECT_TRUE(first.lost.empty() && second.lost.empty());
}

TEST_F(KeeperResume, ACancellationReachesTheOtherAgentsThatKnowTheRequest) {
  int notices = 0;
  for (Agent* agent : {&first, &second})
    agent->keeper->leases.released_for_another = [&, peer = agent == &first ? &second : &first](
                                                     const auto& lock, Token token) {
      ++notices;
      peer->keeper->leases.on_released(lock, token);
    };
  hold();
  EXPECT_TRUE(cancel(granting).value());
  EXPECT_EQ(notices, 0) << "nobody moves so fast";
  for (const bool moves_back : {false, true})
    for_each_kind([&] {
      ask(other);
      if (moves_back) pass(20ms);
      EXPECT_TRUE(cancel(moves_back ? granting : other).value());
      EXPECT_EQ(ask(moves_back ? other : granting).state, Answer::lost);
      EXPECT_TRUE(is_free());
    });
  EXPECT_TRUE(first.lost.empty() && second.lost.empty());
}

TEST_F(KeeperResume, AFormerAgentThatCannotExtendRemovesNothing) {
  for_each_kind([this] {
    first.unreachable = NodeSet::first(kNodes);
    pass(1s);
    ask(granting);
    ask(other);
    keep_at(other, 2400ms);
    EXPECT_EQ(ask(granting).state, Answer::resuming);
    first.unreachable = {};
    keep_at(other, 300ms);
    EXPECT_EQ(ask(granting).state, Answer::held);
    keep_at(other, 6s);
  });
}

TEST_F(KeeperResume, TheLockOfASilentHolderExpiresAfterOneTtl) {
  for_each_kind([this] {
    keep_at(granting, 900ms);
    pass(2600ms);
    EXPECT_FALSE(is_free());
    pass(150ms);
    EXPECT_TRUE(is_free());
  });
}

TEST_F(KeeperResume, AnOutdatedTicketIsLostAndLeavesTheNextHolderAlone) {
  for_each_kind([this] {
    pass(3100ms);
    const Token next = take(first, "next", 1s).token;
    EXPECT_EQ(ask(other).state, Answer::resuming);
    pass(100ms);
    EXPECT_EQ(ask(other).state, Answer::lost);
    EXPECT_EQ(ask(other).state, Answer::lost);
    EXPECT_FALSE(cancel(other).value());
    EXPECT_EQ(keys_of(next), 3);
  });
}

TEST_F(KeeperResume, SeveralLocksAreLostWithAnyOfThem) {
  request.names = {*LockName::make("m"), name};
  hold();
  on_all_nodes(core::RemoveRequest{ticket.tokens.back()});
  ask(other);
  EXPECT_EQ(ask(other).state, Answer::lost);
}

TEST_F(KeeperResume, ATicketReplacesTheSameRequestThatStillWaitsElsewhere) {
  hold();
  EXPECT_EQ(other.ask(1, id, request, {}, Ticket{}).value().state, Answer::waiting);
  pass(1ms);
  EXPECT_EQ(ask(other).state, Answer::resuming);
  other.end(1);
  keep_at(other, 600ms);
  EXPECT_EQ(other.ask(1, id, request, {}, Ticket{}).value().ticket, ticket) << "a delayed repetition";
  EXPECT_FALSE(other.ask(1, "another", request, {}, ticket));
  EXPECT_TRUE(cancel(other).value());
  EXPECT_TRUE(is_free());
  EXPECT_EQ(ask(other).state, Answer::cancelled);
}

TEST_F(KeeperResume, FrequentRepetitionsCostOneExtensionInATenthOfTheTtl) {
  hold();
  requests_of(first);
  for (int i = 0; i < 250; ++i) ask(granting);
  EXPECT_EQ(requests_of(first), 0);
  hung = NodeSet::first(kNodes);
  for (int i = 0; i < 40; ++i) ask(granting);
  hung = {};
  pass(2s);
  EXPECT_EQ(requests_of(first), 3);
}

TEST_F(KeeperResume, AResumedLockSurvivesWhileAllNodesSettle) {
  hold();
  ask(other);
  settling = NodeSet::first(kNodes);
  keep_at(other, 9s);
  EXPECT_EQ(keys_of(ticket.tokens.front()), 3);
  pass(3s);
  EXPECT_EQ(keys_of(ticket.tokens.front()), 0);
}

TEST_F(KeeperResume, SettlingNodesConfirmNoTicket) {
  for_each_kind([this] {
    settling = NodeSet::first(kNodes);
    for (int i = 0; i < 500; ++i) ASSERT_EQ(ask(other).state, Answer::resuming);
    settling = {};
  });
}

TEST_F(KeeperResume, AfterItsClockHasStoppedAnAgentAsksTheNodesAgain) {
  for_each_kind([this] {
    run(first, first.keeper->nodes.clock_stopped);
    EXPECT_EQ(granting.ask(1, id, request, {}).value().state, Answer::lost) << "without the ticket";
    EXPECT_EQ(ask(granting).state, Answer::resuming);
    keep_at(granting, 600ms);
  });
  EXPECT_TRUE(first.lost.empty());
}

TEST_F(KeeperResume, RepliesFromBeforeAClockStopConfirmNothing) {
  request = {{name}, {.ttl = 3s}, core::permits(1)};
  hold();
  hung = NodeSet::first(kNodes);
  ask(other);
  pass(1ms);
  run(second, second.keeper->nodes.clock_stopped);
  ask(other);
  before_reply = [this](const auto& sent, const auto& /*reply*/) {
    if (sent.key == kKey) hung.add(sent.node);
  };
  hung = {};
  pass(1ms);
  EXPECT_EQ(ask(other).state, Answer::resuming);
}

TEST_F(KeeperResume, ResumedLocksCountAgainstTheLimit) {
  Leases leases(second.keeper->nodes, second.locks(), {}, 2);
  EXPECT_TRUE(leases.resume({{name, *LockName::make("m")}}, {{Token{1, 1}, Token{1, 2}}}));
  EXPECT_FALSE(leases.resume(request, {{Token{1, 3}}}));
  leases.abandon({1, 1});
  EXPECT_TRUE(leases.resume(request, {{Token{1, 3}}}));
}

TEST_F(KeeperResume, ALossOfOneLockOutweighsAnErrorForAnother) {
  request.names = {*LockName::make("m"), name, *LockName::make("o")};
  hold();
  on_all_nodes(core::RemoveRequest{ticket.tokens.at(1)});
  before_request = [this](const auto& sent) {
    second.unreachable = NodeSet::first(sent.key == kKey ? 0 : kNodes);
  };
  ask(other);
  pass(2s);
  EXPECT_EQ(ask(other).state, Answer::lost);
}

TEST_F(KeeperResume, ACancellationReportsOnceThatOneOfItsLocksWasGone) {
  request.names = {*LockName::make("m"), name, *LockName::make("o")};
  hold();
  on_all_nodes(core::RemoveRequest{ticket.tokens.at(1)});
  std::string answers;
  granting.cancel(request.names.front(), id, [&](const auto& had) { answers += had.value() ? '1' : '0'; });
  pass(1ms);
  EXPECT_EQ(answers, "0");
}

TEST_F(KeeperResume, ALeaseThatWasNeverRepeatedIsNeitherExtendedNorRemoved) {
  for_each_kind([this] {
    requests_of(first);
    pass(4s);
    EXPECT_EQ(requests_of(first), 0);
  });
}

TEST_F(KeeperResume, ALeaseNoLongerEndsWithItsConnectionButStillCounts) {
  Leases leases(second.keeper->nodes, second.locks(), {}, 2);
  Token token;
  run(second, [&] {
    leases.acquire(1, {{name, *LockName::make("m")}, {.ttl = 3s}},
                   [&](const auto& got) { token = got.value().value().token; });
  });
  leases.make_resumable(token);
  run(second, [&] { leases.end(1); });
  EXPECT_EQ(keys_of(token), 3);
  EXPECT_FALSE(leases.resume(request, {{Token{1, 3}}}));
}

TEST_F(KeeperResume, ALeaseThatIsAbandonedBeforeItsExtensionAsksNoNode) {
  hold();
  EXPECT_TRUE(other.ask(1, id, request, {}, ticket));
  second.keeper->leases.abandon(ticket.tokens.front());
  pass(1ms);
  EXPECT_EQ(requests_of(second), 0);
}

TEST_F(KeeperResume, AGrantThatHasExpiredGetsNoTicket) {
  ask(granting);
  first.host.stop(3s, 3s);
  EXPECT_EQ(ask(granting).state, Answer::lost);
}

TEST_F(KeeperResume, SeveralLocksAreConfirmedOnlyTogether) {
  request.names = {*LockName::make("m"), name};
  hold();
  before_request = [this](const auto& sent) {
    second.unreachable = NodeSet::first(sent.key == kKey ? kNodes : 0);
  };
  ask(other);
  EXPECT_EQ(ask(other).state, Answer::resuming);
}

TEST_F(KeeperResume, ALostRequestWithoutATicketIsReleasedWhenItExpires) {
  ask(granting);
  pass(2s);
  run(first, [this] { first.keeper->leases.lose_all(""); });
  EXPECT_FALSE(is_free());
  pass(1100ms);
  EXPECT_TRUE(is_free());
}

TEST_F(KeeperResume, ACancellationWithoutATicketIsNotAnnounced) {
  first.keeper->leases.released_for_another = [](const auto&...) { ADD_FAILURE(); };
  ask(granting);
  pass(1s);
  EXPECT_TRUE(cancel(granting).value());
}

}  // namespace
}  // namespace redlock::keeper
