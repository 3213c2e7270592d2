// Which of a master's two addresses a cluster wants its clients to use.
#include "lock/redis/cluster/cluster_view.h"

#include <gtest/gtest.h>

#include <string>

namespace redlock::redis {
namespace {

// The member that answers has all slots but one.
ClusterView view_with(const std::string& address, int slot = 16383) {
  return read_cluster_view(std::string(40, 'a') + " 10.0.0.1:1@2,self myself,master - 0 0 1 connected 0-" +
                           std::to_string(slot - 1) + '\n' + std::string(40, 'b') + ' ' + address +
                           " master - 0 0 2 connected " + std::to_string(slot) + '\n')
      .value();
}

TEST(ClusterView, OnlyAnotherMasterWithAHostnameHasARedirectedKey) {
  EXPECT_EQ(view_with("10.0.0.2:1@2").redirected_key(), "");
  EXPECT_EQ(view_with("10.0.0.2:1@2,,shard-id=1").redirected_key(), "");
  for (const int slot : {1, 5000, 16383}) {
    const std::string key = view_with("10.0.0.2:1@2,b", slot).redirected_key();
    EXPECT_EQ(core::slot_of(key.substr(1, key.find('}') - 1)), slot) << key;
  }
}

TEST(ClusterView, ARedirectionShowsThePreferredEndpointType) {
  const ClusterView view = view_with("fd00::2:1@2,b");
  EXPECT_TRUE(view.redirects_to_ip("MOVED 16383 fd00::2:1"));
  for (const char* error :
       {"MOVED 16383 b:1", "MOVED 16383 :1", "MOVED 16383 ?:1", "MOVED", "NOPERM 1 fd00::2:1"})
    EXPECT_FALSE(view.redirects_to_ip(error)) << error;
}

TEST(ClusterView, AHostnameIsEitherTheAddressOrTheFallback) {
  const auto hosts = [](const char* address, bool prefers_ip) {
    const core::Roster::Master master = view_with(address).roster(prefers_ip).masters.at(1);
    return master.address.host + '/' + master.fallback.host;
  };
  EXPECT_EQ(hosts("10.0.0.2:1@2,b", true), "10.0.0.2/b");
  EXPECT_EQ(hosts("10.0.0.2:1@2,b", false), "b/");
  EXPECT_EQ(hosts("10.0.0.2:1@2", true), "10.0.0.2/");
  EXPECT_EQ(hosts(":1@2,b", true), "b/");
}

}  // namespace
}  // namespace redlock::redis
