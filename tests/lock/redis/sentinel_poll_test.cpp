// Which server the answers of Sentinels choose (rule S19).
#include "lock/redis/replication/sentinel_poll.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

namespace redlock::redis {
namespace {

using core::Naming;

// "master" and "alias" are one server. An empty name stands for a Sentinel that does not answer.
std::optional<SentinelPoll::Choice> polled(const std::vector<std::string>& named) {
  const std::map<std::string, SentinelPoll::Server> servers = {{"master", {{1, 1}, true}},
                                                               {"alias", {{1, 1}, true}},
                                                               {"resumed", {{1, 2}, true}},
                                                               {"empty", {{1, 3}, false}},
                                                               {"dead", {}}};
  SentinelPoll poll(named.size());
  for (std::size_t i = 0; i < named.size(); ++i)
    if (!named[i].empty()) poll.add(i, {named[i], 1});
  if (!poll.is_decided(true))
    for (const auto& address : poll.disputed()) poll.describe(address, servers.at(address.host));
  return poll.choice();
}

TEST(SentinelPoll, ChoosesByMajorityThenByOrderThenByWhatTheServersSay) {
  const struct {
    std::vector<std::string> named;
    const char* chosen;
    Naming naming = Naming::confirmed;
  } cases[] = {
      {{"empty", "master", "master"}, "master"},
      {{"alias", "master", ""}, "alias"},
      {{"empty", "empty", "alias", "master", "master"}, "alias"},
      {{"empty", "", ""}, "empty", Naming::minority},
      {{"master", ""}, "master", Naming::minority},
      {{"dead", "master"}, "dead", Naming::minority},
      {{"empty", "master", ""}, "master", Naming::tie},
      {{"master", "", "dead"}, "master", Naming::tie},
      {{"master", "resumed", ""}, ""},
      {{"empty", "dead", ""}, ""},
      {{"", "", ""}, ""},
  };
  for (const auto& [named, chosen, naming] : cases) {
    SCOPED_TRACE(testing::PrintToString(named));
    const auto choice = polled(named);
    EXPECT_EQ(choice ? choice->address.host : "", chosen);
    EXPECT_EQ(choice ? choice->naming : Naming::confirmed, naming);
  }
}

TEST(SentinelPoll, OnlyAMasterWithOurMarkAndAReplicaMayWinATie) {
  core::Reading fit;
  fit.master = true;
  fit.mark_state = core::MarkState::present;
  fit.mark.settings.deployment = core::Deployment("shop");
  fit.replication = {.links = {{1, true, true}}};
  EXPECT_TRUE(SentinelPoll::may_win_tie(fit, "shop"));
  EXPECT_FALSE(SentinelPoll::may_win_tie(fit, "other"));
  std::vector<core::Reading> unfit(4, fit);
  unfit[0].master = false;
  unfit[1].mark_state = core::MarkState::missing;
  unfit[2].replication.links.clear();
  unfit[3].replication.record = core::ReplicaRecord{.replicas = 3, .server = {1, 1}, .history = {2, 2}};
  for (const core::Reading& reading : unfit) EXPECT_FALSE(SentinelPoll::may_win_tie(reading, "shop"));
}

}  // namespace
}  // namespace redlock::redis
