// How the client holds back the grants of masters with replicas, and prompts those replicas (rule S18).
#include <gtest/gtest.h>

#include <vector>

#include "tests/lock/client/guarded_client.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {
namespace {

using core::Prompt;
using Prompts = std::vector<Prompt>;
using Wait = core::PromptAnswer::Wait;

// Node 0 has replicas, and node 2 never answers, so every majority needs node 0.
class UnprovenVotesTest : public ClientGuardTest {
 protected:
  static constexpr core::Node kMaster{0};

  core::Reading with_replicas(std::int64_t offset, std::int64_t acknowledged) {
    core::Reading check = reading(0);
    check.replication = {true, 2, 2, 2, acknowledged, offset};
    return check;
  }
  void SetUp() override {
    ClientGuardTest::SetUp();
    const core::Verification found{with_replicas(100, 100), run_id(0), false};
    host.event([&](Client& client) { client.on_verified(kMaster, &found); });
  }
  void ask(const core::Reply& reply = kGranted) {
    caller.acquire("x", {.wait = 0ms});
    host.finish_iteration();
    answer(1, reply, reading(1));
    answer(0, reply, with_replicas(200, 100));
  }
  void answer_prompt(std::int64_t acknowledged, Wait wait = Wait::done) {
    host.event([&](Client& client) {
      client.on_prompt_answer(kMaster, {wait, with_replicas(200, acknowledged)});
    });
    host.finish_iteration();
  }
  Prompts sent() { return std::exchange(host.prompts, {}); }

  Caller caller{host};
};

TEST_F(UnprovenVotesTest, AGrantCountsOnceAReplicaFollows) {
  ask();
  EXPECT_FALSE(caller.lease);
  EXPECT_EQ(sent(), Prompts{Prompt::after_write});
  answer_prompt(100);
  EXPECT_FALSE(caller.lease);
  EXPECT_EQ(sent(), Prompts{Prompt::without_write});
  answer_prompt(200);
  EXPECT_TRUE(caller.lease);
  EXPECT_EQ(sent(), Prompts{});
}

TEST_F(UnprovenVotesTest, VotesComeWithOneSampleAndOneWaitAtATime) {
  for (int write = 0; write < 3; ++write)
    host.event([](Client& client) {
      for (int node = 0; node < 3; ++node) {
        client.before_votes(core::node_at(node));
        client.after_votes(core::node_at(node));
      }
    });
  ask();
  EXPECT_EQ(sent(), (Prompts{Prompt::none, Prompt::after_write}));
  answer_prompt(100);
  EXPECT_EQ(sent(), Prompts{}) << "that was the sample";
  answer_prompt(200);
  EXPECT_TRUE(caller.lease);
}

TEST_F(UnprovenVotesTest, ARefusalDoesNotWait) {
  ask(kHeld);
  ASSERT_TRUE(caller.error);
  EXPECT_EQ(caller.error->code, ErrorCode::contended);
  EXPECT_EQ(sent(), Prompts{});
}

TEST_F(UnprovenVotesTest, AFailureNamesTheReplicas) {
  ask();
  host.answer(core::Node{2}, kTimedOut);
  host.advance(8s);
  ASSERT_TRUE(caller.error);
  EXPECT_EQ(caller.error->code, ErrorCode::too_slow);
  EXPECT_TRUE(redlock::test::mentions(caller.error->message(), {"node 1", "replicas"}));
  host.advance(2s);
  EXPECT_FALSE(host.client->awaits_replicas(kMaster)) << "nobody needs the vote any more";
}

TEST_F(UnprovenVotesTest, ALateProofStillCounts) {
  ask();
  host.advance(3s);
  answer_prompt(200);
  EXPECT_TRUE(caller.lease);
}

TEST_F(UnprovenVotesTest, ADeniedWaitLetsTheGrantCount) {
  ask();
  answer_prompt(100, Wait::denied);
  EXPECT_TRUE(caller.lease);
  EXPECT_TRUE(host.errors.empty());
}

TEST_F(UnprovenVotesTest, AnotherErrorNeitherExemptsNorRepeatsAtOnce) {
  ask();
  EXPECT_EQ(sent().size(), 1U);
  answer_prompt(100, Wait::failed);
  EXPECT_FALSE(caller.lease);
  EXPECT_EQ(sent(), Prompts{});
  const core::Verification found{with_replicas(200, 100), run_id(0), false};
  host.event([&](Client& client) { client.on_verified(kMaster, &found); });
  EXPECT_EQ(sent(), Prompts{Prompt::without_write});
}

TEST_F(UnprovenVotesTest, TheNextServerCannotAnswerForAGrantOfTheLast) {
  ask();
  host.event([](Client& client) { client.on_node_down(kMaster); });
  EXPECT_FALSE(host.client->awaits_replicas(kMaster));
  connect(0);  // this one has no replicas
  host.finish_iteration();
  EXPECT_FALSE(caller.lease);
}

}  // namespace
}  // namespace redlock::client::test
