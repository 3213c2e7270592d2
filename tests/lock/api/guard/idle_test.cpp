// A client that is not used leaves the nodes alone, and its next lock needs no second try.
#include <gtest/gtest.h>

#include <string>

#include "redlock/guard_admin.h"
#include "redlock/lock_manager.h"
#include "tests/support/five_masters.h"

namespace redlock::test {
namespace {

class IdleTest : public FiveMasters {
 protected:
  // How often a client has read the guard's mark.
  static std::string mark_readings() {
    const std::string stats = servers()[0].command({"INFO", "commandstats"});
    const auto begin = stats.find("cmdstat_mget:calls=");
    return stats.substr(begin, stats.find(',', begin) - begin);
  }
};

TEST_F(IdleTest, NodesAreVerifiedWithTheNextLock) {  // L1, S7
  leaves_keys();
  ClientOptions options;
  options.nodes = servers().urls();
  options.min_node_timeout = 5s;
  ASSERT_TRUE(admin::init(options, {.force = true})->done);
  auto manager = LockManager::create(options);
  ASSERT_TRUE(manager);
  ASSERT_TRUE(manager->acquire("first"));
  std::string before = mark_readings();
  // The verifications stop soon after the lock was released.
  ASSERT_TRUE(eventually([&] {
    std::this_thread::sleep_for(3s);
    const std::string now = mark_readings();
    const bool rests = now == before;
    before = now;
    return rests;
  }));
  const auto lease = manager->try_acquire("second");
  EXPECT_TRUE(lease) << lease.error().message();
  EXPECT_NE(mark_readings(), before);
}

}  // namespace
}  // namespace redlock::test
