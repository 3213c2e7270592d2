// The rule for min-replicas-to-write, and what INFO replication reveals about it.
#include "lock/redis/replication/replica_layout.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "tests/support/mentions.h"

namespace redlock::redis {
namespace {

std::string replication_info(const std::vector<std::string>& links, bool has_minimum = true) {
  std::string info =
      "# Replication\r\nrole:master\r\nconnected_slaves:" + std::to_string(links.size()) + "\r\n";
  if (has_minimum) info += "min_slaves_good_slaves:0\r\n";
  for (std::size_t i = 0; i < links.size(); ++i)
    info += "slave" + std::to_string(i) + ':' + links[i] + "\r\n";
  return info + "master_repl_offset:7\r\n";
}

std::string link_from(int port, int lag = 0, const std::string& state = "online") {
  return "ip=10.0.0.2,port=" + std::to_string(port) + ",state=" + state +
         ",offset=7,lag=" + std::to_string(lag);
}

int replicas_among(const std::vector<std::string>& links) {
  return read_replica_layout(replication_info(links)).replicas;
}

TEST(ReplicaLayout, SplitBrainIsPossibleExactlyIfSomePartitionHasTwoWritableSides) {
  for (int replicas = 0; replicas <= 9; ++replicas) {
    for (int minimum = 0; minimum <= replicas + 1; ++minimum) {
      bool both_write = false;
      for (int left = 0; left < replicas; ++left)  // these stay with the old master; one other is promoted
        both_write = both_write || (left >= minimum && replicas - left - 1 >= minimum);
      EXPECT_EQ(split_brain({replicas, minimum}), both_write ? SplitBrain::possible : SplitBrain::prevented)
          << replicas << " replicas, minimum " << minimum;
    }
  }
}

TEST(ReplicaLayout, AnyMinimumIsEnoughForTwoReplicasButNotForThree) {
  EXPECT_EQ(split_brain({1, std::nullopt}), SplitBrain::prevented);
  EXPECT_EQ(split_brain({2, std::nullopt}), SplitBrain::prevented);
  EXPECT_EQ(split_brain({3, std::nullopt}), SplitBrain::unknown);
}

TEST(ReplicaLayout, InfoShowsOnlyWhetherThereIsAMinimum) {
  const std::vector links = {link_from(1), link_from(2)};
  EXPECT_EQ(read_replica_layout(replication_info(links, true)), (ReplicaLayout{2, std::nullopt}));
  EXPECT_EQ(read_replica_layout(replication_info(links, false)), (ReplicaLayout{2, 0}));
  EXPECT_EQ(replica_addresses(replication_info(links)),
            (std::vector<std::string>{"10.0.0.2:1", "10.0.0.2:2"}));
}

TEST(ReplicaLayout, ServicesMayHideTheAddressesOrEverything) {
  EXPECT_EQ(read_replica_layout("role:master\r\nconnected_slaves:3\r\n").replicas, 3);
  for (const char* info : {"# Replication\r\nrole:master\r\n", "NOPERM", "connected_slaves:-1\r\n"})
    EXPECT_EQ(split_brain(read_replica_layout(info)), SplitBrain::prevented) << info;
}

TEST(ReplicaLayout, ReplicasThatLagOrSynchronizeCountButBackupToolsDoNot) {
  EXPECT_EQ(replicas_among({link_from(1, 50), link_from(2, 0, "wait_bgsave"), link_from(0)}), 2);
}

TEST(ReplicaLayout, AReplicaThatReconnectedCountsOnce) {
  EXPECT_EQ(replicas_among({link_from(1, 2), link_from(1)}), 1);
  EXPECT_EQ(replicas_among({link_from(1), link_from(1, 0, "wait_bgsave")}), 1);
  EXPECT_EQ(replicas_among({link_from(1, 30), link_from(1, 0, "wait_bgsave")}), 1);
}

TEST(ReplicaLayout, ReplicasBehindOneProxyCountSeparately) {
  EXPECT_EQ(replicas_among({link_from(1), link_from(1, 1), link_from(1)}), 3);
}

TEST(ReplicaLayout, MessagesNameTheCountAndTheRightValue) {
  for (const std::optional<int> minimum : {std::optional<int>{}, std::optional{0}, std::optional{2}}) {
    EXPECT_TRUE(test::mentions(split_brain_problem({5, minimum}), {"5 replicas", "split brain"}));
    EXPECT_TRUE(test::mentions(split_brain_remedy({5, minimum}), {"min-replicas-to-write 3"}));
  }
  EXPECT_TRUE(test::mentions(split_brain_problem({1, 0}), {"min-replicas-max-lag"}));
  EXPECT_TRUE(test::mentions(split_brain_remedy({3, std::nullopt}), {"CONFIG GET"}));
}

TEST(ReplicaLayout, ScriptsIgnoreTheMinimumBefore627) {
  for (const char* version : {"5.0.14", "6.0.20", "6.2.6"})
    EXPECT_TRUE(scripts_ignore_replicas(version)) << version;
  for (const char* version : {"6.2.7", "6.2.20", "7.0.0", "10.0.0", "", "6", "six"})
    EXPECT_FALSE(scripts_ignore_replicas(version)) << version;
}

}  // namespace
}  // namespace redlock::redis
