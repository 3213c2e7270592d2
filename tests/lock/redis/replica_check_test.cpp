// When a client asks a node about its replicas, and when it warns.
#include "lock/redis/replication/replica_check.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "tests/lock/redis/replies.h"
#include "tests/support/mentions.h"

namespace redlock::redis {
namespace {

class ReplicaCheckTest : public testing::Test {
 protected:
  static core::Verification master_with(std::uint16_t replicas, std::uint64_t server = 1) {
    core::Verification found;
    found.server.low = server;
    found.reading.master = true;
    found.reading.replicas = replicas;
    return found;
  }
  void reply(const std::vector<Value>* replies) {
    ASSERT_FALSE(questions.empty());
    const auto done = std::move(questions.front());
    questions.pop_front();
    done(replies);
  }
  void reply_to_info(int replicas, const std::string& version = "7.0.15") {
    const std::string replication =
        "connected_slaves:" + std::to_string(replicas) + "\r\nmin_slaves_good_slaves:1\r\n";
    const std::vector<Value> replies = {bulk("redis_version:" + version + "\r\n"), bulk(replication)};
    reply(&replies);
  }

  std::deque<ReplicaCheck::OnReplies> questions;
  std::vector<std::string> warnings;
  ReplicaCheck check{{.ask = [this](const std::string&, int,
                                    ReplicaCheck::OnReplies done) { questions.push_back(std::move(done)); },
                      .warn = [this](const std::string& text) { warnings.push_back(text); }}};
};

TEST_F(ReplicaCheckTest, AsksOnlyAWorkingMasterThatHasReplicas) {
  check.on_verified(master_with(0));
  auto replica = master_with(1), refusing = master_with(1);
  replica.reading.master = false;
  refusing.reading.failed = Cause::permission;
  check.on_verified(replica);
  check.on_verified(refusing);
  EXPECT_TRUE(questions.empty());
}

TEST_F(ReplicaCheckTest, AsksAgainOnlyForAnotherServerOrCount) {
  for (const auto& found : {master_with(1), master_with(2), master_with(2, 7)}) {
    check.on_verified(found);
    reply_to_info(found.reading.replicas);
    check.on_verified(found);
    EXPECT_TRUE(questions.empty());
  }
  EXPECT_TRUE(warnings.empty());
}

TEST_F(ReplicaCheckTest, AnUnansweredQuestionIsRepeatedAndNoReasonToWarn) {
  check.on_verified(master_with(3));
  reply(nullptr);
  check.on_verified(master_with(3));
  reply_to_info(3);
  reply(nullptr);  // to CONFIG GET
  check.on_verified(master_with(3));
  EXPECT_EQ(questions.size(), 1U);
  EXPECT_TRUE(warnings.empty());
}

TEST_F(ReplicaCheckTest, WarnsOnceAndThenStopsAsking) {
  check.on_verified(master_with(1));
  check.on_verified(master_with(2));
  reply_to_info(1, "6.2.6");
  reply_to_info(2, "6.2.6");
  check.on_verified(master_with(3));
  EXPECT_TRUE(questions.empty());
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_TRUE(test::mentions(warnings.front(), {"6.2.7"}));
}

// The guard assumes a replica if a service hides the count.
TEST_F(ReplicaCheckTest, AnOldServerThatShowsNoReplicasIsNoReasonToWarn) {
  check.on_verified(master_with(1));
  reply_to_info(0, "6.0.14");
  EXPECT_TRUE(warnings.empty());
}

}  // namespace
}  // namespace redlock::redis
