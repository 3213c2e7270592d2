// Tests that a signal never outlives a node's quarantine, after which stale data would deliver it again.
#include <gtest/gtest.h>

#include "tests/agent/keeper/program_driver.h"

namespace redlock::keeper {
namespace {

class KeeperSignals : public ProgramDriver {
 protected:
  static constexpr Millis kMaxTtl{1000};

  KeeperSignals() : ProgramDriver([](client::ClientConfig& config) { config.max_ttl = kMaxTtl; }) {}
};

TEST_F(KeeperSignals, ExpireWithinAShortMaxTtl) {
  ASSERT_EQ(ask(first, Arguments{"SET", "job", "me", "NX", "PX", "500"}), Reply::ok());
  const auto release = [](Transaction& keys) {
    if (keys.execute({"GET", "job"}) != Reply::bulk("me")) return Reply::nil();
    keys.execute({"LPUSH", "n", "1"});
    return keys.execute({"DEL", "job"});
  };
  ASSERT_EQ(ask(first, Program{{"job", "n"}, 0, release}), Reply::integer(1));
  pass(kMaxTtl / 4);
  EXPECT_EQ(copies(), kNodes);
  pass(kMaxTtl * 3 / 4);
  EXPECT_EQ(copies(), 0);
}

}  // namespace
}  // namespace redlock::keeper
