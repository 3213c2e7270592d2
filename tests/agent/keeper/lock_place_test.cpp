// Tests that each key has a lock of its own.
#include "agent/keeper/commands/lock_place.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace redlock::keeper {
namespace {

TEST(AgentLockPlace, KeyIsTheNameUnlessItLooksLikeAnotherDatabase) {
  EXPECT_EQ((LockPlace{0, "report"}.name()), "report");
  EXPECT_EQ((LockPlace{3, "report"}.name()), "db3:report");
  EXPECT_EQ((LockPlace{0, "db3:report"}.name()), "db0:db3:report");
}

TEST(AgentLockPlace, NoTwoKeysShareAName) {
  std::set<std::string> names;
  std::size_t places = 0;
  for (const char* const key :
       {"", "k", "db", "db:", "db1", "db1:", "db1:k", "db0:k", "db01:k", "db16:k", "db0:db1:k"})
    for (std::uint32_t database = 0; database < LockPlace::kDatabases; ++database) {
      const LockPlace place{database, key};
      names.insert(place.name());
      EXPECT_EQ(LockPlace::of(place.name()), place) << place.name();
      ++places;
    }
  EXPECT_EQ(names.size(), places);
}

}  // namespace
}  // namespace redlock::keeper
