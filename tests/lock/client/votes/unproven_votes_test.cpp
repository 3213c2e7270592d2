// How the client holds back the grants of masters with replicas, and prompts those replicas (rule S18).
#include <gtest/gtest.h>

#include <vector>

#include "tests/lock/client/guarded_client.h"
#include "tests/support/mentions.h"

namespace redlock::client::test {
namespace {

using Prompt = core::Prompt::Kind;
using Prompts = std::vector<Prompt>;
using Wait = core::PromptAnswer::Wait;

// Node 0 has replicas, and node 2 never answers, so every majority needs node 0.
class UnprovenVotesTest : public ClientGuardTest {
 protected:
  static constexpr core::Node kMaster{0};

  core::Reading with_replicas(std::int64_t offset, std::int64_t acknowledged) {
    core::Reading check = reading(0);
    check.replicas = 2;
    check.replication = {.links = {{acknowledged, follows, true}, {0, follows, true}},
                         .offset = offset,
                         .syncs = syncs,
                         .record = record};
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
  void verify() {
    const core::Verification found{with_replicas(200, 100), run_id(0), false};
    host.event([&](Client& client) { client.on_verified(kMaster, &found); });
  }
  Prompts sent() {
    Prompts kinds;
    for (const core::Prompt& prompt : std::exchange(host.prompts, {})) kinds.push_back(prompt.kind);
    return kinds;
  }

  bool follows = true;
  std::int64_t syncs = 2;
  std::optional<core::ReplicaRecord> record = core::ReplicaRecord{2, run_id(0), history(0), 2};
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
  EXPECT_EQ(sent(), (Prompts{Prompt::sample, Prompt::after_write}));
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
  EXPECT_FALSE(host.client->awaited_replicas(kMaster)) << "nobody needs the vote any more";
}

TEST_F(UnprovenVotesTest, ALateProofStillCounts) {
  ask();
  host.advance(3s);
  answer_prompt(200);
  EXPECT_TRUE(caller.lease);
}

TEST_F(UnprovenVotesTest, WithoutWaitTheGrantPollsForTheNextAcknowledgement) {
  ask();
  EXPECT_EQ(sent().size(), 1U);
  answer_prompt(100, Wait::denied);
  EXPECT_FALSE(caller.lease);
  EXPECT_EQ(sent(), Prompts{});
  host.advance(60ms);
  EXPECT_EQ(sent(), Prompts{Prompt::sample});
  answer_prompt(200);
  EXPECT_TRUE(caller.lease);
}

TEST_F(UnprovenVotesTest, AMasterWithoutFollowersIsRefusedAtOnce) {
  follows = false;
  ask();
  answer(2, {core::ReplyKind::failed, Cause::loading}, reading(2));
  ASSERT_TRUE(caller.error);
  EXPECT_TRUE(redlock::test::mentions(caller.error->message(), {"0 of 2 replicas", "--old-is-off"}));
  EXPECT_EQ(sent(), Prompts{});
}

TEST_F(UnprovenVotesTest, ASettlingMasterSaysThatItAlsoLacksFollowers) {
  follows = false;
  core::Reading check = with_replicas(200, 100);
  check.mark.server = run_id(7);  // it was promoted
  caller.acquire("x", {.wait = 0ms});
  host.finish_iteration();
  answer(1, kGranted, reading(1));
  answer(0, kGranted, check);
  answer(2, {core::ReplyKind::failed, Cause::loading}, reading(2));
  ASSERT_TRUE(caller.error);
  EXPECT_TRUE(redlock::test::mentions(caller.error->message(), {"settling", "0 of 2 replicas"}));
}

TEST_F(UnprovenVotesTest, TheFirstRecordIsStoredBeforeAGrantCounts) {
  const auto stored = std::exchange(record, std::nullopt);
  verify();
  ASSERT_EQ(host.orders.size(), 1U);
  EXPECT_FALSE(host.orders[0].second.settle);
  EXPECT_EQ(host.orders[0].second.record, (core::RecordChange{.next = stored}));
  ask();
  answer_prompt(200);
  EXPECT_FALSE(caller.lease);
  record = stored;
  answer_prompt(200);
  EXPECT_TRUE(caller.lease);
}

TEST_F(UnprovenVotesTest, ReplicasThatHaveAllReturnedMakeTheMasterSettle) {
  syncs = 4;
  verify();
  ASSERT_EQ(host.prompts.size(), 1U);
  EXPECT_TRUE(host.prompts[0].reads_ages);
  EXPECT_TRUE(host.orders.empty());
  core::PromptAnswer young{.reading = with_replicas(200, 200)};
  young.reading.replication.ages = {3s, 2s};
  host.event([&](Client& client) { client.on_prompt_answer(kMaster, young); });
  EXPECT_EQ(host.verifications, std::vector{kMaster});
  verify();
  ASSERT_EQ(host.orders.size(), 1U);
  const core::GuardOrder& order = host.orders[0].second;
  EXPECT_TRUE(order.settle);
  ASSERT_TRUE(order.record);
  EXPECT_EQ(order.record->next, (core::ReplicaRecord{2, run_id(0), history(0), 4}));
}

TEST_F(UnprovenVotesTest, AnotherErrorNeitherExemptsNorRepeatsAtOnce) {
  ask();
  EXPECT_EQ(sent().size(), 1U);
  answer_prompt(100, Wait::failed);
  EXPECT_FALSE(caller.lease);
  EXPECT_EQ(sent(), Prompts{});
  verify();
  EXPECT_EQ(sent(), Prompts{Prompt::without_write});
}

TEST_F(UnprovenVotesTest, TheNextServerCannotAnswerForAGrantOfTheLast) {
  ask();
  host.event([](Client& client) { client.on_node_down(kMaster); });
  EXPECT_FALSE(host.client->awaited_replicas(kMaster));
  connect(0);  // this one has no replicas
  host.finish_iteration();
  EXPECT_FALSE(caller.lease);
}

}  // namespace
}  // namespace redlock::client::test
