// `redlock doctor` warns before a server turns clients away.
#include <gtest/gtest.h>
#include <hiredis/hiredis.h>

#include <algorithm>
#include <memory>
#include <vector>

#include "redlock/guard_admin.h"
#include "tests/support/five_masters.h"
#include "tests/support/substrings.h"

namespace redlock::test {
namespace {

class DoctorConnectionsTest : public FiveMasters {
 protected:
  // Returns the finding about connections, if there is one.
  static std::optional<admin::Finding> finding() {
    ClientOptions options;
    options.nodes = servers().urls();
    options.connect_timeout = 20s;
    const auto found = admin::doctor(options, {}).value();
    const auto one =
        std::find_if(found.begin(), found.end(), [](const auto& each) { return each.id == "connections"; });
    return one == found.end() ? std::nullopt : std::optional(*one);
  }
};

TEST_F(DoctorConnectionsTest, WarnsAtFourFifthsOfTheLimit) {
  ASSERT_EQ(servers()[0].command({"CONFIG", "SET", "maxclients", "40"}), "OK");
  EXPECT_FALSE(finding());
  std::vector<std::unique_ptr<redisContext, decltype(&redisFree)>> clients;
  for (int i = 0; i < 32; ++i)
    clients.emplace_back(redisConnect("127.0.0.1", servers()[0].port()), redisFree);
  const auto found = finding();
  ASSERT_TRUE(found);
  EXPECT_EQ(found->severity, admin::Severity::warning);
  EXPECT_EQ(found->nodes.size(), 1U);
  EXPECT_THAT(found->what, HasSubstr("maxclients is 40"));
  clients.clear();
  servers()[0].command({"CONFIG", "SET", "maxclients", "10000"});
}

}  // namespace
}  // namespace redlock::test
