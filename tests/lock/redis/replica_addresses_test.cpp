// Which of the links in INFO replication are distinct replicas.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "lock/redis/replication/replica_wire.h"

namespace redlock::redis {
namespace {

std::string replication_info(const std::vector<std::string>& links) {
  std::string info =
      "# Replication\r\nrole:master\r\nconnected_slaves:" + std::to_string(links.size()) + "\r\n";
  for (std::size_t i = 0; i < links.size(); ++i)
    info += "slave" + std::to_string(i) + ':' + links[i] + "\r\n";
  return info + "master_repl_offset:7\r\n";
}

std::string link_from(int port, int lag = 0, const std::string& state = "online") {
  return "ip=10.0.0.2,port=" + std::to_string(port) + ",state=" + state +
         ",offset=7,lag=" + std::to_string(lag);
}

int replicas_among(const std::vector<std::string>& links) {
  return static_cast<int>(replica_addresses(replication_info(links)).size());
}

TEST(ReplicaAddresses, EachHasItsHostAndPort) {
  EXPECT_EQ(replica_addresses(replication_info({link_from(1), link_from(2)})),
            (std::vector<std::string>{"10.0.0.2:1", "10.0.0.2:2"}));
}

TEST(ReplicaAddresses, ReplicasThatLagOrSynchronizeCountButBackupToolsDoNot) {
  EXPECT_EQ(replicas_among({link_from(1, 50), link_from(2, 0, "wait_bgsave"), link_from(0)}), 2);
}

TEST(ReplicaAddresses, AReplicaThatReconnectedCountsOnce) {
  EXPECT_EQ(replicas_among({link_from(1, 3), link_from(1)}), 1);
  EXPECT_EQ(replicas_among({link_from(1), link_from(1, 0, "wait_bgsave")}), 1);
  EXPECT_EQ(replicas_among({link_from(1, 30), link_from(1, 0, "wait_bgsave")}), 1);
}

TEST(ReplicaAddresses, ReplicasBehindOneProxyCountSeparately) {
  EXPECT_EQ(replicas_among({link_from(1), link_from(1, 1), link_from(1)}), 3);
}

}  // namespace
}  // namespace redlock::redis
